// What staff do on the hospital console, and what the hospital has for them.

import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { screen } from "./person.js";

/** A token that the demonstration has not made. */
export const tokenOf = (node, ...about) =>
  execFileSync(process.env.MEDPROOF_NODE, ["--data", node.data, "token", ...about], { encoding: "utf8" }).trim();

/** The digits of a GS1 code with the one that checks them. */
export function checked(digits) {
  const sum = [...digits].reduce((sum, digit, at) => sum + Number(digit) * (at % 2 === 0 ? 3 : 1), 0);
  return `${digits}${(10 - (sum % 10)) % 10}`;
}

/** Registers a medicine and packs of it; their codes, as a scanner gives them. They are the hospital's, or of whoever has `token`. */
export const newPacks = async (node, count, { token, digits, lot = "WARD7" } = {}) =>
  newLot(node, await newMedicine(node, { token, digits }), lot, count, token);

/** Registers a medicine; its product code. No product of the demonstration has this number. */
export async function newMedicine(node, { token, digits = "0950400005000" } = {}) {
  const gtin = checked(digits);
  const info = { name_zh: "布洛芬", name_en: "Ibuprofen", holder: "North Shore Pharmaceuticals", form: "tablet", strength: "200 mg", pack_size: "20" };
  await asked(node, "/v1/medicines", { product: `1:${gtin}`, ...info, random_serials: true }, token);
  return gtin;
}

/** Registers a batch with packs. */
export async function newLot(node, gtin, lot, count, token, quantity = 1) {
  const [product, year] = [`1:${gtin}`, new Date().getUTCFullYear() + 2];
  const serials = Array.from({ length: count }, () => randomBytes(10).toString("hex").toUpperCase());
  await asked(node, "/v1/lots", { product, lot, expiry: `${year}-06-30` }, token);
  await asked(node, "/v1/packs/register", { product, lot, serials, quantity }, token);
  return serials.map((serial) => `]d201${gtin}21${serial}\u001d10${lot}\u001d17${String(year).slice(2)}0630`);
}

/** Recalls a batch, as quality assurance does. */
export const recall = (node, gtin, lot) => asked(node, "/v1/recalls", { measure: "recall", product: gtin, lot, severity: 1, depth: 3 });

/** Enters a patient, to whom this pack was given if one is named; the patient's name at the node. */
export async function newPatient(node, family, { pack } = {}) {
  const patient = await entered(node, { resourceType: "Patient", name: [{ family }] });
  if (pack) await enterPack(node, patient, pack, new Date().toISOString());
  return patient;
}

/** Enters a patient with this number on the wristband; the patient's name at the node. */
export const newWearer = (node, family, number) =>
  entered(node, { resourceType: "Patient", name: [{ family }], identifier: [{ system: "urn:medproof:patient-number", value: number }] });

/** Enters that a pack was given to a patient, whatever the ledger says of it. */
export function enterPack(node, patient, pack, whenHandedOver) {
  const medication = { resourceType: "Medication", id: "pack", identifier: [{ value: pack }], code: { text: "布洛芬 Ibuprofen 200 mg" }, batch: { lotNumber: "WARD7" } };
  return entered(node, { resourceType: "MedicationDispense", status: "completed", contained: [medication], medicationReference: { reference: "#pack" },
    subject: { reference: `Patient/${patient}` }, whenHandedOver });
}

/** Enters a resource; its name at the node. */
export async function entered(node, resource) {
  const answer = await call(node, `/fhir/${resource.resourceType}`, resource, node.demo.tokens.nurse);
  return answer.headers.get("location").split("/").at(3);
}

/** A code that opens a patient's records once. */
export const invited = async (node, patient) => (await asked(node, `/fhir/Patient/${patient}/$invite`, {}, node.demo.tokens.nurse)).code;

/** Calls the node for quality assurance, or for whoever has `token`; its answer. */
export const asked = async (node, path, body, token = node.demo.tokens.qa) => (await call(node, path, body, token)).json();

/** Does something to packs that the node must refuse. */
export async function refused(node, deed, ...codes) {
  const cause = await asked(node, `/v1/packs/${deed}`, codes, node.demo.tokens.pharmacist).then(() => undefined, (cause) => cause);
  if (!cause) throw new Error(`${deed} was not refused`);
}

async function call(node, path, body, token) {
  const more = body === undefined ? {} : { method: "POST", body: JSON.stringify(body) };
  const answer = await fetch(`${node.url}${path}`, { ...more, headers: { "content-type": "application/json", authorization: `Bearer ${token}` } });
  if (!answer.ok) throw new Error(`${path}: ${await answer.text()}`);
  return answer;
}

/** Presses something, and waits for the screen that it leads to. */
export async function press(page, button, next) {
  await page.locator(button).click();
  await screen(page, next);
}

/** What stands on the screen. */
export const told = (page) => page.locator("main").innerText();

/** Reads a code with a scanner that types: fast, F8 for the separator, Enter at the end. */
export async function scan(page, code) {
  // All keys in one go: between two calls a loaded machine may pause longer than any scanner.
  await page.evaluate((keys) => {
    for (const key of keys) (document.activeElement ?? document.body).dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
  }, [...code].map((sign) => (sign === "\u001d" ? "F8" : sign)).concat("Enter"));
}
