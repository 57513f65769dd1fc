import type { Assessment, ScannedItem } from "../../answer/index.js";
import { type Child, element } from "../dom.js";
import { pairs } from "../fields.js";
import { formatDate } from "../iso_date.js";
import { unbroken } from "../unbroken.js";
import type { Locale } from "./words/en.js";

/** Returns an item's product code as it is printed. */
export const productCode = (item: ScannedItem | null): string | null => item?.product?.replace(/^\d+:/, "") ?? null;

/** Builds the medicine's name, with its form and manufacturer. Without a proved name it shows `fallback` or the product code. */
export function medicineHeading(
  { text }: Locale,
  { medicine, item }: Assessment,
  fallback: string | null = null,
): Child[] {
  const code = productCode(item);
  const name = medicine?.label ?? fallback ?? (code && `${text.codeProduct} ${code}`);
  const origin = [medicine?.form, medicine?.manufacturer].filter(Boolean).join(" · ");
  return [
    name && element("p", { id: "medicine", part: "medicine" }, ...unbroken(name)),
    origin !== "" && element("p", { class: "origin" }, origin),
  ];
}

/** Lists the values to compare with the print on the pack. */
export function packValues({ text, language }: Locale, { item, lines }: Assessment): HTMLElement {
  const expiry = formatDate(language, item?.expiryDate);
  const isInPanel = expiry !== null && lines.some((line) => line.includes(expiry));
  return pairs(
    [text.codeSerial, item?.serial],
    [text.codeLot, item?.batch],
    [text.codeExpiry, isInPanel ? null : expiry],
    [text.codeUnit, item?.sscc],
  );
}
