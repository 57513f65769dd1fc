// Warnings that a verdict alone would not give: recalled batches, typing mistakes, old answers, and the screen for a pharmacist.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { assertAbsent, expect } from "./expect.js";
import { inspect, LANGUAGES } from "./inspect.js";
import { advanceClock, check, headline, picture, says, screen, type, verdict, visit } from "./person.js";
import { asked, newLot, newMedicine, press, recall } from "./staff.js";

let node;
let browser;
let gtin;
let good;
let recalled;

withDemo(async (here) => {
  ({ node, browser } = here);
  gtin = await newMedicine(node);
  [[good], [recalled]] = [await newLot(node, gtin, "GOOD1", 1), await newLot(node, gtin, "BAD1", 1)];
  await asked(node, "/v1/packs/dispense", [good], node.demo.tokens.nurse);
  await recall(node, gtin, "BAD1");
});

const OPTIONS = { timeout: 120_000 };
const HOUR_MS = 3_600_000;

const typedCode = (scan, lot) => `(01)${gtin}(21)${scan.slice(21, 41)}(10)${lot}`;
const lotsNotice = (page) => page.locator("#answer .verdict, #findings").textContent();

async function open(context, locale = "en-GB") {
  const page = await visit(browser, node.url, {
    locale,
    more: { bypassCSP: true, viewport: { width: 390, height: 844 } },
  });
  context.after(() => page.context().close());
  return page;
}

async function checkProduct(page) {
  await type(page, gtin);
  await page.locator(".group button.link").click();
  await verdict(page);
}

for (const [language, locale] of LANGUAGES) {
  test(`a product-only check and a mistyped serial name the recalled batch, ${language}`, OPTIONS, async (context) => {
    const page = await open(context, locale);
    await checkProduct(page);
    await expect.poll(() => lotsNotice(page)).toMatch(/BAD1/);
    assert.doesNotMatch(await page.locator("#answer").innerText(), /GOOD1|No recall|没有召回/);
    await inspect(page, language, "product", { site: "lots" });
    await type(page, `(01)${gtin}(21)MISTYPED`);
    await screen(page, "confirm");
    await expect.poll(() => lotsNotice(page)).toMatch(/BAD1/);
    await type(page, `(01)${gtin}(21)MISTYPED(10)BAD1`);
    await screen(page, "confirm");
    await expect.poll(() => lotsNotice(page)).toMatch(/Batch BAD1 is recalled|批号 BAD1 已召回/);
    await inspect(page, language, "confirm", { site: "lots" });
    await press(page, "#confirm-yes", "answer");
    await expect.poll(() => lotsNotice(page)).toMatch(/^(Ibuprofen.*pack of 20Recalled|布洛芬.*盒已召回)/);
  });

  test(`a bad answer can be shown to a pharmacist, ${language}`, OPTIONS, async (context) => {
    const page = await open(context, locale);
    await type(page, recalled);
    const title = await headline(page);
    await press(page, "#way-pharmacist.main", "pharmacist");
    await page.locator(".verdict.bad", { hasText: says("recall.severity.1", language) }).waitFor();
    assert.equal(await page.locator("#headline").innerText(), title);
    await expect
      .poll(() => page.locator(".compare").textContent())
      .toMatch(new RegExp(`BAD1.*${recalled.slice(21, 41)}.*${gtin}`));
    await inspect(page, language, "recalled", { site: "pharmacist" });
    await type(page, good.replace("10GOOD1", "10FAKE1"));
    await press(page, "#way-pharmacist", "pharmacist");
    await expect.poll(() => page.locator(".compare").textContent()).toMatch(/FAKE1.*GOOD1/);
    await check(page, good, "holder");
    await assertAbsent(page.locator("#way-pharmacist"));
  });
}

