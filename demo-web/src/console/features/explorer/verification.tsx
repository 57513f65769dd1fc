import { SafetyCertificateOutlined } from "@ant-design/icons";
import { useMutation } from "@tanstack/react-query";
import { Alert, Button } from "antd";
import type { ReactNode } from "react";
import type { Column } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { formatNumber } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";
import type { Block, LedgerEvent } from "./queries.js";
import { type Outcome, verify } from "./verify.js";

/** The controls for verifying the rows on screen. */
export interface Verification {
  button: ReactNode;
  result: ReactNode;
  /** Marks each row after a check, because rows that arrive later are not verified. */
  column: Column<Block | LedgerEvent> | false;
}

/** Offers to verify `blocks` and `events`. */
export function useVerification(blocks: Block[] = [], events: LedgerEvent[] = []): Verification {
  const t = useMessages(MESSAGES);
  const check = useMutation({
    mutationFn: (shown: [Block[], LedgerEvent[]]) => verify(...shown),
    meta: { skipReload: true },
  });
  const verified = new Set(
    check.data?.status === "verified" ? check.variables?.flat().map((row) => JSON.stringify(row)) : [],
  );
  const isVerified = (row: Block | LedgerEvent): boolean => verified.has(JSON.stringify(row));
  const rows = [...blocks, ...events];
  const isOutdated = check.data?.status === "verified" && !rows.every(isVerified);
  return {
    button: (
      <Button
        type="primary"
        icon={<SafetyCertificateOutlined aria-hidden />}
        disabled={rows.length === 0}
        loading={check.isPending}
        onClick={() => check.mutate([blocks, events])}
      >
        {t("verify")}
      </Button>
    ),
    result: check.data && !isOutdated ? <OutcomeAlert outcome={check.data} /> : <ErrorAlert error={check.error} />,
    column: rows.some(isVerified) && {
      title: t("check"),
      width: 120,
      render: (row) => (
        <StatusTag tone={isVerified(row) ? "success" : "neutral"}>
          {t(isVerified(row) ? "verified" : "unchecked")}
        </StatusTag>
      ),
    },
  };
}

function OutcomeAlert({ outcome }: { outcome: Outcome }): ReactNode {
  const t = useMessages(MESSAGES);
  if (outcome.status === "verified")
    return (
      <Alert
        type="success"
        showIcon
        title={t("allVerified")}
        description={t("verifiedDetail", { fingerprint: outcome.fingerprint })}
      />
    );
  const [type, detail] = FAILURES[outcome.status];
  return (
    <Alert
      type={type}
      showIcon
      title={t(outcome.status, "height" in outcome ? { height: formatNumber(outcome.height) } : {})}
      description={t(detail)}
    />
  );
}

const FAILURES = {
  mismatch: ["error", "doNotRely"],
  untrusted: ["error", "doNotRely"],
  tooOld: ["warning", "tooOldDetail"],
  needsHttps: ["warning", "needsHttpsDetail"],
} as const;
