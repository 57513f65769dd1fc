// A nurse's day at the dispensing page, against a real node.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { asked, checked, entered, newLot, newMedicine, newWearer } from "../staff.js";
import { answers, askForPart, listen, recorded, scanFor, wristband } from "./bedside.js";
import { checkScreen, choose, click, fill, goTo, openConsole, row, scan, shows } from "./driver.js";
import { addCounted, onHand } from "./stock_setup.js";

const WIDTHS = { widths: [1440, 1024, 390] };
let node, browser, packs, boxes, curie, hopper, zhang;

withDemo(async (here) => {
  ({ node, browser } = here);
  const gtin = await newMedicine(node);
  packs = await newLot(node, gtin, "WARD7", 10);
  boxes = await newLot(node, gtin, "BOX24", 4, undefined, 24);
  curie = await newWearer(node, "Curie", "20001");
  hopper = await newWearer(node, "Hopper", "20002");
  const identifier = [{ system: "urn:medproof:patient-number", value: "20003" }];
  zhang = await entered(node, {
    resourceType: "Patient",
    name: [{ family: "郗", given: ["晓岚"] }],
    gender: "female",
    birthDate: "1956-04-12",
    identifier,
  });
});

const read = (path) => asked(node, path, undefined, node.demo.tokens.pharmacist);
const alertCount = async () => (await read("/v1/alerts")).alerts.length;

async function newProduct(digits, info) {
  const gtin = checked(digits);
  await asked(node, "/v1/medicines", {
    product: `1:${gtin}`,
    holder: "North Shore",
    form: "injection",
    pack_size: "1",
    random_serials: true,
    ...info,
  });
  return gtin;
}

test("a round takes scans alone, and success, double scans and refusals look and sound different", async (t) => {
  const page = await openConsole(t, browser, node, "nurse");
  const heard = await listen(page);
  const [first, second, third] = packs.splice(0, 3);
  // The pack is scanned before the page has opened.
  await scan(page, "20003");
  await scanFor(page, first, "success", "Dispensed to 郗晓岚");
  await heard();
  await scanFor(page, second, "success", "Dispensed to 郗晓岚");
  const success = await heard();
  const alerts = await alertCount();
  await scanFor(page, second.replace(/^\]d201(\d{14})21(\w+).*/s, "(01)$1(21)$2"), "warning", "Scanned twice");
  assert.equal(await alertCount(), alerts);
  const warning = await heard();
  await scanFor(page, node.demo.outcomes.recalled.scan, "error", "Do not dispense: This batch was recalled");
  assert.equal(new Set(["", success, warning, await heard()]).size, 4);
  await checkScreen(page, "dispense-refused", WIDTHS);
  await wristband(page, "20002", "Hopper");
  await scanFor(page, first, "error", "Do not dispense");
  await scanFor(page, third, "success", "Dispensed to Hopper");
  assert.deepEqual(await Promise.all([first, second, third].map((code) => recorded(node, code))), [
    [[zhang, 1]],
    [[zhang, 1]],
    [[hopper, 1]],
  ]);
  await goTo(page, "/");
  await shows(page, "Dispensing to Hopper is paused");
  await click(page, "Back to dispensing");
  await click(page, "Finish");
  await page.getByRole("heading", { name: "Scan the patient's wristband" }).waitFor();
  await checkScreen(page, "dispense-start", WIDTHS);
  const traces = await page.evaluate(() =>
    JSON.stringify([document.title, location.href, { ...localStorage }, { ...sessionStorage }, history.state]),
  );
  assert.doesNotMatch(traces, /Hopper|晓岚|2000[23]/);
});

test("a patient is chosen by pinyin or by a link, on a phone, and a code is typed", async (t) => {
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense", width: 390, height: 844 });
  const pack = packs.pop();
  await fill(page, { "Find a patient": "xiaolan" });
  await page.getByRole("button", { name: "郗晓岚" }).press("Enter");
  await fill(page, {
    "Scan a pack, or the next patient's wristband": pack.replace(/^\]d201(\d{14})21(\w+).*/s, "(01)$1(21)$2"),
  });
  await page.keyboard.press("Enter");
  await answers(page, "success", "Dispensed to 郗晓岚");
  assert.deepEqual(await recorded(node, pack), [[zhang, 1]]);
  await checkScreen(page, "dispense-done", WIDTHS);
  await goTo(page, `/dispense?patient=${curie}`);
  await answers(page, "info", "Ready to dispense to Curie");
  assert.doesNotMatch(page.url(), /patient=/);
  await page.mouse.wheel(0, 2_000);
  await scanFor(page, node.demo.outcomes.expired.scan, "error", "expired");
  await page.waitForFunction(() =>
    [...document.querySelectorAll("h1, .dispense-banner")]
      .map((part) => part.getBoundingClientRect())
      .every(({ top, bottom }) => top >= 0 && bottom <= innerHeight),
  );
});

