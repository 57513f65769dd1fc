// My medicines for whoever reads on paper, by ear, in large letters, or in a month.

import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAbsent, expect } from "./expect.js";
import { inspect } from "./inspect.js";
import { withLiar } from "./liar.js";
import { answer, check, home, picture, reopen, says } from "./person.js";

const here = withLiar();

/** A voice of the device's own in each language, and one that sends what it says to a server; `window.said` has what was read. */
function voices() {
  const voice = (lang, localService) => ({ lang, localService, name: lang });
  window.said = [];
  window.SpeechSynthesisUtterance = class extends EventTarget {
    constructor(text) {
      super();
      this.text = text;
    }
  };
  const speech = {
    getVoices: () => [voice("en-US", false), voice("en-GB", true), voice("zh-HK", true), voice("zh_CN", true)],
    speak: ({ text, voice }) => window.said.push(`${voice.name}: ${text}`),
    cancel: () => window.said.push("hush"),
  };
  Object.defineProperty(window, "speechSynthesis", { value: speech });
}

/** Puts so many packs beside the one that is kept, each like it. */
const copies = (page, count) =>
  page.evaluate(
    (count) =>
      new Promise((resolve) => {
        indexedDB.open("medproof-page").onsuccess = ({ target: { result: database } }) => {
          const transaction = database.transaction("packs", "readwrite");
          const store = transaction.objectStore("packs");
          store.getAll().onsuccess = ({
            target: {
              result: [pack],
            },
          }) => {
            for (let at = 0; at < count; at += 1) store.put({ ...pack, id: `${pack.id} ${at}`, label: `Shelf ${at}` });
          };
          transaction.oncomplete = () => resolve(database.close());
        };
      }),
    count,
  );

test("ten kept packs fit one sheet, without anything to press", { timeout: 90_000 }, async () => {
  const page = await here.open(["honest"], { size: "desktop" });
  await check(page, here.liar.outcomes.recalled.scan, "holder");
  await page.locator("#keep").click();
  await page.locator("#keep").waitFor({ state: "detached" });
  await copies(page, 9);
  await home(page);
  await page.locator("#way-cabinet").click();
  await page.locator(".packs > li").nth(9).waitFor();
  await page.emulateMedia({ media: "print" });
  await page.setViewportSize({ width: 718, height: 1046 });
  await picture(page, "printed-en");
  const sheets = String(await page.pdf({ format: "A4" })).match(/\/Type\s*\/Page\b/g).length;
  assert.equal(sheets, 1);
  assert.deepEqual(await page.locator("button:visible").allInnerTexts(), ["MedProof"]);
  await expect(page.locator("main"), "on paper it says when that was known").toHaveText(/\b20\d\d\b.*\d:\d\d/, {
    useInnerText: true,
  });
  await page.context().close();
});

test("answers and kept packs are read aloud, by a voice that tells nobody", { timeout: 90_000 }, async () => {
  for (const [language, locale, voice] of [
    ["en", "en-GB", "en-GB"],
    ["zh-Hans", "zh-CN", "zh_CN"],
  ]) {
    const page = await here.open(["honest"], { locale });
    await page.addInitScript(voices);
    await reopen(page);
    await check(page, here.liar.outcomes.recalled.scan, "holder");
    const spoken = async () => {
      await page.evaluate(() => (window.said = []));
      await page.locator("#aloud").click();
      return page.evaluate(() => window.said);
    };
    const lines = await spoken();
    const said = {
      en: ["Recalled. Do not take this pack.", "Speak to a pharmacist today"],
      "zh-Hans": ["已召回，请勿使用", "请今天咨询药师"],
    }[language];
    assert.ok(
      said.every((line) => lines.includes(`${voice}: ${line}`)),
      lines.join("\n"),
    );
    assert.deepEqual(await spoken(), ["hush"], "a second press stops it");
    await page.locator("#keep").click();
    await home(page);
    await page.locator("#way-cabinet").click();
    await page.locator(".packs > li").waitFor();
    assert.ok((await spoken()).includes(`${voice}: ${said[0]}`));
    await picture(page, `cabinet-${language}-aloud`);
    await page.context().close();
  }
});

test("larger text stays, on top of what the browser is set to", { timeout: 60_000 }, async () => {
  const page = await here.open(["honest"]);
  const size = () => page.evaluate(() => parseFloat(getComputedStyle(document.body).fontSize));
  const before = await size();
  await page.locator("button.larger").click();
  await reopen(page);
  assert.ok(Math.abs((await size()) / before - 1.4) < 0.01);
  await expect(page.locator("button.larger")).toHaveAttribute("aria-pressed", "true");
  await check(page, here.liar.outcomes.recalled.scan, "holder");
  assert.equal(await answer(page), says("overall.do-not-use.holder"));
  await picture(page, "answer-en-larger");
  await page.locator("button.larger").click();
  assert.equal(await size(), before);
  await page.context().close();
});

test(
  "it is said once that a browser may delete the list, with a way to install the page",
  { timeout: 60_000 },
  async () => {
    const page = await here.open(["honest"], { more: { bypassCSP: true } });
    await check(page, here.liar.outcomes.recalled.scan, "holder");
    // As Chromium offers it, to visitors whom it knows.
    await page.evaluate(() =>
      dispatchEvent(
        Object.assign(new Event("beforeinstallprompt", { cancelable: true }), {
          prompt: async () => {
            window.isAsked = true;
            return { outcome: "accepted" };
          },
        }),
      ),
    );
    await page.locator("#keep").click();
    await page.getByText("your browser may delete My medicines").waitFor();
    await inspect(page, "en", "lasting", { site: "answer" });
    await page.locator("#install").click();
    await page.locator("#lasting").waitFor({ state: "detached" });
    assert.ok(await page.evaluate(() => window.isAsked));
    await reopen(page);
    await page.locator("#way-cabinet").click();
    await page.locator(".packs > li").waitFor();
    // The notice would appear once the browser has answered this question.
    await page.evaluate(() => navigator.storage.persisted());
    await assertAbsent(page.locator("#lasting"));
    await page.context().close();
  },
);
