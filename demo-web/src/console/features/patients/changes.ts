// Requests that change patients and their records.

import type { Patient as FhirPatient } from "../../../shared/hospital/fhir.js";
import { request } from "../../api/client.js";
import type { Patient } from "./api.js";

interface Versioned {
  resourceType: string;
  id: string;
  meta?: { versionId?: string };
}

/** A one-time code that opens the patient's records at `/my/`. */
export interface Invitation {
  code: string;
  until_ms: number;
}

/** Registers a patient. */
export async function createPatient(details: FhirPatient): Promise<Patient> {
  const response = await post("/fhir/Patient", details);
  const id = /\/Patient\/([^/]+)/.exec(response.headers.get("location") ?? "")?.[1];
  if (!id) throw new Error("the response has no location");
  return { ...details, id } as Patient;
}

/** Writes a new version of a resource. The node refuses it if somebody else has changed the version that was read. */
export async function updateResource(resource: Versioned): Promise<void> {
  const headers = { ...JSON_HEADERS, "if-match": `W/"${resource.meta?.versionId}"` };
  await request(`/fhir/${resource.resourceType}/${encodeURIComponent(resource.id)}`, {
    method: "PUT",
    headers,
    body: JSON.stringify(resource),
  });
}

/** Merges `duplicate` into `kept`. */
export async function mergePatients(duplicate: Patient, kept: Patient): Promise<void> {
  const parameter = Object.entries({ "source-patient": duplicate, "target-patient": kept }).map(([name, { id }]) => ({
    name,
    valueReference: { reference: `Patient/${id}` },
  }));
  await post("/fhir/Patient/$merge", { resourceType: "Parameters", parameter });
}

/** Undoes the merge of a duplicate. */
export const unmergePatient = (id: string): Promise<Response> => operate(id, "unmerge");

/** Erases a patient with all records. The node replaces the key of the other records afterwards. */
export const erasePatient = (id: string): Promise<Response> => operate(id, "erase", { prefer: "respond-async" });

/** Creates an invitation. */
export const invitePatient = async (id: string): Promise<Invitation> =>
  (await (await operate(id, "invite")).json()) as Invitation;

const operate = (id: string, operation: string, headers: Record<string, string> = {}): Promise<Response> =>
  post(`/fhir/Patient/${encodeURIComponent(id)}/$${operation}`, {}, headers);

const post = (path: string, body: object, headers: Record<string, string> = {}): Promise<Response> =>
  request(path, { method: "POST", headers: { ...JSON_HEADERS, ...headers }, body: JSON.stringify(body) });

const JSON_HEADERS = { "content-type": "application/json" };
