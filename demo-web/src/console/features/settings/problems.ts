import { printable } from "@medproof/verify/ui/printable.js";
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
  const problems = health.warnings.map(({ check, severity, title, detail, next }): Problem => ({
    severity,
    kind: t(KINDS[check] ?? "health"),
    title: plain(title ?? detail),
    advice: plain(title ? `${detail} ${next}` : next),
  }));
  // Without a quorum the ledger has stopped, minutes before the node calls a block overdue.
  if (!health.network.quorum && !health.late)
    problems.unshift({ severity: "error", kind: t("ledger"), title: t("stopped"), advice: t("stoppedHint") });
  return problems;
}

const plain = (text: string): string => printable(text.replaceAll("`", ""));

/** Formats a size in megabytes or gigabytes. */
export function formatBytes(bytes: number): string {
  return bytes < GIGABYTE ? `${Math.ceil(bytes / 1e6)} MB` : `${(bytes / GIGABYTE).toFixed(1)} GB`;
}

/** Bytes in a gigabyte. */
export const GIGABYTE = 1e9;

/** The dashboard's label for each of the node's checks. */
const KINDS: Partial<Record<string, keyof typeof MESSAGES>> = {
  backup: "backup",
  blocks: "ledger",
  disk: "disk",
  network: "network",
};
