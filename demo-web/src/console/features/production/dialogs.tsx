import { Form, Input, InputNumber, Select } from "antd";
import type { ReactNode } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { type Override, overrideHeaders } from "../../api/override.js";
import { medicineName, productCode } from "../../api/queries.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** The most serials or labels in one request. */
export const MAX_PACKS = 10_000;

/** A batch of a medicine. */
export interface Batch {
  product: string;
  lot: string;
}

/** Releases a batch of one of `medicines`. */
export function ReleaseDialog({
  medicines,
  product,
  onReleased,
  onClose,
}: {
  medicines: Schema<"Medicine">[];
  product: string | undefined;
  onReleased: (batch: Batch) => void;
  onClose: () => void;
}): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const options = medicines.map((medicine) => ({
    value: medicine.product,
    label: `${medicineName(medicine, language)} · ${productCode(medicine.product)}`,
  }));
  const release = async (values: Schema<"NewLot">, override?: Override): Promise<void> => {
    const batch = { product: values.product, lot: values.lot.trim() };
    await api.POST("/v1/lots", {
      headers: overrideHeaders(override),
      body: { ...values, ...batch, expiry: values.expiry.trim() },
    });
    onReleased(batch);
  };
  return (
    <FormDialog title={t("release")} initialValues={product ? { product } : {}} onSubmit={release} onClose={onClose}>
      <Form.Item name="product" label={common("medicine")} rules={[{ required: true }]}>
        <Select showSearch={{ optionFilterProp: "label" }} options={options} />
      </Form.Item>
      <Form.Item name="lot" label={common("batch")} rules={[{ required: true, whitespace: true }]}>
        <Input />
      </Form.Item>
      <Form.Item
        name="expiry"
        label={common("expiry")}
        extra={t("expiryHint")}
        rules={[{ required: true, pattern: /^\s*\d{4}-\d{2}-\d{2}\s*$/, message: t("expiryInvalid") }]}
      >
        <Input />
      </Form.Item>
    </FormDialog>
  );
}

/** Generates and registers serials. */
export function SerialsDialog({
  batch,
  onGenerated,
  onClose,
}: {
  batch: Batch;
  onGenerated: (serials: string[]) => void;
  onClose: () => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const generate = async ({ count }: { count: number }, override?: Override): Promise<void> =>
    onGenerated(
      (
        await body(
          api.POST("/v1/serials", {
            headers: overrideHeaders(override),
            body: { product: batch.product, lot: batch.lot, count },
          }),
        )
      ).serials,
    );
  return (
    <FormDialog
      title={t("generateFor", { lot: batch.lot })}
      submitLabel={t("generate")}
      onSubmit={generate}
      onClose={onClose}
    >
      <Form.Item
        name="count"
        label={t("count")}
        extra={t("generateHint")}
        rules={[{ required: true, type: "integer", min: 1, max: MAX_PACKS }]}
      >
        <InputNumber autoFocus />
      </Form.Item>
    </FormDialog>
  );
}
