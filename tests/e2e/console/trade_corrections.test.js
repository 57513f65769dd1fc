// Corrections of counted trade between two members, and of a pack size.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, checked } from "../staff.js";
import { supplierOf } from "../supplier.js";
import { checkScreen, choose, click, fill, goTo, openConsole, row, scan, shows } from "./driver.js";
import { gs1 } from "./hospital_setup.js";
import { confirm } from "./people.js";

let node, browser, seller, buyer;
withDemo(async (here) => {
  ({ node, browser } = here);
  seller = supplierOf(node);
  buyer = node.demo.tokens.pharmacist;
});

/** Orders and ships ten counted packs at 8, and books their receipt under `receivedLot`. */
async function deliver(number, digits, receivedLot, size = "1 bag") {
  const product = checked(digits);
  const goods = (lot) => ({ order: number, lines: [{ code: gs1(product, lot), quantity: 10 }] });
  const medicine = { name_en: `Medicine ${number}`, pack_size: size };
  await asked(node, "/v1/goods-in", { lines: [{ ...goods("A1").lines[0], medicine }] }, seller);
  const lines = [{ product, quantity: 10, price: "8" }];
  await asked(node, "/v1/purchase-orders", { number, supplier: { member: 7 }, currency: "CNY", lines }, buyer);
  await asked(node, "/v1/stock/ship", goods("A1"), seller);
  await asked(node, "/v1/goods-in", { ...goods(receivedLot), confirmed: true }, buyer);
  return goods(receivedLot).lines[0];
}

