import { useMutation } from "@tanstack/react-query";
import { Alert, Button } from "antd";
import type { ReactNode } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { formatNumber } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** The button that checks the stock journal against the ledger, and its result. */
export function JournalCheck(): ReactNode {
  const t = useMessages(MESSAGES);
  const check = useMutation({ mutationFn: () => body(api.GET("/v1/stock/verify")), meta: { skipReload: true } });
  return (
    <>
      <Button loading={check.isPending} onClick={() => check.mutate()}>
        {t("checkJournal")}
      </Button>
      <ErrorAlert error={check.error} />
      {check.data && <CheckResult check={check.data} />}
    </>
  );
}

function CheckResult({ check }: { check: Schema<"JournalCheck"> }): ReactNode {
  const t = useMessages(MESSAGES);
  if (!check.is_intact)
    return <Alert type="error" showIcon title={t("journalBroken")} description={t("journalBrokenNext")} />;
  return (
    <Alert
      type="success"
      showIcon
      title={t("journalIntact", { count: check.entries, anchored: formatNumber(check.anchored_entries) })}
    />
  );
}
