import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { api, body, type Schema } from "../../api/client.js";

export type LeafletSummary = Schema<"LeafletSummary">;

/** Queries all versions of a medicine's leaflets. */
export function useLeaflets(product: string): UseQueryResult<Schema<"LeafletHistory">> {
  return useQuery({
    queryKey: ["leaflets", product],
    queryFn: () => body(api.GET("/v1/leaflets", { params: { query: { product } } })),
    gcTime: 0,
  });
}

/** Loads a medicine's batches, latest expiry date first. */
export async function loadBatches(product: string): Promise<Schema<"BatchQuantity">[]> {
  return (await body(api.GET("/v1/lots", { params: { query: { product, most: MAX_BATCHES } } }))).batches;
}

const MAX_BATCHES = "10000";
