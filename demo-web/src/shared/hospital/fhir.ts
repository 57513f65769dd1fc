// Patients and their records, as FHIR R4 has them.

export interface Patient {
  resourceType: "Patient";
  id?: string;
  name?: { text?: string; family?: string; given?: string[] }[];
  birthDate?: string;
  gender?: string;
  deceasedBoolean?: boolean;
  deceasedDateTime?: string;
  telecom?: { system?: string; value?: string }[];
  identifier?: { system?: string; value?: string }[];
  extension?: { url: string; valueString?: string }[];
}

interface Coded {
  text?: string;
  coding?: { system?: string; code?: string; display?: string }[];
}

/** A medicine that was given out, or a vaccination. */
export interface Entry {
  resourceType: "MedicationDispense" | "Immunization";
  id?: string;
  status?: string;
  contained?: { code?: Coded; identifier?: { system?: string; value?: string }[]; batch?: { lotNumber?: string; expirationDate?: string } }[];
  medicationCodeableConcept?: Coded;
  medicationReference?: { reference?: string; display?: string };
  vaccineCode?: Coded;
  quantity?: { value?: number; unit?: string };
  doseQuantity?: { value?: number; unit?: string };
  whenHandedOver?: string;
  occurrenceDateTime?: string;
  lotNumber?: string;
  /** Whose it is: a medicine has a subject, a vaccination a patient. */
  subject?: { reference?: string };
  patient?: { reference?: string };
}

export interface Bundle<T> {
  total?: number;
  link?: { relation: string; url: string }[];
  entry?: { resource: T }[];
}

export const resources = <T>({ entry }: Bundle<T>): T[] => (entry ?? []).map(({ resource }) => resource);

/** A patient's name, or the number of somebody without one. Chinese names are written as one word, the family name first. */
export function nameOf(patient: Patient): string {
  const { text, family = "", given = [] } = patient.name?.[0] ?? {};
  const isHan = /\p{Script=Han}/u.test(family + given.join(""));
  return text || (isHan ? family + given.join("") : [...given, family].filter(Boolean).join(" ")) || numberOf(patient);
}

/** The hospital's own numbers for patients: the node lets nobody else have one that is taken. */
export const PATIENT_NUMBERS = "urn:medproof:patient-number";

/** The patient's telephone, if one is known. */
export const phoneOf = ({ telecom }: Patient): string | undefined => telecom?.find(({ system }) => system === "phone")?.value;

export function numberOf({ identifier }: Patient): string {
  return identifier?.[0]?.value ?? "";
}

/** Whether it happened: some records say that nothing was given, or that they are a mistake. */
export const wasGiven = ({ status = "" }: Pick<Entry, "status">): boolean => !["entered-in-error", "not-done", "cancelled", "declined"].includes(status);

/** What a record is about, in its own words. */
export function whatIn({ contained, medicationCodeableConcept, medicationReference, vaccineCode }: Entry): string {
  const codes = [contained?.[0]?.code, medicationCodeableConcept, vaccineCode];
  const named = codes.flatMap((code) => [code?.text, code?.coding?.[0]?.display, code?.coding?.[0]?.code]);
  return named.find(Boolean) ?? medicationReference?.display ?? "";
}
