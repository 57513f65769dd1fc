// Checks that `cargo xtask demo` shows what `docs/en/operating/demo.md` promises. `demo_pharmacy.rs` checks the figures.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { goTo, openConsole, shows } from "./console/driver.js";
import { startAsTask, withDemo } from "./demo.js";
import { boxStatus, openStart } from "./demo_page.js";
import { expect } from "./expect.js";
import { inspect } from "./inspect.js";
import { choose, codeRead, says } from "./person.js";

let here;
withDemo(
  (started) => {
    here = started;
  },
  { begin: startAsTask, timeout: 360_000 },
);

/** A page of the console for each topic, a text that it must show, and a filter for its list. */
const TOPICS = {
  wards: ["/stock", "Intensive care", "intensive"],
  "reorder levels": ["/stock?tab=levels", "Below reorder level"],
  orders: ["/orders", "Valsartan"],
  expiry: ["/stock?view=expired", "Digoxin"],
  "cold chain": ["/quarantine?reason=temperature", "Hepatitis B vaccine"],
  "outside manufacturer": ["/medicines?q=acarbose", "Red Maple Pharmaceuticals"],
  "Chinese trace codes": ["/receive/history", "DN-60417"],
  "stock without serials": ["/stock", "Sodium chloride", "sodium"],
  patients: ["/recalls/1:09504000000011/D0000", "Patients reached: 5 of 8"],
  prescriptions: ["/settings?tab=codes", "YP0107"],
  money: ["/sales?tab=prices", "9.89 CNY", "amoxicillin"],
  papers: ["/stock?tab=controlled", "Propofol"],
  alerts: ["/alerts", "Pack reported by a patient"],
  contracts: ["/contracts", "packs of Ringer's lactate"],
  recall: ["/recalls", "26 packs to collect"],
};

test("the pharmacist finds every topic of the manual", async (t) => {
  const [table] = /^\| topic [^]*?\n\n/m.exec(readFileSync("../../docs/en/operating/demo.md", "utf8"));
  const topics = [...table.matchAll(/^\| (.+?) \|/gm)].map(([, topic]) => topic);
  assert.deepEqual(Object.keys(TOPICS), topics.slice(1));
  const page = await openConsole(t, here.browser, here.node, "pharmacist");
  for (const [path, text, filter] of Object.values(TOPICS)) {
    await goTo(page, path);
    if (filter) await page.getByLabel("Filter the list").fill(filter);
    await shows(page.locator("main"), text);
  }
});

test("a patient scans the box with the Chinese trace code from the screen", async (t) => {
  const page = await openStart(here.browser, here.node.url, { bypassCSP: true });
  t.after(() => page.context().close());
  assert.deepEqual(await boxStatus(page, "trace"), ["warn", says("issuer.recorded-by-hospital")]);
  await inspect(page, "en", "whole", { site: "demo" });
  const buffer = await page.locator("#sample-trace").screenshot();
  await page.locator("#photo").setInputFiles({ name: "box.png", mimeType: "image/png", buffer });
  assert.equal(await choose(page, "buyer"), says("overall.warn.buyer"));
  await expect.poll(() => codeRead(page)).toMatch(/Banlangen granules/);
});
