// The batches in a patient's records, and what the hospital itself knows about them.

import type { Entry } from "./fhir.js";

/** The hospital's answer about a record. It is not proved. */
export interface Finding {
  is_recalled: boolean;
  /** True if a recall may cover it, for example because its batch is unknown or similar. */
  is_possibly_recalled?: boolean;
  cause: number;
  publication: "unpublished" | "published" | "dismissed" | null;
  /** The hospital's expiry date, if it is earlier than the ledger's. */
  expiry: string | null;
  /** The medicine's names, for a record that has only the hospital's own code. */
  names?: Record<"name_en" | "name_zh", string> | null;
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

/** Findings by the ID of their record. */
export type FindingsById = ReadonlyMap<Entry["id"], Finding>;

/** Asks about stored records with `post`, which calls `POST /v1/my/batches`. */
export async function loadFindings(
  entries: Entry[],
  post: (request: { records: string[] }) => Promise<{ findings: Finding[] }>,
): Promise<FindingsById> {
  const found = new Map<string, Finding>();
  for (let start = 0; start < entries.length; start += MAX_RECORDS) {
    const records = entries.slice(start, start + MAX_RECORDS).map(({ id = "" }) => id);
    const { findings } = await post({ records });
    for (const [index, id] of records.entries()) {
      const finding = findings[index];
      if (typeof finding?.is_recalled !== "boolean") throw new TypeError("the response lacks a finding");
      found.set(id, finding);
    }
  }
  return found;
}

const GTIN_LENGTH = 14;
const MAX_RECORDS = 200;
