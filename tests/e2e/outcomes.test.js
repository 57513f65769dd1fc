// The patient page served by a real node with demonstration data: every thing to scan, on a phone and on a desk.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { check, listed, picture, reasons, says, visit } from "./person.js";

let node;
let browser;

const ISSUER_AND_DATE = { en: /^\w.+ ordered the recall on \d+ \w+ \d{4}\.$/, "zh-Hans": /^[^{}]{2,}\d{4}年\d+月\d+日[^{}]+$/ };

withDemo((here) => ({ node, browser } = here));

for (const size of ["phone", "desktop"]) {
  for (const [language, locale] of [["en", "en-GB"], ["zh-Hans", "zh-CN"]]) {
    test(`each outcome, ${size}, ${language}`, { timeout: 180_000 }, async () => {
      for (const [name, { scan, purpose, overall, reasons: codes }] of Object.entries(node.demo.outcomes)) {
        const page = await visit(browser, node.url, { size, locale });
        assert.equal(await check(page, scan, purpose), says(`overall.${overall}.${purpose}`, language), name);
        assert.deepEqual(await reasons(page), listed(codes, overall, purpose, language), name);
        // By whom, when and why comes after the answer.
        if (name === "recalled") {
          await page.locator("#recall", { hasText: says("recall.reason.2", language) }).waitFor();
          assert.match(await page.locator("#recall strong").innerText(), ISSUER_AND_DATE[language]);
        }
        assert.ok(await page.locator("#demo").innerText(), "a demonstration says so");
        assert.deepEqual(page.requests.filter((url) => !url.startsWith(node.url)), [], name);
        assert.deepEqual(page.complaints, [], name);
        await picture(page, `outcome-${language}-${size}-${name}`);
        await page.context().close();
      }
    });
  }
}
