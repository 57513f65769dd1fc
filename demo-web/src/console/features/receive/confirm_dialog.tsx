import { Alert, Checkbox, Form, Input } from "antd";
import type { ReactNode } from "react";
import { randomKey } from "../../api/client.js";
import { objectionsIn } from "../../api/override.js";
import { useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { FormDialog } from "../../components/form_dialog.js";
import { OverrideFields, type OverrideValues, toOverride } from "../../components/override_fields.js";
import { COMMON } from "../../i18n/common.js";
import { type Translate, useMessages } from "../../i18n/messages.js";
import { type Order, useSupplierNames } from "../orders/api.js";
import { type Check, type CheckedLine, orderReference, withEffect } from "./check.js";
import { useDraft } from "./draft.js";
import { MESSAGES } from "./messages.js";
import type { Submission } from "./submission.js";

interface Values extends OverrideValues {
  supplier?: string;
  deliveryNote?: string;
  overrides?: boolean;
  isCompared?: boolean;
  reason?: string;
}

interface ConfirmDialogProps {
  check: Check;
  order: Order | undefined;
  /** True if the node has refused the delivery because it differs from its order. */
  differsFromOrder: boolean;
  onConfirm: (submission: Submission) => void;
  onClose: () => void;
}

/** Says what will and will not be received, and asks for the delivery's papers. */
export function ConfirmDialog({
  check: { lines, despatches },
  order,
  differsFromOrder,
  onConfirm,
  onClose,
}: ConfirmDialogProps): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [[draft, update], [form], memberName, supplierName] = [
    useDraft(),
    Form.useForm<Values>(),
    useMemberNames(),
    useSupplierNames(),
  ];
  const overrides = Form.useWatch("overrides", form) === true;
  const isCompared = Form.useWatch("isCompared", form) === true;
  const isOverriding = Form.useWatch("isOverriding", form) === true;
  const isExcepted = ({ finding }: CheckedLine): boolean =>
    (overrides && finding === "surplus") || (isCompared && finding === "doubtful");
  const isOverridden = (line: CheckedLine): boolean =>
    isExcepted(line) || (isOverriding && line.finding === "contract");
  const objected = lines.filter(({ finding }) => finding === "contract");
  const objections = objectionsIn(objected.map(({ problem }) => problem));
  const quarantined = lines.filter(({ finding }) => finding === "quarantine").length;
  const accepted = [...withEffect(lines, "receive"), ...lines.filter(isOverridden)];
  const rejected = withEffect(lines, "reject").filter((line) => !isOverridden(line));
  const missing = despatches.reduce((sum, despatch) => sum + despatch.missing.length, 0);
  // Without a chosen order, a delivery that is all from one despatch takes that despatch's order and sender.
  const only = despatches.find(({ advice }) => accepted.every((line) => line.advice === advice));
  const hasPapers = useUser().may("post /v1/goods-in") && accepted.length > 0;
  const confirm = ({ supplier = "", deliveryNote = "", reason, ...values }: Values): Promise<void> => {
    // No contract has checked the excepted lines yet. With them, the node must first say what the contracts object to.
    const override = toOverride(values, objections);
    const seen = override && lines.some(isExcepted) ? { ...override, objections: [] } : override;
    update((current) => ({ ...current, supplier, deliveryNote }));
    const papers = {
      supplier: supplier.trim() || null,
      delivery_note: deliveryNote.trim() || null,
      order: orderReference(order ?? only?.order),
      override_reason: reason?.trim() ?? null,
      confirmed: isCompared,
    };
    return Promise.resolve(onConfirm({ key: randomKey(), papers, accepted, rejected, despatches, override: seen }));
  };
  const close = (): void => {
    const typed = (["supplier", "deliveryNote"] as const)
      .filter((name) => form.isFieldTouched(name))
      .map((name) => [name, String(form.getFieldValue(name) ?? "")] as const);
    if (typed.length > 0) update((current) => ({ ...current, ...Object.fromEntries(typed) }));
    onClose();
  };
  const initialValues = {
    supplier: order ? supplierName(order) : only ? memberName(only.sender) : draft.supplier,
    deliveryNote: draft.deliveryNote,
  };
  return (
    <FormDialog<Values>
      form={form}
      title={t("confirmTitle")}
      submitLabel={t(accepted.length > 0 ? "confirm" : "confirmNothing")}
      initialValues={initialValues}
      onSubmit={confirm}
      onClose={close}
    >
      <p>
        <strong>{describeAmount(accepted, t)}</strong>
      </p>
      {rejected.length > 0 && (
        <Alert className="spaced" type="warning" showIcon title={t("willSetAside", { count: rejected.length })} />
      )}
      {quarantined > 0 && (
        <Alert className="spaced" type="warning" showIcon title={t("willQuarantine", { count: quarantined })} />
      )}
      {missing > 0 && <Alert className="spaced" type="warning" showIcon title={t("willMiss", { count: missing })} />}
      {objections.length > 0 && (
        <OverrideFields
          objections={objections}
          label={t("overrideLines", { count: objected.length })}
          hint={t("overrideHint")}
        />
      )}
      {hasPapers && (
        <>
          <Form.Item
            name="supplier"
            label={common("supplier")}
            rules={[{ required: true, whitespace: true, message: t("supplierRequired") }]}
          >
            <Input maxLength={100} />
          </Form.Item>
          <Form.Item name="deliveryNote" label={t("deliveryNote")} extra={t("deliveryNoteHint")}>
            <Input maxLength={40} autoComplete="off" />
          </Form.Item>
        </>
      )}
      {(differsFromOrder || lines.some(({ finding }) => finding === "surplus")) && (
        <Form.Item name="overrides" valuePropName="checked">
          <Checkbox>{t("override")}</Checkbox>
        </Form.Item>
      )}
      {lines.some(({ finding }) => finding === "doubtful") && (
        <Form.Item name="isCompared" valuePropName="checked">
          <Checkbox>{t("compared")}</Checkbox>
        </Form.Item>
      )}
      {overrides && (
        <Form.Item
          name="reason"
          label={common("reason")}
          rules={[{ required: true, whitespace: true, message: t("reasonRequired") }]}
        >
          <Input maxLength={200} />
        </Form.Item>
      )}
    </FormDialog>
  );
}

function describeAmount(accepted: CheckedLine[], t: Translate<keyof typeof MESSAGES>): string {
  const cases = accepted.filter(({ line }) => line.reading.sscc !== null).length;
  const packs = accepted.reduce((sum, { line }) => sum + (line.quantity ?? 1), 0) - cases;
  const parts = [cases > 0 && t("caseCount", { count: cases }), packs > 0 && t("packCount", { count: packs })].filter(
    Boolean,
  );
  return parts.length > 0 ? t("willReceive", { amount: parts.join(" + ") }) : t("willReceiveNothing");
}
