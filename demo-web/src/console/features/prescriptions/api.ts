import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, Refusal, type Schema } from "../../api/client.js";
import type { Operation } from "../../api/operations.js";
import type { Language } from "../../i18n/language.js";

/** One medicine of a prescription. */
export type PrescriptionLine = Schema<"PrescriptionLine">;

export const READ_PRESCRIPTIONS: Operation = "get /v1/prescriptions";
export const MAP_CODES: Operation = "post /v1/prescription-codes";

/** Queries a patient's open lines, or `all` recent ones. A new `revision` loads them again. */
export function usePrescriptions(patient: string, all: boolean, revision = ""): UseQueryResult<PrescriptionLine[]> {
  return useQuery({
    queryKey: ["prescriptions", patient, all, revision],
    queryFn: async () =>
      (await body(api.GET("/v1/prescriptions", { params: { query: { patient, all: String(all) } } }))).lines,
    placeholderData: (previous, query) => (query?.queryKey[1] === patient ? previous : undefined),
    gcTime: 0,
  });
}

/** Queries the mappings of prescriptions' codes. */
export function useMappings(): UseQueryResult<Schema<"CodeMapping">[]> {
  return useQuery({
    queryKey: ["prescription-codes"],
    queryFn: async () => (await body(api.GET("/v1/prescription-codes"))).mappings,
  });
}

/** Returns true if the prescription check refused a dispensing. */
export const isCheckRefusal = (error: unknown): error is Refusal =>
  error instanceof Refusal && error.told.prescriptions !== undefined;

/** Returns the whole dosage in the user's language, or an empty string. */
export const dosageOf = (line: PrescriptionLine | undefined, language: Language): string =>
  printable((language === "en" ? line?.dosage : line?.dosage_zh) ?? "");

/** A change that staff can make to a line. */
export type LineChange = "stop" | "void" | "resume" | "lift";

/** Lists the changes that a line allows. */
export function changesOf(line: PrescriptionLine): LineChange[] {
  if (line.is_prohibition) return ["lift"];
  if (line.is_stopped_by_staff) return ["resume"];
  const changes: LineChange[] = ["open", "not-started"].includes(line.state) ? ["stop"] : [];
  return line.is_typed && !["stopped", "not-ordered"].includes(line.state) ? [...changes, "void"] : changes;
}
