// Contracts' refusals at the scanner and in forms, and overriding them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent } from "../expect.js";
import { asked, checked, newMedicine } from "../staff.js";
import {
  eventually,
  inDays,
  memberOf,
  newBatch,
  overridesOf,
  publish,
  refuser,
  ship,
  statesOf,
  switchOn,
  variantOf,
} from "./contract_setup.js";
import { checkScreen, choose, click, fill, goTo, openConsole, row, scan, shows } from "./driver.js";
import { confirm } from "./people.js";
import { loseResponse, serialOf } from "./stock_setup.js";

let node, browser, maker, wholesaler, hospital, gtin;
withDemo(async (here) => {
  ({ node, browser } = here);
  [maker, wholesaler, hospital] = [6, 12, 19].map((member) => memberOf(node, member));
  gtin = await newMedicine(node, { token: maker.token, digits: "0950400007100" });
});

const REASON = "Reason for the override";
const greens = (page) => page.locator("main .ant-alert-success, main .status-success").count();
const open = (t, { token }, path) => openConsole(t, browser, node, token, { path });
const alertOf = ({ token }, id) =>
  eventually(async () =>
    (await asked(node, "/v1/alerts?cause=contract", undefined, token)).alerts.find(
      ({ details }) => details.contract === id,
    ),
  );

async function scanAll(page, codes) {
  for (const code of codes) await scan(page, code);
}

async function override(page, reason) {
  await click(page, "Override");
  await shows(page, "where all members can read it");
  if (reason) await fill(page, { [REASON]: reason });
  await confirm(page, "Override");
}

async function overrideInDialog(page, reason, button) {
  await page.getByRole("checkbox", { name: /^Override the contract/ }).check();
  await fill(page, { [REASON]: reason });
  await confirm(page, button);
}

test("goods-in shows the contract's sentence, and an override covers only that delivery", async (t) => {
  const id = await switchOn(t, hospital, "shelf-life");
  const [first, next] = await newBatch(maker, gtin, "SHORT1", 2, 40);
  await ship(maker, hospital, [first]);
  await ship(maker, hospital, [next]);
  const page = await open(t, hospital, "/receive");
  await scan(page, first);
  await row(page, "Refused by a contract")
    .getByText(/Batch SHORT1 of Ibuprofen 200 mg expires on .* At least 180 days/)
    .waitFor();
  assert.equal(await greens(page), 0);
  await checkScreen(page, "contract-goods-in", { widths: [1440, 390] });
  await click(page, "Receive");
  await shows(page, "Nothing goes into stock");
  await page.getByRole("checkbox", { name: "Override the contract and receive the refused item" }).check();
  await shows(page, "where all members can read it");
  await click(page, "Confirm receipt");
  await shows(page, "Give a reason for the override");
  await fill(page, { [REASON]: "急需 & no other batch" });
  await checkScreen(page, "contract-goods-in-override");
  await loseResponse(page, "**/v1/goods-in");
  await confirm(page, "Confirm receipt");
  await click(page, "Try again");
  await click(page, "Next delivery");

  await scan(page, next);
  await row(page, "Refused by a contract").waitFor();
  await click(page, "Receive");
  await confirm(page, "Finish without receiving");
  await shows(page, "Nothing was received");
  assert.deepEqual(await statesOf(hospital, [first, next]), ["active", "in-transit"]);
  assert.deepEqual(await overridesOf(hospital, id), ["急需 & no other batch"]);

  await goTo(page, "/audit");
  await row(page, "Contract override").getByText("急需 & no other batch").first().waitFor();
});

test("a second contract's refusal is shown before it is overridden", async (t) => {
  const ids = [
    await switchOn(t, hospital, "shelf-life", { min_days: 100 }),
    await switchOn(t, hospital, "shelf-life", { min_days: 200 }),
  ];
  const packs = await newBatch(maker, gtin, "SHORT2", 1, 40);
  await ship(maker, hospital, packs);
  const page = await open(t, hospital, "/receive");
  await scan(page, packs[0]);
  await row(page, "At least 100 days").waitFor();
  await click(page, "Receive");
  await overrideInDialog(page, "Urgent", "Confirm receipt");
  await shows(page, "At least 200 days");
  assert.deepEqual(await statesOf(hospital, packs), ["in-transit"]);
  await checkScreen(page, "contract-goods-in-second");
  await override(page);
  await page.getByText("Delivery received", { exact: true }).waitFor();
  for (const id of ids) assert.deepEqual(await overridesOf(hospital, id), ["Urgent"]);
});

