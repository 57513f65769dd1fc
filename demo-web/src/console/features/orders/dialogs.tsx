import { Form, Input, InputNumber } from "antd";
import { type ReactNode, useRef } from "react";
import { api, body } from "../../api/client.js";
import { type Override, overrideHeaders } from "../../api/override.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { hasGoodsInTransit, type Order, orderNumber, recordStep, useLineNames } from "./api.js";
import { MESSAGES } from "./messages.js";

interface OrderDialogProps {
  order: Order;
  onClose: () => void;
}

/** Lets the seller say how many packs of each line it will ship. */
export function ConfirmOrderDialog({ order, onClose }: OrderDialogProps): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const lines = order.lines.filter(({ ordered }) => ordered);
  const lineName = useLineNames(lines);
  const confirm = (
    { packs = [], note }: { packs?: number[]; note?: string },
    override?: Override,
  ): Promise<unknown> => {
    const document = { lines: lines.map(({ product }, index) => ({ product, packs: packs[index] })), note };
    return recordStep(
      { step: "confirmation", counterparty: order.buyer, follows: order.id, document },
      undefined,
      override,
    );
  };
  return (
    <FormDialog
      title={t("confirmTitle", { number: orderNumber(order) })}
      submitLabel={t("confirmOrder")}
      success={t("step.confirmation")}
      initialValues={{ packs: lines.map(({ ordered }) => ordered ?? 0) }}
      onSubmit={confirm}
      onClose={onClose}
    >
      {lines.length > 0 && <p>{t("confirmHint")}</p>}
      {lines.map((line, index) => (
        <Form.Item
          key={line.product}
          name={["packs", index]}
          label={lineName(line)}
          rules={[
            {
              required: true,
              type: "integer",
              min: 0,
              max: line.ordered ?? 0,
              message: t("atMostOrdered", { count: line.ordered ?? 0 }),
            },
          ]}
        >
          <InputNumber />
        </Form.Item>
      ))}
      <Form.Item name="note" label={common("note")}>
        <Input maxLength={200} />
      </Form.Item>
    </FormDialog>
  );
}

/** Cancels the outstanding part of an order. */
export function CancelOrderDialog({ order, onClose }: OrderDialogProps): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const cancel = ({ reason }: { reason: string }, override?: Override): Promise<unknown> =>
    body(
      api.POST("/v1/purchase-orders/{order}/cancel", {
        params: { path: { order: order.id } },
        headers: overrideHeaders(override),
        body: { reason: reason.trim() },
      }),
    );
  return (
    <FormDialog
      title={t("cancelTitle", { number: orderNumber(order) })}
      submitLabel={t("cancelOrder")}
      isDangerous
      success={t("step.cancellation")}
      onSubmit={cancel}
      onClose={onClose}
    >
      <p>
        {t("cancelHint")} {hasGoodsInTransit(order) && <strong>{t("cancelInTransit")}</strong>}
      </p>
      <Form.Item
        name="reason"
        label={common("reason")}
        rules={[{ required: true, whitespace: true, message: t("reasonRequired") }]}
      >
        <Input maxLength={200} />
      </Form.Item>
    </FormDialog>
  );
}

/** A discrepancy report to one supplier, about the step `follows`. */
export interface Report {
  counterparty: number;
  follows: string;
  findings?: object;
}

/** Reports discrepancies to suppliers. Without findings, the user must describe the problem. */
export function DiscrepancyDialog({
  reports,
  onSent,
  onClose,
  children,
}: {
  reports: Report[];
  onSent?: () => void;
  onClose: () => void;
  children?: ReactNode;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const sent = useRef(new Set<string>());
  const send = async ({ note }: { note?: string }, override?: Override): Promise<void> => {
    for (const { counterparty, follows, findings } of reports.filter((report) => !sent.current.has(report.follows))) {
      await recordStep(
        { step: "discrepancy", counterparty, follows, document: { ...findings, note } },
        undefined,
        override,
      );
      sent.current.add(follows);
    }
    onSent?.();
  };
  return (
    <FormDialog
      title={t("report")}
      submitLabel={t("sendReport")}
      success={t("step.discrepancy")}
      onSubmit={send}
      onClose={onClose}
    >
      {children}
      <p>{t("reportHint")}</p>
      <Form.Item
        name="note"
        label={t("description")}
        rules={[
          { required: reports.some(({ findings }) => !findings), whitespace: true, message: t("descriptionRequired") },
        ]}
      >
        <Input maxLength={200} />
      </Form.Item>
    </FormDialog>
  );
}
