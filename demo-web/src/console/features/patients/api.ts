// Finds and reads patients through the node's FHIR API. Search terms go into request bodies, never into addresses.

import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { printable } from "@medproof/verify/ui/printable.js";
import {
  type Bundle,
  nameOf,
  numberOf,
  type Patient as FhirPatient,
  resources,
} from "../../../shared/hospital/fhir.js";
import { Refusal, request } from "../../api/client.js";
import type { Operation } from "../../api/operations.js";
import { InputError } from "../../components/error_alert.js";
import { currentLanguage, type Language } from "../../i18n/language.js";
import { translate } from "../../i18n/messages.js";
import { parseCode } from "../../scanner/codes.js";
import { isCapsLockOn } from "../../scanner/scanner.js";
import { MESSAGES } from "./messages.js";

/** A stored patient. */
export interface Patient extends FhirPatient {
  id: string;
  meta?: { versionId?: string };
  gender?: "female" | "male" | "other" | "unknown";
  /** False for a merged duplicate, and for a patient who must get no more medicines. */
  active?: boolean;
  link?: { type?: string; other?: { reference?: string } }[];
}

/** One page of a search. `nextOffset` is set if there are more matches. */
export interface PatientMatches {
  patients: Patient[];
  nextOffset: number | undefined;
}

/** The refusal of a wristband whose letters Caps Lock may have changed. */
export class CapsLockError extends InputError {}

/** The permission to find and read patients. */
export const READ_PATIENTS: Operation = "post /fhir/{kind}/_search";

/** Returns a patient's name, or their number if they have none. */
export const patientName = (patient: FhirPatient): string => printable(nameOf(patient));

/** Returns the number on a patient's wristband, or an empty string. */
export const patientNumber = (patient: FhirPatient): string => printable(numberOf(patient));

/** The URLs of the extensions for an inpatient's ward and bed. */
export const PLACE_EXTENSIONS = { ward: "urn:medproof:ward", bed: "urn:medproof:bed" } as const;

/** Returns a patient's ward or bed, or an empty string. */
export const placeOf = ({ extension }: FhirPatient, part: keyof typeof PLACE_EXTENSIONS): string =>
  extension?.find(({ url }) => url === PLACE_EXTENSIONS[part])?.valueString ?? "";

/** Returns an inpatient's ward and bed in words, or an empty string. */
export function patientPlace(patient: FhirPatient, language: Language): string {
  const bed = placeOf(patient, "bed");
  const parts = [placeOf(patient, "ward"), bed && translate(MESSAGES.bedNumber, language, { bed })];
  return printable(parts.filter(Boolean).join(" · "));
}

/** Returns the ID of the patient that a duplicate was merged into. */
export function mergedInto({ link }: Patient): string | undefined {
  return link
    ?.find(({ type }) => type === "replaced-by")
    ?.other?.reference?.split("/")
    .at(-1);
}

/** Reads a FHIR resource or a page of a search. */
export async function readFhir<T>(path: string): Promise<T> {
  return (await (await request(path)).json()) as T;
}

/** Loads a patient by ID. */
export const loadPatient = (id: string): Promise<Patient> => readFhir(`/fhir/Patient/${encodeURIComponent(id)}`);

/** Queries a patient by ID. */
export function usePatient(id: string): UseQueryResult<Patient> {
  return useQuery({ queryKey: ["patient", id], queryFn: () => loadPatient(id), gcTime: 0 });
}

/** Runs one FHIR search for patients. It is strict, because an ignored parameter would match the wrong patients. */
export async function queryPatients(parameters: Record<string, string>): Promise<Bundle<Patient>> {
  const response = await request("/fhir/Patient/_search", {
    method: "POST",
    body: new URLSearchParams(parameters),
    headers: { prefer: "handling=strict" },
  });
  return (await response.json()) as Bundle<Patient>;
}

