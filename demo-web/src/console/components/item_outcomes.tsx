// The result of one action on many packs and cases. The node accepts or refuses each of them separately.

import { Alert, Flex } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Answered } from "../../shared/hospital/node.js";
import { Refusal } from "../api/client.js";
import { useMessages } from "../i18n/messages.js";
import { DataTable } from "./data_table.js";
import { StatusTag } from "./display.js";
import { type ScannedItem, useItemColumns } from "./scan_list.js";
import { MESSAGES } from "./scan_messages.js";

/** An item with its result. `queued` means that the node holds the change until the ledger is reachable. */
export interface ItemOutcome extends Pick<ScannedItem, "code" | "reading" | "verdict"> {
  result: "done" | "queued" | "refused";
  answer: Answered;
}

/** Sends the items' codes and pairs each item with its result. Throws if the request as a whole failed. */
export async function actOnItems(
  items: readonly Omit<ItemOutcome, "result" | "answer">[],
  send: (codes: string[]) => Promise<{ items: Answered[] }>,
): Promise<ItemOutcome[]> {
  const answers = await send(items.map(({ code }) => code)).then(
    (response) => response.items,
    (error: unknown) => {
      // If the node refuses every item, it answers with an error that lists their reasons.
      if (error instanceof Refusal && error.isFinal && error.told.items) return error.told.items;
      throw error;
    },
  );
  return items.map((item, index) => {
    const answer = answers[index] ?? {};
    return { ...item, answer, result: answer.status === 200 ? "done" : answer.status === 202 ? "queued" : "refused" };
  });
}

/** Returns the codes that are done or queued, which must not be sent again. */
export const acceptedCodes = (outcomes: readonly ItemOutcome[]): string[] =>
  outcomes.filter(({ result }) => result !== "refused").map(({ code }) => code);

/** A summary, green only if all items are done, and each item's result with the refused ones first. `title` names the action. */
export function ItemOutcomes({ outcomes, title }: { outcomes: readonly ItemOutcome[]; title?: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const columns = useItemColumns(outcomes);
  const withResult = (wanted: ItemOutcome["result"]): ItemOutcome[] =>
    outcomes.filter(({ result }) => result === wanted);
  const [done, queued, refused] = [withResult("done"), withResult("queued"), withResult("refused")];
  if (outcomes.length === 0) return null;
  const counts = (
    [
      ["doneCount", done],
      ["queuedCount", queued],
      ["refusedCount", refused],
    ] as const
  ).filter(([, { length }]) => length > 0);
  const summary = counts.map(([key, { length }]) => t(key, { count: length })).join(" · ");
  const type = done.length === outcomes.length ? "success" : refused.length === outcomes.length ? "error" : "warning";
  return (
    <Flex vertical gap="small" className="item-outcomes">
      <Alert type={type} showIcon title={title ? `${title} · ${summary}` : summary} />
      <DataTable
        rows={[...refused, ...queued, ...done]}
        rowKey={({ code }) => code}
        empty=""
        hasCard={false}
        hasFilter={false}
        pageSize={10}
        columns={[...columns, { title: t("outcome"), render: (outcome) => <Outcome outcome={outcome} /> }]}
      />
    </Flex>
  );
}

function Outcome({ outcome: { result, answer } }: { outcome: ItemOutcome }): ReactNode {
  const t = useMessages(MESSAGES);
  if (result === "done") return <StatusTag tone="success">{t("done")}</StatusTag>;
  if (result === "queued") return <StatusTag tone="warning">{t("waiting")}</StatusTag>;
  return (
    <>
      <StatusTag tone="error">{t("refused")}</StatusTag> {printable(answer.title ?? t("noOutcome"))}
      <div className="secondary">{printable(answer.next ?? "")}</div>
    </>
  );
}
