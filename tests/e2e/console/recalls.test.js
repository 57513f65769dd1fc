// Recalls in the console: issuing, working off, following and lifting them, and a hospital's own notices.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, checked, newLot, newMedicine, newPatient } from "../staff.js";
import { HOSPITAL, packed } from "../supplier.js";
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

const WHOLESALER = 7;
const LOT = "R7/A";

let node, browser, issuer, gtin, packs, otherBatch, box, mixedBox, path;

withDemo(async (here) => {
  ({ node, browser } = here);
  issuer = staffToken(node, { member: WHOLESALER, roles: ["qa", "goods-in"] });
  gtin = await newMedicine(node, { token: issuer });
  packs = await newLot(node, gtin, LOT, 10, issuer);
  [otherBatch] = await newLot(node, gtin, "R8", 1, issuer);
  box = await packed(node, issuer, packs.slice(6, 8));
  mixedBox = await packed(node, issuer, [packs[3], ...(await newLot(node, gtin, "R6", 1, issuer))]);
  await deliver([...packs.slice(0, 6).toSpliced(3, 1), box, mixedBox, otherBatch]);
  await asked(
    node,
    "/v1/dispensings",
    { patient: await newPatient(node, "Curie"), code: packs[4] },
    node.demo.tokens.nurse,
  );
  await asked(node, "/v1/packs/dispense", [packs[5]], node.demo.tokens.pharmacist);
  path = `/recalls/1%3A${gtin}/${encodeURIComponent(LOT)}`;
});

async function deliver(items) {
  await asked(node, `/v1/packs/ship?consignee=${HOSPITAL}`, items, issuer);
  await asked(node, "/v1/packs/receive", items, node.demo.tokens["goods-in"]);
}

const ownProgress = async (lot = LOT) =>
  (await asked(node, `/v1/recalls/progress?${new URLSearchParams({ product: gtin, lot })}`)).holders[0];
const stateOf = async (lot) => (await asked(node, "/v1/recalls")).lots.find((entry) => entry.lot === lot)?.state;
const heading = (page, name) => page.getByRole("heading", { name, level: 1 }).waitFor();
const buttons = (page, name) =>
  page.locator("main").getByRole("button", { name }).or(page.locator("main").getByRole("link", { name })).count();

test("the issuer recalls its batch with a class and a cause, after seeing the effect", async (t) => {
  const page = await openConsole(t, browser, node, issuer, { path: "/recalls" });
  await click(page, "Single hold or recall");
  await heading(page, "Single hold or recall");
  await scan(page, node.demo.outcomes.ok.scan);
  await shows(page, "You cannot take a further measure here");
  await scan(page, packs[0]);
  await page.getByRole("radio", { name: /^Recall/ }).check();
  await fill(page, { Batch: "" });
  await shows(page, "Choose the medicine and the batch");
  await fill(page, { "Scan a pack, or type a batch number or product code": LOT.toLowerCase() });
  await page.keyboard.press("Enter");
  await page.getByRole("radio", { name: /^Class I ·/ }).check();
  await choose(page, "Cause", "Contaminated");
  await openMenu(page, "Dashboard");
  await click(page, "Stay");
  await checkScreen(page, "recall-new");
  await click(page, "Review");
  await shows(page, "Holders affected: 2. Packs in stock: 8. In transit: 0. Dispensed: 2.");
  await checkScreen(page, "recall-confirm");
  assert.equal(await stateOf(LOT), undefined);
  await click(page, "Recall");
  await heading(page, `Class I recall: Ibuprofen 200 mg, batch ${LOT}`);
  await shows(page, "Contaminated, or not sterile");
  await page.getByRole("img", { name: /Flow diagram/ }).waitFor();
  assert.equal(await stateOf(LOT), "recalled");
  await loaded(page);
  assert.equal(await buttons(page, /Lift/), 0, "only a regulator lifts a recall");
});

