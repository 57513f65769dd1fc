// Ordering and receiving from suppliers that are not members, on a node fresh from `init`.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, checked } from "../staff.js";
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
import { startEmpty } from "./empty_node.js";

let node, browser, token;
withDemo(
  (here) => {
    ({ node, browser } = here);
    token = staffToken(node, { member: 1, roles: ["pharmacist"] });
  },
  { begin: startEmpty },
);

const [AMOXICILLIN, SALINE] = ["09504000059101", "09504000059118"];
const YEAR = new Date().getUTCFullYear() + 3;
const pack = (serial) => `]d201${AMOXICILLIN}17${YEAR % 100}123110L1\u001d21${serial}`;
const get = (path) => asked(node, path, undefined, token);
const enterDetails = (page, text) => row(page, text).first().getByRole("button", { name: "Enter details" }).click();

test("a pharmacist orders from an outside supplier, and records a case of packs and stock without serials", async (t) => {
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/octet-stream" };
  const imported = await fetch(`${node.url}/v1/catalogues?name=list`, {
    method: "POST",
    headers,
    body: `GTIN,Name,规格\n${AMOXICILLIN},Amoxicillin,250 mg\n`,
  });
  assert.ok(imported.ok, await imported.text());
  const page = await openConsole(t, browser, node, token, { path: "/orders/new" });
  await shows(page, "The order is saved only here");
  await fill(page, { Supplier: "Example Infusions", "Order number": "PO-1" });
  await choose(page, "Medicine", "Amoxicillin", "amox");
  await fill(page, { Packs: 2 });
  await click(page, "Add a line");
  await choose(page, "Medicine", "Use the code", SALINE.slice(1));
  await fill(page, { "Name on the order": "Saline 500 ml", Packs: 600 });
  await checkScreen(page, "order-new-outside");
  await click(page, "Save order");
  await row(page, "Saline 500 ml").waitFor();
  await click(page, "Receive goods");
  await shows(page, "Scanned / expected");

  const sscc = checked("09504000000000001");
  await scan(page, `]C100${sscc}`);
  await click(page, "Scan its packs");
  for (const serial of ["A1", "A2", "A3"]) await scan(page, pack(serial));
  await click(page, "Case done");
  await enterDetails(page, "A1");
  await expect(page.getByLabel("Strength")).toHaveValue("250 mg");
  await click(page, "Save");
  await shows(page, "Enter the pack size");
  await checkScreen(page, "receive-details", { widths: [1440, 390] });
  await fill(page, { "Pack size": "24 capsules" });
  await click(page, "Save");
  await row(page, "A3").getByText("More than was ordered").waitFor();

  await scan(page, `]E0${SALINE.slice(1)}`);
  await enterDetails(page, "No serial number");
  await expect(page.getByLabel("English name"), "the order's name").toHaveValue("Saline 500 ml");
  await fill(page, {
    "English name": "Saline",
    "Pack size": "500 ml",
    Batch: "B7",
    "Expiry date": `${YEAR}-02-31`,
    Quantity: 500,
  });
  await click(page, "Save");
  await shows(page, "Enter a date such as");
  await fill(page, { "Expiry date": `${YEAR}.06` });
  await click(page, "Save");
  await row(page, "100 to come").waitFor();
  await checkScreen(page, "receive-outside", { widths: [1440, 1024, 390] });
  await click(page, "Receive");
  await click(page, "Confirm receipt");
  await shows(page, "Delivery received with differences");

  const {
    receipts: [{ supplier, order, lines }],
  } = await get("/v1/goods-in");
  assert.deepEqual(
    [supplier, order, lines.map(({ action, packs }) => `${action} ${packs}`)],
    ["Example Infusions", "PO-1", ["record 2", "count 500"]],
  );
  assert.deepEqual(
    (await get("/v1/purchase-orders/PO-1")).lines.map(({ outstanding }) => outstanding),
    [0, 100],
  );
  const {
    medicines: [saline],
  } = await get("/v1/medicines?q=Saline");
  assert.deepEqual([saline.info.pack_size, saline.lots[0].expiry], ["500 ml", `${YEAR}-06-30`]);
  const {
    verdicts: [unit],
  } = await asked(node, "/v1/packs/verify?purpose=holder", [`]C100${sscc}`], token);
  assert.equal(unit.axes.states.effective, "active");
});

