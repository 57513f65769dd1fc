import type { Purpose, Verifier } from "@medproof/verify";
import { type Answer, Checker, type LookupPolicy, type Options } from "@medproof/verify/flow";

/**
 * Checks a saved pack without telling a node anything new about it.
 *
 * Products with guessable serials have no buckets. A pack from a hospital's records is then checked by its code, but only at that
 * hospital's node, which dispensed it and serves this page.
 */
export async function checkSaved(
  options: Options,
  scan: string,
  purpose: Purpose,
  isFromHospital: boolean,
): Promise<Answer> {
  const answer = await new Checker({ ...options, lookup: privateLookup(options.verifier, scan) }).check(scan, purpose);
  if (answer.verdict || !isFromHospital) return answer;
  const exact = await new Checker({ ...options, nodes: [location.origin], lookup: "exact" }).check(scan, purpose);
  return exact.verdict ? exact : answer;
}

/** Chooses a lookup that names no pack to a node. A code of a lot or product has no bucket, and names no pack anyway. */
function privateLookup(verifier: Verifier, scan: string): LookupPolicy {
  const { readings } = verifier.parseScan(scan);
  const namesNoPack = readings.length > 0 && readings.every(({ level }) => level === "lot" || level === "product");
  return namesNoPack ? "exact" : "bucket-only";
}
