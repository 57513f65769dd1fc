import { Checkbox, Col, Form, Input, InputNumber, Row } from "antd";
import dayjs from "dayjs";
import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { medicineName, productCode } from "../../api/queries.js";
import { Code } from "../../components/display.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { COLD_CHAIN, fromLimits, LimitFields, type LimitValues, toLimits } from "../medicines/limit_fields.js";
import { MESSAGES as MEDICINES } from "../medicines/messages.js";
import type { Order } from "../orders/api.js";
import type { CheckedLine } from "./check.js";
import { type Draft, isCounted, type Line, useDraft } from "./draft.js";
import { MESSAGES } from "./messages.js";

interface Values extends LimitValues {
  medicine?: Partial<Record<(typeof MEDICINE_FIELDS)[number] | "atc", string>>;
  lot?: string;
  expiry?: string;
  quantity?: number | undefined;
  units?: number | undefined;
  appliesToAll?: boolean;
}

const MEDICINE_FIELDS = ["name_zh", "name_en", "strength", "pack_size", "form", "holder", "approval_number"] as const;

/** Returns true if the user can enter anything for the line. */
export function hasDetails({ line, preview, isNewMedicine }: CheckedLine): boolean {
  return (
    preview !== undefined &&
    (isNewMedicine ||
      isCounted(line) ||
      preview.missing.length > 0 ||
      (line.lot ?? line.expiry ?? line.units) !== undefined)
  );
}

/** Asks for what a code does not say. `lines` are all lines of the delivery. */
export function DetailsDialog({
  checked,
  lines,
  order,
  onClose,
}: {
  checked: CheckedLine;
  lines: CheckedLine[];
  order: Order | undefined;
  onClose: () => void;
}): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [language, [, update]] = [useLanguage(), useDraft()];
  const { line, preview, isNewMedicine } = checked;
  const [product = "", asksLot, asksExpiry] = [
    line.reading.products[0],
    line.reading.lot === null,
    line.reading.expiry_day === null,
  ];
  // A trace code has no batch. Packs that are scanned later may be of another batch, so they never inherit one.
  const isSibling = (other: CheckedLine): boolean =>
    other.line.reading.products[0] === product &&
    !isCounted(other.line) &&
    other.line.reading.lot === line.reading.lot &&
    other.line.reading.expiry_day === line.reading.expiry_day &&
    other.line.lot === line.lot &&
    other.line.expiry === line.expiry &&
    hasDetails(other);
  // A new medicine's pack size normally gives the units.
  const asksUnits =
    line.units !== undefined ||
    (preview?.missing.includes("units_per_pack") === true && (!isNewMedicine || Boolean(preview.medicine?.pack_size)));
  const siblings =
    isCounted(line) || !(asksLot || asksExpiry || asksUnits) ? [] : lines.filter(isSibling).map((other) => other.line);
  const save = (values: Values): Promise<void> =>
    Promise.resolve(update((draft) => withDetails(draft, values.appliesToAll ? siblings : [line], values)));
  const initialValues = {
    medicine: withOrderedName(preview?.medicine, order?.lines.find((ordered) => ordered.product === product)?.name),
    ...fromLimits(preview?.medicine?.limits),
    lot: line.lot ?? "",
    expiry: line.expiry ?? preview?.expiry ?? "",
    quantity: line.quantity,
    units: line.units,
    appliesToAll: true,
  };
  const checkExpiry = (_: unknown, text = ""): Promise<void> =>
    parseExpiry(text) ? Promise.resolve() : Promise.reject(new Error(t("expiryFormat")));
  return (
    <FormDialog<Values>
      title={t("detailsTitle")}
      width={640}
      initialValues={initialValues}
      onSubmit={save}
      onClose={onClose}
    >
      <p>
        {preview?.medicine && <strong>{medicineName({ product, info: preview.medicine }, language)} </strong>}
        <Code>{productCode(product)}</Code>
      </p>
      {isNewMedicine && <MedicineFields info={preview?.medicine} />}
      <Row gutter={16}>
        {asksLot && (
          <Col xs={24} sm={12}>
            <Form.Item
              name="lot"
              label={common("batch")}
              rules={[{ required: true, whitespace: true, message: t("lotRequired") }]}
            >
              <Input maxLength={20} autoComplete="off" />
            </Form.Item>
          </Col>
        )}
        {asksExpiry && (
          <Col xs={24} sm={12}>
            <Form.Item
              name="expiry"
              label={common("expiry")}
              required
              extra={t("expiryHint")}
              rules={[{ validator: checkExpiry }]}
            >
              <Input placeholder="2030-06-30" autoComplete="off" />
            </Form.Item>
          </Col>
        )}
        {asksUnits && (
          <Col xs={24} sm={12}>
            <Form.Item name="units" label={t("unitsPerPack")} rules={[{ required: true, type: "integer", min: 1 }]}>
              <InputNumber />
            </Form.Item>
          </Col>
        )}
        {isCounted(line) && (
          <Col xs={24} sm={12}>
            <Form.Item
              name="quantity"
              label={t("packs")}
              rules={[{ required: true, type: "integer", min: 1, max: MAX_PACKS, message: t("wholePacks") }]}
            >
              <InputNumber style={{ width: "100%" }} />
            </Form.Item>
          </Col>
        )}
      </Row>
      {siblings.length > 1 && (
        <Form.Item name="appliesToAll" valuePropName="checked">
          <Checkbox>{t("appliesToAll", { count: siblings.length })}</Checkbox>
        </Form.Item>
      )}
    </FormDialog>
  );
}

