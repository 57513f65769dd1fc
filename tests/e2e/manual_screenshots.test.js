// The pictures of the manual for hospitals, as the console looks today. `MEDPROOF_WRITE_PAGES=1` writes them again.

import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { LANGUAGES } from "./inspect.js";
import { screen } from "./person.js";
import { arrive, entered, given, newLot, newMedicine, press, recall, scan } from "./staff.js";
import { send, supplierOf, supplies } from "./supplier.js";

const SIZE = { width: 760, height: 940 };
const WRISTBAND = { en: "30001", "zh-Hans": "30002" };
let here;
let packs;
let sent;

withDemo(async (started) => {
  here = started;
  const { node } = here;
  here.gtin = await newMedicine(node);
  packs = await newLot(node, here.gtin, "WARD7", 4);
  for (const [family, first, value] of [["Example", "Patient", WRISTBAND.en], ["示例", "患者", WRISTBAND["zh-Hans"]]]) {
    await entered(node, { resourceType: "Patient", name: [{ family, given: [first] }], identifier: [{ system: "urn:medproof:patient-number", value }], telecom: [{ system: "phone", value: "555 0100" }] });
  }
  const supplier = supplierOf(node);
  sent = await supplies(node, supplier, 6);
  await send(node, supplier, sent);
});

/** What each picture shows, by its name, and who sees it. */
const PICTURES = {
  start: ["pharmacist", (page) => page.locator("#todo li").first().waitFor()],
  give: ["nurse", async (page, language) => {
    await scan(page, WRISTBAND[language]);
    await screen(page, "give");
    for (const pack of packs.splice(0, 2)) await scan(page, pack);
    await given(page, 2);
  }],
  delivery: ["goods-in", async (page) => {
    await press(page, "#way-goods-in", "goods-in");
    for (const pack of sent.slice(2)) await scan(page, pack);
    await page.locator(".scanned").nth(3).waitFor();
    await press(page, "#next", "delivery");
  }],
  stock: ["pharmacist", async (page) => {
    await press(page, "#way-stock", "stock");
    await page.locator("#found").evaluate((list) => list.scrollIntoView());
  }],
  reached: ["nurse", async (page) => {
    await press(page, "#way-recalls", "recalls");
    await press(page, '.found button:has-text("WARD7")', "recall");
    await press(page, "#reached", "reached");
  }],
};

test("each picture of the manual can be made, and the manual shows it", { timeout: 180_000 }, async () => {
  const manuals = Object.fromEntries(LANGUAGES.map(([language]) => [language, readFileSync(`../../docs/hospital.${language.slice(0, 2)}.md`, "utf8")]));
  for (const [name, [role, prepare]] of Object.entries(PICTURES)) {
    // Who has to be called got the packs of the pictures before.
    if (name === "reached") await recall(here.node, here.gtin, "WARD7");
    for (const [language, locale] of LANGUAGES) {
      const page = await arrive(here.browser, here.node, role, { locale, more: { viewport: SIZE } });
      await prepare(page, language);
      const file = `pictures/hospital-${name}.${language.slice(0, 2)}.png`;
      if (process.env.MEDPROOF_WRITE_PAGES) await page.screenshot({ path: `../../docs/${file}` });
      assert.ok(existsSync(`../../docs/${file}`), file);
      assert.ok(manuals[language].includes(`](${file})`), `the manual does not show ${file}`);
      await page.context().close();
    }
  }
});
