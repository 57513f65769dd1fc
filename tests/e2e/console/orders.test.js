// Orders between a hospital and a wholesaler: placing, confirming, picking, shipping and cancelling.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, newMedicine, newPacks } from "../staff.js";
import { HOSPITAL, supplierOf, supplies } from "../supplier.js";
import {
  checkScreen,
  choose,
  click,
  fill,
  goTo,
  loaded,
  openConsole,
  openMenu,
  row,
  scan,
  shows,
  staffToken,
} from "./driver.js";

let node, browser, supplier, packs, product, members;
withDemo(async (here) => {
  ({ node, browser } = here);
  supplier = supplierOf(node);
  packs = await supplies(node, supplier, 6);
  product = packs[0].slice(5, 19);
  ({ members } = await asked(node, "/v1/members"));
});

const nameOf = (number) => members.find(({ member }) => member === number).name_en;
const get = (path) => asked(node, path, undefined, node.demo.tokens.pharmacist);
const place = (number, quantity) =>
  asked(
    node,
    "/v1/purchase-orders",
    { number, supplier: { member: 7 }, lines: [{ product, quantity }] },
    node.demo.tokens.pharmacist,
  );

/** Lets the node handle the first POST to each matching address, and drops its response. */
async function loseFirstResponse(page, pattern) {
  const lost = new Set();
  await page.route(pattern, async (route) => {
    const { pathname } = new URL(route.request().url());
    if (route.request().method() !== "POST" || lost.has(pathname)) return route.continue();
    lost.add(pathname);
    await route.fetch();
    return route.abort();
  });
}

test("a pharmacist places an order with two lines once, despite a lost response, and cancels it", async (t) => {
  const other = await newMedicine(node, { digits: "0950400009000" });
  const page = await openConsole(t, browser, node, "pharmacist", { path: `/orders/new?product=1:${product}` });
  await fill(page, { Packs: "2.5", "Price per pack": "12.50" });
  await click(page, "Place order");
  await shows(page, "Enter a whole number of packs");
  await shows(page, "Name the supplier");
  await choose(page, "Supplier", nameOf(7), nameOf(7));
  await fill(page, { Packs: 1200, "Order number": "PO-TWO" });
  await click(page, "Add a line");
  await choose(page, "Medicine", other, other);
  await fill(page, { Packs: 10, "Price per pack": "3" });
  await goTo(page, "/orders");
  await click(page, "New order");
  await expect(page.getByLabel("Packs").first()).toHaveValue("1200");
  await checkScreen(page, "order-new");
  await loseFirstResponse(page, /purchase-orders$/);
  await click(page, "Place order");
  await shows(page, "The node did not answer");
  await click(page, "Place order");
  await shows(page, "15030.00 CNY");
  for (const money of ["12.50", "15000.00", "3.00", "30.00"])
    await page.getByRole("cell", { name: money, exact: true }).waitFor();
  const { orders } = await get(`/v1/purchase-orders?product=${product}`);
  assert.deepEqual(
    orders.map(({ number, lines }) => [number, lines.map(({ ordered }) => ordered)]),
    [["PO-TWO", [1200, 10]]],
  );
  await click(page, "Cancel order");
  await fill(page, { Reason: "Ordered twice" });
  await click(page, "Cancel order");
  await shows(page, /^Cancelled by/);
  assert.equal((await get("/v1/purchase-orders/PO-TWO")).cancellation.reason, "Ordered twice");
  await openMenu(page, "Orders");
  await row(page, "PO-TWO").getByText("Cancelled").waitFor();
  await checkScreen(page, "orders");
});

