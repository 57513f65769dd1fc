// Importing lists from spreadsheets.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, checked, newMedicine } from "../staff.js";
import { checkScreen, choose, click, fill, goTo, loaded, openConsole, row, shows } from "./driver.js";
import { loseResponse, onHand } from "./stock_setup.js";

let node, browser;
withDemo((here) => ({ node, browser } = here));

const YEAR = new Date().getUTCFullYear() + 2;
const HEADINGS = ["GTIN", "Name", "Lot", "Expiry", "Serial"];

/** Chooses a file with these rows, encoded as Windows saves Unicode text. */
const upload = (page, name, rows) =>
  page.locator('input[type="file"]').setInputFiles({
    name,
    mimeType: "text/csv",
    buffer: Buffer.from(`\ufeff${rows.map((cells) => cells.join(";")).join("\r\n")}`, "utf16le"),
  });

/** Answers whose goods the new medicines are. */
const answerGoods = (page, goods) => page.locator(`input[type="radio"][value="${goods}"]`).check();

test("a list is previewed with each row's problem, and registered once", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/stock" });
  await click(page, "Import a list");
  // Excel drops the leading zero, and the date can be read in two ways.
  const gtin = checked("0950400006100").slice(1);
  const rows = [
    ["2030"],
    HEADINGS,
    ...["A1", "A2", "Ä3"].map((serial) => [gtin, "Ibuprofen", "IMP1", `05/06/${YEAR}`, serial]),
  ];
  await upload(page, "packs.csv", rows);
  await click(page, "Day, month, year");
  await shows(page, "1 row has a problem");
  await expect(row(page, /not a valid serial/).first()).toHaveText(/^5\s/, { useInnerText: true });
  assert.deepEqual(await onHand(node, "IMP1"), {});
  await checkScreen(page, "import-preview");
  await answerGoods(page, "own");
  await click(page, "Import the rest");
  await shows(page, "some rows were skipped");
  await shows(page, "Medicines: 1 · Batches: 1 · Packs with a serial number: 2");
  await checkScreen(page, "import-done");
  const { medicines } = await asked(node, `/v1/medicines?q=${gtin}`);
  assert.deepEqual(
    medicines[0].lots.map(({ lot, expiry }) => [lot, expiry]),
    [["IMP1", `${YEAR}-06-05`]],
  );

  await upload(page, "packs.csv", rows.slice(0, -1));
  await click(page, "Day, month, year");
  await shows(page, "nothing new to import");
  await assertAbsent(page.getByRole("button", { name: /^Import/ }));
  await upload(page, "page.html", [["<html>"]]);
  await page.locator(".error-alert").waitFor();
});

test("an unclear column is a question, and the answer is saved for the supplier", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/import" });
  const [gtin, expiry] = [checked("0950400006120"), `${YEAR}-05-31`];
  await upload(page, "north.csv", [
    ["S/N", "Name", "GTIN", "Ref", "Expiry", "Qty"],
    [1, "Saline", gtin, "MAP1", expiry, 20],
    [2, "Saline", gtin, "MAP2", expiry, 30],
  ]);
  await shows(page, "S/N has values such as 1, 2");
  await assertAbsent(page.getByRole("button", { name: /^Import/ }));
  await checkScreen(page, "import-question");
  await choose(page, "Read S/N as", "Not used");
  await shows(page, "They are: S/N, Ref");
  await page.locator(".ant-select-dropdown:visible").waitFor({ state: "detached" });
  await choose(page, "Read Ref as", /^Batch$/);
  await shows(page, "50 packs without serials will be received");
  await click(page, "Save for a supplier");
  await fill(page, { Supplier: "North Trading" });
  await click(page, "Save");
  await shows(page, "Saved for North Trading");
  await page.getByRole("dialog").waitFor({ state: "detached" });

  await upload(page, "north2.csv", [
    ["Ref", "S/N", "GTIN", "Name", "Expiry", "Qty"],
    ["MAP3", 1, gtin, "Saline", expiry, 7],
  ]);
  await shows(page, "S/N has values such as 1.");
  await choose(page, "Use a supplier's columns", "North Trading");
  await shows(page, "7 packs without serials will be received");
  await answerGoods(page, "outside");
  await click(page, "Import");
  await shows(page, "Import finished");
  assert.deepEqual([await onHand(node, "MAP1"), await onHand(node, "MAP3")], [{}, { store: 7 }]);
});

