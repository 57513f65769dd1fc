// Parts of packs, counted boxes and returns work alike for stock that was only counted on arrival.

import assert from "node:assert/strict";
import { test } from "node:test";
import { expect } from "../expect.js";
import { checked } from "../staff.js";
import { answers, askForPart, scanFor } from "./bedside.js";
import { checkScreen, choose, click, fill, goTo, row, scan, shows } from "./driver.js";
import { gs1, withHospital } from "./hospital_setup.js";
import { confirm } from "./people.js";

const hospital = withHospital();
const { call, open, receive, stock } = hospital;

async function openRound(t, name, more) {
  const patient = await hospital.patient(name, more);
  const page = await open(t, `/dispense?patient=${patient}`);
  await answers(page, "info", `Ready to dispense to ${name}`);
  return { page, patient };
}

async function chooseBatch(page, lot) {
  await choose(page, "Batch and location", lot);
  await click(page, "Dispense");
}

test("five ampoules are five ampoules, and more than the books have needs a confirmation", async (t) => {
  const gtin = checked("0690123400010");
  await receive({ code: gs1(gtin, "M1"), quantity: 3, medicine: { name_zh: "盐酸吗啡注射液", pack_size: "10支/盒" } });
  const { page, patient } = await openRound(t, "Curie");
  await askForPart(page, "5");
  await scan(page, gtin.slice(1));
  await choose(page, "Batch and location", "M1 · Store · 3 packs on hand");
  await checkScreen(page, "units-batch", { widths: [1440, 390] });
  await click(page, "Dispense");
  await answers(page, "success", "M1 · 5 ampoules");
  assert.deepEqual(await stock(gtin), ["M1: 25 / 25"]);

  await scan(page, gtin.slice(1));
  await page.getByRole("textbox", { name: "Quantity" }).fill("3");
  await chooseBatch(page, "2 packs + 5 ampoules");
  await shows(page, "To dispense: 3 packs. On the books when scanned: 2 packs + 5 ampoules");
  assert.deepEqual(await stock(gtin), ["M1: 25 / 25"]);
  await checkScreen(page, "units-shortfall");
  await click(page, "It is on the shelf: dispense");
  await answers(page, "warning", /3 packs.*same batch a few minutes ago.*more than the books had/);
  assert.deepEqual(await stock(gtin), []);
  await scan(page, gtin.slice(1));
  await chooseBatch(page, "0 ampoules on hand");
  await shows(page, "This is more than the books have");
  await click(page, "Cancel");
  await goTo(page, `/patients/${patient}`);
  await row(page, "5 ampoules").waitFor();
  await checkScreen(page, "units-patient");
});

test("a pack of unknown size is split only after its size is entered, and the node's warnings are amber", async (t) => {
  const gtin = checked("0690123400011");
  await receive({ code: gs1(gtin, "U1"), quantity: 3, medicine: { name_en: "Aspirin" } });
  await call("/v1/stock/holds", { reason: "damaged", lines: [{ product: gtin, lot: "U1", quantity: 1 }] });
  const { page } = await openRound(t, "Hopper", { deceasedBoolean: true });
  await shows(page, "Recorded as deceased");
  await askForPart(page, "2");
  await scan(page, gs1(gtin, "U1"));
  await fill(page, { "Pack size": "30 tablets" });
  assert.deepEqual(await stock(gtin), ["U1: 3 / 2"]);
  await click(page, "Save and continue");
  await answers(page, "warning", /2 tablets.*Part of this batch is on hold.*recorded as deceased/);
  assert.deepEqual(await stock(gtin), ["U1: 88 / 58"]);
});

