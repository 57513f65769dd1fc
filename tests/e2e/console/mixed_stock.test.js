// One batch that arrived under two codes, scanned and counted, from the pharmacist's first task to its recall.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, checked } from "../staff.js";
import { checkScreen, choose, click, fill, goTo, loaded, openConsole, row, scan, shows, staffToken } from "./driver.js";
import { startEmpty } from "./empty_node.js";
import { checkPaper } from "./printing.js";

const BARCODE = "06901234000030";
const VACCINE = checked("0690123400004");
const EXPIRY = `${new Date().getUTCFullYear() + 3}-12-31`;
const AMOXICILLIN = { name_en: "Amoxicillin", name_zh: "阿莫西林胶囊", strength: "0.25 g", pack_size: "24粒/盒" };
const traceCode = (number) => `8123456${String(number).padStart(13, "0")}`;

let node, browser, token;
const call = (path, body) => asked(node, path, body, token);
const open = (t, path, user = token) => openConsole(t, browser, node, user, { path });
const receive = (...lines) =>
  call("/v1/goods-in", {
    supplier: "County Supplies",
    ask_later: true,
    lines: lines.map((line) => ({ expiry: EXPIRY, ...line })),
  });

withDemo(
  async (here) => {
    ({ node, browser } = here);
    token = staffToken(node, { member: 1, roles: ["pharmacist", "qa", "records"], subject: "wang" });
    await call("/v1/wards", { name: "ICU" });
    await receive(...[1, 2, 3].map((number) => ({ code: traceCode(number), lot: "B2501", medicine: AMOXICILLIN })));
    await receive({ code: BARCODE, lot: "b2501", quantity: 10, medicine: AMOXICILLIN });
    const limits = { min_decicelsius: 20, max_decicelsius: 80, cumulative_minutes: 0 };
    await receive({
      code: VACCINE,
      lot: "V1",
      quantity: 30,
      medicine: { name_en: "Hepatitis B vaccine", name_zh: "乙型肝炎疫苗", pack_size: "1 vial", limits },
    });
    await receive({
      code: "87654320000000000001",
      without_serials: true,
      lot: "I1",
      quantity: 5,
      medicine: { name_en: "Insulin", name_zh: "胰岛素注射液", limits },
    });
  },
  { begin: startEmpty },
);

/** Returns a medicine's base units: on hand, and usable. */
async function units(product = BARCODE) {
  const { lines } = await call(`/v1/stock/lines?product=${product}`);
  return ["on_hand", "usable"].map((part) => lines.reduce((sum, line) => sum + line[part].value, 0));
}

async function dispense(family, goods, value) {
  const created = await fetch(`${node.url}/fhir/Patient`, {
    method: "POST",
    headers: { authorization: `Bearer ${token}`, "content-type": "application/json", prefer: "return=representation" },
    body: JSON.stringify({ resourceType: "Patient", name: [{ family }] }),
  });
  const { id } = await created.json();
  return call("/v1/dispensings", { patient: id, ...goods, quantity: { value, unit: "unit" } });
}

const act = (page, text, name) => row(page, text).locator("a, button").getByText(name, { exact: true }).first().click();

async function release(page, text) {
  await act(page, text, "Release");
  await fill(page, { "Reason for the release": "Examined" });
  await page.getByRole("checkbox", { name: /I have examined/ }).check();
  await click(page, "Release");
  await row(page, text).waitFor({ state: "detached" });
}

test("a pharmacist links two codes, and gets one stock card", async (t) => {
  const page = await open(t, "/");
  await shows(page, "the same medicine?");
  await checkScreen(page, "mixed-dashboard");
  await page.getByRole("link", { name: "the same medicine?" }).click();
  await expect(page.getByRole("link", { name: "Enter the pack size" })).toHaveAttribute(
    "href",
    /8765432\?action=change$/,
  );
  await checkScreen(page, "mixed-tasks");
  await click(page, "Same medicine");
  await shows(page, "24粒/盒");
  await click(page, "Confirm");
  await row(page, "Two codes").waitFor({ state: "detached" });

  await dispense("Curie", { code: traceCode(1) }, 6);
  await goTo(page, "/stock");
  await row(page, /Store12 packs \+ 18 capsules/).waitFor();
  await act(page, "Amoxicillin", "Stock card");
  await row(page, /Dispensed.*-6 capsules.*12 packs \+ 18 capsules.*wang/).waitFor();
  await row(page, /Received.*10 packs.*County Supplies/).waitFor();
  await checkScreen(page, "mixed-card");
});

