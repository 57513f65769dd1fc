import { api, body, type Schema } from "./client.js";

/** Loads the stock of one medicine or batch, under all of its codes. */
export async function loadStockOf(product: string, lot?: string | null): Promise<Schema<"StockLine">[]> {
  const { lines } = await body(api.GET("/v1/stock/lines", { params: { query: { product, most: MAX_LINES } } }));
  return lines.filter((line) => hasLot(line, lot));
}

/** Returns a key for grouping the spellings of one batch number. Only the node decides what a recall covers. */
export const lotKey = (lot: string): string => lot.normalize("NFKC").replaceAll(" ", "").toUpperCase();

/** Returns true if a batch has this number in any spelling, or if there is no number. */
export const hasLot = (batch: { lot: string }, lot: string | null | undefined): boolean =>
  !lot || lotKey(batch.lot) === lotKey(lot);

const MAX_LINES = "10000";
