// Receiving members' shipments, with a wholesaler who sends too little, too much and the wrong thing.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, newMedicine } from "../staff.js";
import { HOSPITAL, packed, send, supplierOf, supplies } from "../supplier.js";
import { checkScreen, click, fill, goTo, openConsole, row, scan, shows } from "./driver.js";
import { loseResponse } from "./stock_setup.js";

let node, browser, supplier, packs;
withDemo(async (here) => {
  ({ node, browser } = here);
  supplier = supplierOf(node);
  packs = await supplies(node, supplier, 20);
});

const WIDTHS = { widths: [1440, 1024, 390] };
const serialOf = (code) => /21(\w{20})\u001d/.exec(code)[1];
const get = (path) => asked(node, path, undefined, node.demo.tokens["goods-in"]);
const stepsAfter = async (advice) => (await get("/v1/orders")).steps.filter(({ follows }) => follows === advice);
const statesOf = async (codes) =>
  (await asked(node, "/v1/packs/verify?purpose=receiver&lookup=true", codes)).verdicts.map(
    ({ axes }) => axes.states.effective,
  );

async function scanAll(page, codes) {
  for (const code of codes) await scan(page, code);
}

/** Orders a product from the wholesaler, who ships `items` for it whether or not they fit. Returns the advice's ID. */
async function orderAndShip(number, product, quantity, items) {
  const order = await asked(
    node,
    "/v1/purchase-orders",
    { number, supplier: { member: 7 }, lines: [{ product, quantity }] },
    node.demo.tokens.pharmacist,
  );
  const { trade } = await asked(
    node,
    "/v1/orders",
    { step: "despatch-advice", counterparty: HOSPITAL, follows: order.id, document: {} },
    supplier,
  );
  await asked(node, `/v1/packs/ship?consignee=${HOSPITAL}&trade=${trade}&override=substitute`, items, supplier);
  return trade;
}

test("goods-in receives a case and a loose pack against their order, starting from the dashboard", async (t) => {
  const [loose, ...inside] = packs.splice(0, 4);
  const label = await packed(node, supplier, inside);
  const advice = await orderAndShip("PO-CASE", loose.slice(5, 19), 4, [label, loose]);
  const page = await openConsole(t, browser, node, "goods-in");
  await page.getByRole("link", { name: /^Receive 4 packs from/ }).click();
  await shows(page, "Order PO-CASE");
  await checkScreen(page, "receive-start", WIDTHS);
  await scanAll(page, [loose, inside[0], loose]);
  await shows(page, "Already in the list");
  await row(page, "Scan its case").waitFor();
  assert.ok(await page.getByRole("button", { name: "Receive", exact: true }).isDisabled());
  await scanAll(page, [label, "]C1MONDAY-MENU"]);
  await shows(page, "This is not the code of a pack or case");
  await shows(page, "Everything that was sent is here");
  await row(page, "In a scanned case").waitFor();
  await row(page, "4 / 4").waitFor();
  await click(page, "Receive");
  await shows(page, "Into stock: 1 case + 1 pack");
  await fill(page, { "Delivery note": "DN-1" });
  await page.getByRole("button", { name: "Confirm receipt" }).dblclick();
  await page.getByText("Delivery received", { exact: true }).waitFor();
  await click(page, "Next delivery");
  assert.deepEqual(await statesOf([label, loose]), ["active", "active"]);
  assert.equal((await get("/v1/purchase-orders/PO-CASE")).status, "delivered");
  assert.deepEqual(
    (await stepsAfter(advice)).map(({ step }) => step),
    ["delivery"],
  );
  await click(page, "Goods receipts");
  await row(page, "DN-1").getByRole("button", { name: "Expand row" }).click();
  await row(page, "SEA8").waitFor();
  await checkScreen(page, "receipts");
});

