// The form that a manifest describes, and the display of its values.

import { Checkbox, Descriptions, Form, type FormRule, Input, InputNumber } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { localText, useMedicineNames, useMemberNames } from "../../api/queries.js";
import { MedicineSelect, MedicinesSelect, MemberSelect } from "../../components/fields.js";
import { formatNumber } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { type Translate, useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

type Parameter = Schema<"ContractParameter">;

/** The values of `ParameterFields`, in the manifest's order. Authors choose the names, and one may be `constructor`. */
export interface ParameterValues {
  parameters?: unknown[];
}

/** Returns the form's first values: those of `current` if there are any, or else the defaults. */
export function initialParameters(form: Parameter[], current?: unknown): unknown[] {
  const known = new Map(Object.entries(current ?? {}));
  return form.map(
    ({ name, type, default: preset }) => known.get(name) ?? preset ?? (type === "boolean" ? false : undefined),
  );
}

/** Converts the form's values for the node. */
export function toParameters(form: Parameter[], { parameters = [] }: ParameterValues): Record<string, unknown> {
  const valueOf = ({ type, optional, default: preset }: Parameter, value: unknown): unknown => {
    const isEmpty = value === "" || (Array.isArray(value) && value.length === 0);
    // The node would replace a missing value with the default, which the user has just deleted.
    if (optional && (preset ?? null) === null) return isEmpty ? null : (value ?? null);
    return value ?? (type === "products" ? [] : type === "text" ? "" : null);
  };
  return Object.fromEntries(form.map((parameter, index) => [parameter.name, valueOf(parameter, parameters[index])]));
}

/** One field for each parameter. */
export function ParameterFields({ form }: { form: Parameter[] }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  return form.map((parameter, index) => {
    const [name, label] = [["parameters", index], localText(parameter.label, language)];
    if (parameter.type === "boolean")
      return (
        <Form.Item key={parameter.name} name={name} valuePropName="checked">
          <Checkbox>{label}</Checkbox>
        </Form.Item>
      );
    return (
      <Form.Item key={parameter.name} name={name} label={label} rules={[ruleOf(parameter, t)]}>
        {controlOf(parameter)}
      </Form.Item>
    );
  });
}

function controlOf({ type, optional }: Parameter): ReactNode {
  if (type === "integer") return <InputNumber style={{ width: 160 }} />;
  if (type === "member") return <MemberSelect allowClear={optional} />;
  if (type === "product") return <MedicineSelect allowClear={optional} />;
  return type === "products" ? <MedicinesSelect /> : <Input autoComplete="off" />;
}

function ruleOf(
  { type, optional, default: preset, min, max }: Parameter,
  t: Translate<keyof typeof MESSAGES>,
): FormRule {
  const mayBeEmpty = optional && (preset ?? null) === null;
  if (type === "member" || type === "product") return { required: !mayBeEmpty, message: t(`choose.${type}`) };
  const limits = { min: formatNumber(min ?? 0), max: formatNumber(max ?? 0) };
  const range =
    typeof min === "number"
      ? typeof max === "number"
        ? "between"
        : "atLeast"
      : typeof max === "number"
        ? "atMost"
        : "any";
  const message = t(`${type === "integer" ? "integer" : type === "products" ? "products" : "text"}.${range}`, limits);
  if (type === "integer")
    return {
      required: !mayBeEmpty,
      type: "integer",
      min: min ?? Number.MIN_SAFE_INTEGER,
      max: max ?? Number.MAX_SAFE_INTEGER,
      message,
    };
  const required = !mayBeEmpty && ((min ?? 0) > 0 || (preset ?? null) === null);
  return {
    required,
    type: type === "products" ? "array" : "string",
    min: min ?? 0,
    max: max ?? Number.MAX_SAFE_INTEGER,
    message,
  };
}

/** A contract's parameters, with the names of medicines and members. */
export function ParameterList({ form, values }: { form: Parameter[]; values: unknown }): ReactNode {
  const [language, describe] = [useLanguage(), useParameterText(form, values)];
  return (
    <Descriptions
      size="small"
      layout="vertical"
      colon={false}
      column={{ xs: 1, sm: 2, md: 3, lg: 3, xl: 3, xxl: 3 }}
      items={form.map((parameter) => ({ label: localText(parameter.label, language), children: describe(parameter) }))}
    />
  );
}

/** The same in a few short lines, for a table. */
export function ParameterSummary({ form, values }: { form: Parameter[]; values: unknown }): ReactNode {
  const [t, language, describe] = [useMessages(MESSAGES), useLanguage(), useParameterText(form, values)];
  const known = new Map(Object.entries(values ?? {}));
  const isSet = ({ name }: Parameter): boolean => [known.get(name) ?? false].flat().some((value) => value !== false);
  return form.filter(isSet).map((parameter) => (
    <div key={parameter.name} className="contract-summary">
      {t("labelled", { label: localText(parameter.label, language), value: describe(parameter) })}
    </div>
  ));
}

function useParameterText(form: Parameter[], values: unknown): (parameter: Parameter) => string {
  const [t, memberName] = [useMessages(MESSAGES), useMemberNames()];
  const known = new Map<string, unknown>(Object.entries(values ?? {}));
  const productsOf = ({ name, type }: Parameter): string[] =>
    type === "product" || type === "products"
      ? [known.get(name)].flat().filter((code) => typeof code === "string")
      : [];
  const nameOf = useMedicineNames(form.flatMap(productsOf));
  return (parameter) => {
    const value = known.get(parameter.name) ?? null;
    if (productsOf(parameter).length > 0) return productsOf(parameter).map(nameOf).join(" · ");
    if (value === null || value === "" || (Array.isArray(value) && value.length === 0)) return t("none");
    if (typeof value === "boolean") return t(value ? "yes" : "no");
    if (typeof value === "number") return parameter.type === "member" ? memberName(value) : formatNumber(value);
    return valueText(value);
  };
}

/** Formats any value of a contract as text. */
export const valueText = (value: unknown): string =>
  printable(typeof value === "string" ? value : JSON.stringify(value, null, 1).replace(/\n */g, " "));
