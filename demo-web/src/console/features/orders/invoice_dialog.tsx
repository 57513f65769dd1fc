// The dialogs in which a seller enters an invoice or a credit note.

import { Col, Form, Input, InputNumber, Row } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, type Schema } from "../../api/client.js";
import { type Override, overrideHeaders } from "../../api/override.js";
import { InputError } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { formatPrice } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { type Order, orderNumber, PRICE_PATTERN, useLineNames } from "./api.js";
import { UnshippedAlerts } from "./counted_goods.js";
import { MESSAGES } from "./messages.js";

type Invoice = Schema<"OrderInvoice">;

/** A kind of document, as the last part of its path. */
export type Kind = "invoices" | "credit-notes";

/** Counts the packs of a line that were shipped and not returned. */
export const shipped = (line: Schema<"OrderLine">): number => line.in_transit + line.received;

interface Values {
  number: string;
  lines: { quantity: number; price: string }[];
}

/** Asks for whole packs. An invoice starts with those that were shipped and not yet invoiced, at the order's prices. */
export function InvoiceDialog({
  kind,
  order,
  earlier,
  unshipped,
  onClose,
}: {
  kind: Kind;
  order: Order;
  earlier: Invoice[];
  unshipped: Schema<"UnshippedReceipt">[];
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
  const sent = (line: Schema<"OrderLine">): number =>
    Math.max(0, shipped(line) - (unshipped.find(({ product }) => product === line.product)?.packs ?? 0));
  const isCredit = kind === "credit-notes";
  const initialValues = {
    lines: lines.map((line) => ({
      quantity: isCredit ? 0 : Math.max(0, sent(line) - invoiced(line.product)),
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
      <NumberField />
      <UnshippedAlerts unshipped={unshipped} />
      {isCredit && <p className="secondary">{t("creditWholePacks")}</p>}
      {lines.map((line, index) => (
        <div key={line.product} role="group" aria-label={lineName(line)}>
          <p>
            <strong>{lineName(line)}</strong>{" "}
            <span className="secondary">
              {t("shippedAndBilled", { shipped: sent(line), billed: invoiced(line.product) })}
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

/** Issues the credit note that the node has worked out from the returns. `children` shows its contents. */
export function DueCreditDialog({
  order,
  onClose,
  children,
}: {
  order: Order;
  onClose: () => void;
  children: ReactNode;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const submit = ({ number }: { number: string }, override?: Override): Promise<unknown> =>
    api.POST("/v1/orders/{order}/credit-notes", {
      params: { path: { order: order.id } },
      headers: overrideHeaders(override),
      body: { number: number.trim() },
    });
  return (
    <FormDialog<{ number: string }>
      title={t("creditNoteTitle", { number: orderNumber(order) })}
      submitLabel={t("sendCreditNote")}
      success={t("creditNoteSent")}
      onSubmit={submit}
      onClose={onClose}
    >
      <NumberField />
      {children}
      <p className="secondary">{t("invoiceFinal")}</p>
    </FormDialog>
  );
}

function NumberField(): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Form.Item
      name="number"
      label={t("invoiceNumber")}
      rules={[{ required: true, whitespace: true, message: t("invoiceNumberRequired") }]}
    >
      <Input maxLength={40} autoComplete="off" />
    </Form.Item>
  );
}
