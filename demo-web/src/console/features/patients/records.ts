// A patient's dispensings and vaccinations, and the recalls that affect them.

import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { type Batch, batchKey, loadFindings } from "../../../shared/hospital/batches.js";
import { type Entry, wasGiven } from "../../../shared/hospital/fhir.js";
import { api, body } from "../../api/client.js";
import { formatTime } from "../../i18n/format.js";

/** A stored dispensing or vaccination. */
export interface PatientRecord extends Entry {
  id: string;
  meta?: { versionId?: string };
  note?: { text: string }[];
  authorizingPrescription?: { reference?: string }[];
  extension?: { url: string; valueCode?: string; valueReference?: { reference?: string } }[];
}

/** The recalled or withdrawn batches among a patient's records, by `batchKey`. */
export type Recalls = ReadonlyMap<string, Batch>;

/** Asks the node which of the batches that the patient received are recalled, under any of their codes. */
export function useRecalls(records: PatientRecord[]): UseQueryResult<Recalls> {
  const given = records.filter(wasGiven);
  const load = async (): Promise<Recalls> => {
    const findings = await loadFindings(given, (request) => body(api.POST("/v1/my/batches", { body: request })));
    return new Map([...findings].filter(([, finding]) => finding.is_recalled));
  };
  return useQuery({ queryKey: ["patient-recalls", given.map(batchKey)], queryFn: load, gcTime: 0 });
}

/** Returns the pack's code, or an empty string. */
export const packOf = ({ contained }: PatientRecord): string => contained?.[0]?.identifier?.[0]?.value ?? "";

/** Returns the reason for which the prescription check was overridden, if it was. */
export function overrideOf({ extension, note }: PatientRecord): string | undefined {
  const result = extension?.find(({ url }) => url === "urn:medproof:prescription-check")?.valueCode;
  return result && result !== "matches" ? note?.[0]?.text : undefined;
}

/** Formats the record's time. Other systems may record only a day, a month or a year. */
export function timeOf({ whenHandedOver, occurrenceDateTime }: PatientRecord): string {
  const time = whenHandedOver ?? occurrenceDateTime ?? "";
  return time.includes("T") ? formatTime(time) : time;
}
