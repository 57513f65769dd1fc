// Prices as people type them, and prices that are missing.

import { Form, type FormItemProps, Input } from "antd";
import type { ReactNode } from "react";
import { defineMessages, useMessages } from "../i18n/messages.js";

/** Converts the full-width digits and the full stop of Chinese input methods. */
export const typedPrice = (text: string | undefined): string =>
  (text ?? "").normalize("NFKC").replace("。", ".").trim();

/** A form field for the price of one pack. Pass its value through `typedPrice`. */
export function PriceField({
  currency,
  isRequired = false,
  ...item
}: { currency: string | undefined; isRequired?: boolean } & Pick<
  FormItemProps,
  "name" | "label" | "extra"
>): ReactNode {
  const t = useMessages(MONEY);
  return (
    <Form.Item
      {...item}
      rules={[{ required: isRequired, transform: typedPrice, pattern: PRICE, message: t("invalid") }]}
    >
      <Input inputMode="decimal" autoComplete="off" suffix={t("perPack", { currency: currency ?? "" })} />
    </Form.Item>
  );
}

/** Texts about money that several features use. */
export const MONEY = defineMessages({
  missing: ["missing", "未录入"],
  cost: ["Cost per pack", "进价"],
  amount: ["Amount", "金额"],
  perPack: ["{currency} per pack", "{currency}/包装"],
  invalid: ["Write a price like 12.50, with at most four decimal places", "请按 12.50 的形式填写，最多四位小数"],
});

const PRICE = /^\d{1,12}(\.\d{1,4})?$/;
