// Orders, and the steps that buyer and seller record about them.

import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, Refusal, type Schema } from "../../api/client.js";
import { type Override, overrideHeaders } from "../../api/override.js";
import { productCode, useMedicineNames, useMemberNames } from "../../api/queries.js";

export type Order = Schema<"PurchaseOrder">;
export type Step = Schema<"TradeStep">;
type NamedLine = Pick<Schema<"NewOrderLine">, "product" | "name">;

/** The form of a price per pack. */
export const PRICE_PATTERN = /^\d{1,9}(\.\d{1,4})?$/;

/** Loads an order by its number, its ID or the ID of one of its steps. */
export const loadOrder = (order: string): Promise<Order> =>
  body(api.GET("/v1/purchase-orders/{order}", { params: { path: { order } } }));

/** Queries an order, unless `id` is undefined. */
export function useOrder(id: string | undefined): UseQueryResult<Order> {
  return useQuery({ queryKey: ["order", id], queryFn: () => loadOrder(id ?? ""), enabled: id !== undefined });
}

/** Returns true if the node answered that there is no such order. */
export const isUnknownOrder = (error: unknown): boolean =>
  error instanceof Refusal && error.told.code === "request.order.unknown";

/** The `status` filter for orders with goods still to come. */
export const OPEN = "open,partly-delivered";

/** Returns true if goods are still expected. */
export const isOpen = ({ status }: Order): boolean => status === "open" || status === "partly-delivered";

/** Returns true if the order never left the node, and no delivery shows that the supplier has it. */
export const isUnsent = ({ is_sent: isSent, status }: Order): boolean => !isSent && status === "open";

/** Returns the packs of a line that the seller has yet to ship. */
export const unshipped = ({ outstanding, in_transit: inTransit }: Schema<"OrderLine">): number =>
  Math.max(0, (outstanding ?? 0) - inTransit);

/** Returns true if packs of the order have been shipped and not received. */
export const hasGoodsInTransit = ({ lines }: Order): boolean => lines.some((line) => line.in_transit > 0);

/** Returns the order's number, or the start of its ID while this node lacks the number. */
export const orderNumber = ({ id, number }: Pick<Order, "id" | "number">): string =>
  printable(number ?? `${id.slice(0, 8)}…`);

/** Returns a function that names an order's supplier. */
export function useSupplierNames(): (order: Order) => string {
  const memberName = useMemberNames();
  return ({ supplier: { member, name } }) => (typeof member === "number" ? memberName(member) : printable(name ?? ""));
}

/** Returns a function that names an order line. A product that is not on the ledger has the buyer's name for it. */
export function useLineNames(lines: readonly NamedLine[]): (line: NamedLine) => string {
  const nameOf = useMedicineNames(lines.map(({ product }) => product));
  return ({ product, name }) => (name && nameOf(product) === productCode(product) ? printable(name) : nameOf(product));
}

/** Loads steps, newest first, until there are no more or `isEnough` returns true. */
export async function loadSteps(
  filter: { awaited?: "true"; unsent?: "true" },
  isEnough?: (steps: Step[]) => boolean,
): Promise<Step[]> {
  const steps: Step[] = [];
  let next: number | null | undefined;
  do {
    const page: Schema<"Trades"> = await body(
      api.GET("/v1/orders", {
        params: { query: { ...filter, ...(typeof next === "number" && { before: String(next) }) } },
      }),
    );
    steps.push(...page.steps);
    next = page.next;
  } while (next !== null && !isEnough?.(steps));
  return steps;
}

/** Groups steps into trades, each with its oldest step first. The map has an entry for every step's ID. */
export function groupTrades(newestFirst: readonly Step[]): Map<string, Step[]> {
  const trades = new Map<string, Step[]>();
  for (const step of newestFirst.toReversed()) {
    const earlier = step.step === "order" ? undefined : trades.get(step.follows ?? "");
    const parties = [earlier?.[0]?.member, earlier?.[0]?.counterparty];
    // Any member can claim to follow a step, so only the two parties' steps belong to the trade.
    const trade = earlier && parties.includes(step.member) && parties.includes(step.counterparty) ? earlier : [];
    trade.push(step);
    if (!trades.has(step.trade)) trades.set(step.trade, trade);
  }
  return trades;
}

/** Loads the trade to which the step `id` belongs, oldest step first. */
export async function loadTrade(id: string): Promise<Step[]> {
  const hasFirstStep = (steps: Step[]): boolean => {
    const first = groupTrades(steps).get(id)?.[0];
    return first !== undefined && (first.follows === null || first.step === "order");
  };
  return groupTrades(await loadSteps({}, hasFirstStep)).get(id) ?? [];
}

/** Records a step. With the same `key`, a repeated call records it only once. */
export function recordStep(step: Schema<"NewStep">, key?: string, override?: Override): Promise<Schema<"TakenStep">> {
  return body(
    api.POST("/v1/orders", {
      body: step,
      headers: overrideHeaders(override),
      ...(key !== undefined && { params: { header: { "Idempotency-Key": key } } }),
    }),
  );
}

/** Loads the number of packs that `buyer` has ordered and not yet received, by product. Overdue orders do not count. */
export async function loadOutstanding(buyer: number): Promise<Map<string, number>> {
  const totals = new Map<string, number>();
  let before: string | null | undefined;
  do {
    const page = await body(
      api.GET("/v1/purchase-orders", {
        params: { query: { buyer: String(buyer), status: OPEN, most: "200", ...(before && { before }) } },
      }),
    );
    for (const { product, outstanding } of page.orders
      .filter((order) => !order.is_overdue)
      .flatMap(({ lines }) => lines))
      totals.set(product, (totals.get(product) ?? 0) + (outstanding ?? 0));
    before = page.next;
  } while (before);
  return totals;
}
