// Every screen and state for everybody: axe, text sizes, narrow screens, large text, and the keyboard alone.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { launch } from "../packaging/npm/browser.js";
import { faults } from "./axe.js";
import { expect } from "./expect.js";
import { servePage, startLiar } from "./liar.js";
import { measured } from "./measured.js";
import { picture, SIZES, visit } from "./person.js";
import { tour } from "./tour.js";

const LANGUAGES = { en: "en-GB", "zh-Hans": "zh-CN" };
let liar;
let browser;
let server;

before(async () => {
  [liar, browser] = await Promise.all([startLiar(), launch()]);
  server = await servePage(liar, ["honest"]);
}, { timeout: 60_000 });

after(async () => {
  await browser?.close();
  await server?.close();
  liar?.stop();
});

for (const [language, locale] of Object.entries(LANGUAGES)) {
  test(`every state passes axe in all colours, fits 320 px, and shows no raw text, ${language}`, { timeout: 480_000 }, async () => {
    const page = await visit(browser, server.url, { locale, more: { bypassCSP: true } });
    let states = 0;
    await tour(page, liar, async (name) => {
      for (const check of [checkTexts, checkColours, checkNarrow]) await check(page, language, name);
      states += 1;
    });
    assert.ok(states >= 17, `${states} states`);
    await page.context().close();
  });
}

async function checkTexts(page, language, name) {
  const shown = await page.evaluate(() => document.querySelector("main").innerText + [...document.querySelectorAll(".card-host")].map((host) => host.shadowRoot.textContent).join(""));
  assert.doesNotMatch(shown, /\{\w+\}|undefined|null|NaN|\[object/, name);
  assert.doesNotMatch(shown, /\b(overall|state|trust|axis|freshness|identifier)\.[a-z-]+/, name);
  if (language === "en") assert.doesNotMatch(shown, /[\u4e00-\u9fff]/, name);
}

async function checkColours(page, language, name) {
  for (const [look, media] of Object.entries({ dark: { colorScheme: "dark" }, forced: { forcedColors: "active" }, light: {} })) {
    await page.emulateMedia({ colorScheme: "light", forcedColors: "none", ...media });
    assert.deepEqual(await faults(page), [], `${name}, ${look}`);
    await picture(page, `${language}-${look}-${name}`);
  }
}

async function checkNarrow(page, language, name) {
  await page.setViewportSize(SIZES.narrow);
  for (const percent of [200, 100]) {
    await page.evaluate((size) => (document.documentElement.style.fontSize = `${size}%`), percent);
    const { smallest, overflow, lowest, language: lang, title } = await page.evaluate(measured);
    assert.ok(smallest >= 16, `${name}: ${smallest} px`);
    assert.ok(overflow <= 0, `${name}: ${overflow} px too wide at ${percent} %`);
    assert.ok(lowest >= 36, `${name}: something to press is ${lowest} px high`);
    assert.equal(lang, language, name);
    assert.match(title, / – MedProof$/, name);
    await picture(page, `${language}-narrow-${percent}-${name}`);
  }
  await page.setViewportSize(SIZES.phone);
}

/** Presses Tab until the focus is on what `selector` names. */
async function tabTo(page, selector) {
  for (let presses = 0; presses < 40; presses += 1) {
    if (await page.evaluate((wanted) => document.activeElement?.matches(wanted) || document.activeElement?.shadowRoot?.activeElement?.matches(wanted), selector)) return;
    await page.keyboard.press("Tab");
  }
  assert.fail(`${selector} is not reached by the keyboard`);
}

test("from the code to the report by the keyboard alone", { timeout: 90_000 }, async () => {
  const page = await visit(browser, server.url);
  await page.keyboard.press("Tab");
  await expect.poll(() => page.evaluate(() => document.activeElement?.className)).toBe("skip");
  await page.keyboard.press("Enter");
  await expect.poll(() => page.evaluate(() => document.activeElement?.id)).toBe("main");
  await tabTo(page, "#way-type");
  await page.keyboard.press("Enter");
  await page.locator("#code").waitFor();
  await expect.poll(() => page.evaluate(() => document.activeElement?.tagName), "a new screen is told by its heading").toBe("H1");
  await tabTo(page, "#code");
  await page.keyboard.insertText(liar.outcomes.recalled.scan);
  await page.keyboard.press("Enter");
  await page.locator("#headline").waitFor({ timeout: 20_000 });
  assert.equal(await page.locator("#headline").innerText(), "Recalled. Do not take this pack.");
  await tabTo(page, "summary");
  await page.keyboard.press("Enter");
  await expect(page.locator("#answer details[open]")).not.toHaveCount(0);
  await tabTo(page, "#keep");
  await page.keyboard.press("Enter");
  await page.getByText("Saved to My medicines").waitFor();
  await tabTo(page, "#way-report");
  await page.keyboard.press("Enter");
  await page.locator("#signs-other").waitFor();
  await tabTo(page, "#signs-other");
  await page.keyboard.press("Space");
  await expect(page.locator("#signs-other")).toBeChecked();
  await tabTo(page, "button.back");
  await page.keyboard.press("Enter");
  await page.locator("#headline").waitFor();
  await page.context().close();
});