test("a seller credits the packs and tablets that came back", async (t) => {
  const line = await deliver("PO-CREDIT", "0690123400041", "A1", "10 tablets");
  await asked(node, "/v1/orders/PO-CREDIT/invoices", { number: "I-1" }, seller);
  const lines = [{ ...line, quantity: 2, loose_units: 6 }];
  await asked(node, "/v1/stock/return", { order: "PO-CREDIT", lines }, buyer);
  const page = await openConsole(t, browser, node, seller, { path: "/orders/PO-CREDIT" });
  await row(page, /A1.*3 \(one opened.*6/).waitFor();
  await checkScreen(page, "opened-return");
  await assertAbsent(page.getByRole("button", { name: "Credit the returns" }));
  await row(page, "A1").getByRole("button", { name: "Take back" }).click();
  await page.getByRole("dialog").getByRole("spinbutton").first().fill("2");
  await page.getByRole("dialog").getByRole("spinbutton").last().fill("6");
  await click(page, "Save");
  await click(page, "Credit the returns");
  await expect(page.getByRole("dialog")).toContainText(
    "less the units that did not come back: 4 (10 per pack) · −3.20",
  );
  await checkScreen(page, "credit-note-due");
  await fill(page, { "Invoice number": "C-1" });
  await click(page, "Send credit note");
  await row(page, /C-1.*−20\.80 CNY/).waitFor();
  await page.getByRole("button", { name: "Credit the returns" }).waitFor({ state: "hidden" });

  await click(page, "Enter credit note");
  await page.getByRole("dialog").getByRole("spinbutton").fill("1");
  await fill(page, { "Invoice number": "C-2" });
  await click(page, "Send credit note");
  await row(page, /C-2.*−8\.00 CNY/).waitFor();
  await checkScreen(page, "credit-note");
});

test("the regulator counts goods once on their way back, and sees the surplus that has left the network", async (t) => {
  const line = await deliver("PO-RECALL", "0690123400044", "A1");
  const packs = (quantity) => ({ order: "PO-RECALL", lines: [{ ...line, quantity }] });
  const product = checked("0690123400044");
  await asked(node, "/v1/stock/return", packs(10), buyer);
  await asked(node, "/v1/stock/customer-return", packs(10), seller);
  await asked(node, "/v1/stock/return", { supplier: "Outside", lines: packs(1).lines }, seller);
  await asked(node, "/v1/recalls", { product, lot: "A1", measure: "recall" }, node.demo.tokens.regulator);
  await asked(node, "/v1/stock/return", { supplier: "Outside", lines: packs(9).lines }, seller);
  const page = await openConsole(t, browser, node, "regulator", { path: `/recalls/1%3A${product}/A1` });
  await shows(page, "Packs outside the network: 1.");
  await shows(page, "9 of 10");
});

test("a buyer who has booked another batch than was shipped gets a task", async (t) => {
  await deliver("PO-DISPUTE", "0690123400042", "B2");
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/stock?tab=tasks" });
  await shows(page, "The other party of order PO-DISPUTE has another batch number");
  await checkScreen(page, "batch-disputed");
  const product = checked("0690123400042");
  await asked(node, "/v1/recalls", { product, lot: "A1", measure: "recall" }, node.demo.tokens.regulator);
  const regulator = await openConsole(t, browser, node, "regulator", { path: `/recalls/1%3A${product}/A1` });
  await shows(regulator, "Stock under batch B2 may be these goods");
  await checkScreen(regulator, "recall-disputed");
});

test("seller and buyer are told of the open order that a shipment has missed", async (t) => {
  const product = checked("0690123400045");
  const code = gs1(product, "S1", "BOX1");
  await asked(node, "/v1/goods-in", { lines: [{ code, medicine: { name_en: "Shipol", pack_size: "1 bag" } }] }, seller);
  const order = { number: "PO-MISSED", supplier: { member: 7 }, lines: [{ product, quantity: 1 }] };
  await asked(node, "/v1/purchase-orders", order, buyer);
  const page = await openConsole(t, browser, node, seller, { path: "/ship" });
  await scan(page, code);
  await shows(page, "1 scanned");
  await click(page, "Ship");
  await choose(page, "Recipient", "North Shore Hospital", "North Shore Hospital");
  await confirm(page, "Ship");
  await shows(page, "The recipient has an open order");
  await shows(page, "Shipment · 1 done");
  await checkScreen(page, "shipped-without-order");
  const receiving = await openConsole(t, browser, node, "pharmacist", { path: "/receive" });
  await scan(receiving, code);
  await shows(receiving, "PO-MISSED");
  await checkScreen(receiving, "received-without-order");
  await click(receiving, "Use this order");
  await receiving.getByRole("button", { name: "Use this order" }).waitFor({ state: "hidden" });
  await click(receiving, "Receive");
  await click(receiving, "Confirm receipt");
  await shows(receiving, "Delivery received");
  for (const party of [seller, buyer]) {
    assert.equal((await asked(node, "/v1/purchase-orders/PO-MISSED", undefined, party)).status, "delivered");
  }
});

test("a return without its order warns, and is a task once the seller has taken it back", async (t) => {
  const line = await deliver("PO-TWICE", "0690123400046", "A1");
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/stock/return" });
  await choose(page, "Add a batch", "Medicine PO-TWICE", "Medicine PO-TWICE");
  await click(page, "Choose the supplier");
  await page.getByText("Not on the ledger", { exact: true }).click();
  await fill(page, { "Supplier's name": "Another spelling" });
  await choose(page, "Reason", "Wrong goods");
  await click(page, "Return");
  await shows(page, "does not learn of a return without an order");
  const taken = { order: "PO-TWICE", confirmed: true, lines: [{ ...line, quantity: 1 }] };
  await asked(node, "/v1/stock/customer-return", taken, seller);
  const tasks = await openConsole(t, browser, node, "pharmacist", { path: "/stock?tab=tasks" });
  await shows(tasks, "The seller of order PO-TWICE has taken back packs");
  await checkScreen(tasks, "counted-twice");
});

test("an invoice starts from the shipment if the buyer has received more", async (t) => {
  const line = { ...(await deliver("PO-MORE", "0690123400047", "A1")), quantity: 3 };
  const more = { order: "PO-MORE", confirmed: true, override_reason: "Typo", lines: [line] };
  await asked(node, "/v1/goods-in", more, buyer);
  const page = await openConsole(t, browser, node, seller, { path: "/orders/PO-MORE" });
  await shows(page, "the seller has not shipped: 3");
  await click(page, "Enter invoice");
  await shows(page, "Shipped: 10 · Already billed: 0");
  assert.equal(await page.getByRole("dialog").getByRole("spinbutton").inputValue(), "10");
  await checkScreen(page, "unshipped-receipt");
});

test("an invoice says why it cannot be entered while the shipments do not load", async (t) => {
  await deliver("PO-UNLOADED", "0690123400071", "A1");
  const page = await openConsole(t, browser, node, seller);
  await page.route("**/v1/stock/shipments?order=*", (route) => route.abort());
  await goTo(page, "/orders/PO-UNLOADED");
  await click(page, "Enter invoice");
  const card = page.locator(".ant-card", { has: page.getByRole("heading", { name: "Invoices" }) });
  await card.getByText("The node did not answer").waitFor();
  await page.unrouteAll();
  await card.getByRole("button", { name: "Try again" }).click();
  await shows(page, "Shipped: 10 · Already billed: 0");
});

test("a pharmacist converts scanned boxes to their corrected pack size", async (t) => {
  const product = checked("0690123400043");
  const medicine = { name_en: "Sizol", pack_size: "10 tablets" };
  await asked(node, "/v1/goods-in", { lines: [{ code: gs1(product, "S1", "BOX1"), medicine }] }, buyer);
  const { info } = await asked(node, `/v1/medicines/details?product=${product}`, undefined, buyer);
  await asked(node, "/v1/medicines/change", { ...info, product, pack_size: "20 tablets" }, node.demo.tokens.qa);
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/stock?tab=tasks" });
  await row(page, "Sizol").getByRole("button", { name: "Convert" }).click();
  await fill(page, { Reason: "Typo" });
  await click(page, "Confirm");
  await row(page, "Sizol").waitFor({ state: "hidden" });
  const { lines } = await asked(node, `/v1/stock/lines?product=${product}`, undefined, buyer);
  assert.deepEqual(
    lines.map((line) => line.on_hand.value),
    [20],
  );
});

test("a return that repeats one of a moment ago warns", async (t) => {
  const line = await deliver("PO-AGAIN", "0690123400049", "A1");
  const first = { supplier: "North", reason: "Wrong goods", lines: [{ ...line, quantity: 1 }] };
  await asked(node, "/v1/stock/return", first, buyer);
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/stock/return" });
  await choose(page, "Add a batch", "Medicine PO-AGAIN", "Medicine PO-AGAIN");
  await click(page, "Choose the supplier");
  await page.getByText("Not on the ledger", { exact: true }).click();
  await fill(page, { "Supplier's name": "North" });
  await choose(page, "Reason", "Wrong goods");
  await click(page, "Return");
  await shows(page, "The same goods were booked a few minutes ago");
});
