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
  /** Packs that are blocked, but still on a shelf or on their way. */
  open: number;
  /** Packs that staff have set aside, returned or destroyed. */
  collected: number;
  /** The collected packs that wait to be returned or destroyed. */
  setAside: number;
  missing: number;
  /** Packs in quarantine at members that have not reported, which alone know whether they have left the shelf. */
  unconfirmed: number;
  /** Members whose node has not answered. They may have stock that no figure includes. */
  silent: number;
  /** Members whose node has answered before, but not this time. */
  outdated: number;
  /** Sales whose buyer has newer figures than its supplier, which may have a return. */
  awaited: number;
  /** Other batches whose stock may include these goods. */
  disputed: number;
  /** Packs that have left the network, where nobody reports on them. */
  outside: number;
  /** All packs to account for. */
  total: number;
  /** Packs dispensed by holders that do not report their patients to this node. */
  unreported: number;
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

/** Counts the packs that the holders have sent out of the network. */
export const countOutside = (holders: readonly Schema<"HolderProgress">[]): number =>
  sum(holders.map(({ packs, without_serials: counted }) => (packs.outside ?? 0) + (counted?.outside ?? 0)));

/** Summarises some holders. A pack that went back to a member also counts there, so several holders count it once. */
export function summarise(holders: readonly Schema<"HolderProgress">[]): Summary {
  const counts = addCounts(holders);
  const reports = holders.flatMap(({ patients }) => patients ?? []);
  const patients = {
    affected: sum(reports.map(({ affected }) => affected)),
    reached: sum(reports.map(({ reached }) => reached)),
    unknown: sum(reports.map(({ unknown }) => unknown ?? 0)),
    without_patient: sum(reports.map(({ without_patient }) => without_patient ?? 0)),
    unidentified: sum(reports.map(({ unidentified }) => unidentified ?? 0)),
  };
  const collections = holders.map(collectionOf);
  const open = sum(collections.map((part) => part.uncollected));
  const missing = sum(collections.map((part) => part.missing));
  const handled = sum(collections.map((part) => part.collected));
  const gone = sum(holders.map((it) => (it.packs.returned_outside ?? 0) + (it.without_serials?.returned_outside ?? 0)));
  const collected = handled - (new Set(holders.map(({ member }) => member)).size > 1 ? counts.returned - gone : 0);
  const outside = countOutside(holders);
  const unconfirmed = sum(holders.map(({ collection, packs }) => (collection ? 0 : packs.quarantined)));
  return {
    counts,
    open,
    collected,
    setAside: handled - counts.returned - counts.destroyed,
    missing,
    unconfirmed,
    silent: new Set(holders.filter(({ collection }) => !collection).map(({ member }) => member)).size,
    outdated: new Set(holders.filter((holder) => holder.is_outdated).map(({ member }) => member)).size,
    awaited: sum(holders.map((holder) => holder.awaited_orders ?? 0)),
    disputed: sum(holders.map((holder) => holder.disputed_lots?.length ?? 0)),
    outside,
    total: open + collected + missing + unconfirmed + outside,
    unreported: addCounts(holders.filter((holder) => !holder.patients)).dispensed,
    patients: reports.length > 0 ? patients : undefined,
    unreached: patients.affected - patients.reached,
  };
}

/** Returns a holder's collection or, if it has not reported, the part of it that the ledger shows. */
function collectionOf(holder: Schema<"HolderProgress">): Schema<"RecallCollection"> {
  const { on_hand, in_transit, returned, destroyed } = addCounts([holder]);
  return holder.collection ?? { uncollected: on_hand + in_transit, collected: returned + destroyed, missing: 0 };
}

/** Summarises one member's own stock and patients. */
export const summariseOwn = ({ holders }: Pick<Schema<"RecallProgress">, "holders">, member: number): Summary =>
  summarise(holders.filter((holder) => holder.member === member));

/** Returns true if any of the counts is not zero. */
export const isAffected = ({ counts, awaited, disputed, outside, patients }: Summary): boolean =>
  STAGES.some((stage) => counts[stage] > 0) || awaited + disputed + outside > 0 || Boolean(patients?.affected);

/** Returns true if somebody may have got the goods who is not among the counted patients. */
export const hasUnlisted = ({ patients, unreported, silent, outdated }: Summary): boolean =>
  [silent, outdated, unreported, patients?.unknown, patients?.without_patient, patients?.unidentified].some(Boolean);
