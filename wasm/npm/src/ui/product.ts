// What a product is called, its GTIN, and where a pack is on a node's page.

import { catalogueOf } from "./language.js";
import { printable } from "./printable.js";

/** What a product or member is called in the language of a BCP 47 tag, or else in the other one. */
export function nameIn(language: string, { name_en, name_zh }: Record<"name_en" | "name_zh", string>): string {
  return printable(catalogueOf(language) === "en" ? name_en || name_zh : name_zh || name_en);
}

/** The check digit that belongs to all digits but the last: GS1 General Specifications, section 7.9.1. */
export function checkDigit(code: string): number {
  const weighted = [...code.slice(0, -1)].reverse().map((digit, at) => Number(digit) * (at % 2 === 0 ? 3 : 1));
  return (10 - (weighted.reduce((sum, value) => sum + value, 0) % 10)) % 10;
}

/** The GTIN in which a German product number (PZN, eight digits) stands. */
export const gtinOfPzn = (pzn: string): string => `04150${pzn}${checkDigit(`04150${pzn}0`)}`;

/** The path of a pack, lot or product: GS1 Digital Link. */
export function linkPath(gtin: string, lot: string | null, serial: string | null): string {
  const part = (key: string, value: string | null) => (value ? `/${key}/${encodeURIComponent(value)}` : "");
  return `/01/${gtin}${part("10", lot)}${part("21", serial)}`;
}
