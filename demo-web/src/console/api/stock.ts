import { api, body, type Schema } from "./client.js";

/** Loads the stock of one medicine or batch, under all of its codes. */
export async function loadStockOf(product: string, lot?: string | null): Promise<Schema<"StockLine">[]> {
  const { lines } = await body(api.GET("/v1/stock/lines", { params: { query: { product, most: MAX_LINES } } }));
  return lines.filter((line) => !lot || line.lot.toUpperCase() === lot.toUpperCase());
}

const MAX_LINES = "10000";