test("on a phone, trace codes get their batch from a form, and later scans do not inherit it", async (t) => {
  const page = await openConsole(t, browser, node, token, { path: "/receive", width: 390, height: 844 });
  for (const code of ["81234560000000000017", "81234560000000000025"]) await scan(page, code);
  await row(page, "Details needed").nth(1).waitFor();
  await enterDetails(page, "Details needed");
  await fill(page, {
    "Chinese name": "布洛芬缓释胶囊",
    "Pack size": "20粒/盒",
    Batch: "2501",
    "Expiry date": `${YEAR}0630`,
  });
  await click(page, "Save");
  await row(page, "Outside stock, ready").nth(1).waitFor();
  await scan(page, "81234560000000000033");
  await shows(page, "Complete or remove 1 line first");
  await row(page, "Details needed").getByRole("button", { name: "Remove" }).click();
  await click(page, "Receive");
  await fill(page, { Supplier: "示例医药", "Delivery note": "DN-2" });
  await click(page, "Confirm receipt");
  await click(page, "Next delivery");
  const {
    receipts: [{ lines }],
  } = await get("/v1/goods-in");
  assert.deepEqual(
    lines.map(({ lot, packs }) => [lot, packs]),
    [["2501", 2]],
  );
  await scan(page, "81234560000000000017");
  await shows(page, "Already in stock");
});

test("a delivery note is not received twice, and the refused delivery can still be changed", async (t) => {
  const code = `]d201${checked("0950400007000")}17${YEAR % 100}123110G1`;
  const medicine = { name_en: "Glucose", pack_size: "250 ml" };
  await asked(
    node,
    "/v1/goods-in",
    { supplier: "Example Infusions", delivery_note: "DN-3", lines: [{ code, quantity: 40, medicine }] },
    token,
  );
  const page = await openConsole(t, browser, node, token);
  await openMenu(page, "Receiving");
  await shows(page, "Deliveries on their way");
  await shows(page, "Scan each pack");
  await scan(page, code);
  await enterDetails(page, "Glucose");
  await fill(page, { Quantity: 40 });
  await click(page, "Save");
  await click(page, "Receive");
  await fill(page, { Supplier: "Example Infusions", "Delivery note": "DN-3" });
  await click(page, "Confirm receipt");
  await shows(page, "These goods have already been received");
  await row(page, "40 packs").getByRole("button", { name: "Edit" }).waitFor();
  assert.equal((await get("/v1/goods-in")).receipts.filter((receipt) => receipt.delivery_note === "DN-3").length, 1);
});

test("a batch that looks mistyped is received only after a comparison, and a pack needs its number of units", async (t) => {
  const gtin = checked("0950400007100");
  const code = (lot, serial) => `]d201${gtin}17${YEAR % 100}123110${lot}\u001d21${serial}`;
  await asked(
    node,
    "/v1/goods-in",
    {
      supplier: "Example Infusions",
      lines: [{ code: code("X1", "A1"), units_per_pack: 10, medicine: { name_en: "Cetirizine" } }],
    },
    token,
  );
  const page = await openConsole(t, browser, node, token, { path: "/receive" });
  await shows(page, "Scan each pack");
  await scan(page, code("x1", "A2"));
  await enterDetails(page, "Cetirizine");
  await fill(page, { "Tablets or other units in one pack": 10 });
  await click(page, "Save");
  await row(page, "Check the pack").waitFor();
  await click(page, "Receive");
  await shows(page, "1 item is not received");
  await page.getByRole("checkbox", { name: /I have compared/ }).check();
  await fill(page, { Supplier: "Example Infusions" });
  await click(page, "Confirm receipt");
  await shows(page, "Delivery received");
  const {
    receipts: [{ lines }],
  } = await get("/v1/goods-in");
  assert.deepEqual(
    lines.map(({ lot, units_per_pack: units }) => [lot, units]),
    [["x1", 10]],
  );
});

