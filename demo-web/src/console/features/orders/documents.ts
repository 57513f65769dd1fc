// Reads the document of a trade step. Each party writes documents as it likes, so nothing about their shape is trusted.

import type { Step } from "./api.js";

/** A pack or case that a discrepancy report lists. */
export interface ReportedItem {
  product?: string | undefined;
  lot?: string | undefined;
  serial?: string | undefined;
  sscc?: string | undefined;
}

/** The parts of a document that the console understands. */
export interface StepDocument {
  lines: { product: string; packs: number }[];
  note: string | undefined;
  /** The packs sent and the packs counted on arrival. */
  advised: number | undefined;
  arrived: number | undefined;
  /** The codes of the packs and cases in a shipment. */
  codes: string[];
  /** The number of items whose shipment was cancelled. */
  withdrawn: number | undefined;
  isCancellation: boolean;
  isCreditNote: boolean;
  missing: ReportedItem[];
  over: ReportedItem[];
  misaligned: ReportedItem[];
}

/** Returns the step's document as it was written, or null if this node lacks it. */
export const rawDocument = (step: Step): unknown => step.documents[0]?.document ?? null;

/** Parses the step's document. */
export function readDocument(step: Step): StepDocument {
  const document = fields(rawDocument(step));
  const lines = [document, ...list(document["lines"]).map(fields)].flatMap((line) => {
    const [product, packs] = [productId(line["product"]), count(line["packs"]) ?? count(line["quantity"])];
    return product !== undefined && packs !== undefined ? [{ product, packs }] : [];
  });
  return {
    lines,
    note: text(document["note"]) ?? text(document["reason"]),
    advised: count(document["advised"]),
    arrived: count(document["arrived"]),
    codes: list(document["codes"]).flatMap((code) => text(code) ?? []),
    withdrawn: count(document["withdrawn"]),
    isCancellation: step.step === "discrepancy" && document["cancelled"] === true,
    isCreditNote: step.step === "sale" && "credit_note" in document,
    missing: list(document["missing"]).map(reportedItem),
    over: list(document["over"]).map(reportedItem),
    misaligned: list(document["misaligned"]).map(reportedItem),
  };
}

function reportedItem(value: unknown): ReportedItem {
  const item = fields(value);
  return {
    product: productId(item["product"]),
    lot: text(item["lot"]),
    serial: text(item["serial"]),
    sscc: text(item["sscc"]),
  };
}

/** Adds GS1's scheme number, which some partners leave out. */
function productId(value: unknown): string | undefined {
  const code = text(value);
  return code === undefined || code.includes(":") ? code : `1:${code}`;
}

const fields = (value: unknown): Record<string, unknown> =>
  typeof value === "object" && value !== null ? (value as Record<string, unknown>) : {};
const list = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
const text = (value: unknown): string | undefined => (typeof value === "string" && value !== "" ? value : undefined);
const count = (value: unknown): number | undefined => (typeof value === "number" ? value : undefined);
