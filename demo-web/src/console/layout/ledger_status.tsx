// The node's connection to the ledger.

import { useQuery } from "@tanstack/react-query";
import { Alert, Badge } from "antd";
import type { ReactNode } from "react";
import { api, body, Silence } from "../api/client.js";
import { formatTime } from "../i18n/format.js";
import { useMessages } from "../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** The badge in the header. */
export function LedgerStatus(): ReactNode {
  const t = useMessages(MESSAGES);
  const state = useLedgerState();
  return state && <Badge status={TONES[state]} text={t(state)} />;
}

/** Says since when a node without a quorum has not heard of recalls. */
export function OutageNotice(): ReactNode {
  const t = useMessages(MESSAGES);
  const isCutOff = useLedgerState() === "noQuorum";
  const newest = useQuery({
    queryKey: ["newest-block"],
    queryFn: () => body(api.GET("/v1/ledger/blocks", { params: { query: { most: "1" } } })),
    enabled: isCutOff,
    refetchInterval: STATUS_INTERVAL_MS,
  }).data?.blocks[0];
  return (
    isCutOff &&
    newest && <Alert type="warning" showIcon title={t("recallsUnknown", { time: formatTime(newest.time_ms) })} />
  );
}

function useLedgerState(): keyof typeof TONES | undefined {
  const { data, error } = useQuery({
    queryKey: ["ready"],
    queryFn: () => body(api.GET("/health/ready")),
    refetchInterval: STATUS_INTERVAL_MS,
  });
  if (error instanceof Silence) return "unreachable";
  return error || data?.network.quorum === false ? "noQuorum" : data && "inSync";
}

const TONES = { unreachable: "error", noQuorum: "warning", inSync: "success" } as const;
const STATUS_INTERVAL_MS = 10_000;
