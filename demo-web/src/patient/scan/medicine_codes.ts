// Chooses which of the codes in one picture need a verdict.

import type { Reading, ScanInfo } from "@medproof/verify";
import type { App } from "../app.js";
import { packId } from "../packs.js";
import { isShopCode } from "./digits.js";

interface ParsedCode {
  code: string;
  read: ScanInfo;
}

/**
 * Returns one code for each pack, case, batch or product, by a key that is the same in every picture. A pack may carry
 * its number in two kinds of symbol, and a case on two labels. A serial in two symbols of one kind is two packs.
 */
export async function medicineCodes({ check }: App, codes: string[]): Promise<Map<string, string>> {
  const parsed: ParsedCode[] = [];
  for (const code of codes) {
    const read = await check.read(code).catch(() => null);
    if (read && isMedicineCode(read)) parsed.push({ code, read });
  }
  const chosen = new Map<string, string>();
  const symbols: string[] = [];
  for (const { code, read } of withoutSecondCodes(parsed)) {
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

/** Returns true for a medicine's code, also for a malformed one. Links and other codes are on every box. */
export function isMedicineCode(read: ScanInfo): boolean {
  return read.result !== "unreadable" || !OTHER_CODE.test(read.code ?? "");
}

/** Removes the codes that a box carries beside a more specific one. */
function withoutSecondCodes(codes: ParsedCode[]): ParsedCode[] {
  const certain = codes.flatMap(({ read }) => (read.readings.length === 1 ? read.readings : []));
  const isCovered = (reading: Reading): boolean => certain.some((other) => covers(other, reading));
  const rest = codes.filter(({ read }) => read.readings.length === 0 || !read.readings.every(isCovered));
  // Nothing links a Chinese box's trace code to its shop barcode, so allow one barcode for each such product.
  const traced = new Set(certain.flatMap(({ products }) => products.filter((product) => product.startsWith("3:"))));
  const barcodes = new Set(rest.map(({ code }) => code).filter(isShopCode));
  return barcodes.size > traced.size ? rest : rest.filter(({ code }) => !barcodes.has(code));
}

/** Returns true if `specific` says all that `general` says, and more. */
function covers(specific: Reading, general: Reading): boolean {
  return (
    general.level !== "unit" &&
    LEVELS.indexOf(specific.level) > LEVELS.indexOf(general.level) &&
    general.products.some((product) => specific.products.includes(product)) &&
    (general.lot ?? specific.lot) === specific.lot &&
    (general.expiry_day ?? specific.expiry_day) === specific.expiry_day
  );
}

const LEVELS: Reading["level"][] = ["product", "lot", "pack"];
const OTHER_CODE = /not-a-medicine-code|no-key|link|symbology|empty|urn/;
