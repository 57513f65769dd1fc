import { useInfiniteQuery } from "@tanstack/react-query";
import { Button } from "antd";
import { type ReactNode, useState } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { BatchLink, StatusTag } from "../../components/display.js";
import { Page } from "../../components/page.js";
import { PrintButton } from "../../components/printout.js";
import { QuantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { LoadedPages } from "../orders/load_more.js";
import { useLocationNames } from "../stock/queries.js";
import { CORRECTION, CorrectionDialog, useCorrectionTexts } from "./correction.js";
import { MESSAGES } from "./messages.js";
import { ReceiptSheet } from "./receipt_sheet.js";

type Receipt = Schema<"GoodsReceipt">;

/** The earlier goods receipts, newest first. */
export function Receipts(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const user = useUser();
  const correction = useMessages(CORRECTION);
  const [correcting, setCorrecting] = useState<Receipt>();
  const query = useInfiniteQuery({
    queryKey: ["receipts"],
    queryFn: ({ pageParam }) =>
      body(api.GET("/v1/goods-in", { params: { query: { most: "200", ...(pageParam && { before: pageParam }) } } })),
    initialPageParam: "",
    getNextPageParam: ({ next }) => next?.toString(),
  });
  const receipts = query.data?.pages.flatMap((page) => page.receipts) ?? [];
  const showOrder = ({ order }: Receipt): ReactNode =>
    order &&
    (user.may("get /v1/purchase-orders/{order}") ? (
      <Link to={paths.order(order)}>{printable(order)}</Link>
    ) : (
      printable(order)
    ));
  return (
    <Page
      title={t("receipts")}
      {...(user.may("post /v1/goods-in") && { parent: { path: "/receive", label: t("receiving") } })}
    >
      <LoadedPages query={query}>
        {() => (
          <DataTable
            rows={receipts}
            rowKey={({ number }) => number}
            empty={t("noReceipts")}
            tableProps={{
              expandable: {
                columnTitle: t("details"),
                columnWidth: 72,
                expandedRowRender: (receipt) => <ReceiptLines receipt={receipt} />,
              },
            }}
            columns={[
              { title: t("receiptNumber"), value: ({ number }) => number },
              { title: common("time"), value: (receipt) => formatTime(receipt.time_ms) },
              { title: common("supplier"), value: ({ supplier }) => supplier },
              { title: t("deliveryNote"), value: (receipt) => receipt.delivery_note },
              { title: t("order"), value: ({ order }) => order, render: showOrder },
              {
                title: t("packs"),
                align: "right",
                value: ({ lines }) =>
                  lines.reduce((sum, { action, packs }) => sum + (action === "in-stock" ? 0 : packs), 0),
              },
              { title: t("receivedBy"), value: ({ staff }) => staff },
              {
                title: common("status"),
                render: (receipt) => <ReceiptStatus receipt={receipt} />,
              },
              {
                title: common("actions"),
                render: (receipt) => (
                  <>
                    <PrintButton type="link" size="small">
                      <ReceiptSheet receipt={receipt} />
                    </PrintButton>
                    {receipt.is_complete && user.may("post /v1/goods-in/{number}/correct") && (
                      <Button type="link" size="small" onClick={() => setCorrecting(receipt)}>
                        {correction("correct")}
                      </Button>
                    )}
                  </>
                ),
              },
            ]}
          />
        )}
      </LoadedPages>
      {correcting && <CorrectionDialog receipt={correcting} onClose={() => setCorrecting(undefined)} />}
    </Page>
  );
}

function ReceiptStatus({ receipt }: { receipt: Receipt }): ReactNode {
  const { is_complete: isComplete, corrections, lines, warnings } = receipt;
  const t = useMessages(MESSAGES);
  const correction = useMessages(CORRECTION);
  if (!isComplete) return <StatusTag tone="warning">{t("interrupted")}</StatusTag>;
  if (warnings?.includes("partly-received")) return <StatusTag tone="warning">{t("partlyReceived")}</StatusTag>;
  if (!corrections?.length) return <StatusTag tone="success">{t("receiptComplete")}</StatusTag>;
  const isReversed = lines.every(({ action, quantity }) => action === "in-stock" || quantity?.value === 0);
  return <StatusTag tone="neutral">{correction(isReversed ? "reversed" : "corrected")}</StatusTag>;
}

/** A receipt's packs by batch. */
export function ReceiptLines({ receipt }: { receipt: Receipt }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const corrections = useCorrectionTexts(receipt);
  const locationName = useLocationNames();
  const nameOf = useMedicineNames(receipt.lines.map(({ product }) => product));
  return (
    <>
      {!receipt.is_complete && <p>{t("interruptedHint")}</p>}
      {receipt.warnings?.includes("partly-received") && <p>{t("warning.partly-received")}</p>}
      <DataTable
        rows={receipt.lines}
        rowKey={(line) => receipt.lines.indexOf(line)}
        empty=""
        hasCard={false}
        hasFilter={false}
        pageSize={100}
        columns={[
          { title: common("medicine"), render: ({ product }) => nameOf(product) },
          { title: common("batch"), render: ({ product, lot }) => <BatchLink product={product} lot={lot} /> },
          {
            title: common("quantity"),
            align: "right",
            render: ({ quantity, packs }) =>
              quantity ? <QuantityText quantity={quantity} /> : t("packCount", { count: packs }),
          },
          { title: common("location"), render: ({ ward }) => locationName(ward) },
          { title: t("source"), render: ({ action }) => t(`action.${action}`) },
        ]}
      />
      {corrections.map((text, index) => (
        <p key={index}>{text}</p>
      ))}
    </>
  );
}
