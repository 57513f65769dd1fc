// The record of one scan at the dispensing desk.

import type { Schema } from "../../api/client.js";
import type { Patient } from "../patients/api.js";
import { type Check, type Dispensing, outstanding, type Source } from "./api.js";
import type { REFUSALS } from "./messages.js";

/** A visit to one patient, from their wristband to the next one. */
export interface Round {
  patient: Patient;
}

/** A question that the user must answer before a scan is dispensed. */
export type Question =
  { about: "quantity"; left: number } | { about: "warning" } | { about: "batch"; stock: Schema<"CountedBalances"> };

/** The reason for a refusal: the console's own, the pack's verdict, or a failed request. */
export type Cause = { refusal: keyof typeof REFUSALS } | { verdict: Check } | { error: unknown };

/** The state of a scan. `unknown` means that the response was lost, and `rejected` that the ledger refused it after it was queued. */
export type Outcome =
  | { state: "checking" }
  | { state: "question"; question: Question }
  | { state: "refused"; cause: Cause }
  | { state: "unknown"; error: unknown; request: Schema<"DispenseRequest">; key: string }
  | { state: "dispensed" | "queued" | "rejected"; dispensing: Dispensing };

/** One scan and its outcome. */
export interface Line {
  id: number;
  timeMs: number;
  /** Empty for a medicine that was chosen by name. */
  code: string;
  /** Absent if no patient was selected. */
  round: Round | undefined;
  outcome: Outcome;
  /** The same for every way of writing one pack's code. */
  identity: string;
  check?: Check;
  medicine?: Schema<"Medicine"> | undefined;
  /** The quantity that the user asked for. Without it, the whole pack is dispensed. */
  amount?: number | undefined;
  /** The batch and location, for stock without serials. */
  balance?: Schema<"CountedBalance">;
  wasQueued?: boolean;
  /** True for a failure that the user may have missed. It stays on screen until dismissed. */
  isPinned?: boolean;
}

/** Returns the line's dispensing, if the node made one. */
export const dispensingOf = ({ outcome }: Line): Dispensing | undefined =>
  "dispensing" in outcome ? outcome.dispensing : undefined;

/** Returns true if the patient has units from this line, according to the node. */
export function isGiven({ outcome }: Line): boolean {
  return (outcome.state === "dispensed" || outcome.state === "queued") && outstanding(outcome.dispensing) > 0;
}

/** Returns true if the line still needs the node's or the user's answer. */
export const isUnsettled = ({ outcome }: Line): boolean => ["checking", "question", "unknown"].includes(outcome.state);

/** Returns true if the line is about one pack with a serial number. */
export const isPack = ({ check }: Line): boolean => check?.reading?.level === "pack";

/** Returns true for a vaccine, which has an ATC code in group J07. */
export const isVaccine = ({ medicine }: Line): boolean => medicine?.info?.atc.startsWith("J07") ?? false;

/** Returns the pack or batch that the line dispenses from. */
export const sourceOf = ({ code, balance }: Line): Source =>
  balance ? { product: balance.product, lot: balance.lot } : { code };

/** Returns the batch number as printed, or else as the ledger has it. */
export const lotOf = ({ balance, check }: Line): string =>
  balance?.lot ?? check?.reading?.lot ?? check?.axes.lot_ledger ?? "";

/** Returns the expiry date as `YYYY-MM-DD`, or an empty string. */
export function expiryOf({ balance, check }: Line): string {
  const day = check?.axes.expiry_day;
  return balance?.expiry ?? (typeof day === "number" ? new Date(day * DAY_MS).toISOString().slice(0, 10) : "");
}

const DAY_MS = 86_400_000;
