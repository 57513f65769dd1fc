import { Alert, Checkbox, Collapse, Form, Input } from "antd";
import type { ReactNode } from "react";
import { randomKey } from "../../api/client.js";
import { objectionsIn } from "../../api/override.js";
import { medicineName, useMemberNames, useSettings } from "../../api/queries.js";
import { FormDialog } from "../../components/form_dialog.js";
import { LateChoice, lateQuery, type LateValues } from "../../components/late_fields.js";
import { OverrideFields, type OverrideValues, toOverride } from "../../components/override_fields.js";
import { PriceField, typedPrice } from "../../components/price_field.js";
import { packName, unitName } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { type Translate, useMessages } from "../../i18n/messages.js";
import { type Order, useSupplierNames } from "../orders/api.js";
import { LocationField } from "../stock/location_field.js";
import { type Check, type CheckedLine, orderReference, withEffect } from "./check.js";
import { isCounted, useDraft } from "./draft.js";
import { MESSAGES } from "./messages.js";
import type { Submission } from "./submission.js";

interface Values extends OverrideValues, LateValues {
  supplier?: string;
  deliveryNote?: string;
  /** The site number of a ward, or empty for the store. */
  location?: string;
  overrides?: boolean;
  isCompared?: boolean;
  reason?: string;
  /** The cost of a pack, by product code. */
  prices?: Record<string, string | undefined>;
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
  const language = useLanguage();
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
  const hasPapers = accepted.length > 0;
  const confirm = ({ supplier = "", deliveryNote = "", location = "", reason, ...values }: Values): Promise<void> => {
    // No contract has checked the excepted lines yet. With them, the node must first say what the contracts object to.
    const override = toOverride(values, objections);
    const seen = override && lines.some(isExcepted) ? { ...override, objections: [] } : override;
    update((current) => ({ ...current, supplier, deliveryNote, location }));
    const papers = {
      supplier: supplier.trim() || null,
      delivery_note: deliveryNote.trim() || null,
      location: location || null,
      order: orderReference(order ?? only?.order),
      override_reason: reason?.trim() ?? null,
      confirmed: isCompared,
      prices: Object.entries(values.prices ?? {})
        .map(([product, price]) => ({ product, price: typedPrice(price) }))
        .filter(({ price }) => price),
    };
    return Promise.resolve(
      onConfirm({ key: randomKey(), papers, accepted, rejected, despatches, override: seen, late: lateQuery(values) }),
    );
  };
  const close = (): void => {
    const typed = (["supplier", "deliveryNote", "location"] as const)
      .filter((name) => form.isFieldTouched(name))
      .map((name) => [name, String(form.getFieldValue(name) ?? "")] as const);
    if (typed.length > 0) update((current) => ({ ...current, ...Object.fromEntries(typed) }));
    onClose();
  };
  const initialValues = {
    supplier: order ? supplierName(order) : only ? memberName(only.sender) : draft.supplier,
    location: draft.location ?? "",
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
        <strong>{describeAmount(accepted, t, language)}</strong>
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
          <LocationField />
          <CostFields accepted={accepted} />
          <LateChoice label="arrivedEarlier" />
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

/** Asks for the cost of each medicine. Most deliveries have it from their order, so the fields start folded. */
function CostFields({ accepted }: { accepted: CheckedLine[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const currency = useSettings().data?.currency;
  const medicines = new Map<string, string>();
  for (const { preview } of accepted) {
    const { product, medicine: info } = preview ?? {};
    if (product && info) medicines.set(product, medicineName({ product, info }, language));
  }
  const children = (
    <>
      <p className="secondary">{t("costsHint")}</p>
      {[...medicines].map(([product, name]) => (
        <PriceField key={product} name={["prices", product]} label={name} currency={currency} />
      ))}
    </>
  );
  return (
    medicines.size > 0 && (
      <Collapse className="spaced" size="small" items={[{ key: "costs", label: t("costs"), children }]} />
    )
  );
}

/** Adds up the accepted lines by their unit, such as "1 case + 5 packs + 40 bags". */
function describeAmount(accepted: CheckedLine[], t: Translate<keyof typeof MESSAGES>, language: Language): string {
  const totals = new Map<string, { count: number; text: string }>();
  const add = (more: number | undefined, name: (count: number) => string): void => {
    const count = (totals.get(name(1))?.count ?? 0) + (more ?? 0);
    if (count > 0) totals.set(name(1), { count, text: `${count} ${name(count)}` });
  };
  add(accepted.filter(({ line }) => line.reading.sscc !== null).length, (count) => t("cases", { count }));
  for (const { line, preview } of accepted) {
    if (preview && line.reading.sscc === null) {
      add(isCounted(line) ? line.quantity : 1, (count) => packName(preview.contents, language, count));
      add(line.looseUnits, (count) => unitName(preview.contents.unit, language, count));
    }
  }
  const parts = [...totals.values()].map(({ text }) => text);
  return parts.length > 0 ? t("willReceive", { amount: parts.join(" + ") }) : t("willReceiveNothing");
}
