import type { App } from "./app.js";
import type { Attempt } from "./attempt.js";
import { type Compared, compared } from "./compared.js";
import { CHECKS, type Check, judge, refusal } from "./judge.js";

/** What came of an answer. */
export interface Outcome {
  attempt: Attempt;
  /** The check that refused, its place in the order from 1, and why. */
  refused: { check: Check; number: number; reason: string; compared: Compared | null } | null;
}

/** Has an answer judged. */
export function outcomeOf({ verifier }: App, attempt: Attempt): Outcome {
  const { answer } = attempt;
  const found = refusal(judge(verifier, answer));
  if (!found) return { attempt, refused: null };
  return { attempt, refused: { ...found, number: CHECKS.indexOf(found.check) + 1, compared: compared(answer, found.reason) } };
}
