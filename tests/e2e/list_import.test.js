// Lists from spreadsheets on the hospital console, with a real node.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { arriveForAxe, inspect, LANGUAGES } from "./inspect.js";
import { screen } from "./person.js";
import { arrive, asked, checked, newMedicine, press, told } from "./staff.js";

let node;
let browser;

withDemo(async (here) => {
  ({ node, browser } = here);
});

/** Chooses a file with these rows, as a Chinese or Western Windows saves it. */
const choose = (page, name, rows) =>
  page.locator("#list").setInputFiles({ name, mimeType: "text/csv", buffer: Buffer.from(`\ufeff${rows.map((row) => row.join(";")).join("\r\n")}`, "utf16le") });

const HEADINGS = { en: ["GTIN", "Name", "Lot", "Expiry", "Serial"], "zh-Hans": ["商品条码", "药品名称", "批号", "有效期至", "序列号"] };
const WORDS = {
  en: { done: /Registered: 4/, left: /Rows that cannot be registered: 1\./, known: /nothing new to register/ },
  "zh-Hans": { done: /已登记：4/, left: /无法登记的行：1。/, known: /没有需要新登记的内容/ },
};
const year = new Date().getUTCFullYear() + 2;

test("a list is shown, asked about, registered once and told as registered the second time", { timeout: 120_000 }, async () => {
  for (const [at, [language, locale]] of LANGUAGES.entries()) {
    const page = await arriveForAxe(browser, node, "qa", { locale, size: "desktop" });
    await press(page, "#way-import", "import");
    await inspect(page, language, "import");
    // Excel takes the leading zero away; a date may be two days.
    const gtin = checked(`095040000610${at}`).replace(/^0/, "");
    const name = { en: "Ibuprofen", "zh-Hans": "布洛芬" }[language];
    const row = (serial, date = `05/06/${year}`) => [gtin, name, "IMP1", date, serial];
    const rows = [["2030"], HEADINGS[language], row("A1"), row("A2"), row("Ä3")];
    await choose(page, "packs.csv", rows);
    await page.locator("#dates-dmy").waitFor();
    await inspect(page, language, "import-dates");
    await page.locator("#dates-dmy").click();
    await page.locator("#register").waitFor();
    assert.match(await told(page), WORDS[language].left);
    await inspect(page, language, "import-preview");
    await page.locator("#register").click();
    await page.getByText(WORDS[language].done).waitFor();
    await inspect(page, language, "import-done");
    const { medicines } = await asked(node, `/v1/medicines?q=${gtin}`);
    assert.deepEqual(medicines[0].lots.map(({ lot, expiry }) => [lot, expiry]), [["IMP1", `${year}-06-05`]]);
    await choose(page, "packs.csv", rows.filter((row) => row.at(-1) !== "Ä3"));
    await page.locator("#dates-dmy").click();
    await page.getByText(WORDS[language].known).waitFor();
    assert.equal(await page.locator("#register").count(), 0, "nothing is registered twice");
    await inspect(page, language, "import-again");
    await choose(page, "page.html", [["<html>"]]);
    await page.locator("#problem .summary").waitFor();
    await inspect(page, language, "import-refused");
    assert.deepEqual(page.complaints.filter((line) => !line.includes("status of 400")), []);
    await page.context().close();
  }
});

test("a long list is registered in parts, and the page says how far it is", { timeout: 120_000 }, async () => {
  const page = await arrive(browser, node, "qa", { size: "desktop" });
  const gtin = await newMedicine(node, { digits: "0950400006200" });
  const serials = Array.from({ length: 25_000 }, (_, at) => `L${String(at).padStart(6, "0")}`);
  await press(page, "#way-import", "import");
  await choose(page, "long.csv", [HEADINGS.en, ...serials.map((serial) => [gtin, "", "LONG1", `${year}-06-30`, serial])]);
  await page.locator("#register").waitFor();
  await page.evaluate(() => {
    const bar = document.querySelector("progress");
    window.seen = [];
    new MutationObserver(() => window.seen.push(bar.hidden ? "hidden" : bar.value)).observe(bar, { attributes: true });
  });
  await page.locator("#register").click();
  await page.getByText("Registered: 25,001").waitFor({ timeout: 90_000 });
  const seen = await page.evaluate(() => window.seen);
  assert.deepEqual([...new Set(seen)].slice(0, 3), [0, 1, 2]);
  const { stock } = await asked(node, "/v1/stock");
  assert.equal(stock.find(({ lot }) => lot === "LONG1").packs, 25_000);
  await page.context().close();
});

test("lists are saved as files that an import knows again", { timeout: 60_000 }, async () => {
  for (const [way, list] of [["stock", "stock"], ["medicines", "medicines"], ["medicines", "lots"]]) {
    const page = await arriveForAxe(browser, node, "qa");
    await press(page, `#way-${way}`, way);
    if (list !== "lots") await inspect(page, "en", `export-${way}`);
    for (const format of ["xlsx", "csv"]) {
      const [saved] = await Promise.all([page.waitForEvent("download"), page.locator(`#save-${list}-${format}`).click()]);
      assert.equal(saved.suggestedFilename(), `${list}.${format}`);
      const answer = await fetch(`${node.url}/v1/import/preview`, {
        method: "POST",
        headers: { "content-type": "application/octet-stream", authorization: `Bearer ${node.demo.tokens.qa}` },
        body: readFileSync(await saved.path()),
      });
      const { products, refused_rows } = await answer.json();
      assert.ok(products.known > 0 && products.new === 0 && refused_rows === 0, `${list}.${format}: ${JSON.stringify(products)}, ${refused_rows} refused`);
    }
    await page.context().close();
  }
});

test("who may not import has no way there", async () => {
  const page = await arrive(browser, node, "nurse");
  assert.equal(await page.locator("#way-import").count(), 0);
  await page.evaluate(() => (location.hash = "#/import"));
  await screen(page, "start");
  await page.context().close();
});