test("a mismatched label is not hidden by a contract's refusal", async (t) => {
  await switchOn(t, hospital, "shelf-life");
  const packs = await newBatch(maker, gtin, "SHORT3", 1, 40);
  await ship(maker, hospital, packs);
  const page = await open(t, hospital, "/receive");
  await scan(page, packs[0].replace("SHORT3", "SHORT9"));
  await row(page, "Mismatched").waitFor();
  await click(page, "Receive");
  await shows(page, "Nothing goes into stock");
  await assertAbsent(page.getByRole("checkbox", { name: /^Override/ }));
});

test("outside goods without serials are refused, and received with a reason", async (t) => {
  const id = await switchOn(t, hospital, "shelf-life");
  const page = await open(t, hospital, "/receive");
  await scan(page, `]d201${checked("0690123457100")}17${inDays(40).replaceAll("-", "").slice(2)}10BAG1`);
  await click(page, "Enter details");
  await fill(page, { "English name": "Saline", "Pack size": "1", Quantity: 10 });
  await confirm(page, "Save");
  await row(page, "Refused by a contract").waitFor();
  await click(page, "Receive");
  await page.getByRole("checkbox", { name: /^Override the contract/ }).check();
  await shows(page, "it stays on this node, with an alert");
  await fill(page, { Supplier: "Lakeside Supplies" });
  await confirm(page, "Cancel");
  await click(page, "Receive");
  await page.getByRole("checkbox", { name: /^Override the contract/ }).check();
  assert.equal(await page.getByRole("dialog").getByLabel("Supplier").inputValue(), "Lakeside Supplies");
  await overrideInDialog(page, "Used this week", "Confirm receipt");
  await page.getByText("Delivery received", { exact: true }).waitFor();
  await page.locator(".ant-alert-warning").getByText("A contract was overridden for this delivery").waitFor();
  assert.deepEqual(await overridesOf(hospital, id), ["Used this week"]);
});

test("a contract's quarantine shows on the line, in the result, on the pack page and as an alert", async (t) => {
  const id = await switchOn(t, hospital, "shelf-life", { quarantine: true });
  const packs = await newBatch(maker, gtin, "SHORT4", 2, 40);
  for (const pack of packs) await ship(maker, hospital, [pack]);
  const page = await open(t, hospital, "/receive");
  await scan(page, packs[0]);
  await row(page, "Goes into quarantine")
    .getByText(/Batch SHORT4/)
    .waitFor();
  assert.equal(await greens(page), 0);
  await click(page, "Receive");
  await shows(page, "1 item goes into quarantine");
  await confirm(page, "Confirm receipt");
  await shows(page, "Delivery received, with packs in quarantine");
  assert.equal(await greens(page), 0);
  await checkScreen(page, "contract-quarantine");

  await goTo(page, `/scan/${encodeURIComponent(packs[1])}`);
  await click(page, "Receive");
  await confirm(page, "Receive");
  await shows(page, "A contract put packs into quarantine");
  assert.deepEqual(await statesOf(hospital, packs), ["quarantined", "quarantined"]);
  await alertOf(hospital, id);
  await click(page, "Show the alerts");
  await row(page, "Batch SHORT4").first().getByRole("link", { name: "Packs quarantined by a contract" }).click();
  await page.getByRole("link", { name: "Minimum shelf life" }).click();
  await row(page, "Quarantined").first().waitFor();
});

test("a wholesaler sees the refused packs before receiving, and overrides the contract", async (t) => {
  const id = await switchOn(t, wholesaler, "shelf-life");
  const packs = [...(await newBatch(maker, gtin, "LONG5", 1)), ...(await newBatch(maker, gtin, "SHORT5", 2, 40))];
  await ship(maker, wholesaler, packs);
  const page = await open(t, wholesaler, "/receive");
  await scanAll(page, packs);
  await shows(page, "3 of 3 packs scanned");
  await shows(page, "2 to set aside");
  await assertAbsent(page.locator("main .ant-alert-success"));
  await click(page, "Receive");
  await overrideInDialog(page, "Sold on today", "Confirm receipt");
  await shows(page, "A contract was overridden for this delivery");
  assert.equal(await greens(page), 0);
  await page.getByText("Delivery received", { exact: true }).waitFor();
  assert.deepEqual(await statesOf(wholesaler, packs), ["active", "active", "active"]);
  assert.deepEqual(await overridesOf(wholesaler, id), ["Sold on today"]);
  const { steps } = await wholesaler.call("/v1/orders");
  assert.equal(steps.filter(({ step, follows }) => step === "delivery" && follows === steps[0].follows).length, 1);
});

