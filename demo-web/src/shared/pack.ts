// The identity and dates of a pack, from its code and its verdict.

import type { Purpose, Reading, ScanInfo, Verdict } from "@medproof/verify";

/** The same pack has one name, whatever else stood in its code. */
export function packId(scan: string, read: ScanInfo): string {
  const [reading] = read.readings;
  if (read.result !== "read" || !reading) return scan;
  return idOf(reading);
}

export const idOf = ({ sscc, products, serial, lot }: Reading): string =>
  [sscc ?? products[0] ?? "", serial ?? "", serial ? "" : (lot ?? "")].join(" ");

/** Days from today to the last day of use; negative if it is over. */
export function daysLeft(expiryDay: number, nowMs: number): number {
  return expiryDay - Math.floor(nowMs / DAY_MS);
}

/** Returns the dispensing day if the verdict is good only for the patient who got the pack then. */
export function dispensedDayOf({ overall, axes }: Verdict, purpose: Purpose): number | null {
  return purpose === "holder" && overall === "ok" ? axes.since_day : null;
}

const DAY_MS = 86_400_000;
