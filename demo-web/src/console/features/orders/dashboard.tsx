// The dashboard's tasks and figures about orders.

import { useQuery } from "@tanstack/react-query";
import dayjs from "dayjs";
import type { ReactNode } from "react";
import { api, body } from "../../api/client.js";
import { localName, queryClient } from "../../api/queries.js";
import { type User, useUser } from "../../auth/user.js";
import { Figure } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import type { Todo } from "../../feature.js";
import { formatDate } from "../../i18n/format.js";
import type { Language } from "../../i18n/language.js";
import { translator, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { groupTrades, loadSteps, OPEN, unshipped } from "./api.js";
import { readDocument } from "./documents.js";
import { MESSAGES } from "./messages.js";

/** A customer's order that waits for the member. */
interface Sale {
  id: string;
  buyer: number;
  day: string;
  isConfirmed: boolean;
}

/** Loads the orders with no shipment yet, and the recent ones that were shipped only in part. */
async function loadSales(member: number): Promise<Sale[]> {
  const [unsent, { orders }] = await Promise.all([
    loadSteps({ unsent: "true" }),
    body(
      api.GET("/v1/purchase-orders", { params: { query: { supplier: String(member), status: OPEN, most: "200" } } }),
    ),
  ]);
  const oldest = unsent.at(-1);
  const trades = groupTrades(
    oldest ? await loadSteps({}, (steps) => steps.some(({ index }) => index <= oldest.index)) : [],
  );
  const isConfirmed = (id: string): boolean =>
    trades.get(id)?.some((step) => step.step === "confirmation" && step.member === member) ?? false;
  const remainders = orders.filter(
    ({ id, lines }) => lines.some((line) => unshipped(line) > 0) && !unsent.some(({ trade }) => trade === id),
  );
  // Goods can be shipped under an order without a despatch advice.
  const isShipped = (id: string): boolean =>
    orders.some(
      (order) =>
        order.id === id && order.comparison !== "not-compared" && order.lines.every((line) => unshipped(line) === 0),
    );
  return [
    ...unsent
      .filter(({ trade }) => !isShipped(trade))
      .map(({ trade, member: buyer, day }) => ({ id: trade, buyer, day, isConfirmed: isConfirmed(trade) })),
    ...remainders.map(({ id, buyer, day }) => ({ id, buyer, day, isConfirmed: true })),
  ];
}

const salesQuery = (member: number) => ({ queryKey: ["sales"], queryFn: () => loadSales(member) });

/** Loads a function that names members, for use outside components. */
export async function loadMemberNames(language: Language): Promise<(member: number) => string> {
  const { members } = await body(api.GET("/v1/members"));
  return (number) => localName(members.find(({ member }) => member === number) ?? {}, language);
}

/** Returns the orders to confirm or ship, and the discrepancies that others reported in the last two weeks. */
export async function loadOrderTodos(user: User, language: Language): Promise<Todo[]> {
  const t = translator(MESSAGES, language);
  const since = formatDate(dayjs().subtract(DISCREPANCY_DAYS, "day").valueOf());
  const [sales, steps, memberName] = await Promise.all([
    queryClient.fetchQuery(salesQuery(user.member)),
    loadSteps({}, (loaded) => loaded.some(({ day }) => day < since)),
    loadMemberNames(language),
  ]);
  const reports = steps.filter(
    (step) => step.step === "discrepancy" && step.counterparty === user.member && step.day >= since,
  );
  return [
    ...reports.map((step): Todo => {
      const { isCancellation, withdrawn } = readDocument(step);
      const task = t(isCancellation ? "todoCancelled" : withdrawn ? "todoWithdrawn" : "todoDiscrepancy", {
        name: memberName(step.member),
      });
      const kind = t(isCancellation || withdrawn ? "status.cancelled" : "discrepancy");
      return {
        severity: isCancellation ? "info" : "warning",
        kind,
        task,
        path: paths.order(step.follows ?? step.trade),
        sinceMs: dayjs(step.day).valueOf(),
      };
    }),
    ...sales.map(({ id, buyer, day, isConfirmed }): Todo => ({
      severity: "info",
      kind: t(isConfirmed ? "toShip" : "toConfirm"),
      task: t(isConfirmed ? "todoShip" : "todoConfirm", { name: memberName(buyer) }),
      path: paths.order(id),
      sinceMs: dayjs(day).valueOf(),
    })),
  ];
}

/** The numbers of orders to confirm and to ship. */
export function SalesFigures(): ReactNode {
  const t = useMessages(MESSAGES);
  const to = "/orders?status=open&side=sales";
  return (
    <Loaded query={useQuery(salesQuery(useUser().member))}>
      {(sales) => (
        <>
          <Figure label={t("ordersToConfirm")} value={sales.filter(({ isConfirmed }) => !isConfirmed).length} to={to} />
          <Figure label={t("ordersToShip")} value={sales.filter(({ isConfirmed }) => isConfirmed).length} to={to} />
        </>
      )}
    </Loaded>
  );
}

const DISCREPANCY_DAYS = 14;
