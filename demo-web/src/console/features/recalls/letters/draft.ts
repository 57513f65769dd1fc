// The lines of a letter while it is being entered.

import { randomKey, type Schema } from "../../../api/client.js";

/** A line in the dialog. It keeps the input for every scope, so that trying another scope loses nothing. */
export interface DraftLine extends Required<Schema<"NewLetterLine">> {
  key: string;
}

/** The changes that forget all decisions about a line's medicine. */
export const NO_DECISIONS: Partial<DraftLine> = { products: [], excluded: [] };

/** Starts a line. */
export const newLine = (line: Partial<DraftLine> = {}): DraftLine => ({
  medicine: "",
  number: "",
  maker: "",
  products: [],
  excluded: [],
  scope: "batches",
  text: "",
  lot: null,
  expiry_from: null,
  expiry_until: null,
  shelf_life_months: null,
  answers: {},
  ...line,
  key: randomKey(),
});

/** Starts a line for a known product, and for one batch if that is given. */
export const lineFor = ({ product, lot = "" }: { product: string; lot?: string }): DraftLine =>
  newLine({ products: [product], text: lot });

/** Returns true if nothing was entered in a line. */
export const isBlank = ({ medicine, number, maker, text, products, scope }: DraftLine): boolean =>
  scope === "batches" && products.length === 0 && ![medicine, number, maker, text].some((field) => field.trim());

/** Returns true if a scope takes batch numbers, parts of them or serials. */
export const takesText = (scope: DraftLine["scope"]): scope is "batches" | "prefix" | "suffix" | "serials" =>
  scope !== "expiry" && scope !== "made-so-far" && scope !== "all";

/** Empties the fields that the line's scope does not use. */
export function toRequest({ key: _key, ...line }: DraftLine): Schema<"NewLetterLine"> {
  const { scope } = line;
  return {
    ...line,
    text: takesText(scope) ? line.text : "",
    lot: (scope === "serials" && line.lot?.trim()) || null,
    expiry_from: (scope === "expiry" && line.expiry_from) || null,
    expiry_until: (scope === "expiry" && line.expiry_until) || null,
    shelf_life_months: scope === "made-so-far" ? line.shelf_life_months : null,
  };
}

/** Returns the changes that add a product to a line or rule it out. They keep the products that the node has found. */
export function decide(
  line: DraftLine,
  preview: Schema<"LetterLinePreview">,
  product: string,
  isIncluded: boolean,
): Partial<DraftLine> {
  const others = (codes: string[]): string[] => [...new Set(codes)].filter((code) => code !== product);
  return isIncluded
    ? { products: [...others(preview.line.products), product], excluded: others(line.excluded) }
    : { products: others(line.products), excluded: [...others(line.excluded), product] };
}
