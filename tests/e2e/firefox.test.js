// The patient page in Firefox, served by a demonstration's node. Playwright drives no Firefox that a person would have; Puppeteer does.

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { startDemo } from "./demo.js";
import { listed, picture, says, SIZES } from "./person.js";
import { dataMatrixPng } from "./symbols.js";

const firefox = [process.env.MEDPROOF_FIREFOX, "/usr/bin/firefox-esr", "/usr/bin/firefox"].find((path) => path && existsSync(path));
const skip = firefox ? false : "no Firefox was found";
let node;
let browser;
let page;

before(async () => {
  if (skip) return;
  const { launch } = createRequire(join(process.env.MEDPROOF_TOOLS_NODE, "x.js"))("puppeteer-core");
  // A camera that shows moving colours, which nobody is asked about.
  const extraPrefsFirefox = { "media.navigator.streams.fake": true, "media.navigator.permission.disabled": true, "intl.accept_languages": "en-GB" };
  [node, browser] = await Promise.all([startDemo(), launch({ browser: "firefox", executablePath: firefox, extraPrefsFirefox })]);
  page = await browser.newPage();
  page.complaints = [];
  page.on("console", (message) => message.type() === "error" && page.complaints.push(message.text()));
  page.on("pageerror", (error) => page.complaints.push(String(error)));
  await page.setViewport(SIZES.phone);
  await page.goto(node.url);
}, { timeout: 60_000 });

after(async () => {
  await browser?.close();
  await node?.stop();
});

/** Waits for what is on the page, and presses it. */
const press = async (selector) => (await page.waitForSelector(selector)).evaluate((found) => found.click());

/** Waits until the answer in a language is there; its title and reasons, and by how much the page is too wide. */
async function answer(language) {
  const shown = await page.waitForFunction((language) => {
    const card = document.querySelector("#answer .card-host")?.shadowRoot?.querySelector(".card");
    if (!card || document.documentElement.lang !== language) return null;
    const { scrollWidth, clientWidth } = document.documentElement;
    return { title: card.querySelector("h2").innerText, reasons: [...card.querySelectorAll(":scope > ul > li > strong")].map((reason) => reason.innerText), overflow: scrollWidth - clientWidth };
  }, {}, language);
  return shown.jsonValue();
}

/** Gives a code by hand, and says for whom it is checked. */
async function ask(code, purpose) {
  await press("#way-type");
  await (await page.waitForSelector("#code")).evaluate((field, text) => (field.value = text), code);
  await press('button[type="submit"]');
  await press(`#purpose-${purpose}`);
  await press('button[type="submit"]');
}

/** Each language in each size, and what leads there from the look before. */
const LOOKS = [
  ["en", "phone", () => undefined],
  ["en", "desktop", () => page.setViewport(SIZES.desktop)],
  ["zh-Hans", "desktop", () => press("button.language")],
  ["zh-Hans", "phone", () => page.setViewport(SIZES.phone)],
];

test("Firefox: each outcome on a phone and on a desk, in both languages", { skip, timeout: 60_000 }, async () => {
  for (const [name, { scan, purpose, overall, reasons }] of Object.entries(node.demo.outcomes)) {
    await ask(scan, purpose);
    for (const [language, size, change] of LOOKS) {
      await change();
      if (!reasons.includes("identifier.unknown-product")) await page.waitForFunction(() => /\w/.test(document.querySelector("#medicine")?.textContent));
      assert.deepEqual(await answer(language), { title: says(`overall.${overall}.${purpose}`, language), reasons: listed(reasons, overall, purpose, language), overflow: 0 }, `${name}, ${size}`);
      await picture(page, `firefox-${language}-${size}-${name}`);
    }
    await press("button.language");
    await answer("en");
    await press("#again");
  }
  assert.deepEqual(page.complaints, []);
});

