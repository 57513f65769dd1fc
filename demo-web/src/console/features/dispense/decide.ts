// Decides what a scan is, and whether it can be dispensed without a question. The node checks every dispensing again.

import { hospitalWarnings, RECALL_REPORTED } from "../../../shared/answer/hospital_warnings.js";
import { api, body } from "../../api/client.js";
import { isDivisible } from "../../components/quantity.js";
import { parseCode } from "../../scanner/codes.js";
import { findByWristband, isPackScan, type Patient, patientNumber } from "../patients/api.js";
import { type Check, findMedicine, loadContents } from "./api.js";
import { type Cause, isCountedBox, isVaccine, type Line, type Outcome, type Question } from "./lines.js";
import { loadEmptyShelves, loadShelves, type Shelf } from "./shelves.js";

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
export const objections = ({ reasons, counted_lots: lots }: Check): string[] =>
  reasons.filter((reason) => !HARMLESS_REASONS.includes(reason) && !(lots && reason === "identifier.not-recorded"));

/** Returns the refusal or question that stops a pack, or nothing if it can be dispensed at once. */
export async function decidePack(line: Line, check: Check): Promise<Outcome | undefined> {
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
    // Part of a pack that has only one unit would be the whole pack.
    const needsQuantity = line.quantity
      ? line.quantity.value > left || (left === 1 && !isOpened)
      : isOpened || (isVaccine(line) && left > 1);
    if (needsQuantity) return ask({ about: "quantity", left, contents: await loadContents(line.code) });
  }
  return overall === "warn" && objections(check).length > 0 ? ask({ about: "warning" }) : undefined;
}

/** The desk's knowledge about earlier scans of stock without serials. */
export interface BatchContext {
  /** True if this patient already got the same code. A second bag cannot be told from a double scan. */
  isRepeat: boolean;
  /** The ward that the user chose last, or null for the store. */
  ward: number | null | undefined;
}

/** Returns the shelf to dispense counted stock from, or the refusal or question that stops it. */
export async function decideBatch(line: Line, { isRepeat, ward }: BatchContext): Promise<Outcome | Shelf> {
  const { check, medicine } = line;
  if (check?.reading?.level === "unit") return refused({ refusal: "caseCode" });
  // The ledger knows neither a counted box nor a code that only this hospital has linked.
  if (check && !["ok", "warn", "unknown"].includes(check.overall)) return refused({ verdict: check });
  // The ledger knows the batch of a box that a patient has returned, even if its code states none.
  const lot = check?.reading?.lot ?? (isCountedBox(line) ? check?.axes.lot_ledger : null);
  const stock = await loadShelves(medicine?.product ?? check?.reading?.products[0] ?? "", lot);
  const isUsedUp = !stock.hasStock && medicine && !isCountedBox(line);
  const shelves = isUsedUp ? await loadEmptyShelves(medicine.product, lot, ward ?? null) : stock.shelves;
  const [first] = shelves;
  if (!first) return refused({ refusal: medicine ? "noSerial" : "unknownBarcode" });
  if (line.quantity && shelves.every(({ contents }) => contents.per_pack === null))
    return ask({ about: "packSize", product: first.product });
  const shelf = ward === undefined && shelves.length === 1 ? first : shelves.find((other) => other.ward === ward);
  const isWarned = hospitalWarnings(check?.reasons ?? []).length > 0;
  const isClear = lot && !isRepeat && !isWarned && shelf && isQuantityClear(line, shelf);
  return isClear ? shelf : ask({ about: "batch", shelves });
}

/** Asks about a reported recall of the batch that the user chose, which a code without a batch could not show. */
export async function decideShelf({ check }: Line, { product, lot }: Shelf): Promise<Outcome | undefined> {
  if (check?.reasons.includes(RECALL_REPORTED)) return undefined;
  const batch = await body(api.GET("/v1/lots/details", { params: { query: { product, lot } } }));
  return batch.is_reported && batch.restrictions.length === 0 ? ask({ about: "reported" }) : undefined;
}

/** Returns false for a part that is more than one pack, and for a box of several vaccine doses. */
function isQuantityClear(line: Line, { contents }: Shelf): boolean {
  if (!line.quantity) return !(isVaccine(line) && isDivisible(contents));
  return isDivisible(contents) && line.quantity.value <= (contents.per_pack ?? 1);
}

/** Returns true if an event of this kind dispenses all or part of a pack. */
export const isDispensingKind = (kind: number): boolean => kind === 1000 || kind === 1001;

/** Builds the outcome of a refused scan. */
export const refused = (cause: Cause): Outcome => ({ state: "refused", cause });

/** Builds the outcome of a scan that needs an answer. */
export const ask = (question: Question): Outcome => ({ state: "question", question });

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