test("a box is shared between patients, and a part of the earlier dispensing comes back", async (t) => {
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense" });
  const [box, whole] = boxes.splice(0, 2);
  await wristband(page, "20001", "Curie");
  await askForPart(page, "8x");
  await scanFor(page, box, "error", "The quantity is missing or not a number");
  await fill(page, { "Quantity from the next pack": "８" });
  await scanFor(page, node.demo.outcomes.recalled.scan, "error", "recalled");
  await scanFor(page, box, "success", "8 units (16 left)");
  await scanFor(page, box, "warning", "Scanned twice");
  await scanFor(page, whole, "success", "BOX24 · 1 pack");
  await wristband(page, "20002", "Hopper");
  await page.getByRole("tab", { name: "Opened packs" }).click();
  await row(page, "BOX24").getByRole("button", { name: "Dispense" }).click();
  await shows(page, "How many for Hopper? The pack has 16 units left.");
  await page.keyboard.insertText("20");
  await page.keyboard.press("Enter");
  await shows(page, "Enter a number from 1 to 16");
  await checkScreen(page, "dispense-quantity", WIDTHS);
  await page.getByRole("textbox", { name: "Quantity" }).fill("5");
  await page.keyboard.press("Enter");
  await answers(page, "success", "5 units (11 left)");
  await page.getByRole("tab", { name: "All scans" }).click();
  await row(page, "8 units (16 left)").getByRole("button", { name: "Return" }).click();
  await fill(page, { "Quantity returned": "9" });
  await click(page, "Take back and hold");
  await shows(page, "Enter a number from 1 to 8");
  await page.getByRole("dialog").getByText("Curie").waitFor();
  await checkScreen(page, "dispense-return", WIDTHS);
  await fill(page, { "Quantity returned": "2" });
  await click(page, "Take back and hold");
  await row(page, "2 units returned").waitFor();
  assert.deepEqual(await recorded(node, box), [
    [hopper, 5],
    [curie, 6],
  ]);
});

test("a mistake is undone, and the pack can be dispensed again", async (t) => {
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense" });
  const pack = packs.pop();
  await wristband(page, "20001", "Curie");
  await scanFor(page, pack, "success", "Dispensed to Curie");
  await click(page, "Undo");
  await page.getByRole("dialog").getByText("Curie").waitFor();
  await click(page, "Undo dispensing");
  await answers(page, "info", "Dispensing to Curie undone");
  const [{ record }] = (await read(`/v1/dispensings?code=${encodeURIComponent(pack)}`)).dispensings;
  assert.equal((await read(`/fhir/MedicationDispense/${record}`)).status, "entered-in-error");
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  await scanFor(page, pack, "success", "Dispensed to Curie");
  // A colleague undoes it elsewhere, so the next scan is no double scan.
  await asked(node, "/v1/packs/undo", [pack], node.demo.tokens.pharmacist);
  await scanFor(page, pack, "success", "Dispensed to Curie");
  assert.deepEqual(await recorded(node, pack), [
    [curie, 1],
    [curie, 0],
    [curie, 0],
  ]);
});

test("a vaccine of several doses asks for the number, and is recorded as a vaccination", async (t) => {
  const gtin = await newProduct("0950400005100", {
    name_en: "Influenza vaccine",
    name_zh: "流感疫苗",
    strength: "0.5 ml",
    atc: "J07BB02",
  });
  const [vial] = await newLot(node, gtin, "FLU1", 1, undefined, 10);
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense" });
  await wristband(page, "20002", "Hopper");
  await scan(page, vial);
  await page.getByRole("textbox", { name: "Quantity" }).fill("1");
  await page.keyboard.press("Enter");
  await answers(page, "success", "Vaccination recorded for Hopper");
  assert.equal((await read(`/fhir/Immunization?patient=${hopper}`)).total, 1);
  assert.deepEqual(await recorded(node, vial), [[hopper, 1]]);
});

