// Whether an invoice agrees with its order, and whether both parties have signed its due date.

import { useQuery } from "@tanstack/react-query";
import { Flex } from "antd";
import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { StatusTag } from "../../components/display.js";
import { useMessages } from "../../i18n/messages.js";
import { loadContracts } from "../contracts/api.js";
import { createChecker } from "../items/proof.js";
import type { Order } from "./api.js";
import { MESSAGES } from "./messages.js";

type Invoice = Schema<"OrderInvoice">;
type Difference = "billsTooMany" | "billsOtherPrice";

/** Returns each invoice's differences from the order, by ID. As in the three-way match, an invoice that differs uses up no packs. */
export function findDifferences(order: Order, oldestFirst: readonly Invoice[]): Map<string, Difference[]> {
  let billed = new Map<string, number>();
  return new Map(
    oldestFirst.map(({ id, lines, currency }) => {
      const [total, found] = [new Map(billed), new Set<Difference>()];
      for (const { product, quantity, price } of lines) {
        const line = order.lines.find((ordered) => ordered.product === product);
        const packs = (total.get(product) ?? 0) + quantity;
        total.set(product, packs);
        const limit = line ? line.ordered : order.comparison === "not-compared" ? null : 0;
        if (limit !== null && packs > limit) found.add("billsTooMany");
        if (line?.price && (Number(price ?? Number.NaN) !== Number(line.price) || currency !== order.currency))
          found.add("billsOtherPrice");
      }
      if (found.size === 0) billed = total;
      return [id, [...found]];
    }),
  );
}

/** An invoice's state. It is matched only if this device has checked the proof of both parties' signatures. */
export function InvoiceStatus({
  order,
  invoice,
  differences,
}: {
  order: Order;
  invoice: Invoice;
  differences: Difference[];
}): ReactNode {
  const t = useMessages(MESSAGES);
  const key = `${order.buyer}/${order.supplier.member}/${invoice.id}`;
  const query = useQuery({
    queryKey: ["invoice-match", key],
    queryFn: () => proveDueDay(key),
    refetchInterval: ({ state }) => (state.data ? false : REFRESH_MS),
  });
  const day = query.isSuccess ? query.data : null;
  return (
    <Flex vertical align="start" gap={4}>
      {differences.map((difference) => (
        <StatusTag key={difference} tone="warning">
          {t(difference)}
        </StatusTag>
      ))}
      {day && (
        <StatusTag tone={differences.length > 0 ? "neutral" : "success"}>{t("invoiceMatched", { day })}</StatusTag>
      )}
      {!day && !query.isPending && <StatusTag tone="neutral">{t("invoiceNotMatched")}</StatusTag>}
      {query.isError && <span className="secondary">{t("matchNotChecked")}</span>}
    </Flex>
  );
}

/** Returns the due date that the standard three-way match has published under `key`, or null. Throws if the node gives no proof. */
async function proveDueDay(key: string): Promise<string | null> {
  const { contracts, others } = await loadContracts();
  const matchers = [...contracts, ...others].filter(
    ({ code }) => code.is_standard && code.manifest?.name === "three-way-match",
  );
  // A ledger contract with a predecessor could inherit signatures that other code wrote.
  const parts = new Map(
    matchers.map(({ id, node, predecessor, code }) => [
      node ? node.ledger_part : predecessor === null ? id : null,
      code.hash,
    ]),
  );
  for (const [part, hash] of parts) {
    if (part === null) continue;
    const answer = await (await createChecker()).checkContractValue(part, key);
    if (answer.status === "not-proved") throw new Error("the node sent no valid proof");
    const day =
      answer.status === "present" && answer.code_hash === hash ? MATCHED.exec(answer.value ?? "")?.[1] : undefined;
    if (day) return day;
  }
  return null;
}

const MATCHED = /^matched, due on (\d{4}-\d\d-\d\d)$/;
const REFRESH_MS = 15_000;
