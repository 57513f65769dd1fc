// A real node whose chain has outlived its first anchor: patients, staff, shops and the command line still get verdicts.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "./branch.js";
import { start, withDemo } from "./demo.js";
import { check, picture, says, visit } from "./person.js";
import { arrive, giveTo, newPacks, newPatient } from "./staff.js";

const DAY_MS = 86_400_000;
let node;
let browser;

withDemo((here) => ({ node, browser } = here), { begin: () => aged(400) });

/** The node of a chain that began so many days ago, with its command line. */
async function aged(days) {
  const place = mkdtempSync(join(tmpdir(), "medproof-old-"));
  const typed = (...words) => execFileSync(process.env.MEDPROOF_NODE, ["--data", "data", ...words], { cwd: place, encoding: "utf8" });
  const json = (...words) => JSON.parse(typed("--json", ...words));
  const entry = typed("entry", "1", ...["regulator", "manufacturer", "hospital"].flatMap((role) => ["--role", role]), "--name-zh", "医院", "--name-en", "Hospital");
  writeFileSync(join(place, "genesis.toml"), `name = "Old"\ntime = "${new Date(Date.now() - days * DAY_MS).toISOString()}"\n${entry}`);
  const first = json("init", "--genesis", "genesis.toml").fingerprint;
  const listen = 'listen = "127.0.0.1:0"';
  writeFileSync(join(place, "data/config.toml"), `[api]\n${listen}\nweb_dir = ${JSON.stringify(process.env.MEDPROOF_SITE)}\n[consensus]\n${listen}\n`);
  const token = (staff) => json("token", "--subject", staff, "--staff", staff, "--purpose", "TREAT").token;
  const tokens = Object.fromEntries(["qa", "nurse", "pharmacist"].map((staff) => [staff, token(staff)]));
  return { ...(await start(place, ["run"])), demo: { tokens }, place, first, json };
}

test("on day 400 a new visitor, the console and the command line get verdicts", { timeout: 120_000 }, async () => {
  const [pack, second] = await newPacks(node, 2);
  assert.equal(await check(await visit(browser, node.url), pack, "buyer"), says("overall.ok.buyer"));
  assert.equal(node.json("query", pack).overall, "ok");
  node.json("prove", pack, "--out", "pack.mproof");
  assert.notEqual(node.json("anchor", "--out", "shipped.mpanchor").newest.fingerprint, node.first);
  for (const anchor of ["shipped.mpanchor", "data/anchor.mpanchor"]) {
    assert.equal(node.json("verify", "--anchor", anchor, "--scan", pack, "--proof", "pack.mproof").overall, "ok");
  }
  const patient = await newPatient(node, "Sample");
  await giveTo(await arrive(browser, node, "pharmacist", { size: "desktop" }), pack, "Sample");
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
