// The stock list, reorder levels, reports and the dashboard's figures.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, newMedicine } from "../staff.js";
import { checkScreen, choose, click, fill, goTo, loaded, openConsole, row, shows } from "./driver.js";
import { addCounted, addPacks, addWard, asPharmacist } from "./stock_setup.js";

let node, browser, gtin;
withDemo(async (here) => {
  ({ node, browser } = here);
  const batch = await addPacks(node, "0950400005000", "LIST1", 6);
  ({ gtin } = batch);
  await asPharmacist(node, `/v1/packs/ward-issue?site=${await addWard(node, "Ward 3")}`, batch.packs.slice(0, 2));
  await asked(node, "/v1/packs/quarantine?reason=1", [batch.packs[2]]);
  await addCounted(node, gtin, "LIST2", 40, { days: 30 });
  await asPharmacist(node, "/v1/stock/move", { to: "Ward 3", lines: [{ product: gtin, lot: "LIST2", quantity: 5 }] });
});

const cells = async (page, text) =>
  (await row(page, text).allInnerTexts()).map((line) =>
    line
      .replace(/\s+/g, " ")
      .replace(/^.*\d{4}-\d\d-\d\d /, "")
      .replace(/ Stock card.*/, ""),
  );
const filter = (page, text) => fill(page, { "Filter the list": text });

async function saved(page, press) {
  const [download] = await Promise.all([page.waitForEvent("download"), press()]);
  return readFileSync(await download.path());
}

test("the stock list shows what is on hand and usable at each location", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/stock" });
  const { stock } = await asked(node, "/v1/stock");
  await shows(
    page,
    `On hand (${new Set(stock.filter(({ standing, packs }) => standing === "held" && packs > 0).map(({ product, lot }) => product + lot)).size})`,
  );
  await checkScreen(page, "stock");
  await filter(page, "list1");
  await shows(page, "Ward 3");
  assert.deepEqual((await cells(page, "LIST1")).toSorted(), [
    "Store 4 packs 3 packs Partly quarantined",
    "Ward 3 2 packs 2 packs Available",
  ]);
  await filter(page, "list");
  await page.getByText(/^Near expiry \(\d/).click();
  await row(page, "LIST1").first().waitFor({ state: "detached" });
  assert.match(page.url(), /view=nearExpiry/);
  assert.match(
    (await cells(page, "LIST2")).toSorted().join("\n"),
    /^Store 35 packs 35 packs Expires in \d+ days\nWard 3 5 packs 5 packs Expires in \d+ days$/,
  );
});

test("a recall of a whole medicine, or a recall notice, never shows as available", async (t) => {
  const recalled = await addPacks(node, "0950400005001", "WHOLE1", 2);
  // Under the same name, the recall would also question the other tests' medicine.
  const details = { holder: "Example Pharma", form: "tablet", strength: "250 mg", pack_size: "20" };
  await asked(node, "/v1/medicines/change", {
    product: recalled.gtin,
    name_zh: "萘普生",
    name_en: "Naproxen",
    ...details,
  });
  await asked(node, "/v1/packs/quarantine?reason=1", [recalled.packs[0]]);
  await asked(node, "/v1/recalls", { measure: "recall", product: recalled.gtin, severity: 1, depth: 3 });
  const noticed = await newMedicine(node, { digits: "0950400005002" });
  await addCounted(node, noticed, "NOTICE1", 9);
  await asked(node, "/v1/recalls/notices", { product: noticed, lot: "NOTICE1", issuer: "Example Pharma" });
  const page = await openConsole(t, browser, node, "goods-in", { path: "/stock?view=recalled" });
  await row(page, "WHOLE1")
    .getByText(/^Recalled/)
    .waitFor();
  await row(page, "NOTICE1").getByText("Recalled").waitFor();
  await goTo(page, "/stock?view=quarantined");
  await row(page, "NOTICE1").waitFor({ state: "detached" });
  await row(page, "WHOLE1").getByText("Recalled · Quarantined").waitFor();
});

