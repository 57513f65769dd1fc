// The manual's pictures of the console. `MEDPROOF_WRITE_PAGES=1` takes them again, from the whole demonstration.

import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { startDemo, startLarge, withDemo } from "../demo.js";
import { newLot, newMedicine, newWearer } from "../staff.js";
import { openConsole, scan, shows } from "./driver.js";

const IS_WRITING = Boolean(process.env.MEDPROOF_WRITE_PAGES);
const LANGUAGES = [
  ["en", "en-GB", "Example Patient", "30001"],
  ["zh", "zh-CN", "示例患者", "30002"],
];

let node, browser, packs;
withDemo(
  async (here) => {
    ({ node, browser } = here);
    packs = await newLot(node, await newMedicine(node), "WARD7", 4, undefined, 20);
    for (const [, , name, number] of LANGUAGES) await newWearer(node, name, number);
  },
  { begin: IS_WRITING ? () => startLarge(10) : startDemo },
);

/** The role, address and preparation of each picture. */
const PICTURES = {
  dashboard: ["pharmacist", "/", (page) => page.locator("canvas").waitFor()],
  stock: ["pharmacist", "/stock", (page) => shows(page, "D0000")],
  dispense: [
    "nurse",
    "/dispense",
    async (page, name, number) => {
      await scan(page, number);
      await shows(page, name);
      for (const pack of packs.splice(0, 2)) {
        await scan(page, pack);
        await page.locator(".dispense-banner.ant-alert-success").waitFor();
      }
    },
  ],
};

for (const [language, locale, name, number] of LANGUAGES) {
  test(`the manual shows each picture: ${language}`, async (t) => {
    const manual = readFileSync(`../../docs/${language}/pharmacy/console.md`, "utf8");
    for (const [picture, [role, path, prepare]] of Object.entries(PICTURES)) {
      const page = await openConsole(t, browser, node, role, { path, locale, width: 1280, height: 800 });
      await prepare(page, name, number);
      const file = `pictures/console-${picture}.${language}.png`;
      if (IS_WRITING) {
        await page.waitForTimeout(2_000);
        await page.screenshot({ path: `../../docs/${file}`, caret: "initial" });
      }
      assert.ok(existsSync(`../../docs/${file}`), file);
      assert.ok(manual.includes(`](../../${file})`), `the manual does not show ${file}`);
    }
  });
}