test("a pharmacist quarantines and returns the recalled packs, and no others", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist");
  await page.getByRole("link", { name: `batch ${LOT}: collect 6 packs` }).waitFor();
  await page.getByRole("link", { name: "Open recall" }).waitFor();
  await shows(page, "Patients reached: 0 of 1");
  const open = await page.getByRole("link", { name: /: collect \d+ pack|: contact \d+ patient/ }).all();
  const addresses = await Promise.all(open.map((link) => link.getAttribute("href")));
  const recalls = new Set(addresses.map((address) => address.split("?")[0]));
  const badge = page.getByRole("navigation").getByRole("link", { name: "Recalls" }).locator(".count");
  await expect.poll(() => badge.innerText(), "the badge counts recalls, not their steps").toBe(String(recalls.size));
  await checkScreen(page, "recall-dashboard");
  await openMenu(page, "Recalls");
  await row(page, LOT).getByText("Class I recall").waitFor();
  await checkScreen(page, "recalls");
  await row(page, LOT).getByRole("link", { name: "Ibuprofen" }).click();
  await shows(page, "Packs collected: 0 of 6");
  await loaded(page);
  await assertAbsent(page.getByText("Where the packs are"), "other members' stock is private");
  await checkScreen(page, "recall");
  await click(page, "Collect stock");
  await heading(page, "Collect stock");
  // The second code has no batch number, and the wholesaler still holds the last pack.
  for (const code of [
    otherBatch,
    node.demo.outcomes.ok.scan,
    packs[0],
    packs[0],
    packs[1].split("\u001d")[0],
    box,
    mixedBox,
    packs[9],
  ])
    await scan(page, code);
  await shows(page, "2 scanned items are not part of this recall");
  await shows(page, "A case also holds other goods");
  await checkScreen(page, "recall-quarantine");
  await click(page, "Review");
  await shows(page, "Scanned packs and cases: 4");
  await click(page, "Mark as collected");
  await shows(page, "3 done · 1 refused");
  assert.equal((await ownProgress()).packs.quarantined, 4);
  assert.equal((await ownProgress("R8")).packs.quarantined, 0);
  await page.getByRole("link", { name: `‹ Ibuprofen` }).click();
  await click(page, "Discard and leave");
  await click(page, "Return stock");
  await heading(page, "Return to supplier");
  for (const code of [packs[0], packs[2]]) await scan(page, code);
  await shows(page, "2 scanned");
  await click(page, "Choose the supplier");
  const { members } = await asked(node, "/v1/members");
  const { name_en: name } = members.find(({ member }) => member === WHOLESALER);
  await choose(page, "Supplier", name, name);
  await click(page, "Return");
  await shows(page, "2 done");
  assert.equal((await ownProgress()).packs.returned, 2);
  await goTo(page, `${path}?tab=patients`);
  await shows(page, "1 dispensing names no patient");
});

test("a nurse finds the patients and records the calls", async (t) => {
  const page = await openConsole(t, browser, node, "nurse", { path });
  await page.getByRole("tab", { name: "Affected patients" }).click();
  await row(page, "Curie").getByText("Not called yet").waitFor();
  await checkScreen(page, "recall-patients");
  await page.route("**/fhir/Communication", (route) => route.abort(), { times: 1 });
  await click(page, "Reached");
  await shows(page, "The node did not answer");
  await shows(page, "Still to reach: at least 1");
  await click(page, "No answer");
  await shows(page, /No answer on \d/);
  await click(page, "Reached");
  await shows(page, "The listed patients are reached, but the list is incomplete");
  await page.reload();
  await shows(page, /Reached on \d/);
  assert.deepEqual((await ownProgress()).patients, { affected: 1, reached: 1, without_patient: 1 });
});

test("a recall lists the dispensings that lost their patient", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist");
  const own = await ownProgress();
  own.patients.unknown = 1;
  own.lost_dispensings = [{ product: `1:${gtin}`, lot: LOT, serial: "LOST1", time_ms: Date.now() }];
  const json = { product: `1:${gtin}`, lot: LOT, sees_all: false, holders: [own] };
  await page.route(/\/v1\/recalls\/progress/, (route) => route.fulfill({ json }));
  await goTo(page, path);
  await page.reload();
  await page.getByRole("link", { name: "LOST1" }).waitFor();
  await shows(page, "Dispensings with patient unknown: 1");
  await checkScreen(page, "recall-patient-unknown");
});

test("a recall shows no 100% while a buyer's returns may be missing", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist");
  const own = await ownProgress();
  own.patients = { affected: 0, reached: 0 };
  own.packs.dispensed = 0;
  own.collection = { collected: 4, uncollected: 0, missing: 0 };
  const json = { product: `1:${gtin}`, lot: LOT, sees_all: false, holders: [own] };
  await page.route(/\/v1\/recalls\/progress/, (route) => route.fulfill({ json }));
  await goTo(page, path);
  await page.reload();
  await shows(page, "100%");
  own.awaited_orders = 1;
  await page.reload();
  await shows(page, "Returns may be missing");
  await assertAbsent(page.getByText("100%"));
});

