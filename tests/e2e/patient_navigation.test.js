// Reload and Back keep an answer, and the page is honest about what it cannot do.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { assertAbsent, expect } from "./expect.js";
import { linkOf } from "./narrow.js";
import { check, codeRead, headline, home, panelText, screen, type, visit } from "./person.js";
import { asked, invited, newLot, newMedicine, newPatient, press, recall } from "./staff.js";

const OPTIONS = { timeout: 120_000 };
const LOOKUP = "https://lookup.example/drugs";
const RECALLED = "Recalled. Do not take this pack.";
let node, browser, gtin;

process.env.MEDPROOF_OFFICIAL_LOOKUP = LOOKUP;
withDemo(async (here) => {
  ({ node, browser } = here);
  gtin = await newMedicine(node);
});

async function open(context, url = node.url, more = {}) {
  const page = await visit(browser, url, { more });
  context.after(() => page.context().close());
  return page;
}

async function dispensedPack(lot) {
  const [scan] = await newLot(node, gtin, lot, 1);
  await asked(node, "/v1/packs/dispense", [scan], node.demo.tokens.nurse);
  return scan;
}

const green = (page) => page.locator("#answer .verdict.ok").waitFor();

test("an own pack takes one question, and Reload keeps the reply but checks again", OPTIONS, async (context) => {
  const page = await open(context, linkOf(node.url, { scan: await dispensedPack("RELOAD") }));
  assert.equal(await headline(page), "Registered. No recall.");
  await page.locator("#got-it-yes").click();
  await green(page);
  await page.reload();
  await green(page);
  await expect.poll(() => codeRead(page)).toMatch(/Ibuprofen 200 mg[^]+tablet · North Shore Pharmaceuticals/i);
  await recall(node, gtin, "RELOAD");
  await page.reload();
  assert.equal(await headline(page), RECALLED);
});

test("a page that is left ends its worker, and checks again when it comes back", OPTIONS, async (context) => {
  const scan = await dispensedPack("LEFT");
  const page = await open(context);
  await check(page, scan, "holder");
  const send = (name) => page.evaluate((type) => dispatchEvent(new Event(type)), name);
  const workers = page.workers().length;
  await send("pagehide");
  await expect.poll(() => page.workers().length).toBe(workers - 1);
  await recall(node, gtin, "LEFT");
  await send("pageshow");
  await type(page, scan);
  assert.equal(await headline(page), RECALLED);
});

test("a saved pack takes no question, but the same code on offer stays red", OPTIONS, async (context) => {
  const scan = await dispensedPack("SAVED");
  const page = await open(context);
  await check(page, scan, "holder");
  await page.locator("#keep").click();
  await page.locator("#keep").waitFor({ state: "detached" });
  await check(page, scan, "buyer");
  await page.reload();
  assert.equal(await headline(page), "Already dispensed. Do not buy this pack.");
  await type(page, scan);
  await green(page);
  // A typing mistake is questioned, and leaves the saved pack alone.
  await type(page, `(01)${gtin}(21)${scan.slice(21, 41)}(10)5AVED`);
  await screen(page, "confirm");
  await home(page);
  await page.locator("#saved-medicines li.ok").waitFor();
  // A copy with another batch does not replace it either.
  await type(page, scan.replace("10SAVED", "10COPY"));
  assert.match(await headline(page), /^Batch does not match/);
  await home(page);
  await page.locator("#saved-medicines li.ok").waitFor();
  await recall(node, gtin, "SAVED");
  await check(page, scan.slice(0, 41), "holder");
  await home(page);
  await page.locator("#saved-medicines li.bad").waitFor();
});

test("Back returns to each pack's own answer, until everything is forgotten", OPTIONS, async (context) => {
  const { recalled, ok } = node.demo.outcomes;
  const page = await open(context);
  const go = (steps) => page.evaluate((steps) => history.go(steps), steps);
  await check(page, recalled.scan, "holder");
  await check(page, ok.scan, "buyer");
  await home(page);
  await go(-1);
  await green(page);
  await go(-3);
  await page.locator("#answer #headline", { hasText: RECALLED }).waitFor();
  await home(page);
  await press(page, "#way-about", "about");
  await page.locator("#forget").click();
  await page.getByRole("button", { name: "Yes, also delete My medicines" }).click();
  await page.getByText("Everything was forgotten").waitFor();
  await go(-2);
  await screen(page, "start");
});

