import { Alert, App, Checkbox, Form, Input, InputNumber } from "antd";
import type { ReactNode } from "react";
import { useMedicineNames } from "../../api/queries.js";
import { Code } from "../../components/display.js";
import { FormDialog } from "../../components/form_dialog.js";
import { useMessages } from "../../i18n/messages.js";
import { type Failure, type HeldItem, release } from "./api.js";
import { HeldExtent } from "./extent.js";
import { MESSAGES, REASONS } from "./messages.js";

interface ReleaseDialogProps {
  items: HeldItem[];
  /** Gets the items that the node refused. */
  onResult: (failures: Failure[]) => void;
  onClose: () => void;
}

/** Repeats why the items are held, and releases them once the user confirms the examination. */
export function ReleaseDialog({ items, onResult, onClose }: ReleaseDialogProps): ReactNode {
  const [t, reasonOf] = [useMessages(MESSAGES), useMessages(REASONS)];
  const { message } = App.useApp();
  const nameOf = useMedicineNames(items.map(({ product }) => product));
  const reasons = [...new Set(items.flatMap((item) => item.reasons))];

  const submit = async ({ allowance, note }: { allowance?: number | null; note: string }): Promise<void> => {
    const failures = await release(items, allowance ?? 0, note);
    const count = items.length - failures.length;
    if (count > 0)
      void message.open({ type: failures.length === 0 ? "success" : "warning", content: t("released", { count }) });
    onResult(failures);
  };
  return (
    <FormDialog
      title={t("releaseTitle")}
      submitLabel={t("release")}
      initialValues={{ allowance: 0 }}
      onSubmit={submit}
      onClose={onClose}
    >
      <ul>
        {items.map((item) => (
          <li key={item.key}>
            <strong>{nameOf(item.product)}</strong> <Code>{item.lot ?? ""}</Code> · <HeldExtent item={item} />
          </li>
        ))}
      </ul>
      <Alert
        className="spaced"
        type="warning"
        showIcon
        title={t("heldFor", { reasons: reasons.map((reason) => reasonOf(reason)).join(" · ") })}
        description={t("releaseEffect")}
      />
      {items.some(({ next, hold }) => !hold && next === "assess-excursion") && (
        <Form.Item name="allowance" label={t("allowance")} extra={t("allowanceHint")}>
          <InputNumber min={0} max={MAX_ALLOWANCE_MINUTES} precision={0} />
        </Form.Item>
      )}
      <ReleaseReasonField />
      <Form.Item
        name="isChecked"
        valuePropName="checked"
        rules={[{ required: true, type: "enum", enum: [true], message: t("confirmFirst") }]}
      >
        <Checkbox>{t("checked")}</Checkbox>
      </Form.Item>
    </FormDialog>
  );
}

/** The field `note`: the reason for a release, which the pack's history shows. */
export function ReleaseReasonField(): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Form.Item
      name="note"
      label={t("releaseReason")}
      extra={t("releaseReasonHint")}
      rules={[{ required: true, whitespace: true, max: MAX_NOTE_LENGTH }]}
    >
      <Input />
    </Form.Item>
  );
}

const MAX_NOTE_LENGTH = 200;
const MAX_ALLOWANCE_MINUTES = 65_535;
