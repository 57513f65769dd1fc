// Giving out at the bedside by scans alone, with a real node.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { arriveForAxe, inspect, LANGUAGES } from "./inspect.js";
import { home, picture, says, screen } from "./person.js";
import { arrive, asked, checked, given, newLot, newMedicine, newWearer, press, scan, scanPack, told } from "./staff.js";

let node;
let browser;
let packs;
let boxes;

withDemo(async (here) => {
  ({ node, browser } = here);
  const gtin = await newMedicine(node);
  packs = await newLot(node, gtin, "WARD7", 12);
  boxes = await newLot(node, gtin, "BOX24", 6, undefined, 24);
  for (const [family, number] of [["Curie", "20001"], ["Hopper", "20002"], ["Noether", "20003"]]) await newWearer(node, family, number);
});

const lines = (page) => page.locator("#round > li").evaluateAll((items) => items.map((item) => item.dataset.progress));
const opened = async () => (await asked(node, "/v1/packs/opened")).opened;

/** Scans a wristband, and waits for the patient. */
async function wristband(page, number, family) {
  await scan(page, number);
  await page.locator("h1", { hasText: family }).waitFor();
  assert.equal(await page.locator("body").getAttribute("data-screen"), "give");
}

test("a wristband, packs, and the next wristband: one scan each, and no press", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "nurse");
  await wristband(page, "20001", "Curie");
  const [first, second, third] = [packs.pop(), packs.pop(), packs.pop()];
  for (const pack of [first, second]) await scan(page, pack);
  await given(page, 2);
  await scan(page, second);
  await page.getByText("was given out already. The second scan was ignored.").waitFor();
  assert.deepEqual(await lines(page), ["given", "given"]);
  assert.deepEqual(page.complaints, []);
  await picture(page, "console-en-give");
  await wristband(page, "20002", "Hopper");
  assert.deepEqual(await lines(page), []);
  await scan(page, third);
  await given(page);
  await press(page, "#records", "patient");
  assert.equal(await page.locator(".packs > li").count(), 1);
  // Whoever looks something up finds the patient again.
  await press(page, "button.home", "start");
  await press(page, "#open-round", "give");
  assert.match(await page.locator("h1").innerText(), /Hopper/);
  await press(page, "#finish", "start");
  assert.equal(await page.locator("#open-round").count(), 0);
  await scanPack(page, first);
  assert.match(await told(page), /It was given to Curie on/);
  await page.context().close();
});

test("one box for three patients, by scans and keys", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "nurse");
  const box = boxes.pop();
  await wristband(page, "20001", "Curie");
  await page.locator("#amount").focus();
  await page.keyboard.type("8", { delay: 350 });
  await scan(page, box);
  await given(page);
  assert.match(await told(page), /Part of the box: 8/);
  assert.deepEqual((await opened()).map(({ left }) => left), [16]);
  await wristband(page, "20002", "Hopper");
  await scan(page, box);
  await page.getByText("How many of the 16 left in this box?").waitFor();
  await picture(page, "console-en-give-part");
  await page.keyboard.type("20", { delay: 350 });
  await page.keyboard.press("Enter");
  await page.getByText("The register counts 16 in this box.").waitFor();
  await page.keyboard.press("Control+A");
  await page.keyboard.type("8", { delay: 350 });
  await page.keyboard.press("Enter");
  await given(page);
  await press(page, "button.home", "start");
  await press(page, "#way-opened", "opened");
  assert.match(await told(page), /Left in the box\s+8/);
  await picture(page, "console-en-opened");
  await wristband(page, "20003", "Noether");
  await page.locator("#amount").fill("8");
  await scan(page, box);
  await given(page);
  assert.deepEqual(await opened(), []);
  await page.context().close();
});

test("what was given out is taken back where it was given, and the record says so", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "nurse");
  const pack = packs.pop();
  await wristband(page, "20003", "Noether");
  await scan(page, pack);
  await given(page);
  await page.getByRole("button", { name: "Take it back" }).click();
  await page.locator('#round > [data-progress="back"]').waitFor();
  await press(page, "#records", "patient");
  assert.match(await page.locator(".packs > li").first().innerText(), /Not given: entered by mistake/);
  await home(page);
  assert.equal(await scanPack(page, pack), says("overall.ok.dispenser"));
  await page.context().close();
});

