// Prices, the month-end report, trace codes and printouts, from an empty node.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { checked } from "../staff.js";
import { checkScreen, choose, click, fill, goTo, row, scan, shows } from "./driver.js";
import { EXPIRY, gs1, withHospital } from "./hospital_setup.js";
import { checkPaper } from "./printing.js";

const hospital = withHospital();
const { call, open } = hospital;
const MARKUP = "=Saline <img src=x>";
const SALINE = checked("0690123400030");

async function downloaded(page, button) {
  const [download] = await Promise.all([page.waitForEvent("download"), click(page, button)]);
  return readFileSync(await download.path(), "utf8");
}

test("a receipt keeps its costs, and the month-end report shows a missing price as missing", async (t) => {
  const gtin = checked("0690123400031");
  const medicine = { name_zh: "阿莫西林胶囊", name_en: "Amoxicillin", strength: "0.25 g", pack_size: "24粒/盒" };
  const codes = ["A", "B", "C"].map((serial) => gs1(gtin, "R1", serial));
  await call("/v1/goods-in", { lines: [{ code: codes[0], medicine }], prices: [{ price: "8.60" }] });
  await hospital.receive({ code: gs1(SALINE, "S1"), quantity: 40, medicine: { name_en: MARKUP, pack_size: "1 bag" } });
  const page = await open(t, "/receive");
  for (const code of codes.slice(1)) await scan(page, code);
  await row(page, "Amoxicillin").nth(1).waitFor();
  await click(page, "Receive");
  await page.getByText("Costs (optional)").click();
  await fill(page, { Supplier: "红枫医药 <b>Red Maple</b>", "Amoxicillin 0.25 g": "９。２" });
  await checkScreen(page, "receive-costs");
  await click(page, "Confirm receipt");
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  await click(page, "Print");
  await checkPaper(page, "receipt", ["<b>Red Maple</b>", EXPIRY, /2 packs\s*9.20\s*18.40/, "Total: 18.40 CNY"]);
  await goTo(page, "/receive/history");
  await row(page, "Example Wholesale").getByRole("button", { name: "Print" }).click();
  await checkPaper(page, "receipt-again", [MARKUP, "Total: missing"]);

  await goTo(page, "/sales?tab=prices");
  await click(page, "Set a price");
  await choose(page, "Medicine", "Amoxicillin", "Amox");
  await fill(page, { "Selling price": "12" });
  await click(page, "Save");
  await row(page, "12.00 CNY").waitFor();
  const patient = await hospital.patient("Curie");
  for (const code of codes.slice(0, 2)) await call("/v1/dispensings", { patient, code });
  await page.getByRole("tab", { name: "Month-end report" }).click();
  await row(page, /Amoxicillin.*27.00.*18.00.*9.00.*24.00/).waitFor();
  await row(page, /Saline.*missing/).waitFor();
  await checkScreen(page, "month-end");
  assert.match(await downloaded(page, "Save as CSV"), /"'=Saline <img src=x>","S1","bags",0,0.00,40,"missing"/);
  await click(page, "Enter a cost");
  await choose(page, "Medicine", "Saline", "Saline");
  await fill(page, { "Cost per pack": "3.10" });
  await click(page, "Save");
  await row(page, /Saline.*124.00/).waitFor();

  await page.getByRole("tab", { name: "Dispensings" }).click();
  await row(page, /Dispensed.*Amoxicillin.*12.00/)
    .nth(1)
    .waitFor();
  await checkScreen(page, "sales");
  await choose(page, "Medicine", "Saline", "Saline");
  await page.getByText("Nothing was dispensed in this period").waitFor();
  const [headings, first] = (await downloaded(page, "Export as CSV")).split(/\r?\n/);
  await page.getByRole("tab", { name: "Compare trace codes" }).click();
  const buffer = Buffer.from([headings, first, first].join("\n"));
  await page.getByLabel("List as Excel or CSV").setInputFiles({ name: "list.csv", mimeType: "text/csv", buffer });
  await click(page, "Compare");
  await row(page, "Listed twice").waitFor();
  await row(page, "Missing from the list").waitFor();
  await checkScreen(page, "trace-comparison");
});

