// The patient page in Firefox, served by a demonstration's node. Playwright drives no Firefox that a person would have; Puppeteer does.

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { startDemo } from "./demo.js";
import { listed, picture, SIZES } from "./person.js";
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
    const panel = document.querySelector("#answer .verdict");
    if (!panel || document.documentElement.lang !== language) return null;
    const { scrollWidth, clientWidth } = document.documentElement;
    const reasons = document.querySelector("#answer details[part=how] .card-host").shadowRoot.querySelectorAll(".reasons strong");
    return { title: panel.querySelector("h2").innerText, code: panel.dataset.code, reasons: [...reasons].map((reason) => reason.textContent), overflow: scrollWidth - clientWidth };
  }, {}, language);
  return shown.jsonValue();
}

/** Types a code, and chooses the purpose if the answer offers it. Returns the purpose that the answer is worded for. */
async function ask(code, purpose) {
  await press("#way-type");
  await (await page.waitForSelector("#code")).evaluate((field, text) => (field.value = text), code);
  await press('button[type="submit"]');
  await page.waitForSelector("#answer .verdict, #confirm-yes");
  if (!(await page.$(`#purpose-${purpose}`))) return "holder";
  await press(`#purpose-${purpose}`);
  await page.waitForFunction((id) => !document.getElementById(id), {}, `purpose-${purpose}`);
  await page.waitForSelector("#answer .verdict");
  if (await page.$("#got-it-yes")) {
    await press("#got-it-yes");
    await page.waitForSelector("#answer .verdict.ok");
  }
  return purpose;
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
    const chosen = await ask(scan, purpose);
    for (const [language, size, change] of LOOKS) {
      await change();
      const { title, ...shown } = await answer(language);
      await page.waitForFunction(() => !document.querySelector("#medicine:empty"));
      assert.equal(/[\u4e00-\u9fff]/.test(title), language !== "en", title);
      assert.deepEqual(shown, { code: `overall.${overall}.${chosen}`, reasons: listed(reasons, overall, purpose, language), overflow: 0 }, `${name}, ${size}`);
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
  await ask(`(01)${gtin}(21)${serial.toLowerCase()}`, "buyer");
  await inEach("letter-case", async (language) => assert.equal((await answer(language)).code, "overall.ok.buyer"));
  await press("#again");
  // A wrong letter is looked at again before anything turns red.
  await ask(`(01)${gtin}(21)${serial.slice(0, -1)}${serial.endsWith("X") ? "Y" : "X"}`, "buyer");
  await inEach("wrong-letter", (language) => page.waitForFunction((title) => document.querySelector("h1")?.textContent === title, {}, language === "en" ? "Check what you typed" : "请核对输入内容"));
  await press("button.home");
  await ask(`${unknown.scan}\u001d17200131`, "holder");
  await inEach("expired-unknown", titled({ en: /^Expired\. Do not take/, "zh-Hans": /^已过期，请勿使用$/ }));
  await press("#again");
  await ask(dispensed.scan, "holder");
  await press("#got-it-no");
  await page.waitForSelector("#got-it-undo");
  await inEach("denied", titled({ en: /^Possibly a copy\. Do not take/, "zh-Hans": /请勿使用$/ }));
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
  await page.goto(node.url);
  await tabTo("#way-type");
  await page.keyboard.press("Enter");
  await page.waitForSelector("#code");
  await tabTo("#code");
  await page.keyboard.type(`(01)${gtin}(21)${serial}`);
  await page.keyboard.press("Enter");
  assert.equal((await answer("en")).code, `overall.${overall}.holder`);
  await press("#again");
  const photo = join(mkdtempSync(join(tmpdir(), "medproof-photo-")), "pack.png");
  writeFileSync(photo, await dataMatrixPng(scan));
  await (await page.waitForSelector("#photo")).uploadFile(photo);
  await page.waitForSelector("#answer .verdict");
  assert.ok((await page.$eval("dl.pairs", (pairs) => pairs.innerText)).includes(serial));
  await press("button.home");
  await press("#way-camera");
  await page.waitForFunction(() => document.querySelector("video")?.videoWidth > 0 && document.querySelector(".told")?.textContent === "Looking for a code…");
  assert.deepEqual(page.complaints, []);
});
