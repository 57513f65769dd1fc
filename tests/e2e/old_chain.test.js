// A real node whose chain has outlived its first anchor: patients, staff, shops and the command line still get verdicts.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "./branch.js";
import { openConsole } from "./console/driver.js";
import { dispenseTo } from "./console/people.js";
import { withDemo } from "./demo.js";
import { DAY_MS, aged } from "./old_chain.js";
import { check, picture, says, visit } from "./person.js";
import { newPacks, newPatient } from "./staff.js";

let node;
let browser;

withDemo((here) => ({ node, browser } = here), { begin: () => aged(400) });

test("on day 400 a new visitor, the console and the command line get verdicts", { timeout: 120_000 }, async (t) => {
  const [pack, second] = await newPacks(node, 2);
  assert.equal(await check(await visit(browser, node.url), pack, "buyer"), says("overall.ok.buyer"));
  assert.equal(node.json("query", pack).overall, "ok");
  node.json("prove", pack, "--out", "pack.mproof");
  assert.notEqual(node.json("anchor", "--out", "shipped.mpanchor").newest.fingerprint, node.first);
  for (const anchor of ["shipped.mpanchor", "data/anchor.mpanchor"]) {
    assert.equal(node.json("verify", "--anchor", anchor, "--scan", pack, "--proof", "pack.mproof").overall, "ok");
  }
  const patient = await newPatient(node, "Sample");
  await dispenseTo(await openConsole(t, browser, node, "pharmacist"), patient, pack);
  node.json("patient", "dispense", patient, second);
  assert.equal(node.json("patient", "show", patient).records.length, 2);
});

test("on day 300 a shop gets the newest trust file, and the date on which it ends", { timeout: 120_000 }, async (t) => {
  const younger = await aged(300);
  t.after(younger.stop);
  await until(() => younger.json("anchor").newest.height > 0);
  const { in_use: inUse, newest } = younger.json("anchor", "--out", "shipped.mpanchor");
  assert.equal(inUse.fingerprint, younger.first);
  assert.ok(newest.until_ms > Date.now() + 364 * DAY_MS);
  for (const locale of ["en-GB", "zh-CN"]) {
    const page = await visit(browser, `${younger.url}/widget/`, { locale });
    await page.locator("#product").fill("9504000000011");
    await page.locator("#product").blur();
    const [saved] = await Promise.all([page.waitForEvent("download"), page.locator("#download").click()]);
    execFileSync("python3", ["-m", "zipfile", "-e", await saved.path(), younger.place]);
    const file = (name) => readFileSync(join(younger.place, name));
    assert.deepEqual(file("medproof/anchor.mpanchor"), file("shipped.mpanchor"));
    const day = new Date(newest.until_ms).toLocaleDateString(locale, { dateStyle: "long" });
    await page.locator("#ends").getByText(day).waitFor();
    assert.ok(file("medproof/index.html").includes(day));
    await picture(page, `shops-ends-${locale}`);
  }
});
