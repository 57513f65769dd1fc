// One "My medicines": a patient adds the hospital's records to the patient page's list, which the home screen shows.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { assertAbsent, expect } from "./expect.js";
import { inspect, LANGUAGES } from "./inspect.js";
import { cardAction, check, choosePurpose, headline, home, picture, reopen, screen, type, visit } from "./person.js";
import { storedRecords } from "./saved_records.js";
import { asked, checked, enterPack, invited, newLot, newMedicine, newPatient, press, recall } from "./staff.js";

let node;
let browser;
let gtin;

withDemo(async (here) => {
  ({ node, browser } = here);
  gtin = await newMedicine(node);
});

const OPTIONS = { timeout: 120_000 };
const DAY_MS = 86_400_000;

const printed = (scan) => `(01)${gtin}(21)${scan.slice(21, 41)}`;
const dispense = (code, patient, amount) =>
  asked(node, "/v1/dispensings", { code, patient, amount }, node.demo.tokens.nurse);
const fromHospital = (page) =>
  page.locator("#answer .verdict.ok ~ .next", { hasText: "Your hospital gave you this pack" });
const tile = (page, tone) => page.locator(`#saved-medicines li.${tone}`);

async function open(context, options) {
  const page = await visit(browser, node.url, options);
  context.after(() => page.context().close());
  return page;
}

/** Dispenses one pack of each new lot to a new patient. */
async function patientWith(family, ...lots) {
  const patient = await newPatient(node, family);
  const scans = [];
  for (const lot of lots) scans.push(...(await newLot(node, gtin, lot, 1)));
  for (const scan of scans) await dispense(scan, patient);
  return { patient, scans };
}

async function openForm(page, patient) {
  await page.goto(`${node.url}/my/#code=${await invited(node, patient)}`);
  await press(page, "#way-add", "add");
}

async function submit(page) {
  await page.locator('button[type="submit"]').click();
  await page.locator("#open-list").waitFor();
}

async function addAll(page, patient) {
  await openForm(page, patient);
  await submit(page);
  await page.goto(node.url);
}

test(
  "only the chosen packs are added, a later recall shows at home, and removing leaves nothing",
  OPTIONS,
  async (context) => {
    const { patient, scans } = await patientWith("Lovelace", "ADD-A", "ADD-B");
    const page = await open(context);
    await openForm(page, patient);
    assert.deepEqual(await storedRecords(page), [], "nothing is stored before the patient asks");
    await page.locator("#pack-1").uncheck();
    await submit(page);
    const [pack, ...others] = await storedRecords(page);
    assert.deepEqual(others, []);
    assert.doesNotMatch(JSON.stringify(pack), new RegExp(`Lovelace|${patient}`));
    assert.ok(scans.some((scan) => scan.includes(pack.serial)));

    const [list] = await Promise.all([page.context().waitForEvent("page"), page.locator("#open-list").click()]);
    await expect(list.locator(".packs > li.ok")).toHaveText(/Ibuprofen[^]+From your hospital’s records/, {
      useInnerText: true,
    });
    await home(list);
    await expect(tile(list, "ok")).toHaveText(/Registered\. No recall\./, { useInnerText: true });
    await recall(node, gtin, pack.lot);
    page.requests.length = 0;
    await reopen(list);
    await expect(tile(list, "bad")).toHaveText(/Recalled\. Do not take this pack\./, { useInnerText: true });
    await list.locator(".news", { hasText: "Recalled since you last looked" }).waitFor();
    assert.deepEqual(
      page.requests.filter((url) => url.includes("/v1/proofs")),
      [],
      "a bucket hides the pack",
    );
    await tile(list, "bad").locator("button").click();
    assert.equal(await headline(list), "Recalled. Do not take this pack.");

    await home(list);
    await press(list, "#way-cabinet", "cabinet");
    await cardAction(list, "remove");
    await list.getByText("Removed from My medicines").waitFor();
    assert.deepEqual(await storedRecords(list), []);
    await list.locator("#way-hospital").click();
    await screen(list, "welcome");
  },
);

test("a pack that was scanned, denied and added twice is one pack, and no copy", OPTIONS, async (context) => {
  const {
    patient,
    scans: [scan],
  } = await patientWith("Hopper", "TWICE");
  const page = await open(context);
  await check(page, scan, "holder");
  await page.locator("#got-it-no").click();
  await page.locator(".verdict.bad").waitFor();
  await page.locator("#keep").click();
  await page.locator("#keep").waitFor({ state: "detached" });
  await storedRecords(page, { label: "Mum" });
  await addAll(page, patient);
  await expect(tile(page, "ok")).toHaveText(/^Mum: /, { useInnerText: true });
  await openForm(page, patient);
  await page.getByText("Already in My medicines: 1").waitFor();
  await assertAbsent(page.locator("form"));

  await page.goto(node.url);
  await type(page, scan);
  await fromHospital(page).waitFor();
  await assertAbsent(page.locator("#got-it-no, #keep"));
  await picture(page, "answer-en-from-hospital");
  await choosePurpose(page, "buyer");
  assert.match(await headline(page), /^Already dispensed/);
  await home(page);
  await tile(page, "ok").waitFor();
  assert.equal((await storedRecords(page)).length, 1);
});

