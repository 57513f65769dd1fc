// The patients who received a batch, and the calls to them. Each call is a FHIR `Communication` in the patient's record.

import { type Bundle, type Entry, resources, wasGiven } from "../../../shared/hospital/fhir.js";
import { request } from "../../api/client.js";
import { loadMedicines, productCode } from "../../api/queries.js";
import { parseCode } from "../../scanner/codes.js";
import { escapeValue, loadPatient, mergedInto, type Patient, readFhir } from "../patients/api.js";
import { codesOf, loadLots, type Recall, type Scope } from "./api.js";

/** A call about a recall. */
export interface Call {
  isReached: boolean;
  sent: string;
}

/** A patient with their dispensings of the recalled goods. */
export interface Recipient {
  patient: Patient;
  dispensings: Dispensing[];
  call: Call | undefined;
}

interface Dispensing {
  patientId: string;
  lot: string;
  time: string;
  quantity: { value?: number; unit?: string } | undefined;
  codes: string[];
}

interface Communication {
  status: string;
  topic?: { text?: string };
  sent?: string;
}

/** Loads everybody who received the recalled goods. A merged duplicate counts as the patient that was kept. */
export async function loadRecipients(recall: Recall): Promise<Recipient[]> {
  const { scope } = recall;
  const lots = scope.lot === undefined ? await loadAllLots(recall) : [scope.lot];
  const dispensings = (await mapInBatches(lots, (lot) => loadDispensings(scope.product, lot))).flat();
  const ids = [...new Set(dispensings.map(({ patientId }) => patientId))];
  const recipients = new Map<string, Omit<Recipient, "call">>();
  for (const [index, patient] of (await mapInBatches(ids, loadKeptPatient)).entries()) {
    const own = dispensings.filter(({ patientId }) => patientId === ids[index]);
    recipients.set(patient.id, { patient, dispensings: [...(recipients.get(patient.id)?.dispensings ?? []), ...own] });
  }
  const codes = codesOf(recall).map(productCode);
  return mapInBatches([...recipients.values()], async (recipient) => ({
    ...recipient,
    call: await loadCall(recipient, codes),
  }));
}

/** Returns the IDs of the patients whose records name this pack. */
export async function findPackRecipients(product: string, lot: string, serial: string): Promise<string[]> {
  const ids = new Set<string>();
  for (const { patientId, codes } of await loadDispensings(product, lot)) {
    const scans = await Promise.all(codes.map(parseCode));
    if (scans.some(({ readings }) => readings.some((reading) => reading.serial === serial))) ids.add(patientId);
  }
  return [...ids];
}

/** Records a call to a patient. */
export async function recordCall(patientId: string, { product, lot }: Scope, isReached: boolean): Promise<Call> {
  const sent = new Date().toISOString();
  const topic = { text: ["recall", product, lot].filter(Boolean).join(" ") };
  const call = {
    resourceType: "Communication",
    status: isReached ? "completed" : "not-done",
    subject: { reference: `Patient/${patientId}` },
    topic,
    sent,
  };
  await request("/fhir/Communication", {
    method: "POST",
    body: JSON.stringify(call),
    headers: { "content-type": "application/json" },
  });
  return { isReached, sent };
}

/** Lists each batch number of a medicine once. The node's search covers linked codes and ignores case. */
async function loadAllLots(recall: Recall): Promise<string[]> {
  const onLedger = await loadMedicines(codesOf(recall));
  const lots = await Promise.all([...onLedger.keys()].map((product) => loadLots(product)));
  return [...new Set(lots.flat().map((lot) => lot.toUpperCase()))];
}

async function loadKeptPatient(id: string): Promise<Patient> {
  const patient = await loadPatient(id);
  const kept = mergedInto(patient);
  return kept ? loadKeptPatient(kept) : patient;
}

/** Finds the call that decides the patient's status. As at the node, the last call about each batch must have reached them. */
async function loadCall({ patient, dispensings }: Omit<Recipient, "call">, codes: string[]): Promise<Call | undefined> {
  const calls = (await searchAll<Communication>(`/fhir/Communication?patient=${encodeURIComponent(patient.id)}`))
    .filter(wasRecorded)
    .toSorted((a, b) => (b.sent ?? "").localeCompare(a.sent ?? ""));
  const isAbout = ({ topic }: Communication, lot: string): boolean => {
    const [word, product = "", named = lot] = topic?.text?.split(" ") ?? [];
    return word === "recall" && codes.includes(productCode(product)) && named.toUpperCase() === lot.toUpperCase();
  };
  const lastCalls = dispensings.map(({ lot }) => calls.find((call) => isAbout(call, lot)));
  const failed = lastCalls.findIndex((call) => call?.status !== "completed");
  const call = lastCalls[Math.max(failed, 0)];
  return call && { isReached: failed < 0, sent: call.sent ?? "" };
}

const wasRecorded = ({ status }: Communication): boolean => status !== "entered-in-error";

async function loadDispensings(product: string, lot: string): Promise<Dispensing[]> {
  const entries = await Promise.all(
    SEARCHES.map((search) => {
      const query = new URLSearchParams({ [search.lot]: escapeValue(lot), [search.code]: productCode(product) });
      return searchAll<Entry>(`/fhir/${search.kind}?${query.toString()}`);
    }),
  );
  return entries
    .flat()
    .filter(wasGiven)
    .map((entry) => ({
      patientId: (entry.subject ?? entry.patient)?.reference?.split("/").at(-1) ?? "",
      lot,
      time: entry.whenHandedOver ?? entry.occurrenceDateTime ?? "",
      quantity: entry.quantity ?? entry.doseQuantity,
      codes: (entry.contained ?? []).flatMap(({ identifier = [] }) => identifier.flatMap(({ value }) => value ?? [])),
    }));
}

async function searchAll<T>(path: string): Promise<T[]> {
  const bundle = await readFhir<Bundle<T>>(path);
  const next = bundle.link?.find(({ relation }) => relation === "next")?.url;
  return next ? [...resources(bundle), ...(await searchAll<T>(next))] : resources(bundle);
}

/** Limits the requests in flight, because a request's timeout also runs while it waits in the browser's queue. */
async function mapInBatches<In, Out>(inputs: In[], load: (input: In) => Promise<Out>): Promise<Out[]> {
  const results: Out[] = [];
  for (let start = 0; start < inputs.length; start += MAX_IN_FLIGHT)
    results.push(...(await Promise.all(inputs.slice(start, start + MAX_IN_FLIGHT).map(load))));
  return results;
}

const SEARCHES = [
  { kind: "MedicationDispense", lot: "medication.lot-number", code: "medication.code" },
  { kind: "Immunization", lot: "lot-number", code: "vaccine-code" },
] as const;
const MAX_IN_FLIGHT = 12;
