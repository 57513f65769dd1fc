// The record of one scan at the dispensing desk.

import type { Refusal, Schema } from "../../api/client.js";
import type { Patient } from "../patients/api.js";
import { isCheckRefusal } from "../prescriptions/api.js";
import { type Check, type Dispensing, outstanding, type Source } from "./api.js";
import type { REFUSALS } from "./messages.js";
import type { Shelf } from "./shelves.js";

/** A visit to one patient, from their wristband to the next one. */
export interface Round {
  patient: Patient;
}

/** A question that the user must answer before a scan is dispensed. */
export type Question =
  | { about: "quantity"; left: number; contents: Schema<"PackContents"> }
  | { about: "warning" }
  | { about: "batch"; shelves: Shelf[] }
  | { about: "packSize"; product: string }
  | { about: "shortfall"; shelf: Shelf }
  | { about: "reported" }
  | { about: "prescription"; ids: string[] }
  | { about: "override"; objection: string };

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
  quantity?: Schema<"RequestedQuantity"> | undefined;
  /** The batch and location, for counted stock. */
  shelf?: Shelf;
  /** True once the user has confirmed that the shelf has more than the books. */
  allowsShortfall?: boolean;
  /** The ID of the prescription that the user chose. */
  prescription?: string;
  /** The user's reason for dispensing against the prescription check. */
  overrideReason?: string;
  /** True if the latest reversal was a patient's return, and not the undo of a mistake. */
  isReturned?: boolean;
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

/** Returns true for the serial of a box that was only counted on arrival. */
export const isCountedBox = ({ check }: Line): boolean => check?.counted_lots !== undefined;

/** Returns true if the node booked a dispensing that somebody should check. */
export const hasWarning = ({ warnings = [], counted }: Dispensing): boolean =>
  warnings.length > 0 || Boolean(counted?.shortfall);

/** Returns the prescription check's refusal, if that is why the line was not dispensed. */
export function checkObjection({ outcome }: Line): Refusal["told"] | undefined {
  const error = outcome.state === "refused" && "error" in outcome.cause && outcome.cause.error;
  return isCheckRefusal(error) ? error.told : undefined;
}

/** Returns true for a vaccine, which has an ATC code in group J07. */
export const isVaccine = ({ medicine }: Line): boolean => medicine?.info?.atc.startsWith("J07") ?? false;

/** Returns the pack or batch that the line dispenses from. */
export function sourceOf(line: Line): Source {
  const { code, shelf } = line;
  return shelf && dispensingOf(line)?.counted ? { product: shelf.product, lot: shelf.lot } : { code };
}

/** Builds the request that dispenses the line. */
export function requestFor(line: Line): Schema<"DispenseRequest"> {
  const { code, round, shelf, quantity = ONE_PACK, allowsShortfall = false, prescription, overrideReason } = line;
  const request = {
    code,
    patient: round?.patient.id ?? "",
    quantity,
    ...(prescription && { prescription }),
    ...(overrideReason && { override_reason: overrideReason }),
  };
  if (!shelf) return request;
  const counted = { ...request, location: shelf.ward?.toString() ?? null, allow_shortfall: allowsShortfall };
  if (line.check?.reading?.lot) return counted;
  return { ...counted, lot: shelf.lot, ...(!isPack(line) && { code: "", product: shelf.product }) };
}

/** Returns the batch number as printed, or else as the ledger has it. */
export const lotOf = ({ shelf, check }: Line): string =>
  shelf?.lot ?? check?.reading?.lot ?? check?.axes.lot_ledger ?? "";

/** Returns the expiry date as `YYYY-MM-DD`, or an empty string. */
export function expiryOf({ shelf, check }: Line): string {
  const day = check?.axes.expiry_day;
  return shelf?.expiry ?? (typeof day === "number" ? new Date(day * DAY_MS).toISOString().slice(0, 10) : "");
}

/** The quantity of a plain scan. */
export const ONE_PACK: Schema<"RequestedQuantity"> = { value: 1, unit: "pack" };

const DAY_MS = 86_400_000;
