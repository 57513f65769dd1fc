// The parts of a form with which a person overrides contracts.

import { Alert, Checkbox, Form, Input } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Objection, Override } from "../api/override.js";
import { useMessages } from "../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** The values of `OverrideFields`. */
export interface OverrideValues {
  isOverriding?: boolean;
  overrideReason?: string;
}

/** Returns the override that the user chose, if any. */
export function toOverride(
  { isOverriding, overrideReason = "" }: OverrideValues,
  objections: Objection[],
): Override | undefined {
  return isOverriding && objections.length > 0 ? { objections, reason: overrideReason.trim() } : undefined;
}

/** The contracts' sentences, grouped by contract. */
export function ObjectionAlert({
  objections,
  action,
}: {
  objections: readonly Objection[];
  action?: ReactNode;
}): ReactNode {
  const groups = [...new Set(objections.map(({ detail }) => detail))].map((detail) => (
    <div key={detail}>
      {objections
        .filter((objection) => objection.detail === detail)
        .map(({ title }) => (
          <div key={title}>{printable(title)}</div>
        ))}
      <div className="secondary">{printable(detail)}</div>
    </div>
  ));
  return groups.length > 0 && <Alert className="objections" type="error" showIcon title={groups} action={action} />;
}

/** The objections, and the choice to override them with a reason. */
export function OverrideFields({
  objections,
  label,
  hint,
}: {
  objections: readonly Objection[];
  label?: string;
  hint?: string;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const isOverriding = Form.useWatch("isOverriding", Form.useFormInstance<OverrideValues>());
  return (
    <div>
      <div className="spaced">
        <ObjectionAlert objections={objections} />
      </div>
      <Form.Item name="isOverriding" valuePropName="checked" preserve={false}>
        <Checkbox>{label ?? t("overrideChoice")}</Checkbox>
      </Form.Item>
      {isOverriding && <OverrideReasonField hint={hint} />}
    </div>
  );
}

/** The field `overrideReason`. `hint` says where the reason is kept, if that is not always the ledger. */
export function OverrideReasonField({ hint }: { hint: string | undefined }): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Form.Item
      name="overrideReason"
      label={t("overrideReason")}
      extra={hint ?? t("overrideWarning")}
      preserve={false}
      rules={[{ required: true, whitespace: true, message: t("overrideReasonRequired") }]}
    >
      <Input maxLength={MAX_REASON_LENGTH} autoComplete="off" />
    </Form.Item>
  );
}

const MAX_REASON_LENGTH = 200;
