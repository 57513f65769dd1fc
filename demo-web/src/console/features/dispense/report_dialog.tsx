import { Checkbox, Form, Radio } from "antd";
import { type ReactNode, useRef } from "react";
import { toldIn } from "../../../shared/hospital/node.js";
import { api, body, Refusal, type Schema } from "../../api/client.js";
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
  /** The batches that the box may be from, if it was only counted on arrival. */
  countedLots?: Schema<"BatchReference">[] | undefined;
  onScan?: (scan: string) => void;
  onClose: () => void;
}

type Values = Omit<Schema<"NewSuspicion">, "code" | "quarantine"> & { lot?: string };

/** Reports a suspect pack, which raises an alert, and quarantines it if it is in stock. Offer it if `user.may("post /v1/alerts")`. */
export function ReportDialog({
  code,
  medicine,
  reasons = [],
  countedLots = [],
  onScan,
  onClose,
}: ReportDialogProps): ReactNode {
  const [t, common] = [useMessages(REPORT_MESSAGES), useMessages(COMMON)];
  const quarantine = useUser().may("post /v1/packs/quarantine");
  const lots = quarantine ? [...new Set(countedLots.map(({ lot }) => lot))] : [];
  // If only the hold fails, the next attempt must not raise a second alert.
  const isReported = useRef(false);
  const submit = async ({ lot = lots[0], ...values }: Values): Promise<void> => {
    if (!isReported.current)
      await api.POST("/v1/alerts", { body: { code, quarantine: quarantine && !lot, ...values } });
    isReported.current = true;
    if (lot) await holdBox(code, lot);
  };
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
      {lots.length > 1 && (
        <Form.Item name="lot" label={common("batch")} rules={[{ required: true }]}>
          <Radio.Group options={lots} />
        </Form.Item>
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

/** Puts a counted box on hold. It is not on the ledger, so the report cannot quarantine it. */
async function holdBox(code: string, lot: string): Promise<void> {
  const {
    problems: [problem],
  } = await body(api.POST("/v1/stock/holds", { body: { reason: "suspected-falsification", lines: [{ code, lot }] } }));
  if (problem) throw new Refusal(409, toldIn(problem));
}

function suggestReason(reasons: string[]): Schema<"SuspectReason"> {
  if (reasons.includes("state.dispensed-pack")) return "dispensed-twice";
  if (reasons.includes("identifier.absent-pack")) return "not-registered";
  return reasons.some((reason) => reason.startsWith("agreement.")) ? "mislabelled" : "looks-falsified";
}

const REASONS = ["looks-falsified", "dispensed-twice", "not-registered", "mislabelled", "other"] as const;
const SIGNS = ["seal-broken", "pack-looks-wrong", "medicine-looks-wrong", "unexpected-effect"] as const;
