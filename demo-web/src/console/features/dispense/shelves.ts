// The batches and locations from which a code without a recorded serial can be dispensed.

import { api, body, type Schema } from "../../api/client.js";
import { loadMedicineDetails } from "../../api/queries.js";
import { loadStockOf } from "../../api/stock.js";

/** One batch at one location. */
export interface Shelf extends Pick<
  Schema<"StockLine">,
  "product" | "lot" | "printed_lot" | "expiry" | "ward" | "unusable"
> {
  contents: Schema<"PackContents">;
  /** The base units on the books. */
  units: number;
}

/** Loads the shelves with counted stock of a medicine, or of one batch. `hasStock` includes packs with serials. */
export async function loadShelves(
  product: string,
  lot?: string | null,
): Promise<{ shelves: Shelf[]; hasStock: boolean }> {
  const lines = await loadStockOf(product, lot);
  const shelves = lines
    .filter(({ counted }) => counted.value > 0)
    .map((line) => ({
      ...line,
      contents: line.counted,
      units: line.counted.value,
      unusable: line.usable.value > 0 ? [] : line.unusable,
    }));
  return { shelves, hasStock: lines.length > 0 };
}

/** Loads the batches of a medicine that is used up on the books, because the shelf may still have some. */
export async function loadEmptyShelves(
  product: string,
  lot: string | null | undefined,
  ward: number | null,
): Promise<Shelf[]> {
  const { contents } = await loadMedicineDetails(product);
  const batches = lot
    ? [await body(api.GET("/v1/lots/details", { params: { query: { product, lot } } }))]
    : (await body(api.GET("/v1/lots", { params: { query: { product } } }))).batches;
  return batches.map((batch) => ({
    product,
    lot: batch.lot,
    printed_lot: batch.printed_lot ?? null,
    expiry: batch.expiry,
    ward,
    contents,
    units: 0,
    unusable: [],
  }));
}