test("the regulator follows the recall across holders, and lifts it in two steps", async (t) => {
  const page = await openConsole(t, browser, node, "regulator");
  await shows(page, "Recall progress");
  await checkScreen(page, "regulator-dashboard");
  await click(page, `Ibuprofen 200 mg, batch ${LOT}`);
  await shows(page, "Returns so far: 2.");
  const figures = await page.locator(".ant-statistic-content").allInnerTexts();
  const total = figures.reduce((sum, figure) => sum + Number(figure), 0);
  assert.equal(total, packs.length, "a returned pack counts once");
  assert.doesNotMatch(await page.getByRole("img", { name: /Flow diagram/ }).textContent(), /Returned/);
  await row(page, "1 / 1 Patient list incomplete").waitFor();
  await loaded(page);
  assert.equal(await buttons(page, /Collect stock|Return stock/), 0);
  await checkScreen(page, "recall-regulator");
  for (const [action, title, state] of [
    ["Lift the recall", /^Hold:/, "quarantined"],
    ["Release the batch", /^No recall or hold:/, undefined],
  ]) {
    await click(page, action);
    await choose(page, "Reason", "Entered by mistake");
    await click(page, action);
    await heading(page, title);
    assert.equal(await stateOf(LOT), state);
  }
});

test("a hospital enters a notice for its own stock, and quality assurance lifts it", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist", { path: `/recalls?product=1%3A${gtin}&lot=R9` });
  await shows(page, "Not received so far");
  await fill(page, { "Batches, as printed": "R8" });
  await page.getByText("Not received so far").waitFor({ state: "hidden" });
  await choose(page, "Recall class", "Class II ·");
  await fill(page, { "Issued by": "Example Pharma", "Letter number": "EP-7" });
  await assertAbsent(page.getByRole("radio", { name: "A recall that we issue", checked: true }));
  await click(page, "Record and block");
  await heading(page, "Class II recall: Ibuprofen 200 mg, batch R8");
  await loaded(page);
  assert.equal(await buttons(page, /Lift/), 0);
  await click(page, "Collection and progress");
  await shows(page, "From Example Pharma");
  const qa = await openConsole(t, browser, node, "qa", { path: "/recalls?tab=letters" });
  await row(qa, "EP-7").getByText("In force").waitFor();
  await checkScreen(qa, "recall-notices");
  await row(qa, "EP-7").getByRole("link").click();
  await click(qa, "Lift the letter");
  await fill(qa, { Reason: "The letter was withdrawn" });
  await click(qa, "Lift the letter");
  await row(qa, "The letter was withdrawn").waitFor();
  assert.equal(await stateOf("R8"), undefined);
});

test("the regulator holds a batch and withdraws a whole medicine, whose patients are found", async (t) => {
  const page = await openConsole(t, browser, node, "regulator", { path: `/recalls/new?product=1%3A${gtin}&lot=R8` });
  await page.getByRole("radio", { name: /^Put on hold/ }).check();
  await choose(page, "Reason", "Inspection");
  await click(page, "Review");
  await click(page, "Put on hold");
  await heading(page, "Hold: Ibuprofen 200 mg, batch R8");
  assert.equal(await stateOf("R8"), "locked");
  await click(page, "Take a further measure");
  await page.getByRole("radio", { name: "All batches" }).check();
  await page.getByRole("radio", { name: /^Withdraw/ }).check();
  await page.getByRole("radio", { name: /^Class III/ }).check();
  await click(page, "Review");
  await click(page, "Withdraw");
  await heading(page, "Withdrawal: Ibuprofen 200 mg, all batches");
  const nurse = await openConsole(t, browser, node, "nurse", { path: `/recalls/1%3A${gtin}?tab=patients` });
  await row(nurse, "Curie").waitFor();
});

