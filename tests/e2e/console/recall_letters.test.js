// A recall letter from paste to printed patient list, and its later changes. The tests build on each other.

import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAbsent, expect } from "../expect.js";
import { checked, entered } from "../staff.js";
import { checkScreen, choose, click, fill, goTo, loaded, row, scan, shows } from "./driver.js";
import { EXPIRY, gs1, withHospital } from "./hospital_setup.js";
import { confirm, dispenseTo, heading } from "./people.js";
import { checkPaper } from "./printing.js";

const hospital = withHospital();
const { call, open, receive, stock } = hospital;
const [AMOXICILLIN, METFORMIN, VALSARTAN, LARGE_PACK, LATECOMER, CETIRIZINE] = [1, 2, 3, 4, 5, 6].map((digit) =>
  checked(`069012340007${digit}`),
);
const describe = (name_zh, name_en, approval_number, pack_size = "10片/盒") => ({
  name_zh,
  name_en,
  strength: "0.25 g",
  approval_number,
  pack_size,
  holder: "示例制药有限公司",
});
const MEDICINES = {
  [AMOXICILLIN]: describe("阿莫西林分散片", "Amoxicillin", "国药准字H20990001"),
  [METFORMIN]: describe("盐酸二甲双胍片", "Metformin", "国药准字H20990002"),
  [VALSARTAN]: describe("缬沙坦片", "Valsartan", "国药准字H20990003"),
  [LARGE_PACK]: describe("缬沙坦片", "Valsartan", "国药准字H20990003", "30片/盒"),
  [LATECOMER]: describe("格列吡嗪片", "Glipizide", "国药准字H20990005"),
  [CETIRIZINE]: describe("盐酸西替利嗪片", "Cetirizine", "国药准字H20990006"),
};
const batches = (prefix, length) => Array.from({ length }, (_, index) => `${prefix}${2601 + index}`).join("、");
const TABLE = [
  "药品名称\t批准文号\t批号",
  `阿莫西林分散片\t国药准字H20990001\t${batches("A", 20)}，共20批`,
  `盐酸二甲双胍片\t国药准字H20990002\t${batches("M", 20)}`,
  `缬沙坦片\t国药准字H20990003\t${batches("V", 17)}、7310401-7310403`,
].join("\n");

const patients = {};
let path;

const counted = (gtin, lot) => ({ code: gtin, lot, expiry: EXPIRY, quantity: 5, medicine: MEDICINES[gtin] });
const submit = (page) => page.getByRole("button", { name: "Record and block" });
const press = (scope, name) => scope.getByRole("button", { name, exact: true }).click();
const assertStock = async (gtin, line) =>
  assert.ok((await stock(gtin)).includes(line), `${line} in ${await stock(gtin)}`);

/** Reports a dispensing as the hospital's own system does, by a known code or by any name. */
function report(name, code, lotNumber) {
  const medication = {
    resourceType: "Medication",
    id: "given",
    code: MEDICINES[code]
      ? { coding: [{ system: "https://id.gs1.org/01", code }], text: MEDICINES[code].name_zh }
      : { text: code },
    batch: lotNumber && { lotNumber },
  };
  return entered(
    { url: hospital.node.url, demo: { tokens: { nurse: hospital.token } } },
    {
      resourceType: "MedicationDispense",
      status: "completed",
      contained: [medication],
      medicationReference: { reference: "#given" },
      subject: { reference: `Patient/${patients[name]}` },
      whenHandedOver: new Date().toISOString(),
    },
  );
}

async function stockAndDispense() {
  const box = gs1(METFORMIN, "M2620", "S1");
  await receive(
    ...["A2601", "A2602", "A2621"].map((lot) => counted(AMOXICILLIN, lot)),
    counted(METFORMIN, "M-2605"),
    { code: box, medicine: MEDICINES[METFORMIN] },
    counted(VALSARTAN, "7310402"),
  );
  for (const name of ["TwoBatches", "NoBatch", "Reported", "Neighbour"])
    patients[name] = await hospital.patient(name, { telecom: [{ system: "phone", value: "555 0100" }] });
  await call("/v1/dispensings", { patient: patients.TwoBatches, product: AMOXICILLIN, lot: "A2601" });
  await call("/v1/dispensings", { patient: patients.TwoBatches, product: VALSARTAN, lot: "7310402" });
  await call("/v1/dispensings", { patient: patients.Neighbour, product: AMOXICILLIN, lot: "A2621" });
  await call("/v1/packs/dispense", [box]);
  await report("NoBatch", METFORMIN);
  await report("Reported", AMOXICILLIN, "A2615");
}

