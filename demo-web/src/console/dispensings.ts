// Dispensings as the node keeps them. One request changes both the ledger and the patient's record.

import type { Entry, Patient } from "../shared/hospital/fhir.js";
import type { Calls } from "../shared/hospital/node.js";

/** One dispensing from one pack. */
export interface Dispensing {
  id: string;
  /** Present while the node waits for the ledger. */
  ledger?: "pending";
  time_ms: number;
  amount: number;
  returned: number;
  staff?: string;
  /** Id of the patient's record, if the node wrote one and the caller may read it. */
  record?: string;
}

/** Returns the number of units that the patient still has. */
export const outstanding = ({ amount, returned }: Dispensing): number => amount - returned;

/** Dispenses `amount` units to a patient, or all that is left in the pack. */
export async function dispense(node: Calls, code: string, patient: Patient, amount: number | undefined): Promise<Dispensing> {
  const response = await node.change("/v1/dispensings", { code, patient: patient.id, amount });
  return (await response.json()) as Dispensing;
}

/** Lists the dispensings from a pack of which something can still come back, newest first. */
export async function returnable(node: Calls, code: string): Promise<Dispensing[]> {
  const { dispensings } = await node.get<{ dispensings: Dispensing[] }>(`/v1/dispensings?code=${encodeURIComponent(code)}`);
  return dispensings.filter((dispensing) => outstanding(dispensing) > 0);
}

/** Records a return of `amount` units, or without one that the dispensing was a mistake. */
export async function undo(node: Calls, code: string, { id }: Dispensing, amount?: number): Promise<void> {
  await node.change("/v1/dispensings/undo", { code, dispensing: id, amount });
}

/** Reads the patient of a dispensing. */
export async function patientOf(node: Calls, { record }: Dispensing): Promise<Patient | undefined> {
  if (record === undefined) return undefined;
  const { subject } = await node.get<Entry>(`/fhir/MedicationDispense/${encodeURIComponent(record)}`);
  return node.get<Patient>(`/fhir/${subject?.reference ?? ""}`);
}
