// The form fields for a medicine's storage limits.

import { Checkbox, Col, Form, InputNumber, Row } from "antd";
import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** The values of `LimitFields`. Temperatures are in °C. */
export interface LimitValues {
  hasLimits?: boolean | undefined;
  limits?: { min: number; max: number; minutes: number } | undefined;
}

/** The limits of a medicine that is kept in a refrigerator. */
export const COLD_CHAIN = { min: 2, max: 8, minutes: 0 };

/** A checkbox that opens the fields for the limits. */
export function LimitFields(): ReactNode {
  const t = useMessages(MESSAGES);
  const hasLimits = Form.useWatch("hasLimits", Form.useFormInstance<LimitValues>());
  return (
    <>
      <Form.Item name="hasLimits" valuePropName="checked">
        <Checkbox>{t("hasLimits")}</Checkbox>
      </Form.Item>
      {hasLimits && (
        <Row gutter={16}>
          <Col xs={24} sm={8}>
            <Form.Item name={["limits", "min"]} label={t("minTemperature")} rules={[{ required: true }]}>
              <InputNumber />
            </Form.Item>
          </Col>
          <Col xs={24} sm={8}>
            <Form.Item name={["limits", "max"]} label={t("maxTemperature")} rules={[{ required: true }]}>
              <InputNumber />
            </Form.Item>
          </Col>
          <Col xs={24} sm={8}>
            <Form.Item
              name={["limits", "minutes"]}
              label={t("excursion")}
              rules={[{ required: true, type: "integer", min: 0 }]}
            >
              <InputNumber />
            </Form.Item>
          </Col>
        </Row>
      )}
    </>
  );
}

/** Converts the fields' values to the API's form. */
export function toLimits({ hasLimits, limits }: LimitValues): Schema<"Limits"> | null {
  if (!hasLimits || !limits) return null;
  return {
    min_decicelsius: Math.round(limits.min * 10),
    max_decicelsius: Math.round(limits.max * 10),
    cumulative_minutes: limits.minutes,
  };
}

/** Converts the API's limits to the fields' values. */
export function fromLimits(limits: Schema<"Limits"> | null | undefined): LimitValues {
  if (!limits) return { hasLimits: false, limits: COLD_CHAIN };
  const { min_decicelsius: min, max_decicelsius: max, cumulative_minutes: minutes } = limits;
  return { hasLimits: true, limits: { min: min / 10, max: max / 10, minutes } };
}