test("three medicines and 60 batches go from paste to printed patient list", async (t) => {
  await stockAndDispense();
  const page = await open(t, "/recalls");
  await click(page, "Enter a recall letter");
  await fill(page, {
    "Issued by": "示例制药有限公司",
    "Letter number": "示药召〔2026〕7号",
    "Paste the letter's table": TABLE,
  });
  await choose(page, "Recall class", "Class II ·");
  await click(page, "Read the table");
  await shows(page, "What does “7310401-7310403” mean?");
  await shows(page, "Batches stated in the text: 20. As many were read.");
  assert.ok(await submit(page).isDisabled());
  await page.route("**/v1/recalls/preview", (route) => route.abort(), { times: 1 });
  await page.getByRole("radio", { name: "Several: 7310401 to 7310403" }).check();
  await shows(page, "The letter could not be checked");
  assert.ok(await submit(page).isDisabled());
  await click(page, "Try again");
  await shows(page, /Patients on record: 3.*possibly affected: 1.*1 dispensing names no patient/);
  await row(page, /7310402.*4 packs.*Covered/).waitFor();
  await page.getByLabel("Letter number").press("Enter");
  await page.setViewportSize({ width: 1440, height: 2400 });
  await checkScreen(page, "letter-dialog");
  await page.setViewportSize({ width: 1440, height: 900 });
  assert.deepEqual((await call("/v1/recalls/letters")).letters, []);

  await submit(page).click();
  await heading(page, "Class II recall: Amoxicillin 0.25 g and 2 other medicines");
  path = new URL(page.url()).hash.slice(1);
  await shows(page, /^Published$/);
  await row(page, "NoBatch").getByText("Possibly: no batch recorded").waitFor();
  await assertAbsent(row(page, "Neighbour"));
  await checkScreen(page, "letter");
  await click(page, "Print");
  await checkPaper(page, "letter", [
    "〔2026〕7号",
    /1\. Amoxicillin.*A2601/,
    /TwoBatches.*A2601/,
    /TwoBatches.*7310402/,
    "A2615",
    "no batch recorded",
    "1 dispensing names no patient",
  ]);
  assert.deepEqual(await stock(AMOXICILLIN), ["A2601: 40 / 0", "A2602: 50 / 0", "A2621: 40 / 40"]);
});

test("a letter is one recall on the dashboard, and is not done while a dispensing lacks its patient", async (t) => {
  const page = await open(t, "/");
  await shows(page, "2 other medicines: collect 13 packs");
  await expect(page.getByRole("link", { name: /: collect \d/ })).toHaveCount(1);
  await page.route("**/v1/recalls/recipients?*", (route) => route.continue({ url: `${route.request().url()}&most=1` }));
  await page.getByRole("link", { name: "contact 3 patients" }).click();
  await shows(page, "Still to reach: at least 3");
  // The menu is still loading the numbers after the first call when the others are recorded.
  const held = [];
  await page.route("**/v1/recalls/progress?*", (route) => void held.push(route), { times: 1 });
  await Promise.all([page.waitForRequest("**/v1/recalls/progress?*"), press(row(page, "TwoBatches"), "Reached")]);
  for (const name of ["NoBatch", "Reported"]) await press(row(page, name), "Reached");
  await shows(page, "The listed patients are reached, but the list is incomplete");
  await goTo(page, "/");
  await held[0].continue();
  await shows(page, "Patients reached: 3 of 3");
  await shows(page, "find the patient of 1 dispensing");
  await assertAbsent(page.getByText("100%"));
  await checkScreen(page, "letter-dashboard");
});