test("a typing slip is not mentioned again once the hospital's record names the pack", OPTIONS, async (context) => {
  const {
    patient,
    scans: [scan],
  } = await patientWith("Franklin", "SLIP");
  const page = await open(context);
  await check(page, printed(scan).toLowerCase(), "holder");
  await expect(page.locator("#read-as")).toHaveText(/^You entered/, { useInnerText: true });
  await addAll(page, patient);
  await tile(page, "ok").locator("button").click();
  await fromHospital(page).waitFor();
  await assertAbsent(page.locator("#read-as"));
});

test("a record of another day confirms nothing, unless the pack was dispensed in parts", OPTIONS, async (context) => {
  const lastWeek = new Date(Date.now() - 7 * DAY_MS).toISOString();
  const [[whole], [split]] = [
    await newLot(node, gtin, "WHOLE", 1),
    await newLot(node, gtin, "SPLIT", 1, undefined, 20),
  ];
  const [patient, other] = [await newPatient(node, "Curie"), await newPatient(node, "Other")];
  for (const [scan, amount] of [
    [whole, undefined],
    [split, 5],
  ]) {
    await enterPack(node, patient, printed(scan), lastWeek);
    await dispense(scan, other, amount);
  }
  const page = await open(context);
  await addAll(page, patient);
  await expect(tile(page, "note")).toHaveText(/Did you get this around/, { useInnerText: true });
  await dispense(split, other);
  await tile(page, "ok").locator("button").click();
  await fromHospital(page).waitFor();
  await expect(page.locator("#answer .medicine")).toHaveText(/SPLIT/, { useInnerText: true });
});

/** Registers and dispenses a pack of a product whose serials can be guessed, so that it has no buckets. */
async function nationalPack(product, serial, code, lot = "NATIONAL") {
  const info = {
    name_zh: "阿莫西林",
    name_en: "Amoxicillin",
    holder: "华北制药",
    form: "capsule",
    strength: "250 mg",
    pack_size: "24",
  };
  await asked(node, "/v1/medicines", { product, ...info });
  await asked(node, "/v1/lots", { product, lot, expiry: `${new Date().getUTCFullYear() + 2}-06-30` });
  await asked(node, "/v1/packs/register", { product, lot, serials: [serial] });
  const patient = await newPatient(node, "Tu");
  await dispense(code, patient);
  return patient;
}

test("a Chinese trace code is named and checked again, although it has no bucket", OPTIONS, async (context) => {
  const patient = await nationalPack("3:8123456", "81234560123456789012", "81234560123456789012");
  const page = await open(context);
  await addAll(page, patient);
  await expect(tile(page, "ok")).toHaveText(/Amoxicillin/, { useInnerText: true });
  await recall(node, "3:8123456", "NATIONAL");
  await reopen(page);
  await expect(tile(page, "bad")).toHaveText(/Recalled/, { useInnerText: true });
});

test("a batch that is typed beside a trace code is compared with the register's", OPTIONS, async (context) => {
  await nationalPack("3:8123457", "0123456789012", "81234570123456789012", "FF600");
  const page = await open(context);
  await page.locator("#way-type").click();
  await page.locator("#code").fill("８１２３４５７０１２３４５６７８９０１２");
  await page.locator("#lot").fill("QX915");
  await page.locator('button[type="submit"]').click();
  await expect(page.locator("#answer .verdict.warn")).toHaveText(/You typed QX915.*FF600/);
});

test("a saved medicine follows the correction of its batch", OPTIONS, async (context) => {
  const product = await newMedicine(node, { digits: "0950400005088" });
  for (const lot of ["WRONG", "RIGHT"])
    await asked(node, "/v1/lots", { product, lot, expiry: `${new Date().getUTCFullYear() + 2}-06-30` });
  await asked(
    node,
    "/v1/stock/receive",
    { lines: ["WRONG", "RIGHT"].map((lot) => ({ product, lot, quantity: 2 })) },
    node.demo.tokens.pharmacist,
  );
  const patient = await newPatient(node, "Franklin");
  const { id } = await asked(node, "/v1/dispensings", { product, lot: "WRONG", patient }, node.demo.tokens.nurse);
  const page = await open(context);
  await addAll(page, patient);
  await storedRecords(page, { label: "Mum" });
  // Opening it stores a proof, but is no scan of the box.
  await page.goto(node.url);
  await page.locator("#saved-medicines li button").first().click();
  await headline(page);
  await asked(
    node,
    "/v1/dispensings/correct",
    { dispensing: id, lot: "RIGHT", reason: "Misread" },
    node.demo.tokens.pharmacist,
  );
  await recall(node, product, "RIGHT");
  await page.goto(`${node.url}/my/#code=${await invited(node, patient)}`);
  await screen(page, "medicines");
  await page.goto(node.url);
  await expect(tile(page, "bad")).toHaveText(/^Mum: [^]+Recalled/, { useInnerText: true });
  assert.equal((await storedRecords(page)).length, 1);
});

