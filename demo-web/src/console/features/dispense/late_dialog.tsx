import { useQuery } from "@tanstack/react-query";
import { App, Checkbox, Flex, Form, Input, Radio, Select } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, Refusal } from "../../api/client.js";
import { useWards } from "../../api/queries.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { MedicineSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { LATE, LateFields, lateQuery, type LateValues } from "../../components/late_fields.js";
import { unitName } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { defineMessages, useMessages } from "../../i18n/messages.js";
import { loadPatient, patientName } from "../patients/api.js";
import { dosageOf, usePrescriptions } from "../prescriptions/api.js";
import { LocationField } from "../stock/location_field.js";
import { medicineQuery } from "../stock/queries.js";
import { type Dispensing, listDispensings, type Source } from "./api.js";
import { QuantityField, toQuantity } from "./quantity_field.js";
import { warningsOf } from "./wording.js";

interface Values extends LateValues {
  code?: string;
  product?: string;
  lot?: string;
  location?: string;
  quantity?: string;
  unit?: "pack" | "unit";
  prescription?: string;
  allowsShortfall?: boolean;
}

interface LateDialogProps {
  patient: { id: string };
  /** The values of the undone dispensing that this one replaces. */
  earlier?: Values;
  onClose: () => void;
}

/** Enters an undone dispensing again. Its record lacks the location, which matters only for counted stock. */
export function RepeatDialog({
  source,
  recordId,
  earlier,
  ...props
}: LateDialogProps & { source: Source; recordId: string | undefined }): ReactNode {
  const wards = useWards();
  const isWanted = ({ record }: Dispensing): boolean => record === recordId;
  const listed = useQuery({
    queryKey: ["undone-dispensing", recordId],
    queryFn: () => ("code" in source ? [] : listDispensings(source, isWanted)),
  });
  if (!wards.data || !listed.data) return <ErrorAlert error={wards.error ?? listed.error} />;
  const ward = wards.data.find(({ site }) => site === listed.data.find(isWanted)?.counted?.site);
  return <LateDialog {...props} earlier={{ ...earlier, location: String(ward?.site ?? "") }} />;
}

/** Enters a past dispensing from paper. Its result is a notice, never a success. */
export function LateDialog({ patient, earlier, onClose }: LateDialogProps): ReactNode {
  const t = useMessages(MESSAGES);
  const title = useMessages(LATE)("late");
  const language = useLanguage();
  const { modal } = App.useApp();
  const [form] = Form.useForm<Values>();
  const [isShort, setShort] = useState(false);
  const named = useQuery({ queryKey: ["late-patient", patient.id], queryFn: () => loadPatient(patient.id) }).data;
  const submit = async (values: Values): Promise<void> => {
    const { code = "", product, lot, location, quantity = "", unit = "pack", prescription, allowsShortfall } = values;
    const request = {
      patient: patient.id,
      ...(product ? { product } : { code: code.trim() }),
      ...(lot && { lot: lot.trim() }),
      ...(location && { location }),
      ...(prescription && { prescription }),
      quantity: toQuantity(quantity, unit),
      allow_shortfall: allowsShortfall === true,
    };
    try {
      const done = await body(api.POST("/v1/dispensings", { params: { query: lateQuery(values) }, body: request }));
      const notes = warningsOf(done, language).map((text) => <p key={text}>{text}</p>);
      modal[notes.length > 1 ? "warning" : "info"]({ title: t("entered"), content: notes });
    } catch (error) {
      if (error instanceof Refusal && error.told.isConfirmable) setShort(true);
      throw error;
    }
  };
  return (
    <FormDialog<Values>
      title={title}
      form={form}
      isLong
      initialValues={{ location: "", ...earlier }}
      onSubmit={submit}
      onScan={(code) => form.setFieldValue("code", code)}
      onClose={onClose}
    >
      <strong>{named && patientName(named)}</strong>
      <p>{t("hint")}</p>
      <LateFields />
      <GoodsFields />
      <PrescriptionField patientId={patient.id} />
      {isShort && (
        <Form.Item name="allowsShortfall" valuePropName="checked">
          <Checkbox>{t("shortfall")}</Checkbox>
        </Form.Item>
      )}
    </FormDialog>
  );
}

function GoodsFields(): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const language = useLanguage();
  const hasCode = Form.useWatch(({ code }: Values) => Boolean(code));
  const product = Form.useWatch((values: Values) => values.product);
  const contents = useQuery({ ...medicineQuery(product ?? ""), enabled: Boolean(product) }).data?.contents;
  const units = [
    { value: "pack", label: t("packs") },
    { value: "unit", label: contents ? unitName(contents.unit, language) : t("units") },
  ];
  return (
    <>
      <Form.Item name="code" label={t("code")}>
        <Input autoComplete="off" />
      </Form.Item>
      {!hasCode && (
        <Form.Item name="product" label={common("medicine")} rules={[{ required: true }]}>
          <MedicineSelect />
        </Form.Item>
      )}
      <Form.Item name="lot" label={common("batch")} rules={[{ required: !hasCode }]}>
        <Input autoComplete="off" />
      </Form.Item>
      <LocationField />
      <Flex gap="middle" wrap>
        <QuantityField label={common("quantity")} unit="" max={65_535} autoFocus={false} />
        <Form.Item name="unit" label={t("unit")} rules={[{ required: true }]}>
          <Radio.Group aria-label={t("unit")} optionType="button" options={units} />
        </Form.Item>
      </Flex>
    </>
  );
}

function PrescriptionField({ patientId }: { patientId: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const options = usePrescriptions(patientId, true).data?.map((line) => ({
    value: line.id,
    label: printable([line.number, line.name, dosageOf(line, language)].filter(Boolean).join(" · ")),
  }));
  return (
    <Form.Item name="prescription" label={t("prescription")} extra={t("prescriptionHint")}>
      <Select allowClear options={options ?? []} />
    </Form.Item>
  );
}

const MESSAGES = defineMessages({
  hint: [
    "Only for medicine that the patient has already got. A failed check raises an alert.",
    "仅用于已实际发给患者的药品。核对未通过时将生成预警。",
  ],
  code: ["Code of the box, if it was noted", "追溯码（如有记录）"],
  unit: ["Unit", "单位"],
  packs: ["Whole packs", "整包装"],
  units: ["Loose units", "拆零"],
  prescription: ["Prescription", "对应处方"],
  prescriptionHint: ["Enter a paper prescription first, with its date.", "纸质处方请先按开具日期录入。"],
  shortfall: ["The quantity is right, although the books have less", "账面不足，确认数量无误"],
  entered: ["Entered late", "已补录"],
});
