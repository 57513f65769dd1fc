import type { Entry, Patient } from "../shared/hospital/fhir.js";
import { printable } from "../shared/printable.js";
import { gtinOf } from "./names.js";
import type { Seen } from "./packs.js";

/** What was given out: the pack is a medication within the record, with its identity, lot and expiry. */
export function dispensed(patient: Patient, { reading, verdict, medicine }: Seen, nowMs: number, amount?: number): Entry {
  const main = reading?.products[0] ?? "";
  const [[scheme = "", product = ""], gtin, serial] = [main.split(":"), gtinOf(main), reading?.serial ?? ""];
  const { lot_ledger: lot, expiry_day: expiry } = verdict.axes;
  const info = medicine?.info;
  const name = info ? printable([info.name_zh, info.name_en, info.strength].filter(Boolean).join(" ")) : "";
  const batch = { ...(lot && { lotNumber: lot }), ...(expiry !== null && { expirationDate: new Date(expiry * DAY_MS).toISOString().slice(0, 10) }) };
  const medication = {
    resourceType: "Medication",
    id: "pack",
    // As it is printed: a Chinese code begins with the product's.
    identifier: [gtin ? { system: "https://id.gs1.org/21", value: `(01)${gtin}(21)${serial}` } : { system: "urn:medproof:pack", value: product + serial }],
    code: { coding: [{ system: scheme === "1" ? "https://id.gs1.org/01" : `urn:medproof:product:${scheme}`, code: product }], ...(name && { text: name }) },
    ...(Object.keys(batch).length > 0 && { batch }),
  };
  return {
    resourceType: "MedicationDispense",
    status: "completed",
    contained: [medication],
    medicationReference: { reference: "#pack" },
    ...(amount !== undefined && { quantity: { value: amount } }),
    subject: { reference: `Patient/${patient.id ?? ""}` },
    whenHandedOver: new Date(nowMs).toISOString(),
  };
}

const DAY_MS = 86_400_000;