test("a wholesaler confirms an order, picks against it, ships once despite lost responses, and cancels the shipment", async (t) => {
  const [first, second, third] = packs.splice(0, 3);
  const [foreign] = await newPacks(node, 1);
  const { id } = await place("PO-PICK", 2);
  const page = await openConsole(t, browser, node, supplier);
  await shows(page, "Orders to confirm");
  await checkScreen(page, "dashboard-wholesaler");
  await page.locator(`a[href$="${id}"]`, { hasText: "Confirm the order" }).click();
  await click(page, "Confirm order");
  await expect(page.getByRole("dialog").getByLabel("Ibuprofen 200 mg")).toHaveValue("2");
  await click(page, "Confirm order");
  await shows(page, "Ibuprofen 200 mg: 2 packs");
  await assertAbsent(page.getByRole("button", { name: "Confirm order" }));
  await click(page, "Pick and ship");
  await shows(page, "2 left to pick");
  for (const code of [first, foreign, second, third]) await scan(page, code);
  await shows(page, "1 too many");
  await shows(page, "Not ordered");
  await checkScreen(page, "picking");
  await loseFirstResponse(page, /v1\/(packs\/ship\?|orders$)/);
  await click(page, "Ship");
  await shows(page, "Ship 4 items?");
  await click(page, "Ship");
  await click(page, "Try again");
  await shows(page, "2 scanned");
  await click(page, "Try again");
  await shows(page, "2 done · 2 refused");
  await shows(page, "More than was ordered");
  await checkScreen(page, "shipped");
  const advices = (await get("/v1/orders?awaited=true")).steps.filter(({ follows }) => follows === id);
  const report = await asked(
    node,
    `/v1/deliveries/check?advice=${advices[0].trade}`,
    [first, second],
    node.demo.tokens["goods-in"],
  );
  assert.deepEqual([advices.length, report.advised, report.arrived, report.order.comparison], [1, 2, 2, "matches"]);

  await click(page, "View the shipment");
  await page.getByRole("button", { name: "Discard and leave" }).click();
  await shows(page, "2 packs or cases");
  await checkScreen(page, "order");
  await click(page, "Cancel shipment");
  await shows(page, "All 2 shipped items return to your stock");
  await click(page, "Cancel shipment");
  await shows(page, "2 done");
  await click(page, "Done");
  await shows(page, "Shipment cancelled");
  assert.equal((await get("/v1/purchase-orders/PO-PICK")).lines[0].in_transit, 0);
  const buyer = await openConsole(t, browser, node, "goods-in");
  await shows(buyer, "cancelled a shipment");
  await openMenu(buyer, "Receiving");
  await buyer.locator("table").getByText("Despatched").waitFor();
  await loaded(buyer);
  await assertAbsent(row(buyer, "PO-PICK"));
});

test("a manufacturer ships without an order, and the wholesaler receives", async (t) => {
  const maker = members.find(({ member, roles }) => member !== HOSPITAL && roles.includes("manufacturer")).member;
  const token = staffToken(node, { member: maker, roles: ["goods-in", "qa"] });
  const [made, unshipped] = await newPacks(node, 2, { token, digits: "0950400008000" });
  const page = await openConsole(t, browser, node, token);
  await expect(page.getByRole("link", { name: "Batches released" })).toHaveText(/[1-9]/, { useInnerText: true });
  await openMenu(page, "Shipping");
  await shows(page, "shipped without an order");
  await scan(page, made);
  await shows(page, "No problem found");
  await click(page, "Ship");
  await choose(page, "Recipient", nameOf(7), nameOf(7));
  await click(page, "Ship");
  await shows(page, "1 done");
  await click(page, "Earlier shipments");
  await row(page, "Despatched").first().waitFor();
  await checkScreen(page, "shipments");

  const wholesaler = await openConsole(t, browser, node, supplier, { path: "/receive" });
  for (const code of [made, unshipped]) await scan(wholesaler, code);
  await row(wholesaler, "Suspect").waitFor();
  await click(wholesaler, "Receive");
  await click(wholesaler, "Confirm receipt");
  await shows(wholesaler, "Set aside: 1");
  const {
    verdicts: [{ axes }],
  } = await asked(node, "/v1/packs/verify?purpose=holder", [made], supplier);
  assert.equal(axes.states.effective, "active");
});

test("an auditor reads orders and is offered no action, and a failed list is not an empty one", async (t) => {
  await place("PO-READ", 1);
  const page = await openConsole(t, browser, node, "auditor", { path: "/orders/PO-READ" });
  await shows(page, "Order placed");
  await loaded(page);
  assert.deepEqual(await page.locator("main .ant-btn").allInnerTexts(), ["Print"]);
  await page.route(/purchase-orders/, (route) => route.abort());
  await openMenu(page, "Orders");
  await shows(page, "The node did not answer");
  await assertAbsent(page.getByText("No orders"));
});

test("an order that the node finds overdue says so", async (t) => {
  await place("PO-LATE", 1);
  const page = await openConsole(t, browser, node, "pharmacist");
  await page.route("**/v1/purchase-orders/PO-LATE", async (route) =>
    route.fulfill({ json: { ...(await (await route.fetch()).json()), is_overdue: true } }),
  );
  await goTo(page, "/orders/PO-LATE");
  await page.locator(".status-error", { hasText: "Overdue" }).waitFor();
  await loaded(page);
  await assertAbsent(page.getByText("Send it yourself"));
});
