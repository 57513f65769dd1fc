import { Alert, Card, Flex } from "antd";
import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { useMemberNames } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { type Order, orderNumber, useLineNames } from "../orders/api.js";
import { ItemList } from "../orders/steps.js";
import { type Check, FINDINGS } from "./check.js";
import { isCounted } from "./draft.js";
import { MESSAGES } from "./messages.js";

/** The comparison with each despatch advice. It is green only if all its packs are here and acceptable. */
export function DespatchComparison({
  check: { despatches, lines },
  isCurrent,
}: {
  check: Check;
  isCurrent: boolean;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const memberName = useMemberNames();
  return despatches.map(({ advice, sender, advised, arrived, missing, order }) => {
    const hasProblem = lines.some(
      (line) => (line.advice ?? advice) === advice && ["block", "reject"].includes(FINDINGS[line.finding].effect),
    );
    const verdict = hasProblem ? "despatchDiffers" : missing.length > 0 ? "despatchIncomplete" : "despatchComplete";
    const isFine = isCurrent && !lines.some((line) => line.advice === advice && line.finding === "quarantine");
    const description = (
      <Flex vertical gap={4}>
        <span>
          {[memberName(sender), order && orderNumber(order), t("scannedOf", { arrived, advised })]
            .filter(Boolean)
            .join(" · ")}
        </span>
        <ItemList title={t("missing", { count: missing.length })} items={missing} />
      </Flex>
    );
    return (
      <Alert
        key={advice}
        role="status"
        showIcon
        type={verdict !== "despatchComplete" ? "warning" : isFine ? "success" : "info"}
        title={t(verdict)}
        description={description}
      />
    );
  });
}

/** The order's lines beside the scanned quantities. */
export function OrderComparison({ order, check }: { order: Order; check: Check | undefined }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const lines = order.lines.filter(({ ordered }) => ordered);
  const lineName = useLineNames(lines);
  const counts = countPacks(check);
  const scanned = ({ product }: Schema<"OrderLine">): number => counts.get(product) ?? 0;
  const difference = (line: Schema<"OrderLine">): ReactNode => {
    const left = (line.outstanding ?? 0) - scanned(line);
    if (left === 0) return <StatusTag tone="info">{t("complete")}</StatusTag>;
    return (
      <StatusTag tone={left < 0 ? "error" : "neutral"}>
        {t(left < 0 ? "tooMany" : "short", { count: Math.abs(left) })}
      </StatusTag>
    );
  };
  return (
    <Card size="small" title={<h2>{t("orderNamed", { number: orderNumber(order) })}</h2>}>
      {order.status === "cancelled" && <Alert className="spaced" type="warning" showIcon title={t("orderCancelled")} />}
      <DataTable
        rows={lines}
        rowKey={({ product }) => product}
        empty={t("orderUnread")}
        hasCard={false}
        hasFilter={false}
        pageSize={6}
        tableProps={{ size: "small" }}
        columns={[
          { title: common("medicine"), render: lineName },
          {
            title: t("scannedOfExpected"),
            align: "right",
            render: (line) => `${scanned(line)} / ${line.outstanding ?? 0}`,
          },
          { title: common("status"), render: difference },
        ]}
      />
    </Card>
  );
}

/** Counts the scanned packs by product. A despatch's count includes the contents of its cases. */
function countPacks(check: Check | undefined): Map<string, number> {
  const counts = new Map<string, number>();
  const add = (product: string, packs: number): unknown => counts.set(product, (counts.get(product) ?? 0) + packs);
  for (const [product, packs] of check?.despatches.flatMap((despatch) => Object.entries(despatch.packs)) ?? [])
    add(product, packs);
  for (const { line, preview, advice, finding } of check?.lines ?? []) {
    if (advice === undefined && finding !== "inStock")
      add(
        preview?.order_product ?? preview?.product ?? line.reading.products[0] ?? "",
        isCounted(line) ? (line.quantity ?? 0) : 1,
      );
  }
  return counts;
}