test("transfers, stocktakes and recalls are printed from their history", async (t) => {
  const gtin = checked("0690123400032");
  const lots = Array.from({ length: 60 }, (_, number) => `T${number}`);
  const medicine = { name_zh: "葡萄糖注射液", name_en: "Glucose <b>5 %</b>", strength: "250 ml", pack_size: "1 bag" };
  const lines = lots.map((lot) => ({ code: gs1(gtin, lot), quantity: 9, medicine }));
  await call("/v1/goods-in", { lines, confirmed: true });
  await call("/v1/wards", { name: "ICU <b>1</b>" });
  await call("/v1/stock/move", { to: "ICU <b>1</b>", lines: lots.map((lot) => ({ product: gtin, lot, quantity: 4 })) });
  const page = await open(t, "/stock/transfers");
  await row(page, "Glucose").waitFor();
  await checkScreen(page, "transfers");
  await click(page, "Print");
  assert.ok((await checkPaper(page, "transfer", ["ICU <b>1</b>", "Glucose <b>5 %</b>", /T59.*4 bags/, "60 rows"])) > 1);

  const { number } = await call("/v1/stocktakes", { location: "ICU <b>1</b>" });
  await goTo(page, `/stocktakes/${number}`);
  await click(page, "Print");
  await checkPaper(page, "stocktake", ["Stocktake sheet", "Glucose", "60 rows"]);
  const batches = lots.map((lot, index) => ({ product: gtin, lot, quantity: index === 7 ? 3 : 4 }));
  await call(`/v1/stocktakes/${number}/count`, { batches });
  await call(`/v1/stocktakes/${number}/approve`, { reason: "Month end" });
  await page.reload();
  await shows(page, "Month end");
  await click(page, "Print");
  await checkPaper(page, "stocktake-result", ["Month end", /Glucose.*T7.*4 bags\s*3 bags/, "1 row"]);

  const extension = [{ url: "urn:medproof:ward", valueString: "ICU" }];
  const patient = await hospital.patient("<b>Hopper</b>", {
    extension,
    telecom: [{ system: "phone", value: "555 0100" }],
  });
  await call("/v1/dispensings", { patient, product: gtin, lot: "T1" });
  await call("/v1/recalls/notices", { product: gtin, lot: "T1", issuer: "Example Pharma" });
  await goTo(page, `/recalls/1%3A${gtin}/T1?tab=patients`);
  await click(page, "Print");
  await checkPaper(page, "recall", [/<b>Hopper<\/b>.*ICU\s*555 0100/, "1 bag", "Confidential"]);
});

test("a receipt is corrected and reversed from its row, and a month is closed and printed", async (t) => {
  const medicine = { name_en: "Examplol", pack_size: "10 tablets", holder: "Lakeside", approval_number: "H2099001" };
  const lines = [{ code: gs1(checked("0690123400033"), "C1"), quantity: 200, medicine }];
  await call("/v1/goods-in", { lines, delivery_note: "DN-33", supplier: "North", prices: [{ price: "100" }] });
  const page = await open(t, "/receive/history");
  const press = (name) => row(page, "DN-33").getByRole("button", { name }).click();
  await press("Correct");
  await fill(page, { Supplier: "South", "Whole packs": "２０", "Cost per pack": "10", Reason: "<b>Typo</b>" });
  await checkScreen(page, "receipt-correction");
  await click(page, "Save");
  await row(page, /South.*Corrected/).waitFor();
  await press("Print");
  await checkPaper(page, "receipt-corrected", [
    "Lakeside",
    "H2099001",
    "Total: 200.00 CNY",
    "North → South",
    "<b>Typo</b>",
  ]);
  await press("Correct");
  await page.getByLabel("Reverse the whole receipt").check();
  await fill(page, { Reason: "Entered twice" });
  await click(page, "Save");
  await row(page, /DN-33.*Reversed/).waitFor();

  await goTo(page, "/sales");
  await click(page, "Print");
  await checkPaper(page, "month-end", ["Not a closed month", "Total in CNY"]);
  await click(page, "Previous month");
  await page.getByRole("button", { name: /^Close \d/ }).click();
  await click(page, "Close for good");
  await page.getByText(/^Closed by/).waitFor();
});

test("a dispensing's batch is corrected from the patient's record", async (t) => {
  const gtin = checked("0690123400034");
  const medicine = { name_en: "Batchol", pack_size: "1 bag" };
  await call("/v1/goods-in", {
    lines: ["WRONG1", "RIGHT2"].map((lot) => ({ code: gs1(gtin, lot), quantity: 5, medicine })),
  });
  const patient = await hospital.patient("Example");
  await call("/v1/dispensings", { patient, code: gs1(gtin, "WRONG1") });
  const page = await open(t, `/patients/${patient}`);
  await click(page, "Correct the batch");
  await fill(page, { "Batch that the patient got": "right2", "Reason for the correction": "Wrong shelf" });
  await checkScreen(page, "dispensing-correction");
  await page.getByRole("dialog").getByRole("button", { name: "Correct the batch" }).click();
  await row(page, "RIGHT2").waitFor();
});

test("yesterday's paper is entered late, and follows its receipt to another batch", async (t) => {
  const gtin = checked("0690123400035");
  const lines = [{ code: gs1(gtin, "TYPO1"), quantity: 5, medicine: { name_en: "Latol", pack_size: "1 bag" } }];
  await call("/v1/goods-in", { lines, delivery_note: "DN-35" });
  const path = `/patients/${await hospital.patient("Latecomer")}`;
  const page = await open(t, path);
  const time = new Date(Date.now() - 86_400_000).toISOString().slice(0, 16);
  await click(page, "Late entry");
  await fill(page, {
    "Real time": time,
    "Reason for the late entry": "Outage",
    "Code of the box, if it was noted": gtin,
    Batch: "TYPO1",
    Quantity: "2",
  });
  await page.getByText("Whole packs").click();
  await checkScreen(page, "late-entry");
  await click(page, "Save");
  await click(page, "OK");
  await goTo(page, "/receive/history");
  await row(page, "DN-35").getByRole("button", { name: "Correct" }).click();
  await fill(page, { Batch: "TRUE2", Reason: "Typo" });
  await click(page, "Save");
  await row(page, /DN-35.*Corrected/).waitFor();
  await goTo(page, path);
  await row(page, new RegExp(`${time.slice(0, 10)}.*TRUE2`)).waitFor();
});