test("a counted box moves by its trace code, together with loose units", async (t) => {
  const page = await open(t, "/stock/move");
  await scan(page, traceCode(50));
  await shows(page, "Choose the batch and location of each scanned box");
  await choose(page, "Batch and location of", "b2501 · Store");
  await choose(page, "Add a batch", "10 packs");
  await fill(page, { "Quantity of batch b2501, Store, loose units": 6 });
  await checkScreen(page, "mixed-move");
  await click(page, "Choose the destination");
  await choose(page, "Move to", "ICU");
  await click(page, "Move");
  await shows(page, "Move stock · booked");
  await goTo(page, "/stock");
  await row(page, /ICU2 packs \+ 6 capsules/).waitFor();
});

test("holds stack, and a write-off or return takes the units of its own hold", async (t) => {
  const given = await dispense("Darwin", { product: BARCODE, lot: "b2501" }, 72);
  await call("/v1/dispensings/return", {
    dispensing: given.id,
    quantity: { value: 8, unit: "unit" },
  });
  const page = await open(t, `/quarantine/new?product=1:${BARCODE}&lot=b2501`);
  await choose(page, "Reason", "Inspection");
  await click(page, "Quarantine");
  await shows(page, "In quarantine: Amoxicillin 0.25 g · b2501");
  await checkScreen(page, "mixed-hold");
  await page.getByText("Packs, cases or a quantity").click();
  await page.getByRole("button", { name: /b2501 · Store/ }).click();
  await click(page, "Give the reason");
  await choose(page, "Reason", "Damaged");
  await click(page, "Quarantine");
  await shows(page, "Quarantine stock · booked");
  assert.deepEqual(await units(), [242, 0]);

  const pharmacist = await open(t, "/quarantine", staffToken(node, { member: 1, roles: ["pharmacist"] }));
  await row(pharmacist, "Returned by a patient").getByRole("button", { name: "Release" }).waitFor();
  assert.equal(await pharmacist.getByRole("button", { name: "Release", exact: true }).count(), 1);
  await goTo(page, "/quarantine");
  await checkScreen(page, "mixed-holds");
  await release(page, "Whole batch");
  assert.deepEqual(await units(), [242, 210]);
  await goTo(page, "/stock");
  await checkScreen(page, "mixed-stock");

  await act(pharmacist, "Returned by a patient", "Write off");
  await click(pharmacist, "Give the reason");
  await choose(pharmacist, "Reason", "Returned by a patient");
  await click(pharmacist, "Write off");
  await shows(pharmacist, "Write off · booked");
  await goTo(page, "/quarantine");
  await act(page, "Damaged", "Return");
  await click(page, "Choose the supplier");
  await fill(page, { "Supplier's name": "County Supplies" });
  await choose(page, "Reason", "Damaged");
  await click(page, "Return");
  await shows(page, "Return to supplier · booked");
  assert.deepEqual(await units(), [210, 210]);
});

test("a broken fridge holds whole batches, and the result names them", async (t) => {
  const page = await open(t, "/temperature");
  await choose(page, "Choose a batch in stock", "V1");
  await click(page, "Import a logger's file");
  await choose(page, "Choose a batch in stock", "I1");
  const rows = [3, 2, 1].map((step) => `${new Date(Date.now() - step * 600_000).toISOString()},-4`);
  const buffer = Buffer.from(["Time,Temperature (°C)", ...rows].join("\n"));
  await page
    .getByLabel("File (CSV, text or Excel)")
    .setInputFiles({ name: "fridge.csv", mimeType: "text/csv", buffer });
  await click(page, "Import");
  for (const name of ["Hepatitis B vaccine", "Insulin"])
    await row(page, name).getByText("Quarantined by this log").waitFor();
  await checkScreen(page, "mixed-temperature");
  assert.deepEqual(await units(VACCINE), [30, 0]);
  await goTo(page, "/quarantine");
  await release(page, "30 vials");
  assert.deepEqual(await units(VACCINE), [30, 30]);
});

