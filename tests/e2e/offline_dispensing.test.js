// What is given out on the hospital console while the ledger cannot be reached, and what becomes of it, with real validators.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { launch } from "../packaging/npm/browser.js";
import { openBranch, until } from "./branch.js";
import { startDemo } from "./demo.js";
import { arriveForAxe, inspect, LANGUAGES } from "./inspect.js";
import { picture, screen } from "./person.js";
import { arrive, asked, giveTo, newPacks, newPatient, press, scanPack, told } from "./staff.js";

let node;
let browser;
let packs;
let branch;

before(async () => {
  [node, browser] = await Promise.all([startDemo(), launch()]);
  packs = await newPacks(node, 3);
  await newPatient(node, "Curie");
  branch = await openBranch(node);
  await branch.cut();
}, { timeout: 240_000 });

after(async () => {
  await browser?.close();
  await branch?.stop();
  await node?.stop();
});

test("what is given out while the line is cut waits, and is not given out twice", { timeout: 120_000 }, async () => {
  const page = await arrive(browser, node, "pharmacist");
  await giveTo(page, packs[0], "Curie");
  assert.match(await told(page), /Given out to Curie\. The ledger could not be reached/);
  await picture(page, "console-en-give-waits");
  await press(page, "#finish", "start");
  await press(page, "#way-waiting", "waiting");
  assert.match(await told(page), /Packs and cases waiting: 1\s+Ibuprofen 200 mg[\s\S]+There is nothing to clear up/);
  assert.equal(await scanPack(page, packs[0]), "This pack was given out");
  assert.equal(await page.locator("[id^=do-]").count(), 0);
  await press(page, "button.home", "start");
  await page.getByText("Packs waiting for the ledger: 1").waitFor();
  await picture(page, "console-en-start-news");
  await page.context().close();
});

test("what is set aside while the line is cut waits, and nobody gives it out", { timeout: 120_000 }, async () => {
  const page = await arrive(browser, node, "pharmacist");
  await scanPack(page, packs[2]);
  await press(page, "#do-quarantine", "confirm");
  await press(page, "#yes", "done");
  assert.match(await told(page), /The pack is in quarantine[\s\S]+The ledger could not be reached in time/);
  assert.equal(await scanPack(page, packs[2]), "This pack was set aside");
  assert.match(await told(page), /Do not give it out/);
  assert.equal(await page.locator("[id^=do-]").count(), 0);
  await picture(page, "console-en-pack-aside");
  await press(page, "button.home", "start");
  await press(page, "#way-waiting", "waiting");
  assert.match(await told(page), /Packs and cases waiting: 2[\s\S]+Quarantine/i);
  await picture(page, "console-en-waiting");
  await page.context().close();
});

test("what the ledger refuses afterwards leads to whoever has the pack", { timeout: 120_000 }, async () => {
  // Where the ledger can be reached, quality assurance was first.
  await asked(branch, "/v1/packs/quarantine", [packs[1]]);
  const page = await arrive(browser, node, "pharmacist");
  await giveTo(page, packs[1], "Curie");
  await Promise.all(LANGUAGES.map(async ([language, locale]) => {
    const page = await arriveForAxe(browser, node, "nurse", { locale });
    await press(page, "#way-waiting", "waiting");
    await inspect(page, language, "waiting");
    await page.context().close();
  }));
  await branch.mend();
  await until(async () => (await asked(node, "/v1/outbox")).waiting.length === 0);
  await press(page, "#finish", "start");
  await press(page, "#way-waiting", "waiting");
  assert.match(await told(page), /Nothing is waiting/);
  await picture(page, "console-en-waiting-refused");
  await press(page, ".found button", "alert");
  assert.match(await told(page), /Why it was refused\s+The pack is in quarantine/);
  await picture(page, "console-en-alert-outbox");
  await press(page, "#receiver-0", "patient");
  assert.equal(await page.locator("h1").innerText(), "Curie");
  await page.context().close();
});
