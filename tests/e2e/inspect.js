// Whether a screen is for everybody.

import assert from "node:assert/strict";
import { faults } from "./axe.js";
import { measured } from "./measured.js";
import { picture } from "./person.js";

/** Looks at the screen that is shown: by axe, in the dark, and on 320 px with text of twice the size. `site` is the page's in the names of pictures. */
export async function inspect(page, language, name, { site = "console", hasDarkPictures = false } = {}) {
  await page.emulateMedia({ colorScheme: "dark" });
  assert.deepEqual(await faults(page, { runOnly: ["color-contrast"] }), [], `${name}, dark`);
  if (hasDarkPictures) await picture(page, `${site}-${language}-dark-${name}`);
  await page.emulateMedia({ forcedColors: "active" });
  if (hasDarkPictures) await picture(page, `${site}-${language}-forced-${name}`);
  await page.emulateMedia({ forcedColors: "none", colorScheme: "light" });
  assert.deepEqual(await faults(page), [], name);
  await picture(page, `${site}-${language}-${name}`);
  const shown = await page.evaluate(() => document.querySelector("main").innerText);
  assert.doesNotMatch(shown, /\{\w+\}|undefined|null|NaN|\[object/, name);
  const { width, height } = page.viewportSize();
  await page.setViewportSize({ width: 320, height: 640 });
  await page.evaluate(() => (document.documentElement.style.fontSize = "200%"));
  const { smallest, overflow, lowest, language: lang, title } = await page.evaluate(measured);
  if (language === "en") await picture(page, `${site}-${language}-narrow-${name}`);
  await page.evaluate(() => (document.documentElement.style.fontSize = ""));
  assert.ok(smallest >= 16 && lowest >= 36 && overflow <= 0, `${name}: text ${smallest} px, to press ${lowest} px, too wide by ${overflow} px`);
  assert.deepEqual([lang, /王|小明|MMR/.test(title)], [language, false], name);
  await page.setViewportSize({ width, height });
}

/** The languages of the pages with what a browser asks for. */
export const LANGUAGES = [["en", "en-GB"], ["zh-Hans", "zh-CN"]];
