// The node's list of the patients who got recalled or spoiled goods, and the calls to them.

import type { Entry } from "../../../shared/hospital/fhir.js";
import { api, body, request, type Schema } from "../../api/client.js";
import type { User } from "../../auth/user.js";
import { type Patient, patientName } from "../patients/api.js";
import type { Scope } from "./api.js";

/** The goods that a list is about. */
export type RecipientSubject = Scope | { letter: string } | { alert: string };

/** A patient with their affected doses. */
export interface Recipient extends Schema<"Recipient"> {
  patient: Patient;
  doses: (Schema<"RecipientDose"> & { record: Entry | null })[];
}

/** A whole list. */
export interface Recipients {
  rows: Recipient[];
  /** The number of dispensings whose patient is not on it. */
  withoutPatient: number;
  /** The names in records that may be the medicine. */
  unidentified: Schema<"UnidentifiedMedicine">[];
}

/** Returns true if the user's organisation has patients, and the user may list them. */
export const mayListRecipients = (user: User): boolean =>
  user.may("get /v1/recalls/recipients") &&
  user.member_roles.some((role) => role === "hospital" || role === "pharmacy");

/** Loads all pages, the certain patients first. Fails if one does, so that a part is never taken for the whole. */
export async function loadRecipients(subject: RecipientSubject): Promise<Recipients> {
  const load = (after?: string): Promise<Schema<"RecipientList">> =>
    body(api.GET("/v1/recalls/recipients", { params: { query: { ...subject, ...(after && { after }) } } }));
  let page = await load();
  const { recipients, totals, unidentified } = page;
  if (!totals) throw new TypeError("the first page lacks the totals");
  while (page.next) {
    page = await load(page.next);
    recipients.push(...page.recipients);
  }
  const rows = (recipients as Recipient[]).toSorted(
    (a, b) =>
      Number(a.is_possible) - Number(b.is_possible) ||
      NAME_ORDER.compare(patientName(a.patient), patientName(b.patient)),
  );
  return { rows, withoutPatient: totals.without_patient, unidentified };
}

/** Returns the IDs of the patients whose records name this pack. */
export async function findPackRecipients(product: string, lot: string, serial: string): Promise<string[]> {
  const { rows } = await loadRecipients({ product, lot });
  return rows.filter(({ doses }) => doses.some((dose) => dose.serial === serial)).map(({ patient }) => patient.id);
}

/** Records a call as one FHIR `Communication` for each of its topics. */
export async function recordCall({ patient, topics }: Recipient, isReached: boolean): Promise<Schema<"RecipientCall">> {
  const call = {
    resourceType: "Communication",
    status: isReached ? "completed" : "not-done",
    subject: { reference: `Patient/${patient.id}` },
    sent: new Date().toISOString(),
  };
  for (const text of topics) {
    await request("/fhir/Communication", {
      method: "POST",
      body: JSON.stringify({ ...call, topic: { text } }),
      headers: { "content-type": "application/json" },
    });
  }
  return { is_reached: isReached, sent: call.sent };
}

const NAME_ORDER = new Intl.Collator("zh");