for (const [index, [locale, template, submit, done]] of [
  ["en-GB", "Download the template", "Import", "Import finished"],
  ["zh-CN", "下载模板", "确认导入", "导入完成"],
].entries()) {
  test(`the node reads every column of the template: ${locale}`, async (t) => {
    const page = await openConsole(t, browser, node, "pharmacist", { path: "/import", locale });
    const [download] = await Promise.all([page.waitForEvent("download"), click(page, template)]);
    // The workbook is not compressed.
    const headings = [...readFileSync(await download.path(), "utf8").matchAll(/<t>(.*?)<\/t>/g)].map(
      ([, heading]) => heading,
    );
    const [gtin, lot] = [checked(`095040000611${index}`), `OPEN${index}`];
    const medicine = [gtin, "Saline", "0.9%", "infusion", "1", "Example Pharma", "H20260001"];
    const terms = [`SAL${index}`, "2.50", "3.75", "2-8 °C"];
    await upload(page, "stock.csv", [
      headings,
      [...medicine, lot, `${YEAR}-05-31`, "", "600", "pack", "Store", ...terms],
      [...medicine, `${lot}S`, `${YEAR}-05-31`, "S1", "", "", "", ...terms],
    ]);
    await answerGoods(page, "outside");
    await click(page, submit);
    await page.getByText(done, { exact: true }).waitFor();
    assert.deepEqual([await onHand(node, lot), await onHand(node, `${lot}S`)], [{ store: 600 }, { store: 1 }]);
    const [{ info }] = (await asked(node, `/v1/medicines?q=${gtin}`)).medicines;
    assert.deepEqual([info.strength, info.form, info.pack_size, info.holder, info.approval_number], medicine.slice(2));
    assert.equal((await asked(node, `/v1/stock/value?product=${gtin}`)).sum.closing.amount, "1502.50");
    assert.match(JSON.stringify(await asked(node, "/v1/stock/prices")), /3\.75/);
  });
}

test("a packing line's file registers its packs and cases", async (t) => {
  const page = await openConsole(t, browser, node, "qa", { path: "/import" });
  await upload(page, "medicine.csv", [
    ["GTIN", "Name"],
    ["3:8999001", "Examplol"],
  ]);
  await answerGoods(page, "own");
  await click(page, "Import");
  await shows(page, "Import finished");
  const codes =
    '<Code curCode="89990020000000011234" packLayer="2"/><Code curCode="89990010000000011234" packLayer="1" parentCode="89990020000000011234"/>';
  await upload(page, "line.xml", [
    [
      `<Document><Events><Event name="RelationCreate"><Relation><Batch batchNo="LINE1" validateDate="${YEAR}-02-28">${codes}</Batch></Relation></Event></Events></Document>`,
    ],
  ]);
  await row(page, "Cases").waitFor();
  await click(page, "Import");
  await shows(page, "Cases: 1");
  assert.deepEqual(await onHand(node, "LINE1"), { store: 1 });
  await goTo(page, "/scan/89990020000000011234");
  await shows(page, "Internal case number");
  await shows(page, "Verified in this browser");
  await loaded(page);
  assert.doesNotMatch(await page.locator("main").innerText(), /not in this regist/);
});

test("a long list is imported in parts, and continues after a lost response", { timeout: 180_000 }, async (t) => {
  const gtin = await newMedicine(node, { digits: "0950400006200" });
  const page = await openConsole(t, browser, node, "qa", { path: "/import" });
  page.setDefaultTimeout(90_000);
  await upload(page, "long.csv", [
    HEADINGS,
    ...Array.from({ length: 10_500 }, (_, index) => [gtin, "", "LONG1", `${YEAR}-06-30`, `L${100_000 + index}`]),
  ]);
  await shows(page, "The first 1,000 rows");
  await loseResponse(page, "**/v1/import?proceed=true*");
  await click(page, "Import");
  await page.getByRole("progressbar").waitFor();
  await shows(page, "The import stopped before its end");
  await click(page, "Import");
  await shows(page, "Import finished");
  assert.deepEqual(await onHand(node, "LONG1"), { store: 10_500 });
});

test("a role that may not import does not get the page", async (t) => {
  const page = await openConsole(t, browser, node, "nurse", { path: "/import" });
  await shows(page, "Your role cannot open this page");
  await assertAbsent(page.locator('input[type="file"]'));
});