test("a line is split, a box gets its batch, and an undone dispensing goes to another patient", async (t) => {
  const [sample, code] = ["1", "2"].map((serial) => `8123436${serial.padStart(13, "0")}`);
  const medicine = { name_en: "Splitol", pack_size: "1 bag" };
  const lines = [{ code: sample, lot: "FIRST1", expiry: EXPIRY, quantity: 10, without_serials: true, medicine }];
  await call("/v1/goods-in", { lines, delivery_note: "DN-36" });
  const patient = await hospital.patient("Mistaken");
  const other = await hospital.patient("Rightful");
  const { id } = await call("/v1/dispensings", { patient, code, lot: "FIRST1" });
  const page = await open(t, "/receive/history");
  await row(page, "DN-36").getByRole("button", { name: "Correct" }).click();
  await fill(page, { "Whole packs": "6", "Batch of the other packs": "OTHER2", Reason: "Two batches" });
  await checkScreen(page, "receipt-split");
  await click(page, "Save");
  await row(page, /DN-36.*Corrected/).waitFor();
  await goTo(page, `/patients/${patient}`);
  await click(page, "Correct the batch");
  await page.getByRole("dialog").getByRole("textbox").first().fill("other2");
  await click(page, "Save");
  await row(page, "OTHER2").waitFor();

  await call("/v1/dispensings/undo", { dispensing: id, code });
  await page.reload();
  await click(page, "Enter for another patient");
  await page.getByRole("dialog").locator("input").first().fill("Rightful");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").getByText("Rightful").first().click();
  await fill(page, { "Reason for the late entry": "Wrong patient" });
  await click(page, "Save");
  await click(page, "OK");
  await goTo(page, `/patients/${other}`);
  await row(page, /Splitol.*OTHER2/).waitFor();
});

test("an undone dispensing is entered again at its own ward", async (t) => {
  const product = checked("0690123400038");
  await hospital.receive({
    code: gs1(product, "N1"),
    quantity: 9,
    medicine: { name_en: "Wardol", pack_size: "1 bag" },
  });
  await call("/v1/wards", { name: "North" });
  await call("/v1/stock/move", { to: "North", lines: [{ product, lot: "N1", quantity: 4 }] });
  const patient = await hospital.patient("Repeated");
  const { id } = await call("/v1/dispensings", { patient, product, lot: "N1", location: "North" });
  await call("/v1/dispensings/undo", { dispensing: id });
  const page = await open(t, `/patients/${patient}`);
  await click(page, "Enter again");
  await fill(page, { "Reason for the late entry": "Wrong quantity", Quantity: "2" });
  await click(page, "Save");
  await click(page, "OK");
  await goTo(page, `/stock/card?product=${product}`);
  await row(page, /North.*2 bags.*Wrong quantity/).waitFor();
});

test("a write-off is reversed from the stock card", async (t) => {
  const gtin = checked("0690123400037");
  await hospital.receive({ code: gs1(gtin, "W1"), quantity: 9, medicine: { name_en: "Brokol", pack_size: "1 bag" } });
  await call("/v1/stock/write-off", { reason: "Broken", lines: [{ product: gtin, lot: "W1", quantity: 4 }] });
  const page = await open(t, `/stock/card?product=${gtin}`);
  await click(page, "Reverse");
  await fill(page, { "Quantity that really left": "1", Reason: "Typo" });
  await click(page, "Save");
  await row(page, /3 bags.*8 bags.*Typo/).waitFor();
  await click(page, "Reverse");
  await fill(page, { Reason: "Wrong line" });
  await click(page, "Save");
  await row(page, /1 bag.*9 bags.*Wrong line/).waitFor();
});

test("yesterday's breakage is written off as a late entry", async (t) => {
  const gtin = checked("0690123400047");
  await hospital.receive({ code: gs1(gtin, "W2"), quantity: 9, medicine: { name_en: "Dropol", pack_size: "1 bag" } });
  const page = await open(t, "/stock/write-off");
  await choose(page, "Add a batch", "W2", "W2");
  await click(page, "Give the reason");
  await choose(page, "Reason", "Damaged");
  await page.getByLabel("Late entry: this happened earlier").check();
  const time = new Date(Date.now() - 86_400_000).toISOString().slice(0, 16);
  await fill(page, { "Real time": time, "Reason for the late entry": "Night shift" });
  await click(page, "Write off");
  await shows(page, "Result");
  await goTo(page, `/stock/card?product=${gtin}`);
  await row(page, /8 bags.*late entry.*Night shift/).waitFor();
});
