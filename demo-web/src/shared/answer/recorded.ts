// Packs that a hospital recorded. Every answer about one names that source, even if it is otherwise good.

import type { Verdict } from "@medproof/verify";
import { type Catalogue, sentence } from "@medproof/verify/explain";

export const RECORDED = "issuer.recorded-by-hospital";

/** Returns the line that names a hospital as the source, if `reasons` has it. */
export function sourceLines(catalogue: Catalogue, reasons: string[]): string[] {
  return reasons.includes(RECORDED) ? [sentence(catalogue, RECORDED).title] : [];
}

/**
 * Returns what a verdict comes to, for comparing purposes. A recorded pack that was not dispensed is `warn` for a buyer
 * and a holder alike, but only the holder must be told not to take it.
 */
export function outcomeOf({ overall, reasons }: Verdict): string {
  return overall === "warn" && reasons.includes(RECORDED) && reasons.includes("state.not-dispensed")
    ? "not-dispensed"
    : overall;
}