test("an override at shipping leaves out later scans, and the regulator reads its reason", async (t) => {
  const id = await switchOn(t, maker, "controlled-limit", { products: [gtin], max_packs: 1 });
  const [later, ...packs] = await newBatch(maker, gtin, "LIMIT", 3);
  const page = await open(t, maker, "/ship");
  await scanAll(page, packs);
  await shows(page, "2 scanned");
  await click(page, "Ship");
  await choose(page, "Recipient", "White Stone Hospital", "White Stone");
  await confirm(page, "Ship");
  await shows(page, "2 more exceed the limit of 1");
  await scan(page, later);
  await shows(page, "3 scanned");
  await checkScreen(page, "contract-shipping");
  await override(page, "Palliative ward");
  await shows(page, "Shipment · 2 done");
  await page.locator(".scan-list").getByText(serialOf(later)).first().waitFor();
  assert.deepEqual(await statesOf(maker, [later, ...packs]), ["active", "in-transit", "in-transit"]);
  await click(page, "Ship");
  await choose(page, "Recipient", "White Stone Hospital", "White Stone");
  await confirm(page, "Ship");
  await shows(page, "1 more exceed the limit of 1");
  assert.deepEqual(await overridesOf(maker, id), ["Palliative ward"]);

  const regulator = { token: node.demo.tokens.regulator };
  const alert = await alertOf(regulator, id);
  const review = await open(t, regulator, `/alerts/${alert.id}`);
  for (const text of [
    "A contract was overridden",
    "2 more exceed the limit of 1",
    "Central Pharmaceuticals",
    "Palliative ward",
  ])
    await shows(review, text);
  await checkScreen(review, "contract-alert");
});

test("a refused despatch advice is sent with a reason, and the goods are not shipped again", async (t) => {
  const id = await switchOn(t, maker, await publish(node, maker, refuser("papers", ["despatch-advice"])));
  const page = await open(t, maker, "/ship");
  await scanAll(page, await newBatch(maker, gtin, "ADVICE", 1));
  await shows(page, "1 scanned");
  await click(page, "Ship");
  await choose(page, "Recipient", "White Stone Hospital", "White Stone");
  await confirm(page, "Ship");
  await shows(page, "papers says no.");
  await override(page, "Goods have left");
  await page.getByText("papers says no.").waitFor({ state: "hidden" });
  await shows(page, "Shipment · 1 done");
  assert.deepEqual(await overridesOf(maker, id), ["Goods have left"]);
});

test("an order's override lapses when the order changes, and so does a dialog's", async (t) => {
  const id = await switchOn(t, hospital, await publish(node, hospital, refuser("budget", ["order", "discrepancy"])));
  const page = await open(t, hospital, `/orders/new?product=1:${gtin}`);
  await choose(page, "Supplier", "Central Pharmaceuticals", "Central Ph");
  await fill(page, { Packs: 5 });
  await click(page, "Place order");
  await shows(page, "budget says no.");
  await fill(page, { Packs: 500 });
  await page.getByRole("button", { name: "Override" }).waitFor({ state: "hidden" });
  await click(page, "Place order");
  await override(page, "Approved by finance");
  await click(page, "Cancel order");
  await fill(page, { Reason: "Too many" });
  await click(page, "Cancel order");
  await page.getByRole("checkbox", { name: /^Override the contract/ }).check();
  await checkScreen(page, "contract-dialog");
  await fill(page, { Reason: "Far too many" });
  await page.getByText("budget says no.").waitFor({ state: "hidden" });
  await click(page, "Cancel order");
  await shows(page, "budget says no.");
  assert.equal(await page.getByRole("checkbox", { name: /^Override the contract/ }).isChecked(), false);
  await overrideInDialog(page, "Typing error", "Cancel order");
  assert.deepEqual(await overridesOf(hospital, id), ["Approved by finance", "Typing error"]);
});

test("a refused batch is released or imported with a reason", async (t) => {
  const code = await publish(
    node,
    maker,
    variantOf("shelf-life", { name: "fresh-batches", ledger: { triggers: ["lot-release"] } }),
  );
  const id = await switchOn(t, maker, code);
  const page = await open(t, maker, "/production");
  await click(page, "Release a batch");
  await choose(page, "Medicine", gtin, gtin);
  await fill(page, { Batch: "OLD1", "Expiry date": inDays(40) });
  await click(page, "Save");
  await shows(page, "Batch OLD1 of Ibuprofen");
  await overrideInDialog(page, "Stability study", "Save");

  await goTo(page, "/import");
  const list = `GTIN,Lot,Expiry,Serial\n${gtin},OLD2,${inDays(40)},K7Q2M9X4T1B8W5R3\n`;
  await page
    .locator('input[type="file"]')
    .setInputFiles({ name: "packs.csv", mimeType: "text/csv", buffer: Buffer.from(list) });
  await click(page, "Import");
  await shows(page, "Batch OLD2 of Ibuprofen");
  assert.equal(await greens(page), 0);
  await override(page, "Opening stock");
  await shows(page, "Batches: 1 · Packs with a serial number: 1");
  assert.deepEqual(await overridesOf(maker, id), ["Stability study", "Opening stock"]);
});
