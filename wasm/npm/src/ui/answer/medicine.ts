import type { Assessment, ScannedItem } from "../../answer/index.js";
import { type Child, element } from "../dom.js";
import { pairs } from "../fields.js";
import { formatDate } from "../iso_date.js";
import { filled } from "../language.js";
import { unbroken } from "../unbroken.js";
import type { Locale } from "./words/en.js";

/** Returns an item's product code as it is printed. */
export const productCode = (item: ScannedItem | null): string | null => item?.product?.replace(/^\d+:/, "") ?? null;

/** Builds the medicine's name. Without a proved name it shows `fallback` or the product code. */
export function medicineName({ text }: Locale, { medicine, item }: Assessment, fallback: string | null = null): Child {
  const code = productCode(item);
  const name = medicine?.label ?? fallback ?? (code && `${text.codeProduct} ${code}`);
  return name && element("p", { id: "medicine", part: "medicine" }, ...unbroken(name));
}

/** Builds the line with the medicine's form and manufacturer. */
export function medicineOrigin({ medicine }: Assessment): Child {
  const origin = [medicine?.form, medicine?.manufacturer].filter(Boolean).join(" · ");
  return origin !== "" && element("p", { class: "origin" }, origin);
}

/** Builds the badge for a pack that expires within 30 days. */
export function expiryBadge({ text, language }: Locale, { item, tone }: Assessment): Child {
  const day = item?.expiresSoon === true && tone !== "bad" && formatDate(language, item.expiryDate);
  return day && element("p", { class: "badge soon" }, filled(text.cabinetSoon, { day }));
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
