import { answerCard, plainCard } from "../../shared/card/card.js";
import { under } from "../../shared/card/host.js";
import { element } from "../../shared/dom.js";
import { pairs } from "../../shared/fields.js";
import type { About, App, Shown } from "../app.js";
import { given, lotIn, nameIn } from "../items.js";
import { judge, scanIn } from "../judged.js";
import { type Today, today } from "../register.js";

/** One medicine: what the record says, and all that was checked about its pack. */
export async function medicine(app: App, { entry }: About): Promise<Shown> {
  const { text, language } = app;
  if (!entry) throw new TypeError("there is a medicine");
  const [packs, catalogue] = await Promise.all([today([scanIn(entry)].filter((scan) => scan !== null)).catch(() => new Map<string, Today>()), app.catalogue()]);
  const { explanation, answer } = judge(catalogue, language, entry, packs);
  const footnotes = { lookup: text.exact, node: location.host, fingerprint: null, notes: [], proof: null };
  const card = explanation ? answerCard(text, explanation, [], footnotes) : plainCard(text, answer.title, answer.detail ?? "", answer.next ?? "");
  return {
    title: text.medicineTitle,
    heading: nameIn(app, entry),
    content: [
      element("p", {}, given(app, entry)),
      pairs([text.pack, entry.contained?.[0]?.identifier?.[0]?.value], [text.lot, lotIn(entry)]),
      under(card),
    ],
  };
}
