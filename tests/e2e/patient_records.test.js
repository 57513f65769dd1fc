// Who keeps patients' records, who audits, and who enters medicines, on the console with a real node.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { arriveForAxe, inspect, LANGUAGES } from "./inspect.js";
import { picture, screen } from "./person.js";
import { arrive, newPacks, newPatient, press, scan, told } from "./staff.js";

let node;
let browser;
let packs;

withDemo(async (here) => {
  ({ node, browser } = here);
  packs = await newPacks(node, 1);
});

const submit = 'main > form button[type="submit"]';

async function fill(page, values) {
  for (const [name, value] of Object.entries(values)) await page.locator(`#${name}`).fill(value);
}

test("a patient is entered once, and nothing typed is lost with the language", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "records");
  const begin = async () => {
    await press(page, "button.home", "start");
    await press(page, "#way-patients", "patients");
    await press(page, "#new", "patient-new");
  };
  await begin();
  await fill(page, { family: "Noether", given: "Emmy", born: `${new Date().getFullYear() + 2}0323`, phone: "0100 200300" });
  await page.locator("#gender-female").check();
  await page.locator(submit).click();
  await page.getByText("This date is in the future.").first().waitFor();
  await page.locator("#born").fill("18820323");
  await page.locator("header .language").click();
  await page.getByText("登记新患者").first().waitFor();
  assert.deepEqual([await page.locator("#family").inputValue(), await page.locator("#gender-female").isChecked()], ["Noether", true]);
  await page.locator("header .language").click();
  await page.locator("h1", { hasText: "Enter a new patient" }).waitFor();
  await press(page, submit, "patient");
  assert.match(await told(page), /1882[\s\S]+0100 200300/);
  await begin();
  await fill(page, { family: "noether", given: "Emmy", born: "1882-03-23" });
  await page.locator(submit).click();
  await page.locator("#doubles", { hasText: "Is it one of these patients?" }).waitFor();
  await picture(page, "console-en-patient-double");
  await press(page, "#doubles li button", "patient");
  await begin();
  await fill(page, { family: "Noether", given: "Emmy", born: "1882-03-23" });
  await page.locator(submit).click();
  await press(page, "#sure", "patient");
  await page.context().close();
});

test("who had a patient's data is shown, and the patient erased for good", { timeout: 60_000 }, async () => {
  await newPatient(node, "Germain");
  const page = await arrive(browser, node, "records");
  const find = async () => {
    await press(page, "#way-patients", "patients");
    await page.locator("#query").fill("Germain");
    await page.locator(submit).click();
  };
  await find();
  await press(page, "#found li button", "patient");
  await press(page, "#accesses", "accesses");
  assert.match(await told(page), /demo-nurse[\s\S]+To treat the patient[\s\S]+entered them/);
  await page.goBack();
  await screen(page, "patient");
  await press(page, "#erase", "ask");
  await press(page, "#yes", "patients");
  await press(page, "button.home", "start");
  await find();
  await page.getByText("Nobody was found").waitFor();
  await page.context().close();
});

test("a pack's code fills the form for a new medicine", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "qa");
  await press(page, "#way-medicines", "medicines");
  await press(page, "#new", "medicine-new");
  await scan(page, packs[0]);
  await page.waitForFunction(() => document.querySelector("#product").value !== "");
  assert.equal(await page.locator("#product").inputValue(), packs[0].slice(5, 19));
  await page.context().close();
});

test("every screen of it for everybody", { timeout: 120_000 }, () => Promise.all(LANGUAGES.map(async ([language, locale]) => {
  await newPatient(node, `Kowalewskaja ${language}`);
  const page = await arriveForAxe(browser, node, "records", { locale });
  await press(page, "#way-patients", "patients");
  await page.locator("#query").fill(`Kowalewskaja ${language}`);
  await page.locator(submit).click();
  await press(page, "#found li button", "patient");
  await press(page, "#accesses", "accesses");
  await inspect(page, language, "accesses");
  await page.context().close();
  const auditor = await arriveForAxe(browser, node, "auditor", { locale });
  await press(auditor, "#way-audit", "audit");
  assert.match(await told(auditor), /demo-nurse@\d+/);
  await inspect(auditor, language, "audit");
  await auditor.context().close();
  const admin = await arriveForAxe(browser, node, "admin", { locale });
  // The demonstration's year had no backup.
  await press(admin, "#todo-node-all", "node");
  assert.match(await told(admin), language === "en" ? /The node works[\s\S]+Days without a backup: \d+[\s\S]+None yet/ : /节点运行正常[\s\S]+尚无备份/);
  await inspect(admin, language, "node");
  await admin.context().close();
})));
