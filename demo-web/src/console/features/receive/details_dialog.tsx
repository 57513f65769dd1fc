import { Checkbox, Col, Form, Input, InputNumber, Row } from "antd";
import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { medicineName, productCode } from "../../api/queries.js";
import { Code } from "../../components/display.js";
import { FormDialog } from "../../components/form_dialog.js";
import type { PacksAndUnits } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { COLD_CHAIN, fromLimits, LimitFields, type LimitValues, toLimits } from "../medicines/limit_fields.js";
import { MESSAGES as MEDICINES } from "../medicines/messages.js";
import type { Order } from "../orders/api.js";
import type { CheckedLine } from "./check.js";
import { CountField } from "./count_field.js";
import { type Draft, isCounted, type Line, productOf, useDraft } from "./draft.js";
import { MESSAGES } from "./messages.js";
import { parseExpiry } from "./typed_expiry.js";

interface Values extends LimitValues {
  medicine?: Partial<Record<(typeof MEDICINE_FIELDS)[number] | "atc", string>>;
  lot?: string;
  expiry?: string;
  count?: PacksAndUnits;
  withoutSerials?: boolean;
  /** True if the pack contradicts the known details. */
  differs?: boolean;
  units?: number | undefined;
  appliesToAll?: boolean;
}

const MEDICINE_FIELDS = ["name_zh", "name_en", "strength", "pack_size", "form", "holder", "approval_number"] as const;

/** Returns true if the user can enter anything for the line. */
export function hasDetails({ line, preview, problem, isNewMedicine }: CheckedLine, { medicines }: Draft): boolean {
  const isEdited = productOf(line) in medicines;
  return (
    preview !== undefined &&
    (isNewMedicine ||
      preview.action === "record" ||
      isEdited ||
      // Only hospitals record serials. Others can count the boxes instead.
      problem?.type === "access.member-role" ||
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
  const [language, [draft, update]] = [useLanguage(), useDraft()];
  const { line, preview, isNewMedicine } = checked;
  const [form] = Form.useForm<Values>();
  const withoutSerials = Form.useWatch("withoutSerials", form) ?? line.withoutSerials;
  const isCounting = isCounted({ ...line, withoutSerials });
  const differs = Form.useWatch("differs", form) === true;
  const typed = draft.medicines[productOf(line)];
  // A regulator may have recorded the product without a name, only to recall one batch.
  const asksName = preview?.missing.includes("medicine") === true;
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
    hasDetails(other, draft);
  // A new medicine's pack size normally gives the units.
  const asksUnits =
    line.units !== undefined ||
    (preview?.missing.includes("units_per_pack") === true && (!isNewMedicine || Boolean(preview.medicine?.pack_size)));
  const siblings =
    isCounting || isCounted(line) || !(asksLot || asksExpiry || asksUnits)
      ? []
      : lines.filter(isSibling).map((other) => other.line);
  const save = (values: Values): Promise<void> =>
    Promise.resolve(update((current) => withDetails(current, values.appliesToAll ? siblings : [line], values)));
  const initialValues = {
    medicine: {
      ...withOrderedName(preview?.medicine, order?.lines.find((ordered) => ordered.product === product)?.name),
      ...(typed as object | undefined),
    },
    differs: typed !== undefined,
    withoutSerials: line.withoutSerials ?? false,
    ...fromLimits(preview?.medicine?.limits),
    lot: line.lot ?? "",
    expiry: line.expiry ?? preview?.expiry ?? "",
    count: { quantity: line.quantity ?? null, loose_units: line.looseUnits ?? null },
    units: line.units,
    appliesToAll: true,
  };
  const checkExpiry = (_: unknown, text = ""): Promise<void> =>
    parseExpiry(text) ? Promise.resolve() : Promise.reject(new Error(t("expiryFormat")));
  return (
    <FormDialog<Values>
      form={form}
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
      {!isNewMedicine && !asksName && (
        <Form.Item name="differs" valuePropName="checked">
          <Checkbox>{t("differs")}</Checkbox>
        </Form.Item>
      )}
      {(isNewMedicine || asksName || differs) && (
        <MedicineFields hint={t(differs ? "differsHint" : preview?.medicine ? "checkMedicine" : "newMedicine")} />
      )}
      <Row gutter={16}>
        {asksLot && (
          <Col xs={24} sm={12}>
            <Form.Item
              name="lot"
              label={common("batch")}
              rules={[{ required: true, whitespace: true, message: t("lotRequired") }]}
            >
              <Input autoComplete="off" />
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
      </Row>
      {line.reading.serial !== null && !line.case && (
        <Form.Item name="withoutSerials" valuePropName="checked" extra={isCounting && t("countBoxesHint")}>
          <Checkbox>{t("countBoxes")}</Checkbox>
        </Form.Item>
      )}
      {isCounting && <CountField checked={checked} />}
      {siblings.length > 1 && (
        <Form.Item name="appliesToAll" valuePropName="checked">
          <Checkbox>{t("appliesToAll", { count: siblings.length })}</Checkbox>
        </Form.Item>
      )}
    </FormDialog>
  );
}

function MedicineFields({ hint }: { hint: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const medicines = useMessages(MEDICINES);
  const [form, language] = [Form.useFormInstance<Values>(), useLanguage()];
  const [ownName, otherName] =
    language === "en" ? (["name_en", "name_zh"] as const) : (["name_zh", "name_en"] as const);
  const hasOtherName = Boolean(Form.useWatch(["medicine", otherName], form)?.trim());
  const isRequired = (name: string): boolean => name === "pack_size" || (name === ownName && !hasOtherName);
  return (
    <>
      <p className="secondary">{hint}</p>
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
  const { medicine, lot, expiry, count, units, withoutSerials } = values;
  const counted = {
    quantity: count?.quantity ?? undefined,
    looseUnits: count?.loose_units ?? undefined,
    withoutSerials,
  };
  const ids = new Set(targets.map(({ id }) => id));
  const lines = draft.lines.map((line) =>
    ids.has(line.id) ? { ...line, lot: lot?.trim(), expiry: expiry && parseExpiry(expiry), units, ...counted } : line,
  );
  const details = medicine && {
    ...Object.fromEntries(MEDICINE_FIELDS.map((name) => [name, medicine[name]?.trim() ?? ""])),
    atc: normaliseAtc(medicine.atc ?? ""),
    limits: toLimits(values),
  };
  const product = targets[0]?.reading.products[0] ?? "";
  const { [product]: _earlier, ...others } = draft.medicines;
  return { ...draft, lines, medicines: { ...others, ...(details && { [product]: details }) } };
}

const VACCINE_ATC = "J07";