test("a node cannot invent a recalled batch, and a missing list is mentioned", OPTIONS, async (context) => {
  const page = await open(context);
  const rename = async (route) => {
    const response = await route.fetch();
    const proof = (await response.body()).toString("latin1");
    assert.ok(proof.includes("BAD1"));
    await route.fulfill({ response, body: Buffer.from(proof.replaceAll("BAD1", "FAKE"), "latin1") });
  };
  await page.context().route("**/v1/safety*", (route) => route.abort());
  for (const handle of [rename, (route) => route.abort()]) {
    await page.context().route("**/v1/proofs?product=*", handle);
    await checkProduct(page);
    await expect.poll(() => lotsNotice(page)).toMatch(/recalled batches could not be checked/);
    assert.doesNotMatch(await lotsNotice(page), /FAKE|BAD1/);
  }
  await page.context().unroute("**/v1/safety*");
  await checkProduct(page);
  await expect.poll(() => lotsNotice(page)).toMatch(/BAD1/);
});

test(
  "several packs: a typed mismatch is red once confirmed, and a scanned one or a recall at once",
  OPTIONS,
  async (context) => {
    const page = await open(context);
    const tones = () =>
      page.locator("#results .packs > li").evaluateAll((rows) => rows.map(({ className }) => className));
    const submit = async (...lines) => {
      await page.locator("#codes").fill(lines.join("\n"));
      await page.locator('button[type="submit"]').click();
      await page.locator("#results .packs").waitFor();
    };
    await press(page, "#way-several", "several");
    await page.locator("#purpose-holder").check();
    await submit(typedCode(good, "G00D1"), typedCode(recalled, "BADI"), `(01)${gtin}(21)MISTYPED`);
    await expect.poll(tones).toStrictEqual(["bad", "warn", "warn"]);
    await inspect(page, "en", "typos", { site: "several" });
    for (let left = 2; left > 0; left -= 1) await page.locator("#results li.warn button").first().click();
    await page.locator("#results li.bad").nth(2).waitFor();
    await expect
      .poll(() => page.locator("#results li.bad .status").allInnerTexts())
      .toStrictEqual(
        ["Recalled", "Batch does not match", "Not registered"].map((cause) => `${cause}. Do not take this pack.`),
      );
    await submit(good.replace("10GOOD1", "10G00D1"));
    await expect.poll(tones).toStrictEqual(["bad"]);
  },
);

test(
  "several packs: a product's code names the recalled batch, and a good pack can be opened",
  OPTIONS,
  async (context) => {
    const page = await open(context);
    await press(page, "#way-several", "several");
    await page.locator("#purpose-buyer").check();
    const [onSale] = await newLot(node, gtin, "SALE1", 1);
    await page.locator("#codes").fill(`(01)${gtin}\n${onSale}`);
    await page.locator('button[type="submit"]').click();
    await expect(page.locator("#results li.warn")).toHaveText(/batch number BAD1/, { useInnerText: true });
    await inspect(page, "en", "lots", { site: "several" });
    await page.locator("#results li.ok button.open").click();
    assert.equal(await headline(page), "Registered. No recall.");
  },
);

test("the question about the day allows for time zones", OPTIONS, async (context) => {
  const page = await open(context);
  await type(page, good);
  await expect(page.locator(".question")).toHaveText(/a day earlier or later/, { useInnerText: true });
});

test(
  "a good answer that was left open is not green an hour later without a connection, and a recall stays red",
  OPTIONS,
  async (context) => {
    const page = await open(context);
    await check(page, recalled, "holder");
    await check(page, good, "holder");
    await page.locator(".verdict.ok").waitFor();
    await page.context().setOffline(true);
    await advanceClock(page, HOUR_MS);
    await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
    await page.locator("#answer .verdict.cannot-tell", { hasText: "From a saved answer" }).waitFor();
    assert.equal(await headline(page), "No recall when last checked");
    await picture(page, "first-en-old-answer", false);
    await type(page, recalled);
    assert.equal(await headline(page), "Recalled. Do not take this pack.");
  },
);