test("records from other systems show on the batch's page and on the patient's pages", async (t) => {
  const page = await open(t, `/recalls/1%3A${AMOXICILLIN}/A2615?tab=patients`);
  await row(page, /Reported.*Reached on/).waitFor();
  await goTo(page, `/patients/${patients.NoBatch}`);
  await shows(page, "A recall may cover a medicine that this patient received");
  await row(page, "Possibly recalled").waitFor();
  const { code } = await call(`/fhir/Patient/${patients.NoBatch}/$invite`, {});
  await page.goto(`${hospital.node.url}/my/#code=${code}`);
  await page.locator("#doubtful > li.warn", { hasText: /may be recalled.*Ask the hospital’s pharmacy/ }).waitFor();
  await page.locator("#summary .warn").waitFor();
});

test("a pharmacist decides on a similar batch and on a pack size that arrives later", async (t) => {
  await call("/v1/goods-in", { lines: [counted(LARGE_PACK, "V2601")], confirmed: true, ask_later: true });
  const page = await open(t, "/stock?tab=tasks");
  await row(page, "about this product, with batches such as V2601?")
    .getByRole("link", { name: "Open the letter" })
    .click();
  const largePack = page.locator(".letter-medicine", { hasText: "30片/盒" });
  for (const [decision, usable] of [
    ["Rule out", 150],
    ["Include", 0],
  ]) {
    await press(largePack, decision);
    await confirm(page, decision);
    await assertStock(LARGE_PACK, `V2601: 150 / ${usable}`);
  }
  await assertStock(METFORMIN, "M-2605: 50 / 0");
  await press(row(page, /M-2605.*similar batch/), "Rule out");
  await confirm(page, "Rule out");
  await assertStock(METFORMIN, "M-2605: 50 / 50");
  await page.getByText("Some batches are possibly covered").waitFor({ state: "detached" });
});

test("closing releases nothing, extending reopens, and only lifting releases", async (t) => {
  const page = await open(t, path);
  await click(page, "Close the letter");
  await page.getByRole("dialog").getByText("1 dispensing names no patient").waitFor();
  await fill(page, { Reason: "Everybody was called" });
  await confirm(page, "Close the letter");
  await shows(page, "Closed, still in force");
  await assertStock(AMOXICILLIN, "A2602: 50 / 0");

  await click(page, "Extend the letter");
  await choose(page, "Medicine", "Amoxicillin", "Amox");
  await choose(page, "Scope", "By expiry date");
  await page.getByRole("group", { name: "Line 1" }).locator(".error-alert").waitFor();
  await choose(page, "Scope", "Batches that start with");
  await fill(page, { "Start of the batch number": "A262" });
  await confirm(page, "Record and block");
  await row(page, "Neighbour").getByText("Not called yet").waitFor();
  await shows(page, /^In force$/);
  await assertStock(AMOXICILLIN, "A2621: 40 / 0");
  await click(page, "Raise the class");
  await page.getByRole("radio").check();
  await confirm(page, "Raise the class");
  await row(page, "Raised to Class I").waitFor();

  await click(page, "Lift the letter");
  await fill(page, { Reason: "Withdrawn by its issuer" });
  await confirm(page, "Lift the letter");
  await shows(page, "This letter is lifted");
  await expect(row(page, "Neighbour")).toHaveCount(1);
  await expect(row(page, "Neighbour").getByRole("button")).toHaveCount(0);
  await assertStock(AMOXICILLIN, "A2602: 50 / 50");
});

test("a scan starts a line, and the other pack size is offered", async (t) => {
  const page = await open(t, "/");
  await page.locator('a[href$="#/recalls"]').first().click();
  await click(page, "Enter a recall letter");
  await fill(page, { "Issued by": "Example Pharma" });
  await scan(page, gs1(VALSARTAN, "V2601"));
  await row(page, /V2601.*medicine not certain/).waitFor();
  await page.evaluate(() => history.back());
  await page.getByRole("button", { name: /^Stay/ }).click();
  await press(page.locator(".letter-medicine", { hasText: "30片/盒" }), "Include");
  await confirm(page, "Record and block");
  await heading(page, "Recall: Valsartan 0.25 g, batch V2601");
  await expect(page.locator(".letter-medicine", { hasText: "Covered" })).toHaveCount(2);
  await assertStock(LARGE_PACK, "V2601: 150 / 0");
});