test("Back and Reload keep the results of several packs", OPTIONS, async (context) => {
  const { recalled, ok } = node.demo.outcomes;
  const page = await open(context);
  const results = page.locator("#results h2", { hasText: "1 of 2 needs attention" });
  await press(page, "#way-several", "several");
  await page.locator("#codes").fill(`${ok.scan}\n${recalled.scan}`);
  await page.locator("#purpose-buyer").check();
  await page.locator('button[type="submit"]').click();
  await press(page, "#results li.bad button.open", "answer");
  await page.goBack();
  await results.waitFor();
  await page.reload();
  await results.waitFor();
});

test("Reload keeps a sent report's number, which the next pack does not inherit", OPTIONS, async (context) => {
  const page = await open(context);
  await type(page, node.demo.outcomes.absent.scan);
  await press(page, "#way-report", "report");
  await page.locator("#signs-other").check();
  await page.locator('button[type="submit"]').click();
  const number = await page.locator("#report-number").textContent();
  await page.reload();
  assert.equal(await page.locator("#report-number").textContent(), number);
  assert.ok(!(await page.locator("#sent").innerText()).includes(new URL(node.url).host));
  await type(page, node.demo.outcomes.recalled.scan);
  await press(page, "#way-report", "report");
  await assertAbsent(page.locator("#report-number"));
});

test("only an unknown medicine links to the official lookup, and it shows its batch", OPTIONS, async (context) => {
  const page = await open(context);
  await type(page, "]d2010401234567890110ELSE7");
  await expect.poll(() => codeRead(page)).toMatch(/ELSE7/);
  await expect(page.locator(".verdict.unknown ~ .next #official-lookup")).toHaveAttribute("href", LOOKUP);
  await type(page, node.demo.outcomes.absent.scan);
  assert.match(await panelText(page), /^.*pack of \d+\s+Not registered/);
  await assertAbsent(page.locator("#official-lookup"));
});

test("WeChat's browser is never told that a file was saved", OPTIONS, async (context) => {
  const userAgent = "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) Mobile/15E148 MicroMessenger/8.0.50";
  const code = await invited(node, await newPatient(node, "Chat"));
  const page = await open(context, `${node.url}/my/#code=${code}`, { userAgent });
  const caution = page.getByText("This app’s browser may not save files");
  await press(page, "#way-keep", "keep");
  await page.locator("#save").click();
  await caution.waitFor();
  assert.doesNotMatch(await page.locator("main").innerText(), /were saved/);
  await page.goto(node.url);
  await type(page, node.demo.outcomes.recalled.scan);
  for (const part of ["how", "save"]) await page.locator(`[part=${part}]`).click();
  await caution.waitFor();
  await press(page, "#way-report", "report");
  await page.locator("#save-report").click();
  await caution.waitFor();
});

test("a recall shows before its details have arrived", OPTIONS, async (context) => {
  const page = await open(context);
  const held = new Promise((resolve) => void page.context().route("**/v1/notices?*", resolve));
  for (const worker of page.workers())
    await worker.evaluate(() => void (AbortSignal.timeout = () => new AbortController().signal));
  await type(page, node.demo.outcomes.recalled.scan);
  assert.equal(await page.locator("#early #headline").innerText(), RECALLED);
  await (await held).continue();
  await expect.poll(() => panelText(page)).toMatch(/ordered the recall/);
});

test(
  "a typed barcode with a batch checks that batch, and dates survive a change of language",
  OPTIONS,
  async (context) => {
    await newLot(node, gtin, "TYPED", 1);
    const page = await open(context);
    for (const language of ["中文", "English"]) await page.locator("button.language", { hasText: language }).click();
    await page.getByText("Type the code").click();
    await page.locator("#code").fill(gtin.slice(1));
    await page.locator("#lot").fill("TYPED");
    await page.locator('button[type="submit"]').click();
    await expect
      .poll(() => panelText(page))
      .toMatch(/^Ibuprofen.*\s+No recall for this batch\.\s+In date until 30\sJune/);
  },
);
