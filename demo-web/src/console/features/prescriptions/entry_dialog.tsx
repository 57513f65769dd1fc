import { useQuery } from "@tanstack/react-query";
import { Button, Card, Col, Form, Input, Radio, Row } from "antd";
import type { ReactNode } from "react";
import { api, type Schema } from "../../api/client.js";
import { useSettings } from "../../api/queries.js";
import { MedicineSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { isDivisible, packName, unitName, WHOLE_PACKS } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { parseQuantity } from "../dispense/api.js";
import { normaliseDate } from "../patients/api.js";
import { medicineQuery } from "../stock/queries.js";
import { MESSAGES } from "./messages.js";

interface Values {
  number?: string;
  prescriber?: string;
  written?: string;
  validUntil?: string;
  lines: { product?: string; quantity?: string; unit?: "pack" | "unit"; dosage?: string }[];
}

/** Enters a prescription from paper. */
export function EntryDialog({ patientId, onClose }: { patientId: string; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const days = useSettings().data?.prescription_days;
  const submit = ({ number, prescriber, written = "", validUntil = "", lines }: Values): Promise<unknown> => {
    const toLine = ({
      product = "",
      quantity = "",
      unit = "pack",
      dosage,
    }: Values["lines"][number]): Schema<"NewPrescriptionLine"> => ({
      product,
      quantity: { value: parseQuantity(quantity, MAX_QUANTITY) ?? 0, unit },
      dosage: given(dosage),
    });
    const papers = {
      number: given(number),
      prescriber: given(prescriber),
      authored_on: given(normaliseDate(written)),
      valid_until: given(normaliseDate(validUntil)),
    };
    return api.POST("/v1/prescriptions", { body: { patient: patientId, ...papers, lines: lines.map(toLine) } });
  };
  return (
    <FormDialog<Values>
      title={t("enter")}
      success={t("entered")}
      width={720}
      initialValues={{ lines: [{}] }}
      onSubmit={submit}
      onClose={onClose}
    >
      <Row gutter={16}>
        {(["number", "prescriber", "written", "validUntil"] as const).map((name) => (
          <Col key={name} xs={24} sm={12}>
            <Form.Item
              name={name}
              label={t(name)}
              extra={
                name === "written" ? t("writtenHint") : name === "validUntil" && days && t("validHint", { count: days })
              }
            >
              <Input autoComplete="off" placeholder={name === "written" || name === "validUntil" ? "YYYY-MM-DD" : ""} />
            </Form.Item>
          </Col>
        ))}
      </Row>
      <Form.List name="lines">
        {(fields, { add, remove }) => (
          <>
            {fields.map(({ key, name }) => (
              <LineFields key={key} index={name} onRemove={fields.length > 1 ? () => remove(name) : undefined} />
            ))}
            <Button className="spaced" onClick={() => add({})}>
              {t("addLine")}
            </Button>
          </>
        )}
      </Form.List>
    </FormDialog>
  );
}

function LineFields({ index, onRemove }: { index: number; onRemove: (() => void) | undefined }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const language = useLanguage();
  const product = Form.useWatch((values: Partial<Values>) => values.lines?.[index]?.product);
  const contents =
    useQuery({ ...medicineQuery(product ?? ""), enabled: Boolean(product) }).data?.contents ?? WHOLE_PACKS;
  const size = isDivisible(contents) ? ` (${contents.per_pack} ${unitName(contents.unit, language)})` : "";
  const units = [
    { value: "pack", label: packName(contents, language) + size },
    ...(size ? [{ value: "unit", label: unitName(contents.unit, language) }] : []),
  ];
  const checkQuantity = (_: unknown, text = ""): Promise<void> =>
    parseQuantity(text, MAX_QUANTITY) ? Promise.resolve() : Promise.reject(new Error(t("wholeNumber")));
  return (
    <Card size="small" className="spaced">
      <Form.Item name={[index, "product"]} label={common("medicine")} rules={[{ required: true }]}>
        <MedicineSelect />
      </Form.Item>
      <Row gutter={16}>
        <Col xs={24} sm={8}>
          <Form.Item
            name={[index, "quantity"]}
            label={common("quantity")}
            required
            rules={[{ validator: checkQuantity }]}
          >
            <Input inputMode="numeric" autoComplete="off" />
          </Form.Item>
        </Col>
        <Col xs={24} sm={16}>
          <Form.Item name={[index, "unit"]} label={t("unit")} rules={[{ required: true }]}>
            <Radio.Group aria-label={t("unit")} optionType="button" options={units} />
          </Form.Item>
        </Col>
      </Row>
      <Form.Item name={[index, "dosage"]} label={t("dosage")}>
        <Input autoComplete="off" />
      </Form.Item>
      {onRemove && <Button onClick={onRemove}>{common("remove")}</Button>}
    </Card>
  );
}

const given = (text: string | undefined): string | null => text?.trim() || null;

const MAX_QUANTITY = 1_000_000;