test("stock without serials is dispensed by batch and location, and comes back", async (t) => {
  const gtin = await newProduct("0950400005200", {
    name_en: "Sodium chloride 0.9 %",
    name_zh: "0.9% 氯化钠注射液",
    strength: "250 ml",
  });
  const [lines, token] = [[{ product: gtin, lot: "BAG1", quantity: 10 }], node.demo.tokens.pharmacist];
  await asked(node, "/v1/lots", {
    product: `1:${gtin}`,
    lot: "BAG1",
    expiry: `${new Date().getUTCFullYear() + 2}-06-30`,
  });
  await asked(node, "/v1/wards", { name: "Ward 3" }, token);
  await asked(node, "/v1/stock/receive", { lines, supplier: "Red Maple" }, token);
  await asked(node, "/v1/stock/move", { lines: [{ ...lines[0], quantity: 6 }], to: "Ward 3" }, token);
  const balances = async () =>
    (await read(`/v1/stock/counted?product=${gtin}`)).balances.map(({ quantity }) => quantity).toSorted();
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense" });
  await wristband(page, "20001", "Curie");
  await scan(page, gtin.slice(1));
  await choose(page, "Batch and location", "BAG1 · Ward 3");
  await page.getByRole("textbox", { name: "Quantity" }).fill("3");
  await checkScreen(page, "dispense-batch", WIDTHS);
  await click(page, "Dispense");
  await answers(page, "success", "3 packs");
  await wristband(page, "20002", "Hopper");
  const bag = `]d201${gtin}10BAG1`;
  await scanFor(page, bag, "success", "Dispensed to Hopper");
  // A second bag and a double scan look the same.
  await scan(page, bag);
  await shows(page, "confirm the batch and quantity for Hopper");
  await click(page, "Cancel");
  assert.deepEqual(await balances(), [2, 4]);
  await click(page, "Undo");
  await page.getByRole("dialog").getByText("Hopper").waitFor();
  await click(page, "Undo dispensing");
  await row(page, "Undone").waitFor();
  assert.deepEqual(await balances(), [3, 4]);
  // The earlier patient returns a bag later, which is recorded on their page.
  await goTo(page, `/patients/${curie}`);
  await row(page, "BAG1").getByRole("button", { name: "Patient's return" }).click();
  await fill(page, { "Quantity returned": "1" });
  await click(page, "Take back and hold");
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  assert.deepEqual(await balances(), [4, 4]);
});

test("unfit packs are refused with their reason, and a suspect one is reported", async (t) => {
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense" });
  const {
    absent,
    discrepancy,
    quarantined,
    in_transit: inTransit,
    unknown_product: unknown,
    pallet_1000: pallet,
    dispensed,
  } = node.demo.outcomes;
  await wristband(page, "20001", "Curie");
  const before = (await read(`/fhir/MedicationDispense?patient=${curie}`)).total;
  const cases = [
    [absent, "not registered"],
    [discrepancy, "differs"],
    [quarantined, "quarantine"],
    [inTransit, "on its way"],
    [unknown, "not in this register"],
    [pallet, "code of a case"],
    [dispensed, "given to a patient"],
  ];
  for (const [{ scan: code }, reason] of cases) await scanFor(page, code, "error", reason);
  assert.equal((await read(`/fhir/MedicationDispense?patient=${curie}`)).total, before);
  await click(page, "Report suspect pack");
  await page.getByLabel("Seal broken or missing").check();
  await checkScreen(page, "dispense-report", WIDTHS);
  await click(page, "Send report");
  await shows(page, "Reported. Keep the pack apart");
  const [alert] = (await read("/v1/alerts?cause=staff")).alerts;
  assert.match(JSON.stringify(alert.details), /dispensed-twice/);
  assert.match(JSON.stringify(alert.details), /seal-broken/);
});

test("stock without a barcode is dispensed by name, to the confirmed patient only", async (t) => {
  const gtin = await newProduct("0950400005300", { name_en: "Glycerol enema", name_zh: "开塞露", strength: "20 ml" });
  await addCounted(node, gtin, "GL1", 10);
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense" });
  await wristband(page, "20001", "Curie");
  await choose(page, "No barcode? Choose by name", "Glycerol enema", "开塞");
  await choose(page, "Batch and location", "GL1 · Store");
  await page.getByRole("textbox", { name: "Quantity" }).fill("2");
  await click(page, "Dispense");
  await answers(page, "success", "Dispensed to Curie");
  await goTo(page, "/");
  await goTo(page, "/dispense");
  await choose(page, "No barcode? Choose by name", "Glycerol enema", "glyc");
  await answers(page, "error", "The patient is not confirmed");
  assert.deepEqual(await onHand(node, "GL1"), { store: 8 });
});

test("the advice for a recalled pack is to give it to the pharmacy", async (t) => {
  const gtin = await newMedicine(node, { digits: "0950400005301" });
  const [code] = await newLot(node, gtin, "RC1", 1);
  await asked(node, "/v1/recalls", { measure: "recall", product: gtin, lot: "RC1", severity: 1, depth: 3 });
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense" });
  await wristband(page, "20001", "Curie");
  await scanFor(page, code, "error", "give it to the pharmacy for the recall");
});