test("an outside vaccine gets its ATC code and storage limits at goods-in, and is not offered for a takeover", async (t) => {
  const gtin = checked("0950400007200");
  const page = await openConsole(t, browser, node, token, { path: "/receive" });
  await shows(page, "Scan each pack");
  await scan(page, `]d201${gtin}17${YEAR % 100}123110V1\u001d21V1`);
  await enterDetails(page, "Details needed");
  await fill(page, { "English name": "Hepatitis B vaccine", "Pack size": "1" });
  await page.getByLabel("This is a vaccine").check();
  await page.getByLabel("Lowest (°C)").waitFor();
  await click(page, "Save");
  await row(page, "Outside stock, ready").waitFor();
  await click(page, "Receive");
  await fill(page, { Supplier: "Example Vaccines" });
  await click(page, "Confirm receipt");
  await shows(page, "Delivery received");
  const { info } = await get(`/v1/medicines/details?product=${gtin}`);
  assert.deepEqual([info.atc, info.limits.min_decicelsius, info.limits.max_decicelsius], ["J07", 20, 80]);

  const qa = staffToken(node, { member: 1, roles: ["qa"] });
  const medicine = await openConsole(t, browser, node, qa, { path: `/medicines/${gtin}` });
  const takeOver = medicine.getByRole("button", { name: "Take over" });
  await shows(medicine, "Recorded on arrival");
  await loaded(medicine);
  await assertAbsent(takeOver);
  await medicine.getByRole("button", { name: "staff-1" }).click();
  await medicine.getByRole("menuitem", { name: "Show the manufacturing pages" }).click();
  await takeOver.waitFor();
});

test("the order and the Receive button stay on the first screen of a long delivery", async (t) => {
  const order = { number: "PO-LONG", supplier: { name: "Example" }, lines: [{ product: AMOXICILLIN, quantity: 14 }] };
  const { id } = await asked(node, "/v1/purchase-orders", order, token);
  const page = await openConsole(t, browser, node, token, { path: `/orders/${id}` });
  await click(page, "Receive goods");
  await shows(page, "Scanned / expected");
  for (let count = 0; count < 14; count += 1) await scan(page, pack(`LONG${count}`));
  for (const part of [page.getByText("14 / 14"), page.getByRole("button", { name: "Receive", exact: true })]) {
    const { y, height } = await part.boundingBox();
    assert.ok(y >= 0 && y + height <= page.viewportSize().height, `at ${y} px`);
  }
});

test("a return goes to an outside supplier where no member supplies", async (t) => {
  const page = await openConsole(t, browser, node, token, { path: "/stock/return" });
  await scan(page, pack("A1"));
  await click(page, "Choose the supplier");
  await expect(page.getByRole("radio", { name: "Not on the ledger" })).toBeChecked();
});

test("a stocktake lists a trace code in full, with its medicine", async (t) => {
  const page = await openConsole(t, browser, node, token, { path: "/stocktakes" });
  await click(page, "Start a stocktake");
  await choose(page, "Location", "Store");
  await click(page, "Start");
  await shows(page, "Scan packs and cases");
  await scan(page, "81234560000000000017");
  await row(page, "81234560000000000017").getByText("布洛芬缓释胶囊").first().waitFor();
});

test("the stock card names a shortfall in Chinese", async (t) => {
  const created = await fetch(`${node.url}/fhir/Patient`, {
    method: "POST",
    headers: {
      authorization: `Bearer ${token}`,
      "content-type": "application/fhir+json",
      prefer: "return=representation",
    },
    body: JSON.stringify({ resourceType: "Patient", name: [{ family: "Curie" }] }),
  });
  const { id: patient } = await created.json();
  await asked(node, "/v1/dispensings", { patient, code: `]d201${checked("0950400007000")}10G1`, amount: 41 }, token);
  const page = await openConsole(t, browser, node, token, { locale: "zh-CN" });
  await goTo(page, `/stock/card?product=1:${checked("0950400007000")}`);
  assert.doesNotMatch(await row(page, "发药时账面不足补记").innerText(), /shortfall|盘点/);
});