/** Searches by name, pinyin, patient number, telephone number or date of birth, whichever `text` can be. */
export async function searchPatients(text: string, offset = 0): Promise<PatientMatches> {
  const page = { _offset: String(offset), _count: String(PAGE_SIZE) };
  const bundles = await Promise.all(
    interpretations(text.trim()).map((search) => queryPatients({ ...search, ...page }).catch(ignoreInvalidValue)),
  );
  const unique = new Map(bundles.flatMap((bundle) => resources(bundle)).map((patient) => [patient.id, patient]));
  const hasMore = bundles.some(({ total = 0 }) => total > offset + PAGE_SIZE);
  return { patients: [...unique.values()], nextOffset: hasMore ? offset + PAGE_SIZE : undefined };
}

/** Returns the patient who wears this wristband. Returns nothing unless exactly one patient has its number, in the same case. */
export async function findByWristband(scan: string): Promise<Patient | undefined> {
  const number = wristbandNumber(scan);
  // In a FHIR search, `SYSTEM|` matches any number.
  if (!number || number.endsWith("|")) return undefined;
  if (isCapsLockOn() && /[a-z]/i.test(number)) {
    if ((await findIgnoringCase(number)).length === 0) return undefined;
    throw new CapsLockError(translate(MESSAGES.capsLock, currentLanguage()));
  }
  const [patient, another] = resources(await queryPatients({ identifier: escapeValue(number) }));
  return another ? undefined : patient;
}

/** Finds the patients who have this number in upper or lower case. A person must choose among them. */
export async function findIgnoringCase(number: string): Promise<Patient[]> {
  return number ? resources(await queryPatients({ "identifier-ignore-case": escapeValue(number) })) : [];
}

/** Returns the number on a wristband, without a symbology identifier or GS1's application identifier 8018. */
export function wristbandNumber(scan: string): string {
  return scan
    .replace(/^\][A-Za-z]\w/, "")
    .replace(/^8018(?=\d{18}$)/, "")
    .trim();
}

/** Returns true if `scan` identifies one pack or case. A bare product code does not, and may be a wristband's number. */
export async function isPackScan(scan: string): Promise<boolean> {
  return (await parseCode(scan)).readings.some(({ serial, sscc }) => Boolean(serial ?? sscc));
}

/** Converts 1950/3/1, 1950.3.1, 19500301 and 1950年3月1日 to 1950-03-01. Returns other text unchanged. */
export function normaliseDate(typed: string): string {
  const text = typed.normalize("NFKC").trim();
  const [, year, month = "", day = ""] =
    /^(\d{4})\s*[-/.年]\s*(\d{1,2})\s*[-/.月]\s*(\d{1,2})\s*日?$/.exec(text) ??
    /^((?:18|19|20)\d\d)(0[1-9]|1[0-2])([0-3]\d)$/.exec(text) ??
    [];
  return year ? `${year}-${month.padStart(2, "0")}-${day.padStart(2, "0")}` : text;
}

/** Escapes a FHIR search value, in which a comma would mean "or". */
export const escapeValue = (value: string): string => value.replace(/[\\,]/g, "\\$&");

/** Returns the searches that `text` may mean, the most specific first. */
function interpretations(text: string): Record<string, string>[] {
  if (!text) return [];
  const [date, plain] = [normaliseDate(text), text.normalize("NFKC")];
  const searches: Record<string, string>[] = [{ "identifier-ignore-case": escapeValue(plain) }];
  if (/^\d{4}-\d{2}(-\d{2})?$/.test(date)) searches.push({ birthdate: date });
  if (/^\+?[\d\s()-]{4,}$/.test(plain)) searches.push({ phone: plain });
  if (/\p{L}/u.test(text)) searches.push({ name: escapeValue(text.replace(/[,，]/g, " ")) });
  return searches;
}

/** Treats a value that the node cannot search for, such as the date 1950-13, as matching nobody. */
function ignoreInvalidValue(error: unknown): Bundle<Patient> {
  if (error instanceof Refusal && error.told.code === "request.parameter") return {};
  throw error;
}

const PAGE_SIZE = 50;
