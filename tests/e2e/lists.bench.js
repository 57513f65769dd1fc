// How long the console's lists and searches take in a large hospital: `cargo xtask bench page`.

import assert from "node:assert/strict";
import { cpus, loadavg } from "node:os";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { goTo, openConsole } from "./console/driver.js";
import { startLarge, withDemo } from "./demo.js";
import { asked } from "./staff.js";

const PACKS = 100_000;
const PATIENTS = 20_000;
const AT_ONCE = 500;
const TIMES = 20;
const AIM_MS = 300;
/** A page has settled after this long without a request or a change. The wait is not part of its time. */
const QUIET_MS = 150;
const DEBOUNCE_MS = 450;
const FAMILIES = ["王", "李", "张", "刘", "陈", "Smith", "Jones", "Taylor"];
const GIVEN = ["小明", "伟", "芳", "Anna", "Tom", "Maria"];
let here;

withDemo(
  async (started) => {
    here = started;
    for (let first = 0; first < PATIENTS; first += AT_ONCE) {
      const entry = Array.from({ length: AT_ONCE }, (_, at) => ({
        resource: patient(first + at),
        request: { method: "POST", url: "Patient" },
      }));
      await asked(
        here.node,
        "/fhir",
        { resourceType: "Bundle", type: "transaction", entry },
        here.node.demo.tokens.nurse,
      );
    }
  },
  { begin: () => startLarge(PACKS / 1000), timeout: 600_000 },
);

function patient(number) {
  const [year, month, day] = [1930 + (number % 90), 1 + (number % 12), 1 + (number % 28)];
  return {
    resourceType: "Patient",
    name: [{ family: FAMILIES[number % FAMILIES.length], given: [GIVEN[number % GIVEN.length]] }],
    identifier: [{ system: "urn:medproof:patient-number", value: `H${100_000 + number}` }],
    birthDate: [year, month, day].map((part) => String(part).padStart(2, "0")).join("-"),
  };
}

/** The lists of each role, by address. The dashboard's list is its tasks. */
const LISTS = {
  pharmacist: [
    "/",
    "/stock",
    "/stock?tab=levels",
    "/stock?tab=balance",
    "/stock?tab=tasks",
    "/stocktakes",
    "/receive/history",
    "/orders",
    "/medicines",
    "/recalls",
    "/alerts",
    "/quarantine",
    "/ledger",
  ],
  admin: ["/settings", "/members", "/audit"],
};

/** The searches of each role: the page, its field, and the queries. */
const SEARCHES = {
  pharmacist: [
    ["/patients", "main input", ["王", "wxm", "smith anna", "H112345", "1950-09-21"]],
    ["/medicines", "main input", ["amox", "阿莫西林", "amoxilin"]],
    ["/nowhere", "header input", ["amoxicillin 500", "王", "H119999"]],
  ],
  admin: [],
};

/** Runs in the page. Defines `timeUntilSettled`, which waits for all requests too, so that cached rows do not count as loaded. */
function installTimer(quietMs) {
  const original = window.fetch;
  let [pending, hasChanged] = [0, false];
  window.fetch = async (...args) => {
    pending += 1;
    try {
      return await original(...args);
    } finally {
      [pending, hasChanged] = [pending - 1, true];
    }
  };
  new MutationObserver(() => (hasChanged = true)).observe(document.body, {
    childList: true,
    characterData: true,
    subtree: true,
  });
  window.timeUntilSettled = async (act) => {
    const start = performance.now();
    let [end, idleFrames] = [start, 0];
    hasChanged = false;
    act?.();
    // React renders for several frames before it changes the page, so an action is not over before its first change.
    while ((act && end === start) || idleFrames < 5 || performance.now() - end < quietMs) {
      await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
      idleFrames += 1;
      if (pending > 0 || hasChanged || document.querySelector('[aria-busy="true"]'))
        [end, idleFrames] = [performance.now(), 0];
      hasChanged = false;
    }
    return end - start;
  };
}

/** Opens a page and waits until it is idle. */
async function restAt(page, path) {
  await goTo(page, "/nowhere");
  await goTo(page, path);
  await page.evaluate(() => window.timeUntilSettled());
}

async function timeList(page, path) {
  await restAt(page, "/nowhere");
  const ms = await page.evaluate((hash) => window.timeUntilSettled(() => (location.hash = hash)), path);
  assert.ok(await page.locator("main table").count(), `${path} has no list`);
  return ms;
}

async function timeSearch(page, path, selector, query) {
  await restAt(page, path);
  // The patients' page remembers its search, and repeating that would change nothing.
  await page.locator(selector).first().fill("");
  await pause(DEBOUNCE_MS);
  const ms = await page
    .locator(selector)
    .first()
    .evaluate(
      (field, text) =>
        window.timeUntilSettled(() => {
          Reflect.set(HTMLInputElement.prototype, "value", text, field);
          field.dispatchEvent(new Event("input", { bubbles: true }));
          const enter = new KeyboardEvent("keydown", { key: "Enter", bubbles: true, cancelable: true });
          setTimeout(() => field.dispatchEvent(enter) && field.form?.requestSubmit());
        }),
      query,
    );
  assert.ok(await page.locator("main tr.ant-table-row").count(), `${path} finds nothing for ${query}`);
  return ms;
}

for (const role of Object.keys(LISTS)) {
  test(
    `p95 of lists and searches is below twice the aim of ${AIM_MS} ms with ${PACKS} packs and ${PATIENTS} patients: ${role}`,
    { timeout: 1_200_000 },
    async (t) => {
      const page = await openConsole(t, here.browser, here.node, role);
      await page.evaluate(installTimer, QUIET_MS);
      const tasks = [
        ...LISTS[role].map((path) => [path, () => timeList(page, path)]),
        ...SEARCHES[role].flatMap(([path, field, queries]) =>
          queries.map((query) => [
            `${path === "/nowhere" ? "search" : path}: ${query}`,
            () => timeSearch(page, path, field, query),
          ]),
        ),
      ];
      const slow = [];
      for (const [name, measure] of tasks) {
        const times = [];
        while (times.length < TIMES) times.push(await measure());
        assert.equal(await page.locator(".error-alert").count(), 0, name);
        times.sort((left, right) => left - right);
        const p95 = times[Math.ceil(TIMES * 0.95) - 1];
        console.log(
          `# ${name}: median ${times[TIMES / 2].toFixed(0)} ms, p95 ${p95.toFixed(0)} ms${p95 > AIM_MS ? " (above the aim)" : ""}`,
        );
        if (p95 > 2 * AIM_MS) slow.push(`${name}: ${p95.toFixed(0)} ms`);
      }
      console.log(`# ${cpus().length} cores, load ${loadavg()[0].toFixed(1)}`);
      assert.deepEqual(slow, []);
    },
  );
}
