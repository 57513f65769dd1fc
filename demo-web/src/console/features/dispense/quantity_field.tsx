// The field for a quantity that a patient gets or returns: one number and its unit.

import { Form, Input } from "antd";
import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { useMessages } from "../../i18n/messages.js";
import { parseQuantity } from "./api.js";
import { MESSAGES } from "./messages.js";

/** The form field `quantity`, for a whole number from 1 to `max`. `unit` is the word to show beside it. */
export function QuantityField({
  label,
  unit,
  max,
  autoFocus = true,
}: {
  label: string;
  unit: string;
  max: number;
  autoFocus?: boolean;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const validator = (_: unknown, text = ""): Promise<void> =>
    parseQuantity(text, max) ? Promise.resolve() : Promise.reject(new Error(t("badQuantity", { max })));
  return (
    <Form.Item name="quantity" label={label} rules={[{ validator }]}>
      <Input
        className="dispense-quantity"
        autoFocus={autoFocus}
        inputMode="numeric"
        autoComplete="off"
        suffix={<span>{unit}</span>}
      />
    </Form.Item>
  );
}

/** Converts the field's validated text to the API's form. */
export const toQuantity = (text: string, unit: Schema<"BaseUnit">): Schema<"RequestedQuantity"> => ({
  value: parseQuantity(text, Infinity) ?? 0,
  unit,
});
