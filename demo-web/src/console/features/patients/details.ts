// Converts between a FHIR patient and the fields of the patient form.

import { numberOf, type Patient as FhirPatient, PATIENT_NUMBERS, phoneOf } from "../../../shared/hospital/fhir.js";
import { normaliseDate, type Patient, PLACE_EXTENSIONS, placeOf } from "./api.js";

/** The fields of the patient form. */
export interface Details {
  family: string;
  given: string;
  number: string;
  /** The further identifiers, in their stored order. An empty one is removed. */
  otherNumbers: string[];
  ward: string;
  bed: string;
  birthDate: string;
  phone: string;
  gender: Patient["gender"];
}

/** A patient without any details. */
export const BLANK_PATIENT: FhirPatient = { resourceType: "Patient" };

/** Returns the form's fields for a patient. */
export function detailsOf(patient: FhirPatient): Details {
  const { text = "", family, given } = patient.name?.[0] ?? {};
  return {
    family: family ?? (given ? "" : text),
    given: given?.join(" ") ?? "",
    number: numberOf(patient),
    otherNumbers: patient.identifier?.slice(1).map(({ value }) => value ?? "") ?? [],
    ward: placeOf(patient, "ward"),
    bed: placeOf(patient, "bed"),
    birthDate: patient.birthDate ?? "",
    phone: phoneOf(patient) ?? "",
    gender: patient.gender as Patient["gender"],
  };
}

/** Applies the form's fields. Keeps everything that the form does not show, such as addresses. */
export function withDetails<T extends FhirPatient>(patient: T, details: Details): T {
  const [family, given, number, phone] = [
    details.family.trim(),
    details.given.trim(),
    details.number.trim(),
    details.phone.trim(),
  ];
  const before = detailsOf(patient);
  const [name] = patient.name ?? [];
  const [identifier = { system: PATIENT_NUMBERS }, ...others] = patient.identifier ?? [];
  const otherNumbers = details.otherNumbers.flatMap((text, index) => {
    const [old, value] = [others[index], text.trim()];
    if (old && value === (old.value ?? "")) return old;
    return value ? { ...old, value } : [];
  });
  const extension = (["ward", "bed"] as const).reduce<object[] | undefined>((list, part) => {
    const [url, valueString] = [PLACE_EXTENSIONS[part], details[part].trim()];
    const old = patient.extension?.find((other) => other.url === url);
    return valueString === before[part] ? list : replaced(list, old, valueString && { url, valueString });
  }, patient.extension);
  const telecom = patient.telecom?.find(({ system }) => system === "phone");
  const isRenamed = family !== before.family || given !== before.given;
  // The name's `text` would still show the old name.
  const newName = {
    ...name,
    text: undefined,
    family: family || undefined,
    given: given ? given.split(/\s+/) : undefined,
  };
  return {
    ...patient,
    name: isRenamed ? replaced(patient.name, name, (family || given) && newName) : patient.name,
    identifier: replaced([identifier, ...otherNumbers], identifier, number && { ...identifier, value: number }),
    extension,
    telecom: replaced(patient.telecom, telecom, phone && { ...telecom, system: "phone", value: phone }),
    birthDate: normaliseDate(details.birthDate) || undefined,
    gender: details.gender,
  };
}

/** Replaces, adds or removes one element. FHIR does not allow an empty list. */
function replaced(list: object[] | undefined, old: object | undefined, next: object | ""): object[] | undefined {
  const changed =
    old && list?.includes(old) ? list.map((element) => (element === old ? next : element)) : [...(list ?? []), next];
  const kept = changed.filter((element) => element !== "");
  return kept.length > 0 ? kept : undefined;
}
