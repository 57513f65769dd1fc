// The member's stock, as one list of packs with serials and counted stock.

import { queryOptions } from "@tanstack/react-query";
import { daysTo } from "../../../shared/hospital/days.js";
import { api, body, type Schema } from "../../api/client.js";
import { loadMedicines } from "../../api/queries.js";

/** The packs of one batch that share a location and a state. */
export interface Holding {
  product: string;
  lot: string;
  expiry: string;
  /** The ward's site number; `undefined` for the store. */
  ward: number | undefined;
  packs: number;
  /** The name of a ledger state, or `blocked` for counted stock that only this node refuses to dispense. */
  state: string;
  isInTransit: boolean;
  isCounted: boolean;
  /** True for packs that are in quarantine themselves, whatever the state of their batch. */
  isHeld?: boolean;
}

/** The stock with the medicines that it mentions. */
export interface Stock {
  holdings: Holding[];
  medicines: Map<string, Schema<"Medicine">>;
}

export const NEAR_EXPIRY_DAYS = 90;

export const isExpired = ({ expiry = "" }: { expiry?: string | null }): boolean => daysTo(expiry ?? "") < 0;

export const isNearExpiry = (row: { expiry?: string | null }): boolean =>
  !isExpired(row) && daysTo(row.expiry ?? "") <= NEAR_EXPIRY_DAYS;

export const isRecalled = ({ state }: Holding): boolean => state === "recalled" || state === "withdrawn";

export const isLow = ({ packs, level }: Schema<"ReorderLevel">): boolean => packs < level;

export const sumPacks = (rows: readonly { packs: number }[]): number => rows.reduce((sum, { packs }) => sum + packs, 0);

/** The tabs of the stock list, each with its condition. */
export const VIEWS = {
  onHand: (holding) => !holding.isInTransit,
  nearExpiry: (holding) => !holding.isInTransit && isNearExpiry(holding),
  expired: (holding) => !holding.isInTransit && isExpired(holding),
  quarantined: (holding) =>
    !holding.isInTransit && holding.state !== "active" && (holding.isHeld === true || !isRecalled(holding)),
  recalled: (holding) => !holding.isInTransit && isRecalled(holding),
  inTransit: (holding) => holding.isInTransit,
} satisfies Record<string, (holding: Holding) => boolean>;

/** The query for the batches on hand, without their locations. */
export const onHandQuery = queryOptions({
  queryKey: ["stock", "on-hand"],
  queryFn: async () =>
    (await body(api.GET("/v1/stock", { params: { query: { current: "true" } } }))).stock.filter(
      ({ standing, packs }) => standing === "held" && packs > 0,
    ),
});

/** The query for the reorder levels. */
export const levelsQuery = queryOptions({
  queryKey: ["stock", "levels"],
  queryFn: async () => (await body(api.GET("/v1/stock/levels"))).levels,
});

/** Loads the stock on hand and in transit. Unusable stock comes first, then the earliest expiry date. */
export async function loadStock(): Promise<Stock> {
  const [{ stock }, { balances, store }, recalls] = await Promise.all([
    body(api.GET("/v1/stock", { params: { query: { wards: "true", current: "true" } } })),
    body(api.GET("/v1/stock/counted")),
    body(api.GET("/v1/recalls")),
  ]);
  // A row has only its batch's state on the ledger. A recall may also cover the whole medicine, or be the member's own notice.
  const restricted = new Map([
    ...recalls.products.map(({ product, state }) => [product, state] as const),
    ...recalls.lots.map(({ product, lot, state }) => [`${product}\n${lot}`, state] as const),
  ]);
  const rows = stock.filter(({ standing }) => standing === "held" || standing === "in-transit");
  const medicines = await loadMedicines(rows.map(({ product }) => product));
  const counted = new Map(
    balances.map((balance) => [[balance.product, balance.lot, balance.site].join("\n"), balance]),
  );
  const holdings = rows.flatMap((row) => {
    const balance =
      row.standing === "held" ? counted.get([row.product, row.lot, row.ward ?? store].join("\n")) : undefined;
    return split(
      row,
      balance,
      restricted.get(row.product) ?? restricted.get(`${row.product}\n${row.lot}`) ?? row.state ?? "unknown",
    );
  });
  holdings.sort(
    (a, b) => Number(a.state === "active") - Number(b.state === "active") || a.expiry.localeCompare(b.expiry),
  );
  return { holdings, medicines };
}

/** Separates a row's counted stock and quarantined packs from its other packs. */
function split(row: Schema<"OwnStockRow">, balance: Schema<"CountedBalance"> | undefined, state: string): Holding[] {
  const base = {
    product: row.product,
    lot: row.lot,
    expiry: row.expiry ?? "",
    ward: row.ward ?? undefined,
    state,
    isInTransit: row.standing !== "held",
    isCounted: false,
  };
  const [counted, quarantined] = [balance?.quantity ?? 0, row.quarantined ?? 0];
  const isBlocked = state === "active" && balance?.is_usable === false && !isExpired(row);
  return [
    { ...base, packs: row.packs - counted - quarantined },
    { ...base, packs: quarantined, isHeld: true, state: state === "active" ? "quarantined" : state },
    { ...base, packs: counted, isCounted: true, state: isBlocked ? "blocked" : state },
  ].filter(({ packs }) => packs > 0);
}
