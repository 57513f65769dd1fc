import { printable } from "../../../shared/printable.js";
import type { Schema } from "../../api/client.js";
import type { Translate } from "../../i18n/messages.js";
import type { MESSAGES } from "./messages.js";

/** Something about the node that an administrator must see to. */
export interface Problem {
  severity: "error" | "warning";
  kind: string;
  title: string;
  advice?: string;
}

/** Returns the node's problems, for both the health page and the dashboard. */
export function findProblems(health: Schema<"NodeHealth">, t: Translate<keyof typeof MESSAGES>): Problem[] {
  const { late, network, free_bytes: freeBytes, ledger_bytes: ledgerBytes, days_without_backup: days } = health;
  const problems: Problem[] = [];
  if (late || !network.quorum) problems.push({ severity: "error", kind: t("ledger"), title: t("stopped"), advice: t("stoppedHint") });
  for (const { detail, next } of network.findings) {
    problems.push({ severity: "warning", kind: t("network"), title: printable(detail), advice: printable(next.replaceAll("`", "")) });
  }
  // A backup or a restore on the same disk needs room for a second copy of the ledger.
  if (freeBytes < Math.max(MIN_FREE_BYTES, ledgerBytes)) problems.push({ severity: "error", kind: t("disk"), title: t("diskLow", { size: formatBytes(freeBytes) }) });
  if (days >= MAX_DAYS_WITHOUT_BACKUP) problems.push({ severity: "warning", kind: t("backup"), title: t("backupDue", { count: days }) });
  return problems;
}

/** Formats a size in megabytes or gigabytes. */
export function formatBytes(bytes: number): string {
  return bytes < GIGABYTE ? `${Math.ceil(bytes / 1e6)} MB` : `${(bytes / GIGABYTE).toFixed(1)} GB`;
}

/** Bytes in a gigabyte. */
export const GIGABYTE = 1e9;

const MIN_FREE_BYTES = GIGABYTE;
const MAX_DAYS_WITHOUT_BACKUP = 7;
