// Adds the hospital's own recall notices and expiry dates to an answer. They are not proved, so they never improve it.

import { type Catalogue, type Sentence, sentence } from "@medproof/verify/explain";
import { RECALL_REPORTED } from "../shared/answer/hospital_warnings.js";
import { batchKey, type Finding, lotOf } from "../shared/hospital/batches.js";
import { dayOf, isOver } from "../shared/hospital/days.js";
import { filled } from "../shared/language.js";
import type { App } from "./app.js";
import { isRecalled, type Judged } from "./judged.js";
import type { MyWords } from "./words/en.js";

/** The findings by `batchKey`, or null if the hospital did not answer. */
export type Findings = ReadonlyMap<string, Finding> | null;

/** Applies the hospital's finding. Without its answer, nothing is green. */
export function withFinding({ text, language }: App, catalogue: Catalogue, judged: Judged, findings: Findings): Judged {
  const { entry, verdict } = judged;
  if (!findings) {
    const noted = { ...judged, notes: [text.noticesUnchecked] };
    return judged.answer.severity === "ok"
      ? withAnswer(noted, sentence(catalogue, "overall.cannot-tell.holder"), [])
      : noted;
  }
  const finding = findings.get(batchKey(entry));
  const notes = finding?.expiry ? [filled(text.expiryShortened, { day: dayOf(finding.expiry, language) })] : [];
  const reasons = finding?.is_recalled && !isRecalled(judged) ? recallReasons(text, catalogue, finding) : [];
  if (reasons.length > 0 && finding?.publication === "unpublished") notes.unshift(text.noticeUnpublished);
  if (finding?.expiry && isOver(finding.expiry))
    reasons.push(sentence(catalogue, "expiry.expired", { expiry_ledger: dayOf(finding.expiry, language) }));
  if (reasons.length > 0)
    return withAnswer({ ...judged, notes }, sentence(catalogue, "overall.do-not-use.holder"), reasons);
  if (!verdict && finding && lotOf(entry)) notes.push(text.noBatchRecall);
  return { ...judged, notes };
}

function recallReasons(text: MyWords, catalogue: Catalogue, { cause, publication }: Finding): Sentence[] {
  const recall = sentence(catalogue, "state.recalled-lot");
  return [
    publication ? { ...recall, title: text.hospitalRecall } : recall,
    ...(cause > 0 ? [sentence(catalogue, `recall.reason.${cause}`)] : []),
  ];
}

/** Replaces the answer, and puts `first` before its reasons. */
function withAnswer(judged: Judged, answer: Sentence, first: Sentence[]): Judged {
  const covered = first.flatMap(({ code }) => (code === "state.recalled-lot" ? [code, RECALL_REPORTED] : [code]));
  const reasons = [...first, ...judged.reasons.filter(({ code }) => !covered.includes(code))];
  return { ...judged, answer, reasons, explanation: judged.explanation && { ...judged.explanation, overall: answer } };
}
