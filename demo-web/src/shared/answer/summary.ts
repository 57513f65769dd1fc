// Decides what the first screen of an answer says. It builds no elements.

import type { Purpose, Reading, Verdict } from "@medproof/verify";
import { day, type Explanation, type Sentence, type Severity } from "@medproof/verify/explain";
import { filled } from "../language.js";
import { daysLeft } from "../pack.js";
import { hospitalSentences, hospitalWarningsFirst, isRecallCause, RECALL_REPORTED } from "./hospital_warnings.js";
import { RECORDED } from "./recorded.js";
import type { AnswerWords } from "./words/en.js";

/** The verdict panel and the next step. */
export interface Summary {
  /** `note` while the verdict depends on a question that is still open, unless a hospital has warned. */
  tone: Severity;
  /** The catalogue's code of the verdict, if the panel shows one. */
  code: string | null;
  headline: string;
  lines: string[];
  next: { title: string; text: string } | null;
}

/** The labels, and the BCP 47 tag in which dates are written. */
export interface Locale {
  text: AnswerWords;
  language: string;
}

/** The labels of a failure: its title, what it means, and the next step. */
type FailureWords<Failure extends string> = Record<Failure | `${Failure}Detail` | `${Failure}Next`, string>;

/** Summarizes a verdict for one purpose. */
export function summarize(locale: Locale, verdict: Verdict, explanation: Explanation, purpose: Purpose): Summary {
  const { text, language } = locale;
  const { overall, reasons } = explanation;
  const base = { tone: overall.severity, code: overall.code, next: nextStep(text, overall.next) };
  if (verdict.overall === "do-not-use")
    return { ...base, ...doNotUse(text, explanation, purpose, verdict.axes.level === "pack") };
  if (verdict.overall === "ok") {
    const { expiry_day: expiry } = verdict.axes;
    const inDate = expiry === null ? [] : [filled(text.inDate, { day: day(language, expiry) })];
    return { ...base, ...noRecall(text, verdict, [...inDate, ...warnings(reasons)]) };
  }
  const reported = reasons.find(({ code }) => code === RECALL_REPORTED);
  if (reported && verdict.overall !== "cannot-tell") {
    return { ...base, ...reportedRecall(reported, reasons), next: nextStep(text, reported.next ?? overall.next) };
  }
  const cause =
    reasons.find(({ severity }) => severity === overall.severity) ?? reasons.find(({ code }) => !BACKGROUND.test(code));
  if (!cause || cause.code === "identifier.unknown-product" || overall.code === "overall.product-only") {
    const lines = [...present(overall.detail), ...warnings(hospitalSentences(reasons))];
    return { ...base, headline: overall.title, lines };
  }
  const isPatient = purpose === "holder" || purpose === "buyer";
  if (
    isPatient &&
    verdict.overall === "warn" &&
    verdict.axes.level === "pack" &&
    cause.code === "state.in-transit-unit"
  ) {
    // The catalogue speaks of the case or pallet, which a patient never sees.
    return { ...base, headline: text.inTransit, lines: [text.inTransitDetail, ...warnings(reasons, cause)] };
  }
  // The titles of failed proofs already begin with "Could not be checked".
  const unchecked = verdict.axes.trust === "invalid" ? text.saysNothing : text.noAnswerDetail;
  const detail = verdict.overall === "cannot-tell" ? unchecked : cause.detail;
  const next = cause.severity === "note" ? base.next : nextStep(text, cause.next ?? overall.next);
  return { ...base, headline: cause.title, lines: [...present(detail), ...warnings(reasons, cause)], next };
}

/** Summarizes what holds for a holder and a buyer alike. `buyer` is the buyer's verdict. */
export function summarizeUndecided({ text, language }: Locale, buyer: Verdict, { reasons }: Explanation): Summary {
  const base = { tone: hospitalSentences(reasons).length > 0 ? "warn" : "note", code: null, next: null } as const;
  const reported = reasons.find(({ code }) => code === RECALL_REPORTED);
  if (reported) return { ...base, ...reportedRecall(reported, reasons) };
  if (buyer.overall === "ok") return { ...base, ...noRecall(text, buyer, [text.notDispensed, ...warnings(reasons)]) };
  const { since_day: since, states } = buyer.axes;
  const cause = reasons.find(({ code }) => !BACKGROUND.test(code));
  const isDated = states.effective === "dispensed" && since !== null;
  const headline = isDated ? filled(text.givenOut, { day: day(language, since) }) : (cause?.title ?? text.answerTitle);
  return { ...base, headline, lines: warnings(reasons, isDated ? undefined : cause) };
}

/** Summarizes a check that gave no verdict. */
export function summarizeFailure<Failure extends string>(
  text: AnswerWords & NoInfer<FailureWords<Failure>>,
  failure: Failure,
): Summary {
  const labels: FailureWords<Failure> = text;
  return {
    tone: "cannot-tell",
    code: null,
    headline: labels[failure],
    lines: [labels[`${failure}Detail`]],
    next: nextStep(text, labels[`${failure}Next`]),
  };
}

/** Summarizes a pack that is good only if its holder got it on `dispensedDay`, which they have not confirmed. */
export function summarizeUnconfirmed(
  { text, language }: Locale,
  dispensedDay: number,
  { reasons }: Explanation,
): Summary {
  return {
    tone: "note",
    code: null,
    headline: filled(text.givenOut, { day: day(language, dispensedDay) }),
    lines: warnings(reasons),
    next: null,
  };
}

