import { Alert, Button, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { api, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

type Report = Schema<"StocktakeReport">;

/** A decision, with the report that the user saw when they opened its dialog. */
interface Decision {
  kind: "approve" | "cancel" | "writeOff";
  seen: Report;
}

/** Returns true if the stocktake has missing packs that are neither found nor written off. */
export const hasMissingPacks = ({ status, missing, written_off: writtenOff }: Report): boolean =>
  status === "approved" && missing > 0 && !writtenOff;

/** The buttons that approve or cancel a stocktake, or write off its missing packs. Each asks for a reason. */
export function Decisions({ report, isReady }: { report: Report; isReady: boolean }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const [decision, setDecision] = useState<Decision>();
  const open = (kind: Decision["kind"]) => (): void => setDecision({ kind, seen: report });
  const isOpen = report.status === "open";
  return (
    <>
      {isOpen && user.may("post /v1/stocktakes/{number}/cancel") && (
        <Button onClick={open("cancel")}>{t("cancel")}</Button>
      )}
      {isOpen && user.may("post /v1/stocktakes/{number}/approve") && (
        <Button type="primary" disabled={!isReady} onClick={open("approve")}>
          {t("approve")}
        </Button>
      )}
      {hasMissingPacks(report) && user.may("post /v1/stocktakes/{number}/write-off") && (
        <Button danger onClick={open("writeOff")}>
          {t("writeOff")}
        </Button>
      )}
      {decision && <DecisionDialog {...decision} onClose={() => setDecision(undefined)} />}
    </>
  );
}

function DecisionDialog({ kind, seen, onClose }: Decision & { onClose: () => void }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const params = { path: { number: String(seen.number) } };
  const submit = ({ reason }: { reason: string }): Promise<unknown> => {
    // The node refuses the approval if somebody has counted more since the user looked.
    if (kind === "approve")
      return api.POST("/v1/stocktakes/{number}/approve", { params, body: { reason, differences: seen.total } });
    return api.POST(kind === "cancel" ? "/v1/stocktakes/{number}/cancel" : "/v1/stocktakes/{number}/write-off", {
      params,
      body: { reason },
    });
  };
  return (
    <FormDialog
      title={t(kind)}
      submitLabel={t(kind)}
      isDangerous={kind !== "approve"}
      onSubmit={submit}
      onClose={onClose}
    >
      <p>{t(`${kind}Detail`, { total: seen.total })}</p>
      {kind === "approve" && seen.missing > 0 && (
        <Alert className="spaced" type="warning" showIcon title={t("approveMissing", { count: seen.missing })} />
      )}
      {kind === "approve" && seen.opened.length > 0 && (
        <Alert className="spaced" type="warning" showIcon title={t("approveOpened", { count: seen.opened.length })} />
      )}
      <Form.Item
        name="reason"
        label={common("reason")}
        extra={t("reasonHint")}
        rules={[{ required: true, whitespace: true }]}
      >
        <Input maxLength={150} />
      </Form.Item>
    </FormDialog>
  );
}