test("a correction leaves the batch that a relative got, or that was scanned", OPTIONS, async (context) => {
  const product = await newMedicine(node, { digits: "0950400005099" });
  const lots = ["SHARED", "SCANNED", "OTHER"];
  const { nurse, pharmacist } = node.demo.tokens;
  for (const lot of lots)
    await asked(node, "/v1/lots", { product, lot, expiry: `${new Date().getUTCFullYear() + 2}-06-30` });
  await asked(node, "/v1/stock/receive", { lines: lots.map((lot) => ({ product, lot, quantity: 3 })) }, pharmacist);
  const [patient, relative] = [await newPatient(node, "Noether"), await newPatient(node, "Hodgkin")];
  const give = (lot, to) => asked(node, "/v1/dispensings", { product, lot, patient: to }, nurse);
  const wrong = [await give("SHARED", patient), await give("SCANNED", patient)];
  await give("SHARED", relative);
  const page = await open(context);
  await addAll(page, patient);
  await type(page, `(01)${product}(10)SCANNED`);
  await headline(page);
  for (const [who, corrected] of [
    [relative, []],
    [patient, wrong],
  ]) {
    for (const { id } of corrected)
      await asked(node, "/v1/dispensings/correct", { dispensing: id, lot: "OTHER", reason: "Misread" }, pharmacist);
    await page.goto(`${node.url}/my/#code=${await invited(node, who)}`);
    await screen(page, "medicines");
    await page.goto(node.url);
  }
  assert.deepEqual((await storedRecords(page)).map(({ lot }) => lot).sort(), ["OTHER", "SCANNED", "SHARED"]);
});

test("a German pack is the same pack by its PPN and by its GTIN", OPTIONS, async (context) => {
  const patient = await nationalPack("2:03752864", "DE1", `]d201${checked("0415003752864")}21DE1`);
  const ppn = "]d1[)>\u001e06\u001d9N110375286414\u001dSDE1\u001e\u0004";
  for (const isScannedFirst of [true, false]) {
    const page = await open(context);
    if (!isScannedFirst) await addAll(page, patient);
    await check(page, ppn, "holder");
    assert.equal(await page.locator("#keep").count(), Number(isScannedFirst));
    if (isScannedFirst) {
      await page.locator("#keep").click();
      await page.locator("#keep").waitFor({ state: "detached" });
      await addAll(page, patient);
    }
    assert.deepEqual(
      (await storedRecords(page)).map(({ isKept, hospital }) => [isKept, hospital !== undefined]),
      [[true, true]],
    );
  }
});

test("without a recent check nothing is green at home", OPTIONS, async (context) => {
  const { patient } = await patientWith("Meitner", "AWAY");
  const page = await open(context);
  const cut = () => page.context().route(/\/v1\/(proofs|buckets|updates|safety)/, (route) => route.abort());
  const unchecked = () =>
    tile(page, "cannot-tell")
      .getByText(/No server answered|No recall when last checked/)
      .waitFor();
  await cut();
  await addAll(page, patient);
  await unchecked();
  await press(page, "#way-cabinet", "cabinet");
  assert.doesNotMatch(await page.locator(".packs > li.cannot-tell").innerText(), /Checked:/);
  await page.context().unrouteAll();
  await reopen(page);
  await tile(page, "ok").waitFor();
  await cut();
  await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  await unchecked();
});

for (const [language, locale] of LANGUAGES) {
  test(
    `adding and the home screen: axe, dark, 320 px with text of twice the size, ${language}`,
    OPTIONS,
    async (context) => {
      const { patient } = await patientWith("Noether", `GOOD-${locale}`, `BAD-${locale}`);
      await recall(node, gtin, `BAD-${locale}`);
      const page = await open(context, { locale, more: { bypassCSP: true, viewport: { width: 390, height: 844 } } });
      await openForm(page, patient);
      await inspect(page, language, "add", { site: "my" });
      await submit(page);
      await inspect(page, language, "added", { site: "my" });
      await page.goto(node.url);
      await tile(page, "ok").waitFor();
      await expect
        .poll(() => page.locator("#saved-medicines li").evaluateAll((rows) => rows.map(({ className }) => className)))
        .toStrictEqual(["bad", "ok"]);
      await picture(page, `first-${language}-home-saved`, false);
      await inspect(page, language, "home", { site: "saved" });
    },
  );
}
