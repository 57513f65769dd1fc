// How long the console's lists and searches take in a large hospital: `cargo xtask bench page`.

import assert from "node:assert/strict";
import { cpus, loadavg } from "node:os";
import { test } from "node:test";
import { startLarge, withDemo } from "./demo.js";
import { home, screen } from "./person.js";
import { arrive, asked } from "./staff.js";

const PACKS = 100_000;
const PATIENTS = 20_000;
const AT_ONCE = 500;
const TIMES = 20;
const AIM_MS = 300;
const FAMILIES = ["王", "李", "张", "刘", "陈", "Smith", "Jones", "Taylor"];
const GIVEN = ["小明", "伟", "芳", "Anna", "Tom", "Maria"];
let here;

withDemo(async (started) => {
  here = started;
  for (let first = 0; first < PATIENTS; first += AT_ONCE) {
    const entry = Array.from({ length: AT_ONCE }, (_, at) => ({ resource: patient(first + at), request: { method: "POST", url: "Patient" } }));
    await asked(here.node, "/fhir", { resourceType: "Bundle", type: "transaction", entry }, here.node.demo.tokens.nurse);
  }
}, { begin: () => startLarge(PACKS / 1000), timeout: 600_000 });

function patient(number) {
  const [year, month, day] = [1930 + (number % 90), 1 + (number % 12), 1 + (number % 28)];
  return {
    resourceType: "Patient",
    name: [{ family: FAMILIES[number % FAMILIES.length], given: [GIVEN[number % GIVEN.length]] }],
    identifier: [{ system: "urn:medproof:patient-number", value: `H${100_000 + number}` }],
    birthDate: [year, month, day].map((part) => String(part).padStart(2, "0")).join("-"),
  };
}

/** Types words into the field of a screen, and waits for what is found. */
const found = (name, words, lines = "#found li") => [`${name}: ${words}`, (page) => page.locator(`#way-${name}`).click().then(() => screen(page, name)), async (page) => {
  await page.locator("#query").fill(words);
  await page.locator("#query").press("Enter");
  await page.locator(lines).first().waitFor();
}];

const opened = (name) => [name, async () => {}, async (page) => {
  await page.locator(`#way-${name}`).click();
  await screen(page, name);
}];

const everywhere = (words) => [`search: ${words}`, async () => {}, async (page) => {
  await page.locator("#code").fill(words);
  await page.locator("#code").press("Enter");
  await page.locator('body[data-screen="search"] .found li').first().waitFor();
}];

const TASKS = {
  pharmacist: [
    ...["patients", "goods-in", "orders", "recalls", "alerts", "waiting", "medicines", "stock", "opened"].map(opened),
    ...["王", "wxm", "smith anna", "H112345", "1950-09-21"].map((words) => found("patients", words)),
    ...["amox", "阿莫西林", "amoxilin", ""].map((words) => found("medicines", words)),
    ...["amoxicillin 500", "王", "H119999"].map(everywhere),
  ],
  admin: [opened("accounts"), opened("audit")],
};

for (const [role, tasks] of Object.entries(TASKS)) {
  test(`p95 of lists and searches is below twice the aim of ${AIM_MS} ms with ${PACKS} packs and ${PATIENTS} patients: ${role}`, { timeout: 600_000 }, async () => {
    const page = await arrive(here.browser, here.node, role, { size: "desktop" });
    const slow = [];
    for (const [name, prepare, open] of tasks) {
      const times = [];
      for (let time = 0; time < TIMES; time += 1) {
        await home(page);
        await prepare(page);
        const begin = performance.now();
        await open(page);
        times.push(performance.now() - begin);
      }
      times.sort((left, right) => left - right);
      const p95 = times[Math.ceil(TIMES * 0.95) - 1];
      console.log(`# ${name}: median ${times[TIMES / 2].toFixed(0)} ms, p95 ${p95.toFixed(0)} ms`);
      if (p95 > 2 * AIM_MS) slow.push(`${name}: ${p95.toFixed(0)} ms`);
    }
    console.log(`# ${cpus().length} cores, load ${loadavg()[0].toFixed(1)}`);
    assert.deepEqual(slow, []);
    await page.context().close();
  });
}