function MedicineFields({ info }: { info: Schema<"MedicineInfo"> | null | undefined }): ReactNode {
  const t = useMessages(MESSAGES);
  const medicines = useMessages(MEDICINES);
  const [form, language] = [Form.useFormInstance<Values>(), useLanguage()];
  const [ownName, otherName] =
    language === "en" ? (["name_en", "name_zh"] as const) : (["name_zh", "name_en"] as const);
  const hasOtherName = Boolean(Form.useWatch(["medicine", otherName], form)?.trim());
  const isRequired = (name: string): boolean => name === "pack_size" || (name === ownName && !hasOtherName);
  return (
    <>
      <p className="secondary">{t(info ? "checkMedicine" : "newMedicine")}</p>
      <Row gutter={16}>
        {MEDICINE_FIELDS.map((name) => (
          <Col key={name} xs={24} sm={12}>
            <Form.Item
              name={["medicine", name]}
              label={t(`field.${name}`)}
              extra={name === "pack_size" && t("packSizeHint")}
              rules={
                isRequired(name)
                  ? [
                      {
                        required: true,
                        whitespace: true,
                        message: t(name === "pack_size" ? "packSizeRequired" : "nameRequired"),
                      },
                    ]
                  : []
              }
            >
              <Input maxLength={66} autoComplete="off" />
            </Form.Item>
          </Col>
        ))}
        <Col xs={24} sm={12}>
          <Form.Item name={["medicine", "atc"]} label={medicines("atc")} extra={medicines("atcHint")}>
            <Input maxLength={7} autoComplete="off" />
          </Form.Item>
        </Col>
      </Row>
      <VaccineCheckbox />
      <LimitFields />
    </>
  );
}

/** A shortcut for the ATC code and the usual storage limits of a vaccine. The ATC code alone makes a dose a vaccination. */
function VaccineCheckbox(): ReactNode {
  const t = useMessages(MEDICINES);
  const form = Form.useFormInstance<Values>();
  const atc = Form.useWatch(["medicine", "atc"], form) ?? "";
  const change = (isVaccine: boolean): void => {
    form.setFieldValue(["medicine", "atc"], isVaccine ? VACCINE_ATC : "");
    if (isVaccine && !form.getFieldValue("hasLimits")) form.setFieldsValue({ hasLimits: true, limits: COLD_CHAIN });
  };
  return (
    <Form.Item>
      <Checkbox checked={normaliseAtc(atc).startsWith(VACCINE_ATC)} onChange={({ target }) => change(target.checked)}>
        {t("isVaccine")}
      </Checkbox>
    </Form.Item>
  );
}

/** Suggests the name on the order for a medicine that has no name yet. */
function withOrderedName(info: Schema<"MedicineInfo"> | null | undefined, name: string | null | undefined): object {
  if (!name || info?.name_zh || info?.name_en) return info ?? {};
  return { ...info, [/\p{Script=Han}/u.test(name) ? "name_zh" : "name_en"]: name };
}

const normaliseAtc = (atc: string): string => atc.normalize("NFKC").trim().toUpperCase();

function withDetails(draft: Draft, targets: Line[], values: Values): Draft {
  const { medicine, lot, expiry, quantity, units } = values;
  const ids = new Set(targets.map(({ id }) => id));
  const lines = draft.lines.map((line) =>
    ids.has(line.id) ? { ...line, lot: lot?.trim(), expiry: expiry && parseExpiry(expiry), quantity, units } : line,
  );
  const details = medicine && {
    ...Object.fromEntries(MEDICINE_FIELDS.map((name) => [name, medicine[name]?.trim() ?? ""])),
    atc: normaliseAtc(medicine.atc ?? ""),
    limits: toLimits(values),
  };
  return {
    ...draft,
    lines,
    medicines: { ...draft.medicines, ...(details && { [targets[0]?.reading.products[0] ?? ""]: details }) },
  };
}

/** Parses a date as packs print it, year first. A month alone means its last day. */
function parseExpiry(input: string): string | undefined {
  const text = input.normalize("NFKC").trim();
  const [, year, month, day] =
    /^(\d{4})(\d{2})(\d{2})?$/.exec(text) ?? /^(\d{4})\D(\d{1,2})(?:\D(\d{1,2}))?\D?$/.exec(text) ?? [];
  if (!year || !month) return undefined;
  const date = dayjs(new Date(Number(year), Number(month) - 1, Number(day ?? 1)));
  return date.month() + 1 === Number(month) ? (day ? date : date.endOf("month")).format("YYYY-MM-DD") : undefined;
}

const VACCINE_ATC = "J07";
const MAX_PACKS = 1_000_000;
