import { printable } from "@medproof/verify/ui/printable.js";
import type { Entry } from "./fhir.js";

/** The names of the base units: English as `one|many`, and Chinese. */
export const UNITS = {
  pack: ["pack|packs", "件"],
  unit: ["unit|units", "个"],
  tablet: ["tablet|tablets", "片"],
  capsule: ["capsule|capsules", "粒"],
  pill: ["pill|pills", "丸"],
  patch: ["patch|patches", "贴"],
  suppository: ["suppository|suppositories", "枚"],
  dose: ["dose|doses", "剂"],
  ampoule: ["ampoule|ampoules", "支"],
  vial: ["vial|vials", "瓶"],
  syringe: ["syringe|syringes", "支"],
  pen: ["pen|pens", "支"],
  bottle: ["bottle|bottles", "瓶"],
  bag: ["bag|bags", "袋"],
  sachet: ["sachet|sachets", "包"],
} as const;

/** Words a record's quantity. A unit that another system wrote stays as it is. */
export function quantityIn({ quantity, doseQuantity }: Entry, language: string): string {
  const { value, unit = "" } = quantity ?? doseQuantity ?? {};
  if (value === undefined) return "";
  const names = Object.entries(UNITS).find(([name]) => name === unit)?.[1];
  const forms = names?.[language.startsWith("zh") ? 1 : 0].split("|");
  return `${value} ${forms?.at(value === 1 ? 0 : -1) ?? printable(unit)}`.trim();
}