test("two people count one medicine, with loose units and an opened box", async (t) => {
  const page = await open(t, "/stocktakes?start");
  await choose(page, "Only these medicines", BARCODE, "Amox");
  await page.getByRole("dialog").getByText("Start a stocktake").click();
  await click(page, "Start");
  await shows(page, "What is left in opened packs?");
  await shows(page, "Scan these boxes first");
  await loaded(page);
  await assertAbsent(row(page, "V1"));
  const colleague = await open(t, "/stocktakes/1", staffToken(node, { member: 1, roles: ["nurse"], subject: "li" }));
  await fill(colleague, { "Counted quantity of batch b2501": 1, "Counted quantity of batch b2501, loose units": 16 });
  await fill(page, { "Counted quantity of batch b2501": 20 });
  await page.keyboard.press("Enter");
  await shows(page, "16 packs + 6 capsules over");
  await fill(page, { "Counted quantity of batch b2501": 2 });
  await click(page, "Replace the count");
  await shows(page, "1 pack + 18 capsules short");
  await colleague.keyboard.press("Enter");
  await row(colleague, /3 packs \+ 16 capsuleswang, li2 capsules short/).waitFor();

  await scan(page, traceCode(51));
  await row(page, traceCode(51)).getByText("Not counted").waitFor();
  await scan(page, traceCode(2));
  for (const left of [20, 24]) {
    await act(page, traceCode(2), "Not full?");
    await page.getByRole("dialog").getByLabel("Left in the pack").fill(String(left));
    await page.keyboard.press("Enter");
    await row(page, /Contents differ.*4 capsules short/).waitFor({ state: left === 20 ? "visible" : "detached" });
    await page.getByRole("dialog").waitFor({ state: "detached" });
  }
  await fill(page, { "Left in pack 0000000000001": 17 });
  await page.keyboard.press("Enter");
  await row(page, /Contents differ.*1 capsule short/).waitFor();
  await shows(page, "Differences so far (3)");
  await checkScreen(page, "mixed-stocktake");
  for (const decision of ["Approve", "Write off missing packs"]) {
    await click(page, decision);
    await fill(page, { Reason: "Month end" });
    await click(page, decision);
  }
  await shows(page, /^Written off$/);
  assert.deepEqual(await units(), [183, 183]);
  const auditor = await open(t, "/audit", staffToken(node, { member: 1, roles: ["auditor"] }));
  await shows(auditor, "Wrote off as lost");
  await loaded(auditor);
  assert.doesNotMatch(await auditor.locator("main").innerText(), /stolen|theft|Other event|another request/);
  await checkScreen(auditor, "mixed-audit");
});

