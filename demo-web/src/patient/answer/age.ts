import type { Answer } from "@medproof/verify/flow";
import { RECORDED } from "../../shared/answer/recorded.js";
import type { Summary } from "../../shared/answer/summary.js";
import type { PageWords } from "../words/index.js";

/** The maximum age of a green answer. It equals the verifier's limit for a dispenser's saved proof. */
export const MAX_GREEN_AGE_MS = 15 * 60_000;

/**
 * Turns a good summary grey if it rests on a saved proof that is no longer recent. Warnings never age.
 * A pack in My medicines is green only after a node's answer, as in the list.
 */
export function withAge(text: PageWords, summary: Summary, { lookup, verdict }: Answer, isKept: boolean): Summary {
  const timeMs = verdict?.axes.time_ms ?? null;
  const isRecent = timeMs !== null && Date.now() - Number(timeMs) <= MAX_GREEN_AGE_MS;
  if (summary.tone !== "ok" || lookup !== "carried" || (isRecent && !isKept)) return summary;
  return {
    ...summary,
    tone: "cannot-tell",
    code: null,
    headline: verdict?.reasons.includes(RECORDED) ? text.noRecallRecordedThen : text.noRecallThen,
    next: { title: text.next, text: text.noRecallThenNext },
  };
}
