// Sums of a recall's progress.

import type { Schema } from "../../api/client.js";

export type Counts = Schema<"RecallCounts">;

/** The places where packs can be, from the most to the least urgent. */
export const STAGES = ["on_hand", "in_transit", "dispensed", "quarantined", "returned", "destroyed", "other"] as const;

export type Stage = (typeof STAGES)[number];

/** Returns the stages that count each pack once. Across holders, a returned pack is counted at the member that got it back. */
export const distinctStages = (isOverall: boolean): Stage[] =>
  STAGES.filter((stage) => !isOverall || stage !== "returned");

/** The progress of one holder, or of all of them. */
export interface Summary {
  counts: Counts;
  /** Packs in stock or on their way that are not in quarantine. */
  open: number;
  /** Packs that are quarantined, returned or destroyed. */
  secured: number;
  /** Missing if no holder reports its patients to this node. */
  patients: Schema<"PatientProgress"> | undefined;
  unreached: number;
}

/** Adds up numbers. */
export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Adds up the holders' packs, with and without serials. */
export function addCounts(holders: readonly Schema<"HolderProgress">[]): Counts {
  const total = (stage: Stage): number =>
    sum(holders.map(({ packs, without_serials: counted }) => packs[stage] + (counted?.[stage] ?? 0)));
  return Object.fromEntries(STAGES.map((stage) => [stage, total(stage)])) as Counts;
}

/** Summarises some holders. A returned pack also counts at its recipient, so returns count as secured only for a single holder. */
export function summarise(holders: readonly Schema<"HolderProgress">[]): Summary {
  const counts = addCounts(holders);
  const reports = holders.flatMap(({ patients }) => patients ?? []);
  const patients = {
    affected: sum(reports.map(({ affected }) => affected)),
    reached: sum(reports.map(({ reached }) => reached)),
  };
  return {
    counts,
    open: counts.on_hand + counts.in_transit,
    secured: counts.quarantined + counts.destroyed + (holders.length === 1 ? counts.returned : 0),
    patients: reports.length > 0 ? patients : undefined,
    unreached: patients.affected - patients.reached,
  };
}

/** Summarises one member's own stock and patients. */
export const summariseOwn = ({ holders }: Schema<"RecallProgress">, member: number): Summary =>
  summarise(holders.filter((holder) => holder.member === member));

/** Returns true if any of the counts is not zero. */
export const isAffected = ({ counts, patients }: Summary): boolean =>
  STAGES.some((stage) => counts[stage] > 0) || Boolean(patients?.affected);
