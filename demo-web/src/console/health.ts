// How the node is, as it tells whoever runs it.

import type { Calls } from "../shared/hospital/node.js";

export interface Health {
  version: string;
  height: number;
  time_ms: number;
  /** Whether the next block is late. */
  late: boolean;
  waiting: number;
  ledger_bytes: number;
  free_bytes: number;
  backup_ms: number | null;
  days_without_backup: number;
  network: { quorum: boolean; nodes: Peer[]; findings: { detail: string; next: string }[] };
}

/** A node of the chain. Its figures are null unless it reports. */
export interface Peer {
  name: string;
  own: boolean;
  condition_text: string;
  height: number | null;
  lag: number | null;
  clock_ms: number | null;
  version: string | null;
}

export const healthOf = (node: Calls): Promise<Health> => node.get<Health>("/v1/node");

/** Whether it is time for a backup. */
export const isUnsaved = ({ days_without_backup: days }: Health): boolean => days >= MOST_DAYS;

const MOST_DAYS = 7;
