// What one hospital enters reaches its own stock and patients, and only warns another hospital.

import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent } from "../expect.js";
import { asked, checked, invited, newMedicine, newPatient } from "../staff.js";
import { inDays, memberOf } from "./contract_setup.js";
import { checkScreen, choose, click, fill, goTo, openConsole, row, scan, shows } from "./driver.js";
import { gs1 } from "./hospital_setup.js";
import { confirm } from "./people.js";

let node, browser, other;
withDemo((here) => {
  ({ node, browser } = here);
  other = memberOf(node, 19);
});

const call = (path, body) => asked(node, path, body, node.demo.tokens.pharmacist);
const medicine = { name_en: "Hydroxyzine", strength: "25 mg", pack_size: "20 tablets" };

test("other details need a confirmation, a correction says whom it reaches, and a reported recall shows", async (t) => {
  const gtin = checked("0690123400020");
  await other.call("/v1/goods-in", { lines: [{ code: gs1(gtin, "D1", "S1"), medicine }] });
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/receive" });
  for (const serial of ["S2", "S3"]) await scan(page, gs1(gtin, "D1", serial));
  await click(page, "Edit");
  await page.getByLabel("The pack shows another name").check();
  await fill(page, { "English name": "Hydralazine", Strength: "50 mg" });
  await confirm(page, "Save");
  await shows(page, "2 to set aside");
  await checkScreen(page, "receive-disputed");
  await click(page, "Receive");
  await page.getByRole("checkbox", { name: /I have compared/ }).check();
  await fill(page, { Supplier: "Lakeside" });
  await confirm(page, "Confirm receipt");
  await shows(page, "Another hospital recorded other details");
  await row(page, "Hydralazine 50 mg").getByText("2 packs").waitFor();

  await other.call("/v1/recalls/notices", { product: gtin, lot: "D1", issuer: "The manufacturer", severity: 2 });
  await click(page, "D1");
  await click(page, "Correct the expiry date");
  await fill(page, { "Correct expiry date": inDays(90) });
  await choose(page, "Reason", "Quality concern");
  await confirm(page, "Save");
  await shows(page, "Saved for your own stock and patients only");
  await shows(page, "A hospital has reported a recall of this batch");
  await checkScreen(page, "batch-reported");

  await call("/v1/goods-in", { lines: [{ code: gs1(gtin, "D1"), quantity: 2 }] });
  await goTo(page, `/dispense?patient=${await newPatient(node, "Hopper")}`);
  await choose(page, "No barcode? Choose by name", "Hydralazine", "Hydral");
  await choose(page, "Batch and location", "D1");
  await click(page, "Dispense");
  await shows(page, "A hospital has reported a recall of this batch. Dispense it to Hopper?");
  await click(page, "Dispense anyway");
  await shows(page, "Dispensed to Hopper");
});

