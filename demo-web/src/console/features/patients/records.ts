// A patient's dispensings and vaccinations, and the recalls that affect them.

import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { type Entry, wasGiven } from "../../../shared/hospital/fhir.js";
import { api, body } from "../../api/client.js";
import { productCode } from "../../api/queries.js";

/** A stored dispensing or vaccination. */
export interface PatientRecord extends Entry {
  id: string;
  meta?: { versionId?: string };
  note?: { text: string }[];
}

/** A recall or withdrawal of a batch or, without `lot`, of a whole medicine. */
export interface Recall {
  product: string;
  lot?: string | null;
  state: string;
}

/** Queries the recalls and withdrawals in force: those on the ledger, and the organisation's own notices. */
export function useRecallsInForce(): UseQueryResult<Recall[]> {
  const load = async (): Promise<Recall[]> => {
    const [{ products, lots }, notices] = await Promise.all([body(api.GET("/v1/recalls")), loadNotices()]);
    return [...products, ...lots, ...notices].filter(({ state }) => state === "recalled" || state === "withdrawn");
  };
  return useQuery({ queryKey: ["patient-recalls"], queryFn: load });
}

/** Returns the recall that affects what the patient received. */
export function findRecall(record: PatientRecord, recalls: Recall[]): Recall | undefined {
  if (!wasGiven(record)) return undefined;
  const codes = codings(record).map(({ code = "" }) => withoutPadding(code));
  return recalls.find(
    ({ product, lot }) => codes.includes(withoutPadding(productCode(product))) && (!lot || lot === lotOf(record)),
  );
}

/** Returns the product's code with its scheme, if the record names one that the ledger can know. */
export function productOf(record: PatientRecord): string | undefined {
  for (const { system = "", code } of codings(record)) {
    const scheme = system === "https://id.gs1.org/01" ? "1" : /^urn:medproof:product:(\d+)$/.exec(system)?.[1];
    if (scheme && code) return `${scheme}:${code}`;
  }
  return undefined;
}

/** Returns the batch number, or an empty string. */
export const lotOf = ({ contained, lotNumber }: PatientRecord): string =>
  contained?.[0]?.batch?.lotNumber ?? lotNumber ?? "";

/** Returns the pack's code, or an empty string. */
export const packOf = ({ contained }: PatientRecord): string => contained?.[0]?.identifier?.[0]?.value ?? "";

function codings({
  contained,
  medicationCodeableConcept,
  vaccineCode,
}: PatientRecord): { system?: string; code?: string }[] {
  return [contained?.[0]?.code, medicationCodeableConcept, vaccineCode].flatMap((concept) => concept?.coding ?? []);
}

/** Hospital systems write a GTIN with 13 or 14 digits. */
const withoutPadding = (code: string): string => code.replace(/^0+/, "");

async function loadNotices(before?: string): Promise<Recall[]> {
  const { notices, next } = await body(api.GET("/v1/recalls/notices", { params: { query: before ? { before } : {} } }));
  const inForce = notices
    .filter(({ lifted }) => !lifted)
    .map(({ product, lot }) => ({ product, lot, state: "recalled" }));
  return next ? [...inForce, ...(await loadNotices(next))] : inForce;
}
