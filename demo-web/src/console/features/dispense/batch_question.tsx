import { Flex, Form, Radio, Select } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { formatUnits, isDivisible, packName, unitName } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { useLocationNames } from "../stock/queries.js";
import { isPack, isVaccine, type Line } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { useDesk } from "./provider.js";
import { QuantityField, toQuantity } from "./quantity_field.js";
import { QuestionForm } from "./question_form.js";
import type { Shelf } from "./shelves.js";

interface Answer {
  /** The index of the chosen shelf. */
  shelf?: number;
  quantity: string;
  unit: "pack" | "unit";
}

/** Asks for the batch, the location and the quantity of counted stock. */
export function BatchQuestion({ line, shelves }: { line: Line; shelves: Shelf[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const language = useLanguage();
  const desk = useDesk();
  const [form] = Form.useForm<Answer>();
  const initial = initialAnswer(line, shelves);
  const shelf = shelves[Form.useWatch("shelf", form) ?? 0];
  const chosenUnit = Form.useWatch("unit", form) ?? initial.unit;
  if (!shelf) return null;
  const { contents } = shelf;
  const unit = isDivisible(contents) ? chosenUnit : "pack";
  const names = { pack: packName(contents, language), unit: unitName(contents.unit, language) };
  const maxPacks = isPack(line) ? 1 : MAX_PACKS;
  const max = unit === "pack" ? maxPacks : Math.min(MAX_UNITS, maxPacks * (contents.per_pack ?? 1));
  // A number of tablets must not turn into a number of packs with another batch.
  const changeShelf = (index: number): void => {
    if (shelves[index]?.contents.unit !== contents.unit) form.setFieldValue("quantity", "");
  };
  const submit = ({ quantity }: Answer): void => desk.answer(line.id, { shelf, quantity: toQuantity(quantity, unit) });
  return (
    <QuestionForm<Answer> line={line} title="askBatch" form={form} initialValues={initial} onFinish={submit}>
      <Flex gap="small" align="start" wrap>
        <ShelfField shelves={shelves} onChange={changeShelf} />
        <QuantityField label={common("quantity")} unit={names[unit]} max={max} />
        {isDivisible(contents) && (
          <Form.Item name="unit" label={t("unit")}>
            <Radio.Group
              optionType="button"
              buttonStyle="solid"
              options={Object.entries(names).map(([value, label]) => ({ value, label }))}
            />
          </Form.Item>
        )}
      </Flex>
    </QuestionForm>
  );
}

function initialAnswer(line: Line, [first, another]: Shelf[]): Answer {
  const canSplit = first !== undefined && isDivisible(first.contents);
  const part = canSplit ? String(line.quantity?.value) : "";
  return {
    quantity: line.quantity ? part : "1",
    unit: line.quantity || isVaccine(line) ? "unit" : "pack",
    // A barcode or trace code does not name the batch, so the user must read it from the pack.
    ...(!another && line.check?.reading?.lot && { shelf: 0 }),
  };
}

function ShelfField({ shelves, onChange }: { shelves: Shelf[]; onChange: (index: number) => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const locationName = useLocationNames();
  const options = shelves.map(({ lot, printed_lot, ward, units, contents, unusable: [reason] }, value) => {
    const state = reason?.title ?? t("onHand", { quantity: formatUnits(units, contents, language) });
    return { value, label: [printable(printed_lot ?? lot), locationName(ward), state].join(" · ") };
  });
  return (
    <Form.Item
      className="dispense-balance"
      name="shelf"
      label={t("batchAndLocation")}
      extra={t("batchHint")}
      rules={[{ required: true, message: t("chooseBatch") }]}
    >
      <Select options={options} popupMatchSelectWidth={false} onChange={onChange} />
    </Form.Item>
  );
}

/** These keep a patient number that a slow scanner typed into the field from being taken as a quantity. */
const MAX_PACKS = 99;
const MAX_UNITS = 999;