test("a counted box is dispensed by its serial, and its recalled capsules come back on hold", async (t) => {
  const gtin = checked("0690123400012");
  await receive({ code: gs1(gtin, "C1"), quantity: 5, medicine: { name_en: "Omeprazole", pack_size: "28 capsules" } });
  const { page, patient } = await openRound(t, "Noether");
  await scanFor(page, gs1(gtin, "C1", "S1"), "success", "C1 · 1 pack");
  await scanFor(page, gs1(gtin, "C1", "S1"), "warning", "Scanned twice");
  await askForPart(page, "6");
  await scanFor(page, gs1(gtin, "C1", "S2"), "success", "6 capsules (22 left)");
  await scanFor(page, gs1(gtin, "OTHER", "S3"), "error", "There is no record");
  await call("/v1/recalls/notices", { product: gtin, lot: "C1", issuer: "The manufacturer", severity: 1 });
  await scanFor(page, gs1(gtin, "C1", "S4"), "error", "Recalled by a notice");
  await checkScreen(page, "units-desk");
  await goTo(page, `/patients/${patient}`);
  const record = row(page, "6 capsules").filter({ hasText: "Recalled" });
  await record.getByRole("button", { name: "Patient's return" }).click();
  await fill(page, { "Quantity returned": 4 });
  await confirm(page, "Take back and hold");
  await row(page, "2 capsules").waitFor();
  const holds = (await call("/v1/stock/quarantine")).holds.filter(({ lot }) => lot === "C1");
  assert.deepEqual(
    holds.map(({ reason, quantity }) => [reason, quantity.text_en]),
    [["patient-return", "4 capsules"]],
  );
  assert.deepEqual(await stock(gtin), ["C1: 110 / 0"]);
});

test("a trace code needs its printed batch, which can be corrected afterwards", async (t) => {
  const gtin = checked("0690123400013");
  const box = "81234570000001001123";
  const medicine = { name_en: "Amlodipine", pack_size: "7 tablets" };
  await receive(...["T1", "T2"].map((lot) => ({ code: gs1(gtin, lot), quantity: 2, medicine })));
  await call("/v1/medicines/link", { product: gtin, other: "3:8123457", is_same: true });
  const { page, patient } = await openRound(t, "Meitner");
  await scan(page, box);
  await click(page, "Dispense");
  await shows(page, "Choose the batch that is printed on the pack");
  await chooseBatch(page, "T1");
  await answers(page, "success", "Amlodipine · batch T1 · 1 pack");
  assert.deepEqual(await stock(gtin), ["T1: 7 / 7", "T2: 14 / 14"]);
  await click(page, "Details");
  await click(page, "Correct the batch");
  await fill(page, { "Batch printed on the box": "T2" });
  await confirm(page, "Save");
  assert.deepEqual(await stock(gtin), ["T1: 14 / 14", "T2: 7 / 7"]);
  await goTo(page, `/patients/${patient}`);
  await row(page, box).getByText("T2").waitFor();
});

test("a counted box is not called suspect, and goes on hold when it is reported", async (t) => {
  const gtin = checked("0690123400014");
  await receive({ code: gs1(gtin, "R1"), quantity: 3, medicine: { name_en: "Ramipril", pack_size: "10 tablets" } });
  const page = await open(t, `/scan/${encodeURIComponent(gs1(gtin, "R1", "S1"))}`);
  await shows(page, "You received this medicine by quantity");
  await click(page, "Report suspect pack");
  await confirm(page, "Send report");
  assert.deepEqual(await stock(gtin), ["R1: 30 / 20"]);
});

test("one broken ampoule is written off from a box with a serial", async (t) => {
  const gtin = checked("0690123400019");
  await receive({ code: gs1(gtin, "W1", "S1"), medicine: { name_en: "Atropine", pack_size: "10 ampoules" } });
  const page = await open(t, "/stock/write-off");
  await scan(page, gs1(gtin, "W1", "S1"));
  await click(page, "Only a part");
  await fill(page, { Quantity: 1 });
  await choose(page, "Reason", "Damaged");
  await confirm(page, "Write off a part");
  assert.deepEqual(await stock(gtin), ["W1: 9 / 9"]);
  await expect(row(page, "W1")).toHaveCount(0);
});
