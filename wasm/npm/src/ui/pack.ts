// The identity of a pack, from its code.

import type { Reading, ScanInfo } from "../index.js";

/** The same pack has one name, whatever else stood in its code. */
export function packId(scan: string, read: ScanInfo): string {
  const [reading] = read.readings;
  if (read.result !== "read" || !reading) return scan;
  return idOf(reading);
}

export const idOf = ({ sscc, products, serial, lot }: Reading): string =>
  [sscc ?? products[0] ?? "", serial ?? "", serial ? "" : (lot ?? "")].join(" ");
