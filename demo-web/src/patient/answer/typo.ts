import type { Verdict } from "@medproof/verify";

/** Returns true if a typing mistake would explain the verdict. A recall, expiry or block of a pack that was found is never one. */
export function mayBeTypo({ reasons, axes }: Verdict): boolean {
  if (axes.identifier === "absent" || axes.identifier === "unknown-product") return true;
  return reasons.some((code) => code.startsWith("agreement.")) && !reasons.some((code) => BAD_IN_ANY_CASE.test(code));
}

const BAD_IN_ANY_CASE =
  /^(expiry\.expired|issuer\.key-compromised|state\.(?!active|not-dispensed|in-transit|dispensed|partly-dispensed|dissolved))/;