test("expired stock is written off from its list", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist");
  const product = await newMedicine(node, { digits: "0950400005003" });
  await addCounted(node, product, "OLD1", 4, { location: "Ward 3" });
  await asked(node, "/v1/lots/correct", {
    product,
    lot: "OLD1",
    expiry: new Date(Date.now() - 2 * 86_400_000).toISOString().slice(0, 10),
  });
  await goTo(page, "/stock?view=expired");
  await row(page, "OLD1").getByRole("link", { name: "Write off" }).click();
  await page.getByRole("button", { name: /OLD1.*Ward 3/ }).click();
  await page.getByRole("spinbutton", { name: "Quantity of batch OLD1, Ward 3", exact: true }).waitFor();
});

test("a failed request is not shown as empty stock", async (t) => {
  const page = await openConsole(t, browser, node, "auditor");
  await page.route("**/v1/stock/lines?*", (route) => route.abort());
  await goTo(page, "/stock");
  await shows(page, "The node did not answer");
  await assertAbsent(page.locator("main table"));
  await assertAbsent(page.getByRole("link", { name: /Move stock|Write off|Return to|Start a|Import/ }));
  await page.unrouteAll();
  await click(page, "Try again");
  await row(page, "Stock card").first().waitFor();
});

test("a medicine below its reorder level becomes a task, and can be ordered", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/stock?tab=levels" });
  await click(page, "Set a reorder level");
  await choose(page, "Medicine", gtin, gtin);
  await fill(page, { "Reorder level": "1.5" });
  await click(page, "Save");
  await shows(page, "Enter a whole number");
  await fill(page, { "Reorder level": 50 });
  await click(page, "Save");
  await row(page, "Ibuprofen").getByText("Below reorder level").waitFor();
  const level = async () =>
    (await asked(node, "/v1/stock/levels")).levels.find(({ product }) => product === `1:${gtin}`);
  assert.deepEqual(await level(), { product: `1:${gtin}`, level: 50, packs: 45 });
  await expect(row(page, "Ibuprofen").getByRole("link", { name: "Order" })).toHaveAttribute(
    "href",
    /orders\/new\?product=/,
  );
  await checkScreen(page, "stock-levels");

  await goTo(page, "/");
  await shows(page, "Batches on hand");
  await shows(page, /batch(es)? expires? within 90 days/);
  const month = (await asked(node, "/v1/stock/given")).months.at(-1);
  await page
    .getByRole("img", { name: `${month.month}: Received ${month.received}, Dispensed ${month.packs}` })
    .waitFor();
  await checkScreen(page, "stock-dashboard");
  await page.getByRole("link", { name: /below (its|their) reorder level/ }).click();
  await row(page, "Ibuprofen").getByRole("button", { name: "Change" }).click();
  await fill(page, { "Reorder level": 0 });
  await click(page, "Save");
  await row(page, "Ibuprofen").waitFor({ state: "detached" });
  assert.equal(await level(), undefined);
});

test("the balance report and the stock card explain the stock", async (t) => {
  const page = await openConsole(t, browser, node, "auditor", { path: "/stock?tab=balance" });
  await filter(page, "LIST2");
  await row(page, "Ward 3").waitFor();
  await checkScreen(page, "stock-balance");
  const report = (await saved(page, () => click(page, "Save as CSV"))).toString();
  assert.ok(report.includes('"Ibuprofen 200 mg","LIST2","Store","units",0,800,0,100,0,0,0,0,700'), report);
  await page.getByRole("tab", { name: "Stock card" }).click();
  await choose(page, "Medicine", gtin, gtin);
  await row(page, "LIST2").getByText("-5 packs", { exact: true }).waitFor();
  await row(page, "LIST1").getByText("-2 packs", { exact: true }).waitFor();
  await loaded(page);
  await assertAbsent(row(page, "NOTICE1"));
  await click(page, "Check the journal");
  await shows(page, "The journal is intact");
  await checkScreen(page, "stock-card");
});

test("the exported stock is a list that an import knows again", async (t) => {
  const page = await openConsole(t, browser, node, "qa", { path: "/stock" });
  for (const name of ["Excel (.xlsx)", "CSV (.csv)"]) {
    await click(page, "Export");
    const body = await saved(page, () => page.getByRole("menuitem", { name }).click());
    const headers = { "content-type": "application/octet-stream", authorization: `Bearer ${node.demo.tokens.qa}` };
    const { products, refused_rows: refused } = await (
      await fetch(`${node.url}/v1/import/preview`, { method: "POST", headers, body })
    ).json();
    assert.deepEqual([products.known > 0, products.new, refused], [true, 0, 0], name);
  }
});
