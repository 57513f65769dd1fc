import { queryOptions, useQuery } from "@tanstack/react-query";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { useWards } from "../../api/queries.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** Returns a function that names a ward by its site number, or the store if there is none. */
export function useLocationNames(): (ward: number | null | undefined) => string {
  const t = useMessages(MESSAGES);
  const { data: wards } = useWards();
  return (ward) => {
    if (ward === undefined || ward === null) return t("store");
    return printable(wards?.find(({ site }) => site === ward)?.name ?? t(wards ? "unlistedWard" : "ward"));
  };
}

/** The query for the stock that is booked by quantity, and the store's site number. */
export const countedStockQuery = queryOptions({
  queryKey: ["stock", "counted"],
  queryFn: () => body(api.GET("/v1/stock/counted")),
});

/** Returns a function that names the store or a ward by its site number. */
export function useSiteNames(): (site: number) => string {
  const locationOf = useLocationNames();
  const { data } = useQuery(countedStockQuery);
  return (site) => (data ? locationOf(site === data.store ? undefined : site) : "");
}

/** The query for the reorder levels. */
export const levelsQuery = queryOptions({
  queryKey: ["stock", "levels"],
  queryFn: async () => (await body(api.GET("/v1/stock/levels"))).levels,
});

/** Returns true if a medicine is below its reorder level. */
export const isLow = ({ packs, level }: Schema<"ReorderLevel">): boolean => packs < level;

/** Builds the query for a medicine's details, which include its unit, pack size and linked codes. */
export const medicineQuery = (product: string) =>
  queryOptions({
    queryKey: ["stock", "medicine", product],
    queryFn: () => body(api.GET("/v1/medicines/details", { params: { query: { product } } })),
  });

/** Loads every page of a list that the node pages by offset. */
export async function loadAllPages<Row>(
  load: (paging: { offset: string; most: string }) => Promise<{ rows: Row[]; total: number }>,
): Promise<Row[]> {
  const all: Row[] = [];
  for (;;) {
    const { rows, total } = await load({ offset: String(all.length), most: String(MAX_PAGE_SIZE) });
    all.push(...rows);
    if (rows.length === 0 || all.length >= total) return all;
  }
}

const MAX_PAGE_SIZE = 10_000;

/** The controlled medicines. */
export const controlledQuery = queryOptions({
  queryKey: ["stock", "controlled"],
  queryFn: () => body(api.GET("/v1/stock/controlled")),
});
