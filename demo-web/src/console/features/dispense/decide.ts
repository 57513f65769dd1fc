// Decides what a scan is, and whether it can be dispensed without a question. The node checks every dispensing again.

import { hospitalWarnings } from "../../../shared/answer/hospital_warnings.js";
import type { Schema } from "../../api/client.js";
import { parseCode } from "../../scanner/codes.js";
import { findByWristband, isPackScan, type Patient, patientNumber } from "../patients/api.js";
import { type Check, findMedicine, loadBalances } from "./api.js";
import { type Cause, isVaccine, type Line, type Outcome, type Question } from "./lines.js";

/** The meaning of a scan: a known patient, a wristband that nobody wears, or a code on goods. */
export type ScanKind = Patient | "unknown-wristband" | "goods";

/** Classifies a scan. Anything doubtful counts as an unknown wristband, so that later packs cannot go to the previous patient. */
export async function classify(scan: string, current: Patient | undefined): Promise<ScanKind> {
  if (GS1_PRODUCT_PREFIX.test(scan) || (await isPackScan(scan))) return "goods";
  const patient = await findByWristband(scan);
  if (patient) return patient;
  const [product] = (await parseCode(scan)).readings.flatMap(({ products }) => products);
  if (product === undefined) return "unknown-wristband";
  // One patient number in ten has a valid check digit, and so also reads as a product code.
  const digits = /^(?:\][^E]\w)?(\d+)$/.exec(scan)?.[1];
  const isEan =
    digits === undefined ||
    (digits.length === EAN_LENGTH && (!current || patientNumber(current).length !== EAN_LENGTH));
  return isEan || (await findMedicine(product)) ? "goods" : "unknown-wristband";
}

/** Returns a key that is the same however a pack's code is written. */
export async function identify(code: string): Promise<string> {
  const [reading, another] = (await parseCode(code)).readings;
  return reading?.serial && !another ? `${reading.products.join()} ${reading.serial}` : code;
}

/** Returns the reasons of a verdict that speak against dispensing. */
export const objections = ({ reasons }: Check): string[] =>
  reasons.filter((reason) => !HARMLESS_REASONS.includes(reason));

/** Returns the refusal or question that stops a pack, or nothing if it can be dispensed at once. */
export function decidePack(line: Line, check: Check): Outcome | undefined {
  const {
    overall,
    axes: { states, quantity_left: left },
  } = check;
  if (check.waiting !== null)
    return refused({ refusal: isDispensingKind(check.waiting) ? "queuedAlready" : "queuedHold" });
  const isOpened = states.effective === "partly-dispensed";
  if (!["ok", "warn"].includes(overall) || !(isOpened || states.effective === "active"))
    return refused({ verdict: check });
  if (left !== null) {
    const needsQuantity = line.amount === undefined ? isOpened || (isVaccine(line) && left > 1) : line.amount > left;
    if (needsQuantity) return ask({ about: "quantity", left });
  }
  return overall === "warn" && objections(check).length > 0 ? ask({ about: "warning" }) : undefined;
}

/** The desk's knowledge about earlier scans of stock without serials. */
export interface BatchContext {
  /** True if this patient already got the same code. A second bag cannot be told from a double scan. */
  isRepeat: boolean;
  /** The location that the user chose last. */
  site: number | undefined;
}

/** Returns the balance to dispense a scan without a serial from, or the refusal or question that stops it. */
export async function decideBatch(
  line: Line,
  check: Check,
  { isRepeat, site }: BatchContext,
): Promise<Outcome | Schema<"CountedBalance">> {
  if (check.reading?.level === "unit") return refused({ refusal: "caseCode" });
  const isWarned = hospitalWarnings(check.reasons).length > 0;
  if (check.overall === "unknown" && !isWarned) return refused({ refusal: "unknownBarcode" });
  if (!["ok", "warn"].includes(check.overall) || !line.medicine) return refused({ verdict: check });
  const lot = check.reading?.lot;
  const { store, balances: all } = await loadBalances(line.medicine.product);
  const balances = all.filter((balance) => !lot || balance.lot === lot);
  if (lot && all.length > 0 && balances.length === 0) balances.push(emptyBalance(line.medicine.product, lot, store));
  if (balances.length === 0) return refused({ refusal: "noSerial" });
  const balance =
    site === undefined && balances.length === 1 ? balances[0] : balances.find((candidate) => candidate.site === site);
  const isClear = lot && !isRepeat && !isWarned && balance && balance.quantity >= (line.amount ?? 1);
  return isClear ? balance : ask({ about: "batch", stock: { store, balances } });
}

/** Returns true if an event of this kind dispenses all or part of a pack. */
export const isDispensingKind = (kind: number): boolean => kind === 1000 || kind === 1001;

/** Builds the outcome of a refused scan. */
export const refused = (cause: Cause): Outcome => ({ state: "refused", cause });

const ask = (question: Question): Outcome => ({ state: "question", question });

/** A bag can be on the shelf although the books have none of its batch. The node then books the difference. */
function emptyBalance(product: string, lot: string, site: number): Schema<"CountedBalance"> {
  return { product, lot, site, quantity: 0, expiry: "", is_usable: true, name_en: "", name_zh: "", state: "" };
}

/** The start of a GS1 code with a GTIN. Such a code is no wristband, even if the rest is damaged. */
const GS1_PRODUCT_PREFIX = /^(\]\w\w)?(\(01\)|01)\d{14}./;
const EAN_LENGTH = 13;
/** Packs that the hospital recorded itself at goods-in are everyday stock, and need no confirmation. */
export const HARMLESS_REASONS = [
  "state.active",
  "state.partly-dispensed-pack",
  "issuer.recorded-by-hospital",
  "identifier.read-as",
];
