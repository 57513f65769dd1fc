// Quantities with their unit, such as "2 packs + 6 tablets".

import { InputNumber, Space } from "antd";
import type { ReactNode } from "react";
import { UNITS } from "../../shared/hospital/units.js";
import type { Schema } from "../api/client.js";
import { type Language, useLanguage } from "../i18n/language.js";
import { defineMessages, translate, useMessages } from "../i18n/messages.js";

type Contents = Schema<"PackContents">;

/** A typed quantity, in the fields that the stock routes take. Null is an empty field. */
export interface PacksAndUnits {
  quantity: number | null;
  loose_units: number | null;
}

/** The contents of a pack whose size is not known. */
export const WHOLE_PACKS: Contents = { unit: "pack", per_pack: null };

/** Returns the node's wording of a quantity. */
export const quantityText = (quantity: Schema<"Quantity">, language: Language): string =>
  language === "en" ? quantity.text_en : quantity.text_zh;

/** Returns the word for `count` of a base unit. */
export const unitName = (unit: Schema<"BaseUnit">, language: Language, count = 2): string =>
  translate(UNITS[unit], language, { count });

/** Returns true if a pack is known to hold several base units. */
export const isDivisible = ({ per_pack }: Contents): boolean => (per_pack ?? 1) > 1;

/** Returns the word for `count` whole packs. A pack of one bag is a bag. */
export const packName = (contents: Contents, language: Language, count = 2): string =>
  isDivisible(contents)
    ? translate(MESSAGES[contents.container ?? "packs"], language, { count })
    : unitName(contents.unit, language, count);

/** Converts a typed quantity to base units. */
export const toBaseUnits = ({ quantity, loose_units }: PacksAndUnits, { per_pack }: Contents): number =>
  (quantity ?? 0) * (per_pack ?? 1) + (loose_units ?? 0);

/** Splits base units into whole packs and the rest. */
export const fromBaseUnits = (value: number, { per_pack }: Contents): PacksAndUnits => ({
  quantity: Math.floor(value / (per_pack ?? 1)),
  loose_units: value % (per_pack ?? 1) || null,
});

/** Words a number of base units that the node has not worded, such as a sum or a typed quantity. */
export function formatUnits(value: number, contents: Contents, language: Language): string {
  const { quantity, loose_units } = fromBaseUnits(Math.abs(value), contents);
  const units = `${loose_units ?? 0} ${unitName(contents.unit, language, loose_units ?? 0)}`;
  const parts = quantity ? [`${quantity} ${packName(contents, language, quantity)}`] : [];
  if (loose_units || !quantity) parts.push(units);
  const text = parts.join(" + ");
  if (value >= 0) return text;
  return parts.length > 1 ? `-(${text})` : `-${text}`;
}

/** Words a quantity in a patient's record. Other systems have their own units, and old records have none. */
export function formatRecorded(value: number, unit: string | undefined, language: Language): string {
  if (!unit) return translate(MESSAGES.noUnit, language, { value });
  return `${value} ${Object.hasOwn(UNITS, unit) ? unitName(unit as Schema<"BaseUnit">, language, value) : unit}`;
}

/** A quantity from the node. */
export function QuantityText({ quantity }: { quantity: Schema<"Quantity"> }): ReactNode {
  return <span className="quantity">{quantityText(quantity, useLanguage())}</span>;
}

/** Fields for whole packs and, if a pack can be split, for loose units. Works inside `Form.Item`. */
export function QuantityInput({
  id,
  label,
  contents,
  value = { quantity: null, loose_units: null },
  onChange,
  disabled = false,
}: {
  id?: string;
  /** The accessible name of the field for packs. */
  label: string;
  contents: Contents;
  value?: PacksAndUnits;
  onChange?: (value: PacksAndUnits) => void;
  disabled?: boolean;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const shared = { className: "quantity-input", min: 0, precision: 0, controls: false, disabled };
  return (
    <Space size="small">
      <InputNumber<number>
        {...shared}
        id={id}
        aria-label={label}
        suffix={packName(contents, language)}
        value={value.quantity}
        onChange={(quantity) => onChange?.({ ...value, quantity })}
      />
      {isDivisible(contents) && "+"}
      {isDivisible(contents) && (
        <InputNumber<number>
          {...shared}
          aria-label={t("looseUnits", { label })}
          suffix={unitName(contents.unit, language)}
          value={value.loose_units}
          onChange={(loose_units) => onChange?.({ ...value, loose_units })}
        />
      )}
    </Space>
  );
}

const MESSAGES = defineMessages({
  packs: ["pack|packs", "盒"],
  bottle: ["pack|packs", "瓶"],
  carton: ["pack|packs", "箱"],
  bag: ["pack|packs", "袋"],
  looseUnits: ["{label}, loose units", "{label}（拆零）"],
  noUnit: ["{value} (unit not recorded)", "{value}（未记录单位）"],
});