test("missing, mismatched and suspect packs are set aside, and the sender is told", async (t) => {
  const [good, wrong, foreign, ...inside] = packs.splice(0, 6);
  const advice = await send(node, supplier, [await packed(node, supplier, inside), good, wrong]);
  const page = await openConsole(t, browser, node, "goods-in", { path: "/receive" });
  await scanAll(page, [good, wrong.replace("SEA8", "SEA9"), foreign]);
  await row(page, serialOf(foreign)).getByText("Suspect").waitFor();
  await expect(row(page, serialOf(wrong))).toHaveText(/Mismatched.*SEA9.*SEA8/s, { useInnerText: true });
  await shows(page, "2 of 5 packs scanned");
  await shows(page, "Missing: 3");
  await checkScreen(page, "receive-differs", WIDTHS);
  await click(page, "Receive");
  await shows(page, "2 items are not received");
  await click(page, "Confirm receipt");
  await shows(page, "Delivery received with differences");
  await click(page, "Next delivery");
  await shows(page, "Leave this delivery unfinished?");
  await click(page, "Cancel");
  await checkScreen(page, "receive-outcome", WIDTHS);
  await click(page, "Quarantine mismatched packs");
  await shows(page, "Quarantine · 1 done");
  await click(page, "Report discrepancy");
  await click(page, "Send report");
  await shows(page, "The discrepancy was reported to the supplier");
  const [report, delivery] = await stepsAfter(advice);
  const { missing, over, misaligned } = report.documents[0].document;
  assert.deepEqual(
    [delivery.step, report.step, missing.length, over[0].serial, misaligned[0].serial],
    ["delivery", "discrepancy", 3, serialOf(foreign), serialOf(wrong)],
  );
  assert.deepEqual(await statesOf([good, wrong]), ["active", "quarantined"]);
  assert.match(JSON.stringify(await asked(node, "/v1/alerts")), new RegExp(serialOf(foreign)));

  const seller = await openConsole(t, browser, node, supplier);
  await seller
    .getByRole("link", { name: /reported a discrepancy/ })
    .first()
    .click();
  await shows(seller, "Missing: 3");
  await checkScreen(seller, "shipment");
});

test("another medicine than was ordered is never green, and is received only with a reason", async (t) => {
  const wrong = packs.splice(0, 2);
  await orderAndShip("PO-OTHER", await newMedicine(node), 50, wrong);
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/receive" });
  await scanAll(page, wrong);
  await row(page, "This product was not ordered").nth(1).waitFor();
  await assertAbsent(page.locator("main .ant-alert-success, main .status-success"));
  await click(page, "Receive");
  await shows(page, "Nothing goes into stock");
  await page.getByLabel("Also receive the goods that differ from the order").check();
  await click(page, "Confirm receipt");
  await shows(page, "Give a reason");
  await fill(page, { Reason: "Agreed substitute" });
  await click(page, "Confirm receipt");
  await shows(page, "Delivery received");
  assert.deepEqual(await statesOf(wrong), ["active", "active"]);
  assert.ok((await get("/v1/purchase-orders/PO-OTHER")).overrides.some(({ reason }) => reason === "Agreed substitute"));
});

test("lost responses, another page and a reload lose no scan and repeat nothing", async (t) => {
  const sent = packs.splice(0, 2);
  const advices = [await send(node, supplier, [sent[0]]), await send(node, supplier, [sent[1]])];
  const before = (await get("/v1/goods-in")).receipts.length;
  const page = await openConsole(t, browser, node, "goods-in", { path: "/receive" });
  page.on("dialog", (dialog) => dialog.accept());
  await scan(page, sent[0]);
  await shows(page, "OK to receive");
  await page.context().setOffline(true);
  await scan(page, sent[1]);
  await shows(page, "The node did not answer");
  await shows(page, "2 scanned");
  await page.context().setOffline(false);
  await goTo(page, "/orders");
  await shows(page, "A delivery with 2 scans is not finished");
  await click(page, "Continue");
  await loseResponse(page, "**/v1/goods-in");
  await click(page, "Receive");
  await fill(page, { Supplier: "Example Wholesale" });
  await click(page, "Confirm receipt");
  await shows(page, "The receipt is not confirmed yet");
  for (const advice of advices) assert.equal((await stepsAfter(advice)).length, 1, "the node has told the supplier");
  await page.reload();
  await shows(page, "The receipt is not confirmed yet");
  await click(page, "Try again");
  await click(page, "Next delivery");
  await shows(page, "Deliveries on their way");
  assert.equal((await get("/v1/goods-in")).receipts.length, before + 1);
  for (const advice of advices)
    assert.deepEqual(
      (await stepsAfter(advice)).map(({ step }) => step),
      ["delivery"],
    );
});
