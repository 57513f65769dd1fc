import type { Assessment, Choice } from "@medproof/verify/answer";
import { medicineOrigin } from "@medproof/verify/ui/answer/medicine.js";
import { alternativeRows, isYesOrNo, nextStepTile, questionTile } from "@medproof/verify/ui/answer/next_step.js";
import { namedPanel } from "@medproof/verify/ui/answer/panel.js";
import { row } from "@medproof/verify/ui/answer/row.js";
import { element } from "@medproof/verify/ui/dom.js";
import { pairs } from "@medproof/verify/ui/fields.js";
import { howChecked } from "../../shared/answer/rows.js";
import { under } from "../../shared/card/host.js";
import type { About, App, Shown } from "../app.js";
import { given, lotIn, nameIn, withNotes } from "../items.js";
import { judge } from "../judged.js";
import { leafletRow } from "../leaflet.js";

/** One medicine: what the record says, and all that was checked about its pack. */
export async function medicine(app: App, { entry }: About): Promise<Shown> {
  const { text } = app;
  if (!entry) throw new TypeError("there is a medicine");
  const [{ assessor, all: [judged] }, catalogue] = await Promise.all([judge(app, [entry]), app.catalogue()]);
  if (!judged) throw new TypeError("each record has an answer");
  const drawn = element("div", { tabindex: "-1" });
  const show = (answer: Assessment) => {
    const reply = (choice: Choice) => app.work(async () => {
      show(await assessor.reply(answer, choice));
      drawn.focus();
    });
    const shown = withNotes(app, { ...judged, answer });
    drawn.replaceChildren(namedPanel(app, shown, judged.name || nameIn(app, entry)), questionTile(shown, reply) ?? nextStepTile(shown.next) ?? "",
      element("div", { class: "tile menu" }, ...alternativeRows(text, answer.alternatives.filter(isYesOrNo), reply)));
  };
  show(judged.answer);
  const how = howChecked(app, catalogue, judged.answer, judged.evidence, { fingerprint: null });
  return {
    title: text.medicineTitle,
    heading: judged.name || nameIn(app, entry),
    answers: [judged.answer],
    content: [
      drawn,
      element("section", { class: "tile medicine" }, medicineOrigin(judged.answer), element("p", {}, given(app, entry)),
        pairs([text.codeSerial, judged.answer.item?.serial ?? entry.contained?.[0]?.identifier?.[0]?.value], [text.lot, lotIn(entry)])),
      element("div", { class: "tile menu" }, leafletRow(app, judged, drawn), how && row("shield", text.how, "how", under(how))),
    ],
  };
}
