// Dispensing when the scanner, the network or the user makes mistakes: no pack goes to the wrong patient or is lost silently.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, newLot, newMedicine, newWearer } from "../staff.js";
import { answers, askForPart, checkRound, planRound, recorded, scanFor, wristband } from "./bedside.js";
import { checkScreen, click, goTo, openConsole, scan, shows } from "./driver.js";
import { addCounted } from "./stock_setup.js";

const patients = [
  { name: "Curie", number: "20001" },
  { name: "Hopper", number: "ZY20002" },
  { name: "Noether", number: "73513537" },
];
const [curie, hopper] = patients;
let node, browser, packs, boxes;

withDemo(async (here) => {
  ({ node, browser } = here);
  const gtin = await newMedicine(node);
  packs = await newLot(node, gtin, "WARD7", 190);
  boxes = await newLot(node, gtin, "BOX24", 2, undefined, 24);
  for (const patient of patients) patient.id = await newWearer(node, patient.name, patient.number);
});

async function openRound(t) {
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense" });
  await wristband(page, curie.number, curie.name);
  return page;
}

test("each of 144 packs is recorded for the right patient or clearly refused", async (t) => {
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense" });
  const steps = planRound(packs.splice(0, 144), patients);
  for (const { code, tone, text } of steps) await scanFor(page, code, tone, text);
  await checkRound(node, steps);
});

test("scans that outrun the node keep their order, and their refusals stay on screen", async (t) => {
  const page = await openRound(t);
  await scanFor(page, packs.pop(), "success", "Dispensed to Curie");
  let release;
  const held = new Promise((resolve) => (release = resolve));
  await page.route(/\/v1\/dispensings$/, (route) => held.then(() => route.continue()));
  const steps = planRound(packs.splice(0, 28), patients);
  for (const { code } of steps) await scan(page, code);
  await answers(page, "info", "Wait for the result");
  await assertAbsent(page.locator(".ant-alert-success"));
  release();
  await page.locator(".dispense-banner", { hasText: "Checking" }).waitFor({ state: "hidden", timeout: 120_000 });
  await checkRound(node, steps);
  assert.equal(await page.locator(".dispense-pinned li").count(), steps.filter(({ tone }) => tone === "error").length);
  await checkScreen(page, "dispense-missed", { widths: [1440, 390] });
  await click(page, "Dismiss");
  await page.locator(".dispense-pinned").waitFor({ state: "hidden" });
});

test("a lost response is sent again under the same key, for the same patient, and counts once", async (t) => {
  const page = await openRound(t);
  const [box, keys] = [boxes.pop(), []];
  await page.route(/\/v1\/dispensings$/, async (route) => {
    keys.push(route.request().headers()["idempotency-key"]);
    const response = await route.fetch();
    return keys.length < 3 ? route.abort() : route.fulfill({ response });
  });
  await askForPart(page, "4");
  await scan(page, box);
  await shows(page, "No answer: the dispensing to Curie may not be recorded");
  await assertAbsent(page.locator(".ant-alert-success"));
  await checkScreen(page, "dispense-lost", { widths: [1440, 390] });
  await scan(page, box);
  await wristband(page, hopper.number, hopper.name);
  await scanFor(page, box, "error", "may be recorded for another patient");
  await goTo(page, "/");
  await shows(page, "1 dispensing needs your attention");
  await click(page, "Back to dispensing");
  await click(page, "Send again");
  await answers(page, "success", "Dispensed to Curie");
  assert.deepEqual([keys.length, new Set(keys).size], [3, 1]);
  assert.deepEqual(await recorded(node, box), [[curie.id, 4]]);
});

test("a failed check dispenses nothing, and a failed or unknown wristband clears the patient", async (t) => {
  const page = await openRound(t);
  const pack = packs.pop();
  await page.route(/packs\/verify/, (route) => route.abort(), { times: 1 });
  await scanFor(page, pack, "error", "Nothing was recorded");
  await page.route(/Patient\/_search/, (route) => route.abort(), { times: 1 });
  await scanFor(page, hopper.number, "error", "The patient could not be looked up");
  await scanFor(page, pack, "error", "No patient is selected");
  await wristband(page, curie.number, curie.name);
  await goTo(page, "/");
  await scanFor(page, "99999", "error", "Patient not found");
  assert.equal(await page.locator("h1").innerText(), "Scan the patient's wristband");
  await checkScreen(page, "dispense-not-found", { widths: [1440, 390] });
  assert.deepEqual(await recorded(node, pack), []);
});

test("a pack that a colleague dispenses between the check and the request is refused in the node's words", async (t) => {
  const page = await openRound(t);
  const pack = packs.pop();
  await page.route(/\/v1\/dispensings$/, async (route) => {
    await asked(node, "/v1/dispensings", { code: pack, patient: hopper.id }, node.demo.tokens.pharmacist);
    await route.continue();
  });
  await scanFor(page, pack, "error", /Not dispensed: .*already/);
  assert.deepEqual(await recorded(node, pack), [[hopper.id, 1]]);
});

test("an open question does not pass to the next patient", async (t) => {
  const page = await openRound(t);
  const box = boxes.pop();
  await askForPart(page, "30");
  await scan(page, box);
  await shows(page, "How many for Curie?");
  await wristband(page, hopper.number, hopper.name);
  await page.locator(".dispense-pinned", { hasText: "The question was not answered" }).waitFor();
  await assertAbsent(page.getByText("How many for"));
  assert.deepEqual(await recorded(node, box), []);
});

test("after a pause, a scan that a dialog ignored, or a visit to another page, the patient must be confirmed", async (t) => {
  const page = await openRound(t);
  const [first, second] = packs.splice(0, 2);
  await page.evaluate(() => {
    const { now } = Date;
    Date.now = () => now() + 360_000;
  });
  await scanFor(page, first, "error", "The patient is not confirmed");
  await click(page, "Yes, same patient");
  await scanFor(page, first, "success", "Dispensed to Curie");
  await click(page, "Undo");
  await page.getByRole("dialog").waitFor();
  await scan(page, hopper.number);
  await click(page, "Cancel");
  await scanFor(page, second, "error", "The patient is not confirmed");
  await wristband(page, curie.number, curie.name);
  await goTo(page, "/");
  await click(page, "Back to dispensing");
  await shows(page, "Are you still dispensing to Curie?");
  await scanFor(page, second, "error", "The patient is not confirmed");
  assert.deepEqual([await recorded(node, first), await recorded(node, second)], [[[curie.id, 1]], []]);
});

test("a recall that another hospital has reported needs a confirmation, also for stock without serials", async (t) => {
  const gtin = await newMedicine(node, { digits: "0950400005400" });
  const [pack] = await newLot(node, gtin, "TOLD1", 1);
  await addCounted(node, gtin, "TOLD2", 5);
  const page = await openRound(t);
  await page.route("**/v1/packs/verify?*", async (route) => {
    const json = await (await route.fetch()).json();
    for (const verdict of json.verdicts) {
      verdict.overall = "warn";
      verdict.reasons.push("state.recall-reported", "recall.reason.2");
    }
    await route.fulfill({ json });
  });
  for (const code of [pack, `]d201${gtin}10TOLD2`]) {
    await scan(page, code);
    const question = page.locator(".dispense-alert.ant-alert-warning", { hasText: "Dispense anyway" });
    await expect(question).toHaveText(/(reported a recall|recall-reported).*Contaminated/, { useInnerText: true });
    await click(page, "Dispense anyway");
    await answers(page, "success", `Dispensed to ${curie.name}`);
  }
});
