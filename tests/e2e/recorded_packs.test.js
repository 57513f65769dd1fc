// The pages' answers about packs that a hospital recorded, and about that hospital's own recall notices.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { withDemo } from "./demo.js";
import { expect } from "./expect.js";
import { check, choose, codeRead, panelText, says, type, visit } from "./person.js";
import { asked, entered, invited, newPatient, press } from "./staff.js";

const OPTIONS = { timeout: 120_000 };
const SOURCE = says("issuer.recorded-by-hospital");
const CAUSE = says("recall.reason.2");
const EXPIRY = `${new Date().getUTCFullYear() + 2}-06-30`;
let node, browser;

withDemo((here) => ({ node, browser } = here));

/** Receives two boxes of an outside product, dispenses the first, and opens the page. Nobody has recorded the third. */
async function prepare(context, product) {
  const codes = [1, 2, 3].map((number) => `]C0${product}${String(number).padStart(13, "0")}`);
  const medicine = { name_en: `Cefalexin ${product}`, pack_size: "20 tablets" };
  const lines = codes.slice(0, 2).map((code) => ({ code, lot: "B1", expiry: EXPIRY, medicine }));
  await asked(node, "/v1/goods-in", { supplier: "Example Wholesale", lines }, node.demo.tokens.pharmacist);
  const patient = await newPatient(node, "Outside");
  await asked(node, "/v1/dispensings", { code: codes[0], patient }, node.demo.tokens.nurse);
  const page = await visit(browser, node.url);
  context.after(() => page.context().close());
  const openRecords = async () => page.goto(`${node.url}/my/#code=${await invited(node, patient)}`);
  return { page, codes, patient, openRecords };
}

async function assertShows(locator, ...lines) {
  const shown = await locator.innerText();
  for (const line of lines) assert.ok(shown.includes(line), `${line}\n${shown}`);
}

const panel = (page, tone) => page.locator(`#answer .verdict.${tone}`);

test("a recorded pack names its medicine and its source, and claims no more than that", OPTIONS, async (context) => {
  const {
    page,
    codes: [dispensed, inStock, unrecorded],
    openRecords,
  } = await prepare(context, "8770001");
  const caveats = ["No recall is recorded here.", "Its manufacturer does not report to this register.", SOURCE];
  await type(page, dispensed);
  await assertShows(panel(page, "note"), ...caveats);
  await choose(page, "holder");
  await assertShows(panel(page, "ok"), ...caveats);
  await expect.poll(() => codeRead(page)).toMatch(/^Cefalexin/);
  await expect.poll(() => page.locator("#answer .checks").textContent()).toContain(SOURCE);
  await check(page, inStock, "holder");
  await assertShows(panel(page, "warn"), says("state.not-dispensed"), SOURCE);
  await assertShows(page.locator(".next"), "Do not stop your treatment");
  await type(page, unrecorded);
  await assertShows(panel(page, "unknown"), says("identifier.not-recorded"));
  await expect.poll(() => page.locator("#answer .checks").textContent()).toContain(says("identifier.not-recorded"));
  await openRecords();
  await assertShows(page.locator("#given > li.ok"), ...caveats);
});

test("a hospital's notice is red with its cause for its own packs, and amber for others", OPTIONS, async (context) => {
  const {
    page,
    codes: [dispensed, inStock, unrecorded],
    patient,
    openRecords,
  } = await prepare(context, "8770002");
  // A record of counted stock has no code that could be checked.
  const code = { text: "Cefalexin", coding: [{ system: "urn:medproof:product:3", code: "8770002" }] };
  await entered(node, {
    resourceType: "MedicationDispense",
    status: "completed",
    subject: { reference: `Patient/${patient}` },
    medicationReference: { reference: "#pack" },
    contained: [{ resourceType: "Medication", id: "pack", code, batch: { lotNumber: "B1" } }],
  });
  await asked(node, "/v1/recalls/notices", { product: "3:8770002", lot: "B1", issuer: "Example Pharma", cause: 2 });
  while (JSON.stringify(await asked(node, "/v1/recalls/notices")).includes('"unpublished"')) await pause(100);
  for (const scan of [dispensed, inStock]) {
    await type(page, scan);
    await assertShows(panel(page, "bad"), CAUSE, SOURCE);
    await expect.poll(() => panelText(page)).toMatch(/recall/i);
    assert.doesNotMatch(await panelText(page), /too warm/);
  }
  await type(page, unrecorded);
  await assertShows(panel(page, "warn"), "Recall reported for batch B1", CAUSE);
  await openRecords();
  for (const index of [0, 1]) await assertShows(page.locator("#urgent > li.bad").nth(index), "Recalled", CAUSE);
});