test("the regulator confirms one hospital's report and dismisses another", async (t) => {
  const product = await newMedicine(node, { digits: "0950400005401", token: issuer });
  for (const lot of ["TRUE1", "FALSE1"]) {
    await deliver(await newLot(node, product, lot, 1, issuer));
    await asked(node, "/v1/recalls/notices", { product, lot, issuer: "Example Pharma", severity: 2, cause: 2 });
  }
  const hospital = await openConsole(t, browser, node, "qa", { path: `/recalls/1%3A${product}/FALSE1` });
  await shows(hospital, /^Published$/);
  const page = await openConsole(t, browser, node, "regulator");
  await shows(page, "batch TRUE1: confirm or dismiss the reported recall");
  await goTo(page, "/alerts");
  await click(page, "A hospital has reported a recall");
  await shows(page, "Contaminated");
  await checkScreen(page, "alert-recall-report");
  await click(page, "Open the reports");
  await row(page, "TRUE1").getByText("Class II").waitFor();
  await checkScreen(page, "recall-reports");
  await row(page, "FALSE1").getByRole("button", { name: "Dismiss the report" }).click();
  await click(page, "Dismiss the report");
  await row(page, "FALSE1").waitFor({ state: "detached" });
  await row(page, "TRUE1").getByRole("link", { name: "Confirm the recall" }).click();
  await click(page, "Review");
  await click(page, "Recall");
  await heading(page, "Class II recall: Ibuprofen 200 mg, batch TRUE1");
  assert.deepEqual((await asked(node, "/v1/recalls/reports")).reports, []);
  await hospital.reload();
  await shows(hospital, "Dismissed by the regulator");
});

test("the regulator recalls a batch that nobody has received", async (t) => {
  const page = await openConsole(t, browser, node, "regulator", { path: "/recalls/new" });
  await fill(page, { "Scan a pack, or type a batch number or product code": checked("0950400005402") });
  await click(page, "Fill in");
  await shows(page, checked("0950400005402"));
  await fill(page, { Batch: "UNSEEN1" });
  await shows(page, "you can still recall it");
  await page.getByRole("radio", { name: /^Recall/ }).check();
  await page.getByRole("radio", { name: /^Class I ·/ }).check();
  await choose(page, "Cause", "Contaminated");
  await click(page, "Review");
  await click(page, "Recall");
  await heading(page, /^Class I recall: .*batch UNSEEN1/);
  await checkScreen(page, "recall-unseen");
  assert.equal(await stateOf("UNSEEN1"), "recalled");
});

test("the issuer's letter of many batches is one task at a hospital", async (t) => {
  const product = await newMedicine(node, { digits: "0950400005403", token: issuer });
  for (const lot of ["M101", "M102", "M103", "M104"]) await deliver(await newLot(node, product, lot, 1, issuer));
  const page = await openConsole(t, browser, node, issuer, { path: "/recalls" });
  await click(page, "Enter a recall letter");
  await fill(page, { "Approval number or code": product, "Batches, as printed": "M101, M102, M103, M104" });
  await choose(page, "Recall class", "Class III");
  await choose(page, "Cause", "Contaminated");
  await shows(page, "Packs with serials at other members");
  await click(page, "Record and block");
  await heading(page, "Class III recall: Ibuprofen 200 mg");
  await shows(page, /^Published$/);
  assert.equal(await stateOf("M104"), "recalled");
  const hospital = await openConsole(t, browser, node, "pharmacist");
  await shows(hospital, "4 restricted batches need action");
  await assertAbsent(hospital.getByRole("link", { name: /M10\d: collect/ }));

  const lines = [{ medicine: product, text: "M101~M199" }];
  await asked(node, "/v1/recalls/letters", { kind: "recall", lines }, issuer);
  const newest = async () => (await asked(node, "/v1/recalls/letters")).letters[0];
  await expect.poll(async () => (await newest())?.kind).toBe("recall");
  await goTo(hospital, `/recalls/letters/${(await newest()).id}`);
  await shows(hospital, "This letter follows the orders of a manufacturer or regulator");
  await goTo(hospital, "/recalls?tab=listed");
  await hospital.getByRole("row", { name: /M101.*M199/ }).waitFor();
});

test("a recall whose progress does not load stays in the lists", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist");
  await page.route("**/v1/recalls/progress?*", (route) => route.abort());
  await page.reload();
  await shows(page, "check your stock, the progress could not be loaded");
  await goTo(page, "/recalls?tab=own");
  await row(page, "All batches").getByText("Not loaded").waitFor();
});