test("a notice blocks both codes, lists both patients, and counts only what staff collect", async (t) => {
  await receive({ code: BARCODE, lot: "B-2501", quantity: 1 });
  await call("/v1/recalls/notices", { product: "3:8123456", lot: "B2501", issuer: "Example Pharma", severity: 1 });
  const page = await open(t, "/recalls/3:8123456/B2501");
  const figure = (title, value) =>
    page.locator(".ant-statistic", { hasText: new RegExp(`^${title}${value}$`) }).waitFor();
  await figure("Blocked, not collected", 9);
  await figure("Set aside", 0);
  await shows(page, /^Published$/);
  await checkScreen(page, "mixed-recall");
  await expect
    .poll(() => page.getByRole("navigation").getByRole("link", { name: "Recalls" }).locator(".count").innerText())
    .toBe("1");
  await click(page, "Collect stock");
  for (const place of ["Store", "ICU"]) {
    await page.getByRole("button", { name: `b2501 · ${place}` }).click();
    await act(page, place, "All");
  }
  for (const number of [1, 2]) await scan(page, traceCode(number));
  await shows(page, "2 scanned");
  await checkScreen(page, "mixed-collect");
  await click(page, "Review");
  await click(page, "Mark as collected");
  await shows(page, "2 done");
  await goTo(page, "/recalls/3:8123456/B2501");
  await figure("Blocked, not collected", 0);
  await figure("Set aside", 9);
  await shows(page, "1 pack is missing");
  await loaded(page);
  await assertAbsent(page.getByText("100%"));

  for (const path of ["/recalls/3:8123456/B2501", `/recalls/1:${BARCODE}`]) {
    const list = await open(t, `${path}?tab=patients`);
    await row(list, "Curie").getByText("6 capsules", { exact: true }).waitFor();
    await row(list, "Darwin").getByText("64 capsules", { exact: true }).waitFor();
  }

  await goTo(page, "/stock?tab=tasks");
  await act(page, "is batch B-2501 the restricted batch B2501?", "Different batch");
  await click(page, "Confirm");
  await shows(page, "Your answer is saved");
  assert.deepEqual(await units(), [207, 24]);
});

test("a refrigerator's log asks about its probes, holds what was in it, and lists the patient", async (t) => {
  const product = checked("0690123400009");
  const limits = { min_decicelsius: 20, max_decicelsius: 80, cumulative_minutes: 0 };
  const medicine = { name_en: "Measles vaccine", name_zh: "麻疹减毒活疫苗", pack_size: "1 vial", limits };
  await call("/v1/wards", { name: "Fridge 1" });
  await receive(
    ...["Fridge 1", "store"].map((location) => ({ code: product, lot: "M1", quantity: 5, medicine, location })),
  );
  await dispense("Frozen", { product, lot: "M1", location: "Fridge 1" }, 1);
  await dispense("Elsewhere", { product, lot: "M1" }, 1);
  // A log's times are whole seconds, and its last row must follow the dispensings.
  await pause(1_100);
  const rows = [4, 3.5, 3, -1.8, -2.4].map(
    (degrees, step) => `${new Date(Date.now() - (4 - step) * 600_000).toISOString()},5,${degrees},21`,
  );
  const buffer = Buffer.from(["Time,Upper shelf (°C),Lower shelf (°C),Room (°C)", ...rows].join("\n"));
  const page = await open(t, "/temperature");
  await choose(page, "Choose a refrigerator or another location", "Fridge 1");
  await click(page, "Import a logger's file");
  await page
    .getByLabel("File (CSV, text or Excel)")
    .setInputFiles({ name: "fridge.csv", mimeType: "text/csv", buffer });
  await shows(page, "Leave out only probes that were somewhere else");
  assert.ok(await page.getByRole("button", { name: "Import", exact: true }).isDisabled());
  for (const [column, field] of [
    ["Upper shelf", "Temperature"],
    ["Lower shelf", "Temperature"],
    ["Room", "Not used"],
  ]) {
    await row(page, column).getByRole("combobox").click();
    await page.getByRole("option", { name: field, exact: true }).click();
    await page.getByRole("listbox").waitFor({ state: "hidden" });
    await row(page, column).getByTitle(field, { exact: true }).waitFor();
  }
  await row(page, "4 vials").getByText("Will be quarantined").waitFor();
  await checkScreen(page, "temperature-import");
  assert.deepEqual(await units(product), [8, 8]);
  await click(page, "Import");
  await page.getByRole("link", { name: "Open the alert and the patients" }).click();
  assert.deepEqual(await units(product), [8, 4]);
  await click(page, "List the patients");
  await row(page, "Frozen").waitFor();
  await loaded(page);
  await assertAbsent(row(page, "Elsewhere"));
  await checkScreen(page, "temperature-alert");
  await click(page, "Reached");
  await shows(page, /Reached on \d/);
  await page.reload();
  await click(page, "List the patients");
  await click(page, "Print");
  await checkPaper(page, "temperature", ["Temperature excursion", /Frozen.*Reached on/]);
});