test("a part of an earlier dispensing goes back, and the later one stays", { timeout: 120_000 }, async () => {
  const page = await arriveForAxe(browser, node, "nurse");
  const box = boxes.pop();
  for (const [number, family, amount] of [["20001", "Curie", "6"], ["20002", "Hopper", "5"]]) {
    await wristband(page, number, family);
    await page.locator("#amount").fill(amount);
    await scan(page, box);
    await given(page);
  }
  await press(page, "#finish", "start");
  await scanPack(page, box);
  await press(page, "#do-undo", "returns");
  assert.deepEqual(await page.locator("#returns h2").allInnerTexts(), ["Hopper", "Curie"]);
  await inspect(page, "en", "returns");
  const curie = page.locator("#returns > li").last();
  await curie.locator("input").fill("7");
  await curie.locator("form button").click();
  await page.getByText("The patient has only 6 from this dispensing.").waitFor();
  await curie.locator("input").fill("２");
  await press(page, "#returns > li:last-child form button", "done");
  assert.equal(await page.locator("h1").innerText(), "Units back in the box: 2");
  assert.deepEqual((await opened()).map(({ left }) => left), [15]);
  await wristband(page, "20001", "Curie");
  await press(page, "#records", "patient");
  assert.match(await page.locator(".packs > li").first().innerText(), /Quantity\s+4/);
  await page.context().close();
});

test("an amount outlasts a refused box, and a whole box says how much it held", { timeout: 120_000 }, async () => {
  const page = await arrive(browser, node, "nurse");
  await wristband(page, "20002", "Hopper");
  await page.locator("#amount").fill("2");
  await scan(page, node.demo.outcomes.recalled.scan);
  await page.locator('#round > [data-progress="refused"]').waitFor();
  await scan(page, boxes.pop());
  await given(page);
  await scan(page, boxes.pop());
  await given(page, 2);
  assert.match(await page.locator("#round").innerText(), /The whole box: 24[\s\S]+Part of the box: 2/);
  await page.context().close();
});

test("what must not be given out is not, and says why in its line", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "pharmacist");
  await wristband(page, "20001", "Curie");
  const { recalled, expired, absent } = node.demo.outcomes;
  for (const { scan: code } of [recalled, expired, absent]) await scan(page, code);
  await page.locator('#round > [data-progress="refused"]').nth(2).waitFor();
  assert.deepEqual(await lines(page), ["refused", "refused", "refused"]);
  await page.locator("#round").getByText(says("overall.do-not-use.dispenser")).first().waitFor();
  const isInSight = (item) => item.getBoundingClientRect().top >= 0 && item.getBoundingClientRect().bottom <= innerHeight;
  const refusals = await page.locator("#round > li").all();
  assert.ok((await Promise.all(refusals.map((item) => item.evaluate(isInSight)))).includes(true), "a refusal needs no scrolling");
  await picture(page, "console-en-give-refused");
  await press(page, "#round > li:last-child button", "pack");
  assert.deepEqual(await page.locator("[id^=do-]").evaluateAll((buttons) => buttons.map(({ id }) => id)), ["do-quarantine"]);
  await page.context().close();
});

test("what one role may not do, the screen says who may", { timeout: 60_000 }, async () => {
  const pack = packs.pop();
  await asked(node, "/v1/packs/quarantine", [pack]);
  const nurse = await arrive(browser, node, "nurse");
  await scanPack(nurse, pack);
  assert.match(await nurse.locator("#others").innerText(), /Release it from quarantine: ask quality assurance/);
  await nurse.context().close();
  const qa = await arrive(browser, node, "qa");
  await scanPack(qa, pack);
  await press(qa, "#do-release", "confirm");
  await press(qa, "#yes", "done");
  assert.match(await told(qa), /The pack was released/);
  await qa.context().close();
});

test("a pallet is known by a scanner that does not say what it read", { timeout: 60_000 }, async () => {
  const sscc = checked("09504000000000777".slice(0, 17));
  await asked(node, "/v1/units/pack", { sscc, items: [packs.pop()] }, node.demo.tokens["goods-in"]);
  const page = await arrive(browser, node, "goods-in");
  await scan(page, `00${sscc}`);
  await screen(page, "pack");
  assert.match(await told(page), new RegExp(`Case or pallet\\s+${sscc}`));
  await home(page);
  await press(page, "#way-goods-in", "goods-in");
  await scan(page, `00${sscc}`);
  await page.getByText(`Case or pallet ${sscc} was added.`).waitFor();
  await page.context().close();
});

test("every screen of it for everybody", { timeout: 120_000 }, () => Promise.all(LANGUAGES.map(async ([language, locale], at) => {
  const page = await arriveForAxe(browser, node, "pharmacist", { locale });
  const [box, pack] = [boxes.pop(), packs.pop()];
  await scan(page, `2000${at + 1}`);
  await screen(page, "give");
  await page.locator("#amount").fill("4");
  for (const code of [box, pack, box, node.demo.outcomes.recalled.scan]) await scan(page, code);
  await page.locator("#round > li").nth(2).waitFor();
  await inspect(page, language, "give-lines");
  await press(page, "button.home", "start");
  await press(page, "#way-opened", "opened");
  await inspect(page, language, "opened");
  await page.context().close();
})));
