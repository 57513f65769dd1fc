// The invoices and credit notes of an order, which the seller enters and both parties see.

import { useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Col, Form, Input, InputNumber, Row, Space } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { type Override, overrideHeaders } from "../../api/override.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag } from "../../components/display.js";
import { InputError, Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { formatAmount, formatPrice, withCurrency } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { type Order, orderNumber, PRICE_PATTERN, useLineNames } from "./api.js";
import { findDifferences, InvoiceStatus } from "./invoice_status.js";
import { MESSAGES } from "./messages.js";

type Invoice = Schema<"OrderInvoice">;
type Kind = "invoices" | "credit-notes";

/** The order's invoices. */
export function Invoices({ order }: { order: Order }): ReactNode {
  const [t, user] = [useMessages(MESSAGES), useUser()];
  const [entering, setEntering] = useState<Kind>();
  const query = useQuery({ queryKey: ["invoices", order.id], queryFn: () => loadBilling(order.id) });
  const net = query.data?.net ?? [];
  const missing = query.data?.missing ?? 0;
  const lineName = useLineNames(query.data?.rows.flatMap(({ lines }) => lines) ?? []);
  const isVoid =
    order.comparison === "not-compared" ||
    (order.status === "cancelled" && order.lines.every((line) => shipped(line) === 0));
  const mayEnter =
    order.supplier.member === user.member && user.may("post /v1/orders/{order}/invoices") && query.isSuccess && !isVoid;
  const differences = findDifferences(order, net);
  const showLines = ({ lines, currency }: Invoice): ReactNode =>
    lines.map((line, index) => (
      <div key={index}>
        {t("linePacks", { name: lineName(line), count: line.quantity })}
        {line.price && ` × ${formatPrice(line.price, currency)}`}
      </div>
    ));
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
                { title: t("invoiceLines"), render: showLines },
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
      {entering && <InvoiceDialog kind={entering} order={order} earlier={net} onClose={() => setEntering(undefined)} />}
    </Card>
  );
}

/** Loads the invoices followed by the credit notes, and what those leave of the invoices. */
async function loadBilling(
  order: string,
): Promise<{ rows: (Invoice & { isCredit?: boolean })[]; net: Invoice[]; missing: number }> {
  const request = { params: { path: { order } } };
  const [{ invoices }, { credit_notes: notes, net_invoices: net, missing }] = await Promise.all([
    body(api.GET("/v1/orders/{order}/invoices", request)),
    body(api.GET("/v1/orders/{order}/credit-notes", request)),
  ]);
  return { rows: [...invoices, ...notes.map((note) => Object.assign(note, { isCredit: true }))], net, missing };
}

const shipped = (line: Schema<"OrderLine">): number => line.in_transit + line.received;

interface Values {
  number: string;
  lines: { quantity: number; price: string }[];
}

/** Starts with the packs that were shipped and not yet invoiced, at the order's prices, or with those to credit. */
function InvoiceDialog({
  kind,
  order,
  earlier,
  onClose,
}: {
  kind: Kind;
  order: Order;
  earlier: Invoice[];
  onClose: () => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  // The form's fields are in the order of these lines, which must not change while it is open.
  const [lines] = useState(order.lines);
  const lineName = useLineNames(lines);
  const invoiced = (product: string): number =>
    earlier
      .flatMap((invoice) => invoice.lines)
      .reduce((sum, line) => sum + (line.product === product ? line.quantity : 0), 0);
  const isCredit = kind === "credit-notes";
  const initialValues = {
    lines: lines.map((line) => ({
      quantity: Math.max(0, (isCredit ? -1 : 1) * (shipped(line) - invoiced(line.product))),
      price: isCredit ? "" : formatPrice(line.price, order.currency),
    })),
  };
  const submit = (values: Values, override?: Override): Promise<unknown> => {
    const billed = lines
      .map(({ product, name }, index) => ({
        product,
        name,
        quantity: values.lines[index]?.quantity ?? 0,
        price: values.lines[index]?.price || null,
      }))
      .filter(({ quantity }) => quantity > 0);
    if (billed.length === 0) throw new InputError(t("nothingBilled"));
    return api.POST(`/v1/orders/{order}/${kind}`, {
      params: { path: { order: order.id } },
      headers: overrideHeaders(override),
      body: { number: values.number.trim(), lines: billed },
    });
  };
  return (
    <FormDialog<Values>
      title={t(isCredit ? "creditNoteTitle" : "invoiceTitle", { number: orderNumber(order) })}
      submitLabel={t(isCredit ? "sendCreditNote" : "sendInvoice")}
      success={t(isCredit ? "creditNoteSent" : "invoiceSent")}
      initialValues={initialValues}
      onSubmit={submit}
      onClose={onClose}
    >
      <Form.Item
        name="number"
        label={t("invoiceNumber")}
        rules={[{ required: true, whitespace: true, message: t("invoiceNumberRequired") }]}
      >
        <Input maxLength={40} autoComplete="off" />
      </Form.Item>
      {lines.map((line, index) => (
        <div key={line.product} role="group" aria-label={lineName(line)}>
          <p>
            <strong>{lineName(line)}</strong>{" "}
            <span className="secondary">
              {t("shippedAndBilled", { shipped: shipped(line), billed: invoiced(line.product) })}
            </span>
          </p>
          <Row gutter={16}>
            <Col span={12}>
              <Form.Item
                name={["lines", index, "quantity"]}
                label={t("packs")}
                rules={[{ required: true, type: "integer", min: 0, message: t("packsOrZero") }]}
              >
                <InputNumber style={{ width: "100%" }} />
              </Form.Item>
            </Col>
            <Col span={12}>
              <Form.Item
                name={["lines", index, "price"]}
                label={t("price")}
                rules={[
                  { required: line.price !== null && !isCredit, pattern: PRICE_PATTERN, message: t("priceFormat") },
                ]}
              >
                <Input
                  inputMode="decimal"
                  placeholder={isCredit ? t("asInvoiced") : ""}
                  suffix={printable(order.currency ?? "")}
                />
              </Form.Item>
            </Col>
          </Row>
        </div>
      ))}
      <p className="secondary">{t("invoiceFinal")}</p>
    </FormDialog>
  );
}
