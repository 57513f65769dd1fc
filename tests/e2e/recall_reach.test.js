// However a medicine was saved, each kind of recall shows when the page opens, and no request names the pack.

import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { withDemo } from "./demo.js";
import { check, headline, panelText, picture, type, visit } from "./person.js";
import { asked, checked, invited, newLot, newMedicine, newPatient, press, recall } from "./staff.js";

const OPTIONS = { timeout: 180_000 };
const EXPIRY = `${new Date().getUTCFullYear() + 2}-06-30`;
const LOT = "R1";
let node, browser;
let productCount = 100;

withDemo((here) => ({ node, browser } = here));

const newSerial = () => String(randomInt(1e12, 1e13));

/** Registers a product with one pack, as its manufacturer does. */
async function registered(name, hasBuckets) {
  const gtin = checked(`0950400007${++productCount}`);
  const product = `1:${gtin}`;
  const serial = `SERIAL${newSerial()}`;
  await asked(node, "/v1/medicines", {
    product,
    name_en: `${name} ${productCount}`,
    name_zh: "示例药品",
    holder: "Example Pharma",
    form: "tablet",
    pack_size: "20",
    strength: "5 mg",
    random_serials: hasBuckets,
  });
  await asked(node, "/v1/lots", { product, lot: LOT, expiry: EXPIRY });
  await asked(node, "/v1/packs/register", { product, lot: LOT, serials: [serial] });
  return {
    product,
    serial,
    pack: `]d201${gtin}21${serial}`,
    batch: `]d201${gtin}10${LOT}`,
    barcode: `]E0${gtin.slice(1)}`,
  };
}

/** Receives a box with a Chinese trace code from a supplier who is not a member. */
async function received(name) {
  const code = `8765${++productCount}`;
  const serial = newSerial();
  const line = {
    code: code + serial,
    lot: LOT,
    expiry: EXPIRY,
    medicine: { name_en: `${name} ${code}`, strength: `${productCount} mg`, pack_size: "20 tablets" },
  };
  await asked(node, "/v1/goods-in", { supplier: "Example Wholesale", lines: [line] }, node.demo.tokens.pharmacist);
  return { product: `3:${code}`, serial, pack: `]C0${code}${serial}` };
}

const byScanning = (field) => async (page, medicines) => {
  for (const medicine of medicines) {
    await check(page, medicine[field], "holder");
    await page.locator("#keep").click();
    await page.locator("#keep").waitFor({ state: "detached" });
  }
};

async function fromRecords(page, _, patient) {
  await page.goto(`${node.url}/my/#code=${await invited(node, patient)}`);
  await press(page, "#way-add", "add");
  await page.locator('button[type="submit"]').click();
  await page.locator("#open-list").waitFor();
}

const order = (body) => asked(node, "/v1/recalls", body, node.demo.tokens.regulator);

/** The kinds of recall, each named as the medicine that gets it, with the words that must show. */
const RECALLS = [
  ["Batchol", /recalled/i, (product) => order({ measure: "recall", product, lot: LOT, severity: 3, depth: 1 })],
  ["Productol", /^Recalled/, (product) => order({ measure: "recall", product })],
  ["Withdrawol", /^Withdrawn/, (product) => order({ measure: "withdraw", product })],
  ["Noticol", /^Recall|reported .*recall/, publishNotice],
];

async function publishNotice(product) {
  await asked(node, "/v1/recalls/notices", { product, lot: LOT, issuer: "Example Pharma" });
  while (JSON.stringify(await asked(node, "/v1/recalls/notices")).includes('"unpublished"')) await pause(100);
}

const withBuckets = (name) => registered(name, true);
const withoutBuckets = (name) => registered(name, false);

