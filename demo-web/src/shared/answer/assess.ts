// Decides an answer's tone and its open question from the verdicts and the user's replies.

import type { Purpose, Reading, Verdict } from "@medproof/verify";
import { type Catalogue, explain, type Explanation } from "@medproof/verify/explain";
import type { Answer } from "@medproof/verify/flow";
import { dispensedDayOf } from "../pack.js";
import type { Answers } from "./purposes.js";
import { outcomeOf } from "./recorded.js";
import {
  type Locale,
  type Summary,
  summarize,
  summarizeUnconfirmed,
  summarizeUndecided,
  withDenial,
  withPrintedExpiry,
} from "./summary.js";

/** The user's reply to the question about the dispensing day. */
export interface DayReply {
  isDenied: boolean;
  confirmedDay: number | null;
}

/** The inputs of an answer besides its verdict. */
export interface AnswerState extends DayReply {
  /** Null until someone chooses a purpose. The verdict is then the holder's. */
  purpose: Purpose | null;
  answers: Answers | null;
}

export interface Assessment {
  summary: Summary;
  explanation: Explanation;
  /** The question that takes the place of the next step. */
  question: { kind: "purpose" } | { kind: "day"; dispensedDay: number } | null;
}

/** Assesses a verdict. The summary is green only if no deciding question is open. */
export function assess(
  locale: Locale,
  catalogue: Catalogue,
  verdict: Verdict,
  reading: Reading | undefined,
  state: AnswerState,
): Assessment {
  const purpose = state.purpose ?? "holder";
  // Before a choice, use a buyer's reasons: they state only facts, while a holder's include "not given to you".
  const facts = (state.purpose === null ? state.answers?.buyer.verdict : null) ?? verdict;
  const explanation = explain(catalogue, facts, { purpose, language: locale.language, reading });
  const finish = (summary: Summary) =>
    withDenial(locale.text, withPrintedExpiry(locale, summary, reading), state.isDenied);
  if (isUndecided(state)) {
    const summary = finish(summarizeUndecided(locale, facts, explanation));
    return { summary, explanation, question: summary.tone === "bad" ? null : { kind: "purpose" } };
  }
  const dispensedDay = dispensedDayOf(verdict, purpose);
  const isSettled = dispensedDay === null || dispensedDay === state.confirmedDay;
  const summary = finish(
    isSettled
      ? summarize(locale, verdict, explanation, purpose)
      : summarizeUnconfirmed(locale, dispensedDay, explanation),
  );
  return {
    summary,
    explanation,
    question: dispensedDay !== null && summary.tone !== "bad" ? { kind: "day", dispensedDay } : null,
  };
}

/** Returns true if the verdict depends on a purpose that the user has not chosen yet. */
export const isUndecided = ({ purpose, answers }: AnswerState): boolean =>
  purpose === null && differs(answers, PATIENT_PURPOSES);

/** Returns true if the verdict is not the same for all of `purposes`. */
export function differs(answers: Answers | null, purposes: Purpose[]): boolean {
  const verdicts = purposes.map((purpose) => answers?.[purpose].verdict);
  return new Set(verdicts.map((verdict) => verdict && outcomeOf(verdict))).size > 1;
}

/** Returns the reading of a scan, unless there are several or none. */
export const soleReading = ({ scan: { readings } }: Answer): Reading | undefined =>
  readings.length === 1 ? readings[0] : undefined;

/** Returns true if a reply may still rely on this check. A page that was left open must not turn green on an old proof. */
export const isFresh = (checkedMs: number): boolean => Math.abs(Date.now() - checkedMs) < MAX_AGE_MS;

export const PATIENT_PURPOSES: Purpose[] = ["holder", "buyer"];
const MAX_AGE_MS = 120_000;
