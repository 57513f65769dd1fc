// The batches in a patient's records, and what the hospital itself knows about them.

import type { Entry } from "./fhir.js";

/** A batch. `lot` is empty if the record names only the medicine. */
export interface Batch {
  product: string;
  lot: string;
}

/** The hospital's answer about a batch. It is not proved. */
export interface Finding {
  is_recalled: boolean;
  cause: number;
  publication: "unpublished" | "published" | "dismissed" | null;
  /** The hospital's expiry date, if it is earlier than the ledger's. */
  expiry: string | null;
}

/** Returns a record's product as `scheme:code`, if it names one that the ledger can know. */
export function productOf({ contained, medicationCodeableConcept, vaccineCode }: Entry): string | undefined {
  const codings = [contained?.[0]?.code, medicationCodeableConcept, vaccineCode].flatMap(
    (concept) => concept?.coding ?? [],
  );
  for (const { system = "", code } of codings) {
    const scheme = system === "https://id.gs1.org/01" ? "1" : /^urn:medproof:product:(\d+)$/.exec(system)?.[1];
    if (scheme && code) return `${scheme}:${scheme === "1" ? code.padStart(GTIN_LENGTH, "0") : code}`;
  }
  // Hospital systems write a GTIN with 12 to 14 digits, under systems of their own.
  const gtin = codings.find(({ code = "" }) => /^\d{12,14}$/.test(code))?.code;
  return gtin && `1:${gtin.padStart(GTIN_LENGTH, "0")}`;
}

/** Returns a record's batch number, or an empty string. */
export const lotOf = ({ contained, lotNumber }: Entry): string => contained?.[0]?.batch?.lotNumber ?? lotNumber ?? "";

/** Returns a key that is the same for all records of one batch. */
export const batchKey = (entry: Entry): string => `${productOf(entry) ?? ""} ${lotOf(entry)}`;

/** Asks about the records' batches with `post`, which calls `POST /v1/my/batches`. The result is keyed by `batchKey`. */
export async function loadFindings(
  entries: Entry[],
  post: (request: { batches: Batch[] }) => Promise<{ findings: Finding[] }>,
): Promise<Map<string, Batch & Finding>> {
  const batches = new Map(
    entries.map((entry) => [batchKey(entry), { product: productOf(entry) ?? "", lot: lotOf(entry) }]),
  );
  const named = [...batches].filter(([, { product }]) => product);
  const found = new Map<string, Batch & Finding>();
  for (let start = 0; start < named.length; start += MAX_BATCHES) {
    const part = named.slice(start, start + MAX_BATCHES);
    const { findings } = await post({ batches: part.map(([, batch]) => batch) });
    for (const [index, [key, batch]] of part.entries()) {
      const finding = findings[index];
      if (typeof finding?.is_recalled !== "boolean") throw new TypeError("the response lacks a finding");
      found.set(key, { ...finding, ...batch });
    }
  }
  return found;
}

const GTIN_LENGTH = 14;
const MAX_BATCHES = 200;
