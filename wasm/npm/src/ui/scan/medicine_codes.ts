// Chooses which of the codes in one picture need a verdict.

import type { Overview, Reading, ScanInfo } from "../../index.js";
import { packId } from "../pack.js";
import { isShopCode } from "./digits.js";

/** The calls to the verifier, which may run in a worker. */
export interface CodeChecks {
  read: (code: string) => Promise<ScanInfo>;
  several: (items: { scan: string; replies: { purpose: "buyer" } }[]) => Promise<Pick<Overview, "answers">>;
}

/**
 * Returns one code for each pack, case, batch or product, by a key that is the same in every picture. A pack may carry
 * its number in two kinds of symbol, and a case on two labels. A serial in two symbols of one kind is two packs.
 */
export async function medicineCodes(check: CodeChecks, codes: string[]): Promise<Map<string, string>> {
  const chosen = new Map<string, string>();
  const symbols: string[] = [];
  for (const code of codes) {
    const read = await check.read(code).catch(() => null);
    if (!read || (read.result === "unreadable" && !GS1_PRODUCT.test(code))) continue;
    const id = packId(code, read);
    if (read.readings.some(({ serial }) => serial)) {
      const symbol = `${/^\]\w\w/.exec(code)?.[0] ?? ""} ${id}`;
      chosen.set(`${symbols.filter((earlier) => earlier === symbol).length} ${id}`, code);
      symbols.push(symbol);
    } else {
      chosen.set(`${id} ${read.readings[0]?.expiry_day}`, code);
    }
  }
  return chosen;
}

/** Removes the codes that a box carries beside a more specific one. */
export async function withoutSecondCodes(check: CodeChecks, codes: string[]): Promise<string[]> {
  const parsed = await Promise.all(codes.map(async (code) => ({ code, readings: (await check.read(code)).readings })));
  const certain = parsed.flatMap(({ readings }) => (readings.length === 1 ? readings : []));
  const isCovered = (reading: Reading): boolean =>
    (reading.level === "product" || reading.level === "lot") && certain.some((other) => covers(other, reading));
  const rest = parsed
    .filter(({ readings }) => readings.length === 0 || !readings.every(isCovered))
    .map(({ code }) => code);
  // Nothing links a Chinese box's trace code to its shop barcode. Take a barcode for that box's own only if the register
  // proves that it does not know the product, so that it cannot have a recall.
  const traced = new Set(certain.flatMap(({ products }) => products.filter((product) => product.startsWith("3:"))));
  const barcodes = rest.filter(isShopCode);
  if (traced.size === 0 || barcodes.length === 0) return rest;
  const answer = await check
    .several(barcodes.map((scan) => ({ scan, replies: { purpose: "buyer" } })))
    .catch(() => null);
  const unknown = barcodes.filter((_, index) => answer?.answers[index]?.tone === "unknown");
  return unknown.length > traced.size ? rest : rest.filter((code) => !unknown.includes(code));
}

/** Returns true if `specific` says all that `general` says, and more. */
function covers(specific: Reading, general: Reading): boolean {
  return (
    LEVELS.indexOf(specific.level) > LEVELS.indexOf(general.level) &&
    general.products.some((product) => specific.products.includes(product)) &&
    (general.lot ?? specific.lot) === specific.lot &&
    (general.expiry_day ?? specific.expiry_day) === specific.expiry_day
  );
}

const LEVELS: Reading["level"][] = ["product", "lot", "pack"];

/** The start of a GS1 symbol with a product code. It counts even if it is malformed, unlike a courier's barcode. */
const GS1_PRODUCT = /^\](d2|C1|Q3)01/;