test("an unpublished notice reaches My medicines from /my/, and so does its lifting", OPTIONS, async (context) => {
  const { page, openRecords } = await prepare(context, "8770003");
  await openRecords();
  await press(page, "#way-add", "add");
  await page.locator('button[type="submit"]').click();
  await page.locator("#open-list").waitFor();
  const findings = [{ is_recalled: true, cause: 2, publication: "unpublished", expiry: null }];
  const doubt = { findings: [{ is_recalled: false, is_possibly_recalled: true, cause: 0, expiry: null }] };
  for (const [handle, inRecords, words, atHome] of [
    [(route) => route.fulfill({ json: doubt }), "warn", "may be recalled", "warn"],
    [(route) => route.fulfill({ json: { findings } }), "bad", "not yet published", "bad"],
    [(route) => route.abort(), "cannot-tell", "notices could not be checked", "bad"],
    [(route) => route.continue(), "ok", "No recall", "ok"],
  ]) {
    await page.route("**/v1/my/batches", handle);
    await openRecords();
    await assertShows(page.locator(`.packs > li.${inRecords}`), words);
    await page.goto(node.url);
    await page.locator(`#saved-medicines li.${atHome}`).waitFor();
  }
});

test("a published notice that /my/ passed on ends without another visit there", OPTIONS, async (context) => {
  const { page, openRecords } = await prepare(context, "8770004");
  await openRecords();
  await press(page, "#way-add", "add");
  await page.locator('button[type="submit"]').click();
  await page.locator("#open-list").waitFor();
  const created = await asked(node, "/v1/recalls/notices", {
    product: "3:8770004",
    lot: "B1",
    issuer: "Example Pharma",
  });
  while (JSON.stringify(await asked(node, "/v1/recalls/notices")).includes('"unpublished"')) await pause(100);
  await openRecords();
  await page.locator("#urgent").waitFor();
  await page.goto(node.url);
  await page.locator(".notice.bad .news").waitFor();
  await asked(node, `/v1/recalls/notices/${(created.notice ?? created).id}/lift`, {
    reason: "Withdrawn by the manufacturer",
  });
  // The node may publish the lifting a moment later.
  const isGreen = () =>
    page
      .locator("#saved-medicines li.ok")
      .waitFor({ timeout: 10_000 })
      .then(
        () => true,
        () => false,
      );
  do await page.reload();
  while (!(await isGreen()));
  await expect(page.locator(".notice:not(.bad) .news")).toHaveText(/^No longer recalled/, { useInnerText: true });
});

test("a recall under another spelling is amber, and names both numbers", OPTIONS, async (context) => {
  const { page, codes } = await prepare(context, "8770011");
  await asked(node, "/v1/recalls", { measure: "recall", product: "3:8770011", lot: "B-1" }, node.demo.tokens.regulator);
  await type(page, codes[0]);
  await assertShows(panel(page, "warn"), "Batch B-1 recalled", "This pack is of batch B1.");
});

test("a dispensed pack that is confirmed as a suspect is red, scanned and at /my/", OPTIONS, async (context) => {
  const { page, codes, openRecords } = await prepare(context, "8770012");
  const { id } = await asked(node, "/v1/alerts", { code: codes[0] });
  await asked(node, `/v1/alerts/${id}`, { outcome: "confirmed" });
  await type(page, codes[0]);
  await assertShows(panel(page, "bad"), "Do not take this pack");
  await openRecords();
  await assertShows(page.locator("#urgent > li.bad"), "Do not take this pack");
});