test("Firefox: a slip, a date that has passed, a No, and a kept pack that was recalled", { skip, timeout: 60_000 }, async () => {
  const { ok, dispensed, unknown_product: unknown } = node.demo.outcomes;
  const [, gtin, serial, lot] = /^\]d201(\d{14})21([^\u001d]*)\u001d10([^\u001d]*)/.exec(ok.scan);
  const inEach = async (name, look) => {
    for (const [language, size, change] of LOOKS) {
      await change();
      await page.waitForFunction((language) => document.documentElement.lang === language, {}, language);
      await look(language);
      await picture(page, `firefox-${language}-${size}-${name}`);
    }
    await press("button.language");
    await page.waitForFunction(() => document.documentElement.lang === "en");
  };
  const titled = (titles) => async (language) => assert.match((await answer(language)).title, titles[language]);
  const exactly = (code) => ({ en: new RegExp(`^${says(code)}$`), "zh-Hans": new RegExp(`^${says(code, "zh-Hans")}$`) });
  await ask(`(01)${gtin}(21)${serial.toLowerCase()}`, "buyer");
  await inEach("letter-case", titled(exactly("overall.ok.buyer")));
  await press("#again");
  // A wrong letter is looked at again before anything turns red.
  await ask(`(01)${gtin}(21)${serial.slice(0, -1)}${serial.endsWith("X") ? "Y" : "X"}`, "buyer");
  await inEach("wrong-letter", (language) => page.waitForFunction((title) => document.querySelector("h1")?.textContent === title, {}, says("identifier.typed", language)));
  await press("button.home");
  await ask(`${unknown.scan}\u001d17200131`, "holder");
  await inEach("expired-unknown", titled({ en: /^This pack expired on (31 January|January 31,) 2020$/, "zh-Hans": /^这盒药已于2020年1月31日过期$/ }));
  await press("#again");
  await ask(dispensed.scan, "holder");
  await inEach("denied", async (language) => {
    await answer(language);
    await page.evaluate(() => document.querySelector("#answer .card-host").shadowRoot.querySelectorAll(".question button")[1]?.click());
    await titled({ en: /^Do not take this medicine$/, "zh-Hans": /^请勿使用这盒药$/ })(language);
  });
  await press("#again");
  await ask(ok.scan, "buyer");
  await answer("en");
  await press("#keep");
  const headers = { "content-type": "application/json", authorization: `Bearer ${node.demo.tokens.regulator}` };
  const body = JSON.stringify({ measure: "recall", product: `1:${gtin}`, lot });
  assert.ok((await fetch(`${node.url}/v1/recalls`, { method: "POST", body, headers })).ok);
  await press("button.home");
  await press("#way-cabinet");
  await press("#recheck-all");
  await inEach("recalled-since", () => page.waitForSelector(".packs > li.bad"));
});

test("Firefox: by the keyboard alone, from a photo, and with the camera", { skip, timeout: 60_000 }, async () => {
  const { scan, overall } = node.demo.outcomes.recalled;
  const tabTo = async (selector) => {
    for (let presses = 0; presses < 40; presses += 1) {
      if (await page.evaluate((wanted) => document.activeElement?.matches(wanted), selector)) return;
      await page.keyboard.press("Tab");
    }
    assert.fail(`${selector} is not reached by the keyboard`);
  };
  const [, gtin, serial] = /^\]d201(\d{14})21([^\u001d]*)/.exec(scan);
  // A purpose that was chosen before would be chosen still.
  await page.goto(node.url);
  await tabTo("#way-type");
  await page.keyboard.press("Enter");
  await page.waitForSelector("#code");
  await tabTo("#code");
  await page.keyboard.type(`(01)${gtin}(21)${serial}`);
  await page.keyboard.press("Enter");
  await page.waitForSelector("#purpose-holder");
  await tabTo("input[type=radio]");
  await page.keyboard.press(" ");
  await page.keyboard.press("Enter");
  assert.equal((await answer("en")).title, says(`overall.${overall}.holder`));
  await press("#again");
  const photo = join(mkdtempSync(join(tmpdir(), "medproof-photo-")), "pack.png");
  writeFileSync(photo, await dataMatrixPng(scan));
  await (await page.waitForSelector("#photo")).uploadFile(photo);
  await page.waitForSelector("#purpose-holder");
  assert.ok((await page.$eval("dl.pairs", (pairs) => pairs.innerText)).includes(serial));
  await press("button.home");
  await press("#way-camera");
  await page.waitForFunction(() => document.querySelector("video")?.videoWidth > 0 && document.querySelector(".told")?.textContent === "Looking for a code…");
  assert.deepEqual(page.complaints, []);
});
