import type { Verdict } from "@medproof/verify";
import { type Catalogue, type Explanation, type Sentence, explain, sentence } from "@medproof/verify/explain";
import { coversDay, isPartlyDispensed } from "../patient/hospital_record.js";
import { hospitalSentences, hospitalWarnings, isRecallCause, RECALL_REPORTED } from "../shared/answer/hospital_warnings.js";
import { RECORDED } from "../shared/answer/recorded.js";
import { lotOf, productOf } from "../shared/hospital/batches.js";
import { dayCount } from "../shared/hospital/days.js";
import type { Entry } from "../shared/hospital/fhir.js";
import { elementString } from "../shared/element_string.js";
import { whenOf } from "./records.js";
import type { Today } from "./register.js";

/** A medicine that was given out, with what the register says about its pack today. */
export interface Judged {
  entry: Entry;
  /** What to know about it first. Where nothing was checked, it says so. */
  answer: Sentence;
  /** The reasons, if it is not good news, and whether a hospital recorded the pack. */
  reasons: Sentence[];
  /** Everything that was checked; null if nothing was. */
  explanation: Explanation | null;
  verdict: Verdict | null;
  /** Further lines from the hospital itself, such as a shortened expiry date. */
  notes?: string[];
}

/** The pack of a record, as a scan of its code would give it; null if the record names none. */
export function scanIn({ contained }: Entry): string | null {
  const [pack] = contained ?? [];
  const { system, value = "" } = pack?.identifier?.[0] ?? {};
  const [, gtin, serial] = /^\(01\)(\d{14})\(21\)(.+)$/.exec(value) ?? [];
  if (gtin && serial) return elementString([["01", gtin], ["21", serial]]);
  // A Chinese code is one number.
  const isChinese = system === "urn:medproof:pack" && pack?.code?.coding?.[0]?.system === "urn:medproof:product:3";
  return isChinese && value.length === 20 ? value : null;
}

/** Returns the code to check for a record: that of its pack, or else that of its batch. */
export function codeToCheck(entry: Entry): string | null {
  const gtin = /^1:(\d{14})$/.exec(productOf(entry) ?? "")?.[1];
  const lot = lotOf(entry);
  return scanIn(entry) ?? (gtin && /^[\w./-]{1,20}$/.test(lot) ? elementString([["01", gtin], ["10", lot]]) : null);
}

/** Returns true if a batch's verdict says something against it. Otherwise it says nothing about the patient's pack. */
const isAgainstBatch = ({ reasons }: Verdict): boolean =>
  hospitalWarnings(reasons).length > 0 || reasons.some((code) => /^(state\..*-(lot|product)|expiry\.expired)$/.test(code));

export function judge(catalogue: Catalogue, language: string, entry: Entry, packs: Map<string, Today>): Judged {
  const today = packs.get(codeToCheck(entry) ?? "");
  if (!today || (scanIn(entry) === null && !isAgainstBatch(today.verdict))) return { entry, answer: sentence(catalogue, "overall.cannot-tell.holder"), reasons: [], explanation: null, verdict: null };
  const { verdict, reading } = today;
  const explanation = explain(catalogue, verdict, { purpose: "holder", language, reading });
  const { reasons, question } = explanation;
  const isReportedOnly = verdict.overall === "unknown" && verdict.reasons.includes(RECALL_REPORTED);
  const overall = isReportedOnly ? sentence(catalogue, "overall.warn.holder") : explanation.overall;
  const isOther = question !== null && !isSameDay(entry, verdict);
  const answer: Sentence = isOther ? { ...question, severity: "warn" } : overall;
  // What the page has compared by itself it does not ask.
  const deciding = reasons.filter(({ severity }) => !isOther && severity === explanation.overall.severity && severity !== "ok");
  const warnings = hospitalSentences(reasons);
  const source = reasons.filter(({ code }) => code === RECORDED);
  // The first reason of a red answer gives its advice.
  const ordered = overall.severity === "bad" ? [...deciding, ...warnings] : [...warnings, ...deciding];
  const why = [...new Set([...ordered, ...source])].filter(({ code }) => code !== "identifier.lot-only");
  return { entry, answer, reasons: why, explanation: { ...explanation, overall: answer, question: null }, verdict };
}

/** What must not be taken although it has not expired: a recall, a theft, a block. */
export function isUrgent({ answer, reasons }: Judged): boolean {
  const isBlock = ({ code, severity }: Sentence) => severity === "bad" && code !== "expiry.expired" && !isRecallCause(code);
  return answer.severity === "bad" && reasons.some(isBlock);
}

/** Returns true if a hospital recorded the pack, so that its manufacturer's recalls may not reach the register. */
export const isRecorded = ({ reasons }: Judged): boolean => reasons.some(({ code }) => code === RECORDED);

/** Recalls before everything else that is urgent. */
export const recallsFirst = (left: Judged, right: Judged): number => Number(isRecalled(right)) - Number(isRecalled(left));

/** Returns true if a recall or a withdrawal is among the reasons. */
export const isRecalled = ({ reasons }: Judged): boolean => reasons.some(({ code }) => /^state\.(recalled|withdrawn)/.test(code));

/** Whether register and record name one day. The register's days are those of UTC. */
function isSameDay(entry: Entry, { reasons, axes: { since_day: day } }: Verdict): boolean {
  const recorded = dayCount(whenOf(entry));
  return day === null || recorded === null || coversDay({ day: recorded, isSplit: isPartlyDispensed(reasons) }, day);
}
