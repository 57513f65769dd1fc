import { nextStepTile } from "../../shared/answer/next_step.js";
import { panel } from "../../shared/answer/panel.js";
import { answerDetails } from "../../shared/card/card.js";
import { under } from "../../shared/card/host.js";
import { element, folded } from "../../shared/dom.js";
import { pairs } from "../../shared/fields.js";
import type { About, App, Shown } from "../app.js";
import { withFinding } from "../findings.js";
import { given, lotIn, nameIn } from "../items.js";
import { codeToCheck, isRecorded, judge } from "../judged.js";
import { leafletRow } from "../leaflet.js";
import { type Today, today } from "../register.js";

/** One medicine: what the record says, and all that was checked about its pack. */
export async function medicine(app: App, { entry }: About): Promise<Shown> {
  const { text, language } = app;
  if (!entry) throw new TypeError("there is a medicine");
  const [packs, catalogue, findings] = await Promise.all([today([codeToCheck(entry)].filter((scan) => scan !== null)).catch(() => new Map<string, Today>()), app.catalogue(), app.mine.findings([entry])]);
  const judged = withFinding(app, catalogue, judge(catalogue, language, entry, packs), findings);
  const { explanation, answer, reasons, notes = [] } = judged;
  const footnotes = { lookup: text.exact, node: location.host, fingerprint: null, notes: [], proof: null };
  const detail = answer.detail ? [answer.detail] : [];
  const isCaveated = answer.severity === "ok" && isRecorded(judged);
  const lines = [...(isCaveated ? [text.noRecallRecorded, text.manufacturerAbsent] : detail), ...reasons.map(({ title }) => title), ...notes];
  const summary = { tone: answer.severity, code: answer.code, headline: answer.title, lines, next: answer.next ? { title: text.next, text: answer.next } : null };
  const drawn = element("div", {}, panel(summary), nextStepTile(summary));
  return {
    title: text.medicineTitle,
    heading: nameIn(app, entry),
    content: [
      element("p", {}, given(app, entry)),
      pairs([text.pack, entry.contained?.[0]?.identifier?.[0]?.value], [text.lot, lotIn(entry)]),
      drawn,
      leafletRow(app, judged, drawn),
      explanation && folded(text.how, "how", under(answerDetails(text, explanation, footnotes))),
    ],
  };
}
