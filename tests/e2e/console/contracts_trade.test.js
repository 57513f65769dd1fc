// Node contracts in the console: proposed orders, invoices and the three-way match.

import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { newMedicine } from "../staff.js";
import { eventually, memberOf, newBatch, ship, switchOn } from "./contract_setup.js";
import { checkScreen, choose, click, fill, goTo, loaded, openConsole, row, shows, staffToken } from "./driver.js";
import { confirm } from "./people.js";

let node, browser, maker, hospital;
withDemo((here) => {
  ({ node, browser } = here);
  [maker, hospital] = [6, 19].map((member) => memberOf(node, member));
});

const open = (t, { token }, path) => openConsole(t, browser, node, token, { path });
const proposalsOf = async ({ call }, id) =>
  (await call("/v1/contract-proposals")).proposals.filter(({ contract }) => contract === id);

test("automatic reorder asks first, and a pharmacist accepts one proposal and declines another", async (t) => {
  for (const [digits, level] of [
    ["0950400007300", 11],
    ["0950400007301", 17],
  ]) {
    await hospital.call("/v1/stock/levels", {
      product: await newMedicine(node, { token: maker.token, digits }),
      level,
    });
  }
  const admin = await open(t, hospital, "/contracts");
  await admin.getByRole("group", { name: "Automatic reorder" }).getByRole("link", { name: "Set up" }).click();
  await choose(admin, "Supplier for medicines that were never ordered", "Central Pharmaceuticals", "Central Ph");
  await expect(admin.getByRole("radio", { name: "Ask a person first" })).toBeChecked();
  await checkScreen(admin, "contract-node-form");
  await click(admin, "Switch on");
  await shows(admin, "Asks a person first");
  const id = new URL(admin.url()).hash.split("/").at(-1);
  await eventually(async () => (await proposalsOf(hospital, id)).length >= 2);

  const auditor = await open(
    t,
    { token: staffToken(node, { member: hospital.member, roles: ["auditor"] }) },
    "/contracts",
  );
  await row(auditor, "Order 22 packs").getByText("Waits for a pharmacist or goods-in staff").waitFor();
  const page = await open(t, { token: staffToken(node, { member: hospital.member, roles: ["pharmacist"] }) }, "/");
  await page.getByRole("link", { name: /^Decide \d+ proposals of “Automatic reorder”/ }).click();
  await row(page, "Order 22 packs").waitFor();
  await checkScreen(page, "contract-proposals", { widths: [1440, 390] });
  await row(page, "Order 22 packs").getByRole("button", { name: "Accept" }).click();
  await shows(page, "Supplier: Central Pharmaceuticals");
  await checkScreen(page, "contract-accept");
  await confirm(page, "Place order");
  await row(page, "Order 22 packs").waitFor({ state: "hidden" });
  await row(page, "Order 34 packs").getByRole("button", { name: "Decline" }).click();
  await fill(page, { "Reason (optional)": "No longer stocked" });
  await confirm(page, "Decline");
  await goTo(page, `/contracts/${id}`);
  await row(page, "Declined").getByText("Reason: No longer stocked").waitFor();
  await row(page, "Carried out")
    .getByRole("link", { name: /^Order / })
    .click();
  await row(page, "Ibuprofen").getByText("22", { exact: true }).first().waitFor();

  await click(admin, "Change parameters");
  await admin.getByRole("radio", { name: /^Act by itself/ }).check();
  await fill(admin, { "Daily limit": 3 });
  await click(admin, "Save changes");
  await shows(admin, "By itself: 0 of 3 today");
  await click(admin, "Switch off");
  await confirm(admin, "Switch off");
  await admin.getByText("Off", { exact: true }).waitFor();
});

test("the seller enters an invoice, both see it, and both sign its due date", async (t) => {
  const gtin = await newMedicine(node, { token: maker.token, digits: "0950400007310" });
  const packs = await newBatch(maker, gtin, "BILLED", 2);
  const order = await hospital.call("/v1/purchase-orders", {
    number: "PO-BILL",
    supplier: { member: maker.member },
    currency: "CNY",
    lines: [{ product: gtin, quantity: 5, price: "12.50" }],
  });
  await ship(maker, hospital, packs, order.id);
  await hospital.call("/v1/packs/receive", packs);
  const seller = await open(t, maker, `/orders/${order.id}`);
  await click(seller, "Enter invoice");
  await fill(seller, { "Invoice number": "INV-1" });
  await checkScreen(seller, "invoice-form");
  await confirm(seller, "Send invoice");
  await row(seller, "INV-1").getByText("25.00 CNY").waitFor();
  await click(seller, "Enter invoice");
  await fill(seller, { "Invoice number": "INV-2" });
  await click(seller, "Send invoice");
  await shows(seller, "Bill at least one pack");

  for (const [number, quantity, price] of [
    ["INV-MANY", 4, "12.5"],
    ["INV-DEAR", 1, "13"],
  ]) {
    await maker.call(`/v1/orders/${order.id}/invoices`, { number, lines: [{ product: gtin, quantity, price }] });
  }
  const page = await open(t, hospital, `/orders/${order.id}`);
  const tagsOf = async (number) => {
    await row(page, number)
      .getByText(/^(Not matched|Matched, due on)/)
      .waitFor();
    return (await row(page, number).locator("td").last().innerText()).split(/\n+/);
  };
  await expect.poll(() => tagsOf("INV-1")).toStrictEqual(["Not matched"]);
  await expect.poll(() => tagsOf("INV-MANY")).toStrictEqual(["Bills more than was ordered", "Not matched"]);
  await expect.poll(() => tagsOf("INV-DEAR")).toStrictEqual(["Price differs from the order", "Not matched"]);
  await row(page, "INV-1").getByText("Ibuprofen 200 mg: 2 packs × 12.50").waitFor();
  await loaded(page);
  await assertAbsent(page.getByRole("button", { name: "Enter invoice" }));
  await checkScreen(page, "invoices");

  await switchOn(t, maker, "three-way-match", {}, { is_automatic: true });
  const id = await switchOn(t, hospital, "three-way-match");
  await eventually(async () => (await proposalsOf(hospital, id)).some(({ text }) => text.en.includes("INV-1")));
  await goTo(page, "/contracts");
  await row(page, "Invoice INV-1 matches").getByRole("button", { name: "Accept" }).click();
  await confirm(page, "Sign on the ledger");
  await eventually(async () =>
    (await hospital.call(`/v1/contracts/${id}/activity`)).entries.some(({ text }) =>
      /INV-1.*Both parties have signed/.test(text.en),
    ),
  );
  await goTo(page, `/contracts/${id}`);
  await row(page, `${hospital.member}/${maker.member}/`)
    .getByText(/^matched, due on/)
    .waitFor();
  await checkScreen(page, "contract-match");
  await goTo(page, `/orders/${order.id}`);
  await eventually(async () => {
    await page.reload();
    return /^Matched, due on \d{4}-\d\d-\d\d$/.test((await tagsOf("INV-1"))[0]);
  });
  await expect.poll(() => tagsOf("INV-MANY")).toContain("Not matched");
});
