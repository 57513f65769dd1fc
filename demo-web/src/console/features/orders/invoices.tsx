// The invoices and credit notes of an order, which the seller enters and both parties see.

import { useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Space } from "antd";
import { type ReactNode, useState } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag } from "../../components/display.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { formatAmount, formatPrice, withCurrency } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { type Order, useLineNames } from "./api.js";
import { shipmentsQuery } from "./counted_goods.js";
import { DueCreditDialog, InvoiceDialog, type Kind, shipped } from "./invoice_dialog.js";
import { findDifferences, InvoiceStatus } from "./invoice_status.js";
import { MESSAGES } from "./messages.js";

type Invoice = Schema<"OrderInvoice">;
type Contents = Pick<Invoice, "lines"> & { loose_units?: Schema<"LooseCredit">[] };

interface Billing {
  /** The invoices, followed by the credit notes. */
  rows: (Invoice & Contents & { isCredit?: boolean })[];
  net: Invoice[];
  missing: number;
  unbilled: Schema<"UnbilledUnits">[];
  due: Schema<"DueCredit"> | null | undefined;
}

/** The order's invoices. */
export function Invoices({ order }: { order: Order }): ReactNode {
  const [t, user] = [useMessages(MESSAGES), useUser()];
  const [entering, setEntering] = useState<Kind | "due">();
  const query = useQuery({ queryKey: ["invoices", order.id], queryFn: () => loadBilling(order.id) });
  const shipments = useQuery(shipmentsQuery(order.id));
  const net = query.data?.net ?? [];
  const missing = query.data?.missing ?? 0;
  const due = query.data?.due;
  const unbilled = query.data?.unbilled ?? [];
  const lineName = useLineNames(unbilled);
  const isVoid =
    order.comparison === "not-compared" ||
    (order.status === "cancelled" && order.lines.every((line) => shipped(line) === 0));
  const mayEnter =
    order.supplier.member === user.member && user.may("post /v1/orders/{order}/invoices") && query.isSuccess && !isVoid;
  const differences = findDifferences(order, net);
  const dueTotal = due?.total ? withCurrency(formatAmount(due.total, order.currency), order.currency) : "";
  const close = (): void => setEntering(undefined);
  return (
    <Card
      size="small"
      title={<h2>{t("invoices")}</h2>}
      extra={
        mayEnter && (
          <Space>
            {net.length > 0 && (
              <Button size="small" onClick={() => setEntering("credit-notes")}>
                {t("enterCreditNote")}
              </Button>
            )}
            <Button size="small" onClick={() => setEntering("invoices")}>
              {t("enterInvoice")}
            </Button>
          </Space>
        )
      }
    >
      {missing > 0 && (
        <Alert className="spaced" type="warning" showIcon title={t("missingInvoices", { count: missing })} />
      )}
      {due && mayEnter && (
        <Alert
          className="spaced"
          type="info"
          showIcon
          title={`${t("creditDue")} ${dueTotal}`}
          action={
            <Button size="small" onClick={() => setEntering("due")}>
              {t("creditReturns")}
            </Button>
          }
        />
      )}
      {unbilled.map((line) => (
        <p key={line.product} className="secondary">
          {t("unbilled", { name: lineName(line), units: line.units })}
        </p>
      ))}
      <Loaded query={query}>
        {({ rows: invoices }) =>
          invoices.length === 0 ? (
            missing === 0 && <span className="secondary">{t("noInvoices")}</span>
          ) : (
            <DataTable
              rows={invoices}
              rowKey={({ id }) => id}
              empty=""
              hasCard={false}
              hasFilter={false}
              columns={[
                {
                  title: t("invoiceNumber"),
                  value: ({ number }) => number,
                  render: ({ number }) => <Code>{number}</Code>,
                },
                { title: t("invoiceDate"), value: ({ day }) => day },
                { title: t("invoiceLines"), render: (row) => <BilledLines contents={row} currency={row.currency} /> },
                {
                  title: t("total"),
                  align: "right",
                  render: ({ total, currency, isCredit }) =>
                    `${isCredit && total ? "−" : ""}${withCurrency(formatAmount(total, currency), currency)}`,
                },
                {
                  title: t("invoiceMatch"),
                  render: (invoice) => {
                    const found = differences.get(invoice.id);
                    return found ? (
                      <InvoiceStatus order={order} invoice={invoice} differences={found} />
                    ) : (
                      <StatusTag tone="neutral">{t(invoice.isCredit ? "creditNote" : "credited")}</StatusTag>
                    );
                  },
                },
              ]}
            />
          )
        }
      </Loaded>
      {entering === "due" && due && (
        <DueCreditDialog order={order} onClose={close}>
          <BilledLines contents={due} currency={order.currency} />
          <p>
            <strong>{dueTotal && `${t("total")} −${dueTotal}`}</strong>
          </p>
        </DueCreditDialog>
      )}
      {entering &&
        entering !== "due" &&
        (shipments.data ? (
          <InvoiceDialog
            kind={entering}
            order={order}
            earlier={net}
            unshipped={shipments.data.unshipped ?? []}
            onClose={close}
          />
        ) : (
          <ErrorAlert error={shipments.error} onRetry={() => void shipments.refetch()} />
        ))}
    </Card>
  );
}

function BilledLines({ contents, currency }: { contents: Contents; currency: Invoice["currency"] }): ReactNode {
  const t = useMessages(MESSAGES);
  const { lines, loose_units: loose = [] } = contents;
  const lineName = useLineNames([...lines, ...loose]);
  return (
    <>
      {lines.map((line, index) => (
        <div key={index}>
          {t("linePacks", { name: lineName(line), count: line.quantity })}
          {line.price && ` × ${formatPrice(line.price, currency)}`}
        </div>
      ))}
      {loose.map((part) => (
        <div key={part.product}>
          {t(part.units < 0 ? "unitsKept" : "unitsCredited", {
            name: lineName(part),
            units: Math.abs(part.units),
            size: part.pack_size,
          })}
          {part.amount && ` · ${part.units < 0 ? "−" : ""}${formatAmount(part.amount.replace("-", ""), currency)}`}
        </div>
      ))}
    </>
  );
}

/** Loads the invoices and credit notes, what those leave of the invoices, and the returns that are still to be credited. */
async function loadBilling(order: string): Promise<Billing> {
  const request = { params: { path: { order } } };
  const [{ invoices }, { credit_notes: notes, net_invoices: net, missing, due, unbilled }] = await Promise.all([
    body(api.GET("/v1/orders/{order}/invoices", request)),
    body(api.GET("/v1/orders/{order}/credit-notes", request)),
  ]);
  return {
    rows: [...invoices, ...notes.map((note) => Object.assign(note, { isCredit: true }))],
    net,
    missing,
    due,
    unbilled,
  };
}
