// The README's pictures, taken from the running demonstration. `MEDPROOF_WRITE_PAGES=1` writes them again.

import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { test } from "node:test";
import { startAsTask, startWithSamples, withDemo } from "./demo.js";
import { boxesDrawn, openStart, PHONE } from "./demo_page.js";
import { codeRead, home } from "./person.js";

const READMES = [
  ["en", "en-GB", "README.md"],
  ["zh", "zh-CN", "README.zh.md"],
];
const ANSWERS = [
  ["ok", "ok"],
  ["recalled", "bad"],
  ["absent", "bad"],
];
const MAX_BYTES = 150 * 1024;

let here;
withDemo(
  (started) => {
    here = started;
  },
  { begin: process.env.MEDPROOF_WRITE_PAGES ? startAsTask : startWithSamples },
);

async function startPage(locale) {
  const page = await openStart(here.browser, here.node.url, { locale, viewport: { width: 1400, height: 1020 } });
  const screenshot = await page.screenshot();
  await page.context().close();
  return [screenshot];
}

async function answers(locale) {
  const page = await openStart(here.browser, here.node.url, { locale, viewport: PHONE });
  const screenshots = [];
  for (const [id, tone] of ANSWERS) {
    await page.locator(`#sample-${id}`).click();
    await page.locator(`.verdict.${tone}:not([aria-busy])`).waitFor();
    await codeRead(page);
    await page.mouse.move(0, 0);
    screenshots.push(await page.screenshot());
    await home(page);
    await boxesDrawn(page);
  }
  await page.context().close();
  return screenshots;
}

/** Puts screenshots side by side with rounded corners, and encodes them as WebP, which is far smaller than PNG. */
async function compose(screenshots) {
  const page = await here.browser.newPage();
  const url = await page.evaluate(
    async (sources) => {
      const gap = 32;
      const images = await Promise.all(
        sources.map(async (source) => createImageBitmap(await (await fetch(`data:image/png;base64,${source}`)).blob())),
      );
      const [{ width, height }] = images;
      const canvas = Object.assign(document.createElement("canvas"), {
        width: images.length * (width + gap) - gap,
        height,
      });
      const context = canvas.getContext("2d");
      context.strokeStyle = "#97a5ad";
      for (const image of images) {
        context.fillStyle = context.createPattern(image, "no-repeat");
        context.beginPath();
        context.roundRect(0.5, 0.5, width - 1, height - 1, 16);
        context.fill();
        context.stroke();
        context.translate(width + gap, 0);
      }
      return canvas.toDataURL("image/webp", 0.75);
    },
    screenshots.map((screenshot) => screenshot.toString("base64")),
  );
  await page.close();
  return Buffer.from(url.split(",")[1], "base64");
}

test("each picture of the README can be made, is small, and is shown", { timeout: 180_000 }, async () => {
  for (const [language, locale, readme] of READMES) {
    for (const [name, take] of Object.entries({ answers, start: startPage })) {
      const picture = await compose(await take(locale));
      const file = `docs/pictures/readme-${name}.${language}.webp`;
      assert.ok(picture.length <= MAX_BYTES, `${file} has ${picture.length} bytes`);
      if (process.env.MEDPROOF_WRITE_PAGES) writeFileSync(`../../${file}`, picture);
      assert.ok(existsSync(`../../${file}`), file);
      const page = name === "answers" ? readme : `docs/${language}/operating/demo.md`;
      assert.ok(readFileSync(`../../${page}`, "utf8").includes(`${basename(file)})`), `${page} does not show ${file}`);
    }
  }
});
