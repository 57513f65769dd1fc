// A patient's dispensings and vaccinations, and the recalls that affect them.

import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { type FindingsById, loadFindings } from "../../../shared/hospital/batches.js";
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

/** Asks the node which of the doses that the patient received are recalled, or may be. */
export function useRecalls(records: PatientRecord[]): UseQueryResult<FindingsById> {
  const given = records.filter(wasGiven);
  return useQuery({
    queryKey: ["patient-recalls", given.map(({ id }) => id)],
    queryFn: () => loadFindings(given, (request) => body(api.POST("/v1/my/batches", { body: request }))),
    gcTime: 0,
  });
}

/** Returns the mark that a record gets for a recall, if any. */
export function recallMark({ id }: PatientRecord, findings: FindingsById): "recalled" | "possiblyRecalled" | undefined {
  const finding = findings.get(id);
  return finding?.is_recalled ? "recalled" : finding?.is_possibly_recalled ? "possiblyRecalled" : undefined;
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