/** Turns `summary` red if the holder said that they did not get the pack on the day when it was dispensed. */
export function withDenial(text: AnswerWords, summary: Summary, isDenied: boolean): Summary {
  if (!isDenied) return summary;
  if (summary.tone === "bad") return { ...summary, lines: [...summary.lines, text.causeCopied] };
  const headline = filled(text.holderStop, { cause: text.causeCopied });
  return { tone: "bad", code: null, headline, lines: [text.notYoursDetail], next: nextStep(text, text.notYoursNext) };
}

/** Turns `summary` red if the expiry date in the code has passed. That needs neither a registration nor a connection. */
export function withPrintedExpiry({ text, language }: Locale, summary: Summary, reading: Reading | undefined): Summary {
  const expiry = reading?.expiry_day ?? null;
  if (summary.tone === "bad" || expiry === null || daysLeft(expiry, Date.now()) >= 0) return summary;
  const lines = [filled(text.expired, { day: day(language, expiry) }), text.expiredDetail, summary.headline];
  return {
    tone: "bad",
    code: null,
    headline: filled(text.holderStop, { cause: text.causeExpired }),
    lines,
    next: seePharmacist(text),
  };
}

/** Words a good verdict. The register may never hear of the recall of a product that a hospital recorded. */
function noRecall(text: AnswerWords, { reasons }: Verdict, lines: string[]): Pick<Summary, "headline" | "lines"> {
  return reasons.includes(RECORDED)
    ? { headline: text.noRecallRecorded, lines: [text.manufacturerAbsent, ...lines] }
    : { headline: text.noRecall, lines };
}

/** Words a recall that a hospital has reported. It is a warning also for a pack that nobody recorded. */
function reportedRecall(reported: Sentence, reasons: Sentence[]): Pick<Summary, "tone" | "headline" | "lines"> {
  const lines = [...present(reported.detail), ...warnings(reasons, reported)];
  return { tone: "warn", headline: reported.title, lines };
}

/** Returns the reason that best explains a `do-not-use`, and its short name. */
function mainCause(text: AnswerWords, reasons: Sentence[]): { reason: Sentence; name: string } | null {
  const find = (pattern: RegExp) => reasons.find(({ code }) => pattern.test(code));
  for (const [pattern, label] of CAUSES) {
    const reason = find(pattern);
    if (reason) return { reason, name: text[label] };
  }
  const bad = reasons.find(({ code, severity }) => severity === "bad" && !isRecallCause(code));
  if (bad) return { reason: bad, name: bad.title };
  const dispensed = find(/^state\.(partly-)?dispensed/);
  return dispensed ? { reason: dispensed, name: text.causeDispensed } : null;
}

function doNotUse(
  text: AnswerWords,
  { overall, reasons }: Explanation,
  purpose: Purpose,
  isPack: boolean,
): Pick<Summary, "headline" | "lines" | "next"> {
  const next = purpose === "holder" ? seePharmacist(text) : nextStep(text, overall.next);
  const cause = mainCause(text, reasons);
  if (!cause) return { headline: overall.title, lines: warnings(reasons), next };
  const { reason, name } = cause;
  const isInUnit = isPack && /^state\..+-unit$/.test(reason.code);
  const detail =
    reason.code === "identifier.absent-pack" ? text.notRegisteredDetail : isInUnit ? text.inUnitDetail : reason.detail;
  const copied = name === text.causeDispensed ? [text.dispensedDetail] : null;
  return {
    headline: filled(text[`${purpose}Stop`], { cause: name }),
    lines: [...(copied ?? present(detail)), ...warnings(reasons, reason)],
    next,
  };
}

/** Returns the titles of the reasons that must not be hidden in the details. */
function warnings(reasons: Sentence[], shown?: Sentence): string[] {
  return hospitalWarningsFirst(reasons)
    .filter((reason) => reason !== shown && reason.severity !== "note" && reason.severity !== "ok")
    .map(({ title }) => title);
}

const nextStep = ({ next }: AnswerWords, text: string | null): Summary["next"] =>
  text === null ? null : { title: next, text };
const seePharmacist = (text: AnswerWords): Summary["next"] => ({
  title: text.pharmacistTitle,
  text: text.pharmacistNext,
});
const present = (line: string | null): string[] => (line === null ? [] : [line]);

/** Reasons that never decide a verdict. */
const BACKGROUND = /^(freshness\.carried|trust\.older-header|state\.active|identifier\.read-as)$/;

/** Causes with a short name, the most urgent first. */
const CAUSES: [RegExp, keyof AnswerWords][] = [
  [/^state\.recalled/, "causeRecalled"],
  [/^state\.withdrawn/, "causeWithdrawn"],
  [/^state\.stolen/, "causeStolen"],
  [/^identifier\.absent/, "causeNotRegistered"],
  [/^(expiry\.expired|state\.retired-pack)/, "causeExpired"],
  [/^agreement\.lot-mismatch/, "causeLotMismatch"],
  [/^agreement\.expiry-mismatch/, "causeExpiryMismatch"],
  [/^state\.quarantined/, "causeQuarantined"],
  [/^state\.locked/, "causeLocked"],
];
