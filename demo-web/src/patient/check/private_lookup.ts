import type { Verifier } from "@medproof/verify";
import type { LookupPolicy } from "@medproof/verify/flow";

/** Chooses a lookup that names no pack to a node. A code of a lot or product has no bucket, and names no pack anyway. */
export function privateLookup(verifier: Verifier, scan: string): LookupPolicy {
  const { readings } = verifier.parseScan(scan);
  const namesNoPack = readings.length > 0 && readings.every(({ level }) => level === "lot" || level === "product");
  return namesNoPack ? "exact" : "bucket-only";
}