test("a line without a code questions its first delivery, whose batch keeps its printed form", async (t) => {
  await receive(counted(LATECOMER, "G1"));
  const page = await open(t, "/recalls");
  await click(page, "Enter a recall letter");
  await fill(page, { "Issued by": "Example Pharma" });
  const buffer = Buffer.from("Medicine,Manufacturer,Batch\nGlipizide,Example Pharma,0412@7\n");
  await page.getByLabel("Excel or CSV file").setInputFiles({ name: "letter.csv", mimeType: "text/csv", buffer });
  await shows(page, "This line has no product code");
  await confirm(page, "Record and block");
  await heading(page, /Glipizide/);
  await goTo(page, "/receive");
  await scan(page, gs1(LATECOMER, "0412_7", "S1"));
  await shows(page, "A recall letter may cover it");
  await call("/v1/goods-in", { lines: [counted(LATECOMER, "0412@7")], confirmed: true });
  await row(await open(t, "/stock"), /0412@7.*Similar to a recalled medicine/).waitFor();
});

test("a returned box is scanned for the next patient once it is released", async (t) => {
  const code = gs1(CETIRIZINE, "C1", "S1");
  await receive({ code, medicine: MEDICINES[CETIRIZINE] }, counted(CETIRIZINE, "C2"));
  const { id } = await call("/v1/dispensings", { patient: await hospital.patient("First"), code });
  await call("/v1/dispensings/return", { dispensing: id, code });
  const { holds } = await call("/v1/stock/quarantine");
  await call(`/v1/stock/holds/${holds.find(({ lot }) => lot === "C1").id}/release`, { reason: "Sealed" });
  const page = await open(t, "/");
  await loaded(page);
  await dispenseTo(page, await hospital.patient("Second"), `]d201${CETIRIZINE}21S1`);
  assert.deepEqual(await stock(CETIRIZINE), ["C2: 50 / 50"]);
});

test("records under a brand keep the list incomplete until a pharmacist identifies them", async (t) => {
  patients.Branded = await hospital.patient("Branded");
  await report("Branded", "仙特明");
  const lines = [{ medicine: CETIRIZINE, text: "C2" }];
  const { id } = await call("/v1/recalls/letters", { issuer: "Example Pharma", lines });
  const page = await open(t, `/recalls/letters/${id}`);
  await shows(page, "1 record names an unknown medicine");
  await press(row(page, /仙特明/), "Identify");
  await fill(page, { "Generic name": "Cetrizine" });
  await click(page, "Save");
  await page.getByLabel("The name is spelt correctly").check();
  await confirm(page, "Save");
  await page.getByText("already identified: 1").click();
  await press(row(page, /仙特明.*Cetrizine/), "Change");
  await fill(page, { "Generic name": "Cetirizine" });
  await confirm(page, "Save");
  await row(page, /Branded.*仙特明.*medicine not certain/).waitFor();
  await assertAbsent(page.getByText("names an unknown medicine"));
});

test("the preview finds the issuer's stock under a brand", async (t) => {
  const medicine = { name_zh: "络活喜", holder: "另一制药", pack_size: "7片/盒" };
  await receive({ ...counted(checked("0690123400077"), "N1"), medicine });
  const page = await open(t, "/recalls");
  await click(page, "Enter a recall letter");
  const buffer = Buffer.from("药品名称,批号\n苯磺酸氨氯地平片,所有批次\n");
  await page.getByLabel("Excel or CSV file").setInputFiles({ name: "letter.csv", mimeType: "text/csv", buffer });
  await shows(page, "This line has no product code");
  await fill(page, { "Issued by": "另一制药有限公司" });
  await row(page, /N1.*medicine not certain/).waitFor();
  await press(page.locator(".letter-medicine", { hasText: "络活喜" }), "Include");
  await confirm(page, "Record and block");
  await heading(page, /苯磺酸氨氯地平片/);
  await click(page, "Included by mistake");
  await confirm(page, "Included by mistake");
  await page.locator(".letter-medicine", { hasText: "Ruled out" }).waitFor();
});
