// Wards, reorder levels and charts on the hospital console, with a real node.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { arriveForAxe, inspect, LANGUAGES } from "./inspect.js";
import { screen } from "./person.js";
import { arrive, asked, newPacks, press, scan, scanPack, ship, told } from "./staff.js";

let node;
let browser;
let packs;

withDemo(async (here) => {
  ({ node, browser } = here);
  packs = await newPacks(node, 6);
});

const submit = 'button[type="submit"]';

/** The row of the stock that has these packs. */
async function rowsOf(page, words) {
  await press(page, "button.home", "start");
  await press(page, "#way-stock", "stock");
  await page.locator("#words").fill(words);
  return page.locator("tbody tr").allInnerTexts();
}

test("packs go to a ward that somebody named, and the stock says where they are", { timeout: 60_000 }, async () => {
  const page = await arriveForAxe(browser, node, "pharmacist", { size: "desktop" });
  // As long as no ward has a name nobody is asked for one.
  await scanPack(page, packs[5]);
  await press(page, "#do-ward-issue", "done");
  await inspect(page, "en", "done");
  await press(page, "button.home", "start");
  await press(page, "#way-ward", "ward");
  await press(page, "#wards", "wards");
  await page.locator(submit).click();
  assert.equal(await page.locator(".summary li").count(), 1);
  for (const name of ["Ward 3", "Intensive care", "Closed ward"]) {
    await page.locator("#name").fill(name);
    await page.keyboard.press("Enter");
    await page.locator("li.scanned", { hasText: name }).waitFor();
  }
  await page.getByRole("button", { name: "Remove: Closed ward" }).click();
  await page.locator("li.scanned", { hasText: "Closed ward" }).waitFor({ state: "detached" });
  await press(page, "button.home", "start");
  await press(page, "#way-ward", "ward");
  await page.getByLabel("Ward 3").check();
  await press(page, submit, "ward-scan");
  for (const pack of packs.slice(0, 2)) await scan(page, pack);
  await page.getByText("Scanned: 2").waitFor();
  await press(page, "#next", "collected");
  assert.match(await told(page), /Issued to the ward: 2/);
  await inspect(page, "en", "collected");
  // One that is scanned by itself goes on from there.
  await scanPack(page, packs[2]);
  await press(page, "#do-ward-issue", "ward");
  await page.getByLabel("Intensive care").check();
  await press(page, submit, "done");
  const rows = await rowsOf(page, "WARD7");
  const [counts] = [rows.map((row) => row.replace(/\s+/g, " "))];
  for (const [place, count] of [["Ward 3", 2], ["Intensive care", 1], ["Here", 2]]) assert.ok(counts.some((row) => row.endsWith(`${place} ${count}`)), `${place}: ${counts.join("\n")}`);
  assert.equal((await rowsOf(page, "ward 3")).length, 1);
  await page.context().close();
});

test("a medicine that runs short stands among what is to do, and is ordered from there", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "pharmacist");
  await press(page, "#way-medicines", "medicines");
  await page.locator("#query").fill(/01(\d{14})/.exec(packs[0])[1]);
  await page.locator(submit).click();
  await page.getByRole("button", { name: "When to order it again" }).click();
  await screen(page, "level");
  await page.locator("#level").fill("many");
  await page.locator(submit).click();
  assert.equal(await page.locator(".summary li").count(), 1);
  await page.locator("#level").fill("50");
  await press(page, submit, "levels");
  assert.match(await told(page), /Order these again: 1\s+Ibuprofen 200 mg\s+Packs here: 6\. Order again below 50\./);
  await press(page, "button.home", "start");
  await page.getByRole("button", { name: "Medicines to order again: 1" }).click();
  await screen(page, "levels");
  await page.getByRole("button", { name: "Order it" }).click();
  await screen(page, "order-new");
  await page.goBack();
  await screen(page, "levels");
  await page.getByRole("button", { name: "Change this" }).click();
  await screen(page, "level");
  assert.equal(await page.locator("#level").inputValue(), "50");
  await page.locator("#level").fill("");
  await press(page, submit, "levels");
  assert.match(await told(page), /No medicine has a reorder level/);
  await page.context().close();
});

test("charts show what the tables beside them say", { timeout: 60_000 }, async () => {
  await asked(node, "/v1/packs/dispense", [packs[4]], node.demo.tokens.pharmacist);
  await ship(node, packs[3]);
  await asked(node, "/v1/packs/receive", [packs[3]], node.demo.tokens["goods-in"]);
  const page = await arrive(browser, node, "pharmacist", { size: "desktop" });
  await press(page, "#way-stock", "stock");
  await press(page, "#charts", "charts");
  const drawn = (canvas) => canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data.some((value) => value !== 0);
  assert.equal(await page.locator("canvas").count(), 4);
  for (const canvas of await page.locator("canvas").all()) {
    await page.waitForFunction(drawn, await canvas.elementHandle());
  }
  for (const name of ["Packs received each month", "Packs given out each month"]) {
    const rows = await page.getByRole("table", { name }).locator("tbody tr").allInnerTexts();
    assert.equal(rows.length, 12);
    assert.ok(Number(rows.at(-1).split(/\s+/).at(-1)) >= 1, rows.at(-1));
  }
  await page.context().close();
});

test("every screen of it for everybody", { timeout: 120_000 }, async () => {
  await asked(node, "/v1/wards", { name: "三病区 Ward 3" }, node.demo.tokens.pharmacist);
  const product = /01(\d{14})/.exec(packs[0])[1];
  await asked(node, "/v1/stock/levels", { product, level: 50 }, node.demo.tokens.pharmacist);
  await Promise.all(LANGUAGES.map(async ([language, locale]) => {
    const page = await arriveForAxe(browser, node, "pharmacist", { locale });
    await press(page, "#way-ward", "ward");
    await page.locator(submit).click();
    await inspect(page, language, "ward");
    await press(page, "#wards", "wards");
    await inspect(page, language, "wards");
    await page.goBack();
    await page.locator("input[type=radio]").first().check();
    await press(page, submit, "ward-scan");
    await inspect(page, language, "ward-scan");
    await press(page, "button.home", "start");
    await press(page, "#way-stock", "stock");
    await inspect(page, language, "stock-wards");
    await press(page, "#levels", "levels");
    await inspect(page, language, "levels");
    await page.locator(".packs .link").first().click();
    await screen(page, "level");
    await inspect(page, language, "level");
    await press(page, "button.home", "start");
    await press(page, "#way-stock", "stock");
    await press(page, "#charts", "charts");
    await inspect(page, language, "charts");
    await page.context().close();
  }));
});
