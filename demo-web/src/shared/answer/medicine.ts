import type { ProductInfo, Reading, Verdict } from "@medproof/verify";
import { day } from "@medproof/verify/explain";
import { pairs } from "../fields.js";
import { filled } from "../language.js";
import { printable } from "../printable.js";
import { nameIn } from "../product.js";
import type { Locale, Summary } from "./summary.js";

/** Returns the name, strength and pack size in one line, or null if the product has no name. */
export function medicineName(
  { text, language }: Locale,
  product: Pick<ProductInfo, "name_en" | "name_zh" | "strength" | "pack_size">,
): string | null {
  const name = nameIn(language, product);
  if (!name) return null;
  const { strength, pack_size: pack } = product;
  const medicine = printable([name, strength].filter(Boolean).join(" "));
  return pack ? filled(/^\d+$/.test(pack) ? text.medicineCount : text.medicinePack, { medicine, pack }) : medicine;
}

/** Lists the values to compare with the print on the pack. */
export function packValues(
  { text, language }: Locale,
  reading: Reading,
  verdict: Verdict | null,
  { tone, headline }: Summary,
): HTMLElement {
  // The panel of a good or an expired pack already names the date.
  const showsExpiry = tone !== "ok" && !headline.startsWith(text.causeExpired);
  const expiry = showsExpiry ? (reading.expiry_day ?? verdict?.axes.expiry_day ?? null) : null;
  return pairs(
    [text.codeSerial, reading.serial],
    [text.codeLot, reading.lot ?? verdict?.axes.lot_ledger],
    [text.codeExpiry, expiry === null ? null : day(language, expiry)],
    [text.codeUnit, reading.sscc],
  );
}
