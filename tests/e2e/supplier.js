// A wholesaler of the demonstration, who sends goods to the hospital.

import { randomInt } from "node:crypto";
import { asked, checked, newPacks, tokenOf } from "./staff.js";

const WHOLESALER = 7;
export const HOSPITAL = 13;

/** What somebody of the wholesaler calls the node with. */
export const supplierOf = (node) => tokenOf(node, "--member", String(WHOLESALER), "--subject", "supplier", "--purpose", "TREAT", "--staff", "goods-in", "--staff", "qa");

/** Puts packs into a case; the code on its label. */
export async function packed(node, token, packs) {
  const sscc = checked(`0950400${String(randomInt(1e9)).padStart(10, "0")}`);
  await asked(node, "/v1/units/pack", { sscc, items: packs }, token);
  return `]C100${sscc}`;
}

/** Sends packs and cases to the hospital, with a delivery note. */
export async function send(node, token, items) {
  const note = { step: "despatch-advice", counterparty: HOSPITAL, document: { items: items.length } };
  const { trade } = await asked(node, "/v1/orders", note, token);
  await asked(node, `/v1/packs/ship?consignee=${HOSPITAL}&trade=${trade}`, items, token);
  return trade;
}

/** Packs of the wholesaler's own medicine. */
export const supplies = (node, token, count) => newPacks(node, count, { token, digits: "0950400006000", lot: "SEA8" });
