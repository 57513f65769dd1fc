import type { Purpose } from "@medproof/verify";
import type { Assessment } from "@medproof/verify/answer";
import type { App } from "../app.js";

/** A buyer's answer needs no further question, so one press gives a final answer. */
export const PURPOSE: Purpose = "buyer";

/** Verifies the samples with one proof. `lotState` is that of the last sample, numbered as in `docs/reference/events.md`. */
export async function checkSamples(
  { check }: App,
  scans: string[],
): Promise<{ answers: Assessment[]; lotState: number | null }> {
  const { answers, lotStates } = await check.several(scans.map((scan) => ({ scan, replies: { purpose: PURPOSE } })));
  return { answers, lotState: lotStates.at(-1) ?? null };
}

/** Returns the headline without the advice that follows the cause of a red answer. */
export const captionOf = ({ tone, headline }: Assessment): string =>
  tone === "bad" ? headline.replace(/(\. |，).*/, "") : headline;