// The tones follow `RECALLS`. Amber means that the recall is only reported, or may concern another batch.
const WAYS = [
  { way: "a pack with buckets", make: withBuckets, save: byScanning("pack"), tones: "bad bad bad bad" },
  { way: "a pack without buckets", make: withoutBuckets, save: byScanning("pack"), tones: "bad bad bad warn" },
  { way: "a trace code", make: received, save: byScanning("pack"), tones: "bad bad bad warn" },
  { way: "a batch code", make: withoutBuckets, save: byScanning("batch"), tones: "bad bad bad warn" },
  { way: "a shop barcode", make: withoutBuckets, save: byScanning("barcode"), tones: "warn bad bad warn" },
  { way: "a pack from /my/", make: withBuckets, save: fromRecords, tones: "bad bad bad bad" },
  // The hospital that dispensed the pack already knows it.
  { way: "a trace code from /my/", make: received, save: fromRecords, tones: "bad bad bad bad", isNamed: true },
];

/** Opens the page in a new tab, and returns the tone and status of each medicine once the checks are done. */
async function statusesAtHome(visitor, name) {
  const page = await visitor.newPage();
  await page.goto(node.url);
  await page
    .locator("#saved-medicines li:not(.cannot-tell)")
    .nth(RECALLS.length - 1)
    .waitFor();
  const statuses = [];
  for (const [medicine] of RECALLS) {
    const row = page.locator("#saved-medicines li", { hasText: medicine });
    statuses.push({ tone: await row.getAttribute("class"), text: await row.locator(".status").innerText() });
  }
  for (const row of await page.locator("#saved-medicines li", { hasText: "recorded for batch" }).allInnerTexts())
    assert.match(row, /does not cover the single pack/);
  const news = await page.locator(".news").count();
  await picture(page, `reach-${name.replaceAll(/\W+/g, "-")}`);
  await page.close();
  return { statuses, news };
}

for (const { way, make, save, tones, isNamed = false } of WAYS) {
  test(`every kind of recall reaches ${way}`, OPTIONS, async (context) => {
    const patient = await newPatient(node, "Saver");
    const medicines = [];
    for (const [name] of RECALLS) medicines.push(await make(name));
    for (const { pack } of medicines)
      await asked(node, "/v1/dispensings", { code: pack, patient }, node.demo.tokens.nurse);
    const page = await visit(browser, node.url);
    const visitor = page.context();
    context.after(() => visitor.close());
    await save(page, medicines, patient);
    await page.close();

    const sent = [];
    visitor.on("request", (request) => sent.push(`${request.url()} ${request.postData()}`));
    const before = await statusesAtHome(visitor, `${way} before`);
    for (const { tone } of before.statuses)
      assert.equal(tone, tones.endsWith("bad") ? "ok" : "note", "only a proof of the pack itself is green");
    for (const [index, [, , issue]] of RECALLS.entries()) await issue(medicines[index].product);
    const { statuses, news } = await statusesAtHome(visitor, way);
    assert.equal(statuses.map(({ tone }) => tone).join(" "), tones);
    for (const [index, [, words]] of RECALLS.entries()) assert.match(statuses[index].text, words);
    assert.deepEqual([before.news, news], [0, RECALLS.length]);
    for (const { serial } of medicines) assert.equal(sent.join().includes(serial), isNamed);
  });
}

test(
  "offline, a verified recall shows for other packs of the batch, and for no other batch",
  OPTIONS,
  async (context) => {
    const gtin = await newMedicine(node);
    const [seen, unseen] = await newLot(node, gtin, "BAD", 2);
    const [other] = await newLot(node, gtin, "GOOD", 1);
    const page = await visit(browser, node.url);
    context.after(() => page.context().close());
    await check(page, seen, "buyer");
    await recall(node, gtin, "BAD");
    await check(page, `]d201${gtin}10BAD`, "holder");
    await page.context().setOffline(true);
    for (const scan of [seen, unseen]) {
      await type(page, scan);
      assert.match(
        await panelText(page),
        /^(Ibuprofen|Product code).*\s+Recalled\. Do not take this pack\.\s+It may cause death/,
      );
    }
    await type(page, other);
    assert.equal(await headline(page), "You are offline");
  },
);
