// Members, goods and contracts for the tests of contracts. The demonstration's own contracts belong to other members.

import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { asked } from "../staff.js";
import { staffToken } from "./driver.js";

/** Returns a member's number, a token with all working roles, and a function that calls the node with it. */
export function memberOf(node, member) {
  const token = staffToken(node, { member, roles: ["admin", "pharmacist", "goods-in", "qa"] });
  return { member, token, call: (path, body) => asked(node, path, body, token) };
}

/** Switches a contract on until the test ends, and returns its ID. */
export async function switchOn(t, { call }, code, parameters = {}, settings = {}) {
  const { id } = await call("/v1/contracts", { code, parameters, ...settings });
  t.after(() => call(`/v1/contracts/${id}/leave`, {}));
  return id;
}

/** Waits for work that the node does in the background, and returns the first truthy result of `find`. */
export async function eventually(find) {
  for (let attempt = 0; attempt < 600; attempt += 1) {
    const found = await find();
    if (found) return found;
    await pause(200);
  }
  throw new Error(`never came true: ${find}`);
}

/** Returns the date that is `days` from now. */
export const inDays = (days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);

/** Registers a batch that expires in `days`, and returns its packs' codes. */
export async function newBatch({ call }, gtin, lot, count, days = 700) {
  const [product, expiry] = [`1:${gtin}`, inDays(days)];
  const serials = Array.from({ length: count }, () => randomBytes(10).toString("hex").toUpperCase());
  await call("/v1/lots", { product, lot, expiry });
  await call("/v1/packs/register", { product, lot, serials, quantity: 1 });
  return serials.map((serial) => `]d201${gtin}21${serial}\u001d10${lot}\u001d17${expiry.replaceAll("-", "").slice(2)}`);
}

/** Ships packs with a despatch advice, for `order` if one is named. */
export async function ship({ call }, { member }, codes, order) {
  const { trade } = await call("/v1/orders", {
    step: "despatch-advice",
    counterparty: member,
    follows: order,
    document: { codes },
  });
  await call(`/v1/packs/ship?consignee=${member}&trade=${trade}`, codes);
}

/** Returns the packs' states. */
export const statesOf = async ({ call }, codes) =>
  (await call("/v1/packs/verify?purpose=receiver&lookup=true", codes)).verdicts.map(
    ({ axes }) => axes.states.effective,
  );

/** Returns the reasons for overriding a contract, oldest first. */
export const overridesOf = async ({ call }, id) =>
  (await call(`/v1/contracts/${id}/activity`)).entries
    .filter(({ kind }) => kind === "overridden")
    .map(({ reason }) => reason)
    .toReversed();

/** Returns a standard contract's module with changes to its manifest, which is the module's last section. */
export function variantOf(standard, changes) {
  const wasm = readFileSync(`../../node-full/contracts/standard/${standard}/contract.wasm`);
  const [name, start] = [Buffer.from("\u0008medproof"), wasm.lastIndexOf("\u0008medproof{")];
  const manifest = { ...JSON.parse(wasm.subarray(start + name.length)), ...changes };
  const content = Buffer.concat([name, Buffer.from(JSON.stringify(manifest))]);
  const size = [0, 1, 2, 3, 4].map((byte) => ((content.length >> (7 * byte)) & 0x7f) | (byte < 4 ? 0x80 : 0));
  return Buffer.concat([wasm.subarray(0, start - size.length), Buffer.from(size), content]);
}

/** Returns a ledger contract that refuses every event of these kinds with the sentence "`name` says no.". */
export const refuser = (name, triggers) =>
  variantOf("three-way-match", {
    name,
    title: { en: name, zh: name },
    node: undefined,
    ledger: { triggers },
    parameters: [],
    messages: { "not-a-party": { en: `${name} says no.`, zh: `${name} 不同意。` } },
  });

/** Signs the approval request in `file` as the only validator. */
export const sign = (node, file) =>
  execFileSync(process.env.MEDPROOF_NODE, ["--data", node.data, "approval", "sign", file], { stdio: "pipe" });

/** Publishes a ledger contract's module with the validator's approval, and returns its hash. */
export async function publish(node, { call }, wasm) {
  const { code, approval } = await call("/v1/contract-code", { wasm: wasm.toString("base64") });
  const file = join(node.place, `${code.hash}.json`);
  writeFileSync(file, JSON.stringify(approval));
  sign(node, file);
  await call("/v1/approvals", JSON.parse(readFileSync(file, "utf8")));
  return code.hash;
}
