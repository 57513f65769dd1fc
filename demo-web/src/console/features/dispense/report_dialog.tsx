import { Checkbox, Form, Radio } from "antd";
import type { ReactNode } from "react";
import { api, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { REPORT_MESSAGES } from "./messages.js";

interface ReportDialogProps {
  code: string;
  /** The medicine's name, to show in the dialog. */
  medicine?: string;
  /** The reasons of the pack's verdict, from which the report's reason is suggested. */
  reasons?: string[];
  onScan?: (scan: string) => void;
  onClose: () => void;
}

type Values = Omit<Schema<"NewSuspicion">, "code" | "quarantine">;

/** Reports a suspect pack, which raises an alert, and quarantines it if it is in stock. Offer it if `user.may("post /v1/alerts")`. */
export function ReportDialog({ code, medicine, reasons = [], onScan, onClose }: ReportDialogProps): ReactNode {
  const [t, common] = [useMessages(REPORT_MESSAGES), useMessages(COMMON)];
  const quarantine = useUser().may("post /v1/packs/quarantine");
  const submit = (values: Values): Promise<unknown> =>
    api.POST("/v1/alerts", { body: { code, quarantine, ...values } });
  return (
    <FormDialog<Values>
      title={t("title")}
      submitLabel={t("send")}
      initialValues={{ reason: suggestReason(reasons), signs: [] }}
      success={t("done")}
      onSubmit={submit}
      onClose={onClose}
      {...(onScan && { onScan })}
    >
      {medicine && (
        <p>
          <strong>{medicine}</strong>
        </p>
      )}
      <Form.Item name="reason" label={common("reason")}>
        <Radio.Group vertical options={REASONS.map((value) => ({ value, label: t(value) }))} />
      </Form.Item>
      <Form.Item name="signs" label={t("signs")} extra={t("keepApart")}>
        <Checkbox.Group options={SIGNS.map((value) => ({ value, label: t(value) }))} />
      </Form.Item>
    </FormDialog>
  );
}

function suggestReason(reasons: string[]): Schema<"SuspectReason"> {
  if (reasons.includes("state.dispensed-pack")) return "dispensed-twice";
  if (reasons.includes("identifier.absent-pack")) return "not-registered";
  return reasons.some((reason) => reason.startsWith("agreement.")) ? "mislabelled" : "looks-falsified";
}

const REASONS = ["looks-falsified", "dispensed-twice", "not-registered", "mislabelled", "other"] as const;
const SIGNS = ["seal-broken", "pack-looks-wrong", "medicine-looks-wrong", "unexpected-effect"] as const;
