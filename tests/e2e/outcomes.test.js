// The patient page served by a real node with demonstration data: every thing to scan, on a phone and on a desk.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { expect } from "./expect.js";
import { inspect } from "./inspect.js";
import { check, choose, codeRead, headline, listed, picture, reasons, says, type, visit } from "./person.js";

let node;
let browser;

const ISSUER_AND_DATE = { en: /^\w.+ ordered the recall on \d+ \w+ \d{4}\.$/, "zh-Hans": /^[^{}]{2,}\d{4}年\d+月\d+日[^{}]+$/ };

withDemo((here) => ({ node, browser } = here));

for (const size of ["phone", "desktop"]) {
  for (const [language, locale] of [["en", "en-GB"], ["zh-Hans", "zh-CN"]]) {
    test(`each outcome, ${size}, ${language}`, { timeout: 180_000 }, async () => {
      const page = await visit(browser, node.url, { size, locale });
      for (const [name, { scan, purpose, overall, reasons: codes }] of Object.entries(node.demo.outcomes)) {
        assert.equal(await check(page, scan, purpose), says(`overall.${overall}.${purpose}`, language), name);
        await expect.poll(() => reasons(page), name).toStrictEqual(listed(codes, overall, purpose, language));
        if (name === "recalled") {
          await page.locator(".verdict .cause", { hasText: says("recall.reason.2", language) }).waitFor();
          await expect.poll(() => page.locator(".verdict .cause").last().innerText()).toMatch(ISSUER_AND_DATE[language]);
        }
        assert.ok(await page.locator("#demo").innerText(), "a demonstration says so");
        assert.deepEqual(page.requests.filter((url) => !url.startsWith(node.url)), [], name);
        assert.deepEqual(page.complaints, [], name);
        await picture(page, `outcome-${language}-${size}-${name}`);
      }
      await page.context().close();
    });
  }
}

/** For each outcome: the panel straight after the scan, and after each choice if the page has to ask. */
const NO_RECALL = ["Registered. No recall.", "已登记，未发现召回"];
const fromCatalogue = (code) => [says(code), says(code, "zh-Hans")];
const PANELS = {
  ok: { scan: ["note", ...NO_RECALL], buyer: ["ok", ...NO_RECALL], holder: ["warn", ...fromCatalogue("state.not-dispensed")] },
  recalled: { scan: ["bad", "Recalled. Do not take this pack.", "已召回，请勿使用"] },
  expired: { scan: ["bad", "Expired. Do not take this pack.", "已过期，请勿使用"] },
  dispensed: {
    scan: ["note", ...NO_RECALL],
    buyer: ["bad", "Already dispensed. Do not buy this pack.", "已有发药记录，请勿购买"],
    holder: ["ok", ...NO_RECALL],
  },
  absent: { scan: ["bad", "Not registered. Do not take this pack.", "未登记，请勿使用"] },
  unknown_product: { scan: ["unknown", ...fromCatalogue("overall.unknown.holder")] },
  in_transit: { scan: ["warn", "on its way", "运输在途"] },
  quarantined: { scan: ["bad", "In quarantine. Do not take this pack.", "已隔离待处理，请勿使用"] },
  pallet_1000: { scan: ["warn", ...fromCatalogue("identifier.unit-only")] },
  discrepancy: { scan: ["bad", "Batch does not match. Do not take this pack.", "批号与登记不符，请勿使用"] },
};

/** Outcomes without a medicine's name show their number. */
const NAMELESS = { unknown_product: /\d{14}/, pallet_1000: /\d{18}/ };

/** Returns the bottom edges of the answer's main parts, and the top of the demonstration's banner. Runs in the page. */
function edges() {
  const box = (selector) => document.querySelector(selector).getBoundingClientRect();
  const last = document.querySelector(".verdict.unknown") ? "#keep" : ".medicine";
  return [...[".subject", ".verdict", ".next", last].map((part) => box(`#answer ${part}`).bottom + scrollY), Math.min(innerHeight, box("#demo").top)];
}

for (const [column, [language, locale]] of [["en", "en-GB"], ["zh-Hans", "zh-CN"]].entries()) {
  test(`cause, next step and medicine fit the first screen of 390 × 844, and pass axe and 320 px, ${language}`, { timeout: 300_000 }, async () => {
    assert.deepEqual(Object.keys(PANELS).sort(), Object.keys(node.demo.outcomes).sort());
    const page = await visit(browser, node.url, { locale, more: { bypassCSP: true, viewport: { width: 390, height: 844 } } });
    await picture(page, `first-${language}-home`, false);
    for (const [name, panels] of Object.entries(PANELS)) {
      await type(page, node.demo.outcomes[name].scan);
      for (const [step, [tone, ...headlines]] of Object.entries(panels)) {
        const label = `${name}-${step}`;
        if (step !== "scan") await choose(page, step);
        const medicine = await codeRead(page);
        await picture(page, `first-${language}-${label}`, false);
        assert.ok((await headline(page)).includes(headlines[column]), `${label}: ${await headline(page)}`);
        assert.equal(await page.locator("#answer .verdict").getAttribute("class"), `verdict ${tone}`, label);
        assert.equal(await page.locator(".question").count(), Number(tone === "note"), label);
        await expect(page.locator(".verdict #proof-checked"), label).toHaveCount(1);
        assert.equal(await page.locator("#answer button.main").count(), Number(tone !== "note"), label);
        assert.match(medicine, NAMELESS[name] ?? /pack of \d+|×\d+/, label);
        const bottoms = await page.evaluate(edges);
        assert.deepEqual(bottoms, bottoms.toSorted((left, right) => left - right), label);
        if (!NAMELESS[name]) assert.doesNotMatch(await page.locator("#answer .verdict").innerText(), /pallet|everything in it|托盘|其中所有/, label);
        await inspect(page, language, label, { site: "outcome" });
      }
    }
    await page.context().close();
  });
}