test("a patient sees the hospital's expiry date and notice for all stock, and no green without its answer", async (t) => {
  const gtin = checked("0690123400021");
  const batch = { product: gtin, lot: "P1" };
  await other.call("/v1/goods-in", { lines: [{ code: gs1(gtin, "P1", "S1"), medicine }] });
  await call("/v1/goods-in", { lines: [{ code: gs1(gtin, "P1"), quantity: 5 }] });
  const patient = await newPatient(node, "Curie");
  await call("/v1/dispensings", { patient, code: gs1(gtin, "P1", "S2") });
  await call("/v1/dispensings", { patient, ...batch, quantity: { value: 6, unit: "unit" } });
  const vaccine = { product: checked("0690123400023"), lot: "V1" };
  await call("/v1/goods-in", {
    lines: [
      {
        code: gs1(vaccine.product, "V1"),
        quantity: 1,
        medicine: { name_en: "Hepatitis B", pack_size: "1 vial", atc: "J07" },
      },
    ],
  });
  await call("/v1/dispensings", { patient, ...vaccine });
  await call("/v1/lots/correct", { ...batch, expiry: inDays(90), reason: 1 });
  const page = await browser.newPage({ locale: "en-GB", serviceWorkers: "block" });
  t.after(() => page.close());
  const cards = (tone, hasText) => page.locator(`.packs > li.${tone}`, { hasText });
  await page.goto(`${node.url}/my/#code=${await invited(node, patient)}`);
  await cards("ok", /shortened the expiry date.*20 tablets/).waitFor();
  await cards("note", /shortened the expiry date.*6 tablets/).waitFor();

  await page.route("**/v1/my/batches", (route) => route.abort(), { times: 1 });
  await page.locator("#renew").click();
  await cards("cannot-tell", /shortened the expiry date.*recall notices could not be checked/)
    .nth(1)
    .waitFor();
  await assertAbsent(page.locator("main .ok"));

  const findings = [true, true, false].map((is_recalled) => ({
    is_recalled,
    cause: 0,
    publication: "unpublished",
    expiry: null,
  }));
  await page.route("**/v1/my/batches", (route) => route.fulfill({ json: { findings } }), { times: 1 });
  await page.locator("#renew").click();
  await cards("bad", /Your hospital reports that this medicine is recalled.*not yet published/)
    .nth(1)
    .waitFor();
  await page.route("**/v1/my/batches", (route) => route.abort(), { times: 1 });
  await page.locator("#renew").click();
  await cards("bad", /Your hospital reports that this medicine is recalled.*could not be checked/)
    .nth(1)
    .waitFor();

  for (const recalled of [batch, vaccine])
    await call("/v1/recalls/notices", { ...recalled, issuer: "The manufacturer", severity: 1, cause: 2 });
  await page.locator("#renew").click();
  await cards("bad", /Do not take this pack.*Contaminated/)
    .nth(1)
    .waitFor();
  await shows(page, "2 of 2 need attention");
  await shows(page, "A vaccine that you were given has been recalled");
  await cards("bad", "6 tablets").getByRole("button").click();
  await page
    .locator('body[data-screen="medicine"]')
    .getByText("Your hospital reports that this medicine is recalled")
    .waitFor();
});

test("a hospital gives up a medicine only with the regulator's consent", async (t) => {
  const gtin = await newMedicine(node, { token: other.token, digits: "0690123400022" });
  const page = await openConsole(t, browser, node, other.token, { path: `/medicines/${gtin}?action=give-up` });
  await page.getByRole("dialog").waitFor();
  await click(page, "Give up the registration");
  await shows(page, "A regulator must consent first");
  await checkScreen(page, "medicine-give-up");
  const regulator = await openConsole(t, browser, node, "regulator", { path: `/medicines/${gtin}?action=consent` });
  await shows(regulator, "White Stone Hospital may then give up");
  await confirm(regulator, "Approve");
  await confirm(page, "Give up the registration");
  await shows(page, "Recorded on arrival; the manufacturer is not a member");
});

test("counted goods go out under an order, and a return comes back on hold", async (t) => {
  const product = checked("0690123400029");
  const goods = (quantity) => ({ order: "PO-BAGS", lines: [{ code: gs1(product, "C1"), quantity }] });
  const saline = { name_en: "Rinsing solution", pack_size: "1 bag" };
  await call("/v1/goods-in", { lines: [{ code: gs1(product, "C1"), quantity: 50, medicine: saline }] });
  const supplier = { member: (await call("/v1/me")).member };
  const { id } = await other.call("/v1/purchase-orders", {
    number: "PO-BAGS",
    supplier,
    lines: [{ product, quantity: 20 }],
  });
  const page = await openConsole(t, browser, node, "pharmacist", { path: `/orders/${id}` });
  await click(page, "Send by count");
  await choose(page, "Batch", "Rinsing solution", "Rinsing");
  await fill(page, { Packs: "20" });
  await checkScreen(page, "order-send-counted");
  await confirm(page, "Save");
  await row(page, /C1\s*20\s*20\s*0\s*0/).waitFor();
  await other.call("/v1/goods-in", goods(20));
  await other.call("/v1/stock/return", goods(3));
  await goTo(page, "/receive");
  await row(page, "PO-BAGS").getByRole("button", { name: "Take back" }).click();
  await fill(page, { Packs: "3" });
  await confirm(page, "Save");
  await goTo(page, `/orders/${id}`);
  await row(page, /C1\s*20\s*0\s*0\s*3/).waitFor();
  await checkScreen(page, "order-counted");
});
