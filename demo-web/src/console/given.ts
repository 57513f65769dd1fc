// Patients who were given packs of a batch, as the records say.

import { type Bundle, type Entry, type Patient, resources, wasGiven } from "../shared/hospital/fhir.js";
import type { Calls } from "../shared/hospital/node.js";
import type { Named } from "./alert.js";
import { codeOf } from "./names.js";
import { read } from "./reader.js";

/** Records of one kind, and by what they are found: FHIR R5's names for it. */
const SEARCHES = [
  { kind: "MedicationDispense", lot: "medication.lot-number", code: "medication.code" },
  { kind: "Immunization", lot: "lot-number", code: "vaccine-code" },
] as const;

interface Capabilities {
  rest: { resource: { type: string; searchParam?: { name: string }[] }[] }[];
}

/** Whether this node finds records by the batch. */
export async function findsBatches(node: Calls): Promise<boolean> {
  const { rest } = await node.get<Capabilities>("/fhir/metadata");
  const found = rest.flatMap(({ resource }) => resource).flatMap(({ searchParam = [] }) => searchParam.map(({ name }) => name));
  return SEARCHES.every(({ lot }) => found.includes(lot));
}

/** A patient, and how many records say that they were given packs of it. */
export interface Given {
  patient: Patient;
  count: number;
  /** Sum of the quantities that these records state. NaN if one states none. */
  units: number;
}

export async function givenTo(node: Calls, product: string, lots: string[]): Promise<Given[]> {
  const counts = new Map<string, Omit<Given, "patient">>();
  for (const lot of lots) {
    for (const entry of await entriesOf(node, product, lot)) {
      const reference = patientIn(entry);
      const { count, units } = counts.get(reference) ?? { count: 0, units: 0 };
      counts.set(reference, { count: count + 1, units: units + (entry.quantity?.value ?? NaN) });
    }
  }
  return Promise.all([...counts].map(async ([reference, sums]) => ({ patient: await node.get<Patient>(`/fhir/${reference}`), ...sums })));
}

/** Who was given this very pack, if a record names it, and the newest such record. */
export async function recordOf(node: Calls, lot: string | null, { product, serial }: Named): Promise<{ patient: Patient; entry: Entry } | undefined> {
  if (!lot || !product || !serial) return undefined;
  const entries = await entriesOf(node, product, lot);
  for (const entry of entries.toSorted((a, b) => (b.whenHandedOver ?? "").localeCompare(a.whenHandedOver ?? ""))) {
    const codes = (entry.contained ?? []).flatMap(({ identifier = [] }) => identifier.flatMap(({ value }) => value ?? []));
    const readings = (await Promise.all(codes.map((code) => read(code)))).flatMap(({ readings }) => readings);
    if (readings.some((reading) => reading.serial === serial)) return { patient: await node.get<Patient>(`/fhir/${patientIn(entry)}`), entry };
  }
  return undefined;
}

/** Records that name packs of a batch. */
async function entriesOf(node: Calls, product: string, lot: string): Promise<Entry[]> {
  const found: Entry[] = [];
  for (const search of SEARCHES) {
    const query = new URLSearchParams({ [search.lot]: lot, [search.code]: codeOf(product) });
    found.push(...(await all(node, `/fhir/${search.kind}?${query.toString()}`)));
  }
  return found.filter(wasGiven);
}

const patientIn = ({ subject, patient }: Entry): string => subject?.reference ?? patient?.reference ?? "";

/** All that a search finds, however many answers that takes. */
async function all(node: Calls, first: string): Promise<Entry[]> {
  const found: Entry[] = [];
  for (let next: string | undefined = first; next !== undefined;) {
    const bundle: Bundle<Entry> = await node.get(next);
    found.push(...resources(bundle));
    next = bundle.link?.find(({ relation }) => relation === "next")?.url;
  }
  return found;
}
