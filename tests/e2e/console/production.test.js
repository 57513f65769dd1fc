// A manufacturer's day on an empty node: medicine, batch, serials, labels and packing.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent } from "../expect.js";
import { asked, checked } from "../staff.js";
import { checkScreen, click, fill, openConsole, openMenu, row, scan, shows, staffToken } from "./driver.js";
import { startEmpty } from "./empty_node.js";

let node, browser, token;
withDemo(
  (here) => {
    ({ node, browser } = here);
    token = staffToken(node, { member: 1, roles: ["qa", "goods-in"] });
  },
  { begin: startEmpty },
);

const GTIN = checked("0950400007700");

async function downloaded(page, button) {
  const [download] = await Promise.all([page.waitForEvent("download"), click(page, button)]);
  return readFileSync(await download.path(), "latin1");
}

test("a manufacturer registers a medicine, prints its labels and packs a case", async (t) => {
  const page = await openConsole(t, browser, node, token);
  const manufacturing = page.getByRole("navigation").getByRole("link", { name: /Production|Packing|Shipping/ });
  await page.getByRole("navigation").getByRole("link").first().waitFor();
  await assertAbsent(manufacturing, "a hospital has to ask for these pages");
  await page.getByRole("button", { name: "staff-1" }).click();
  await page.getByRole("menuitem", { name: "Show the manufacturing pages" }).click();
  await page.reload();
  await manufacturing.nth(2).waitFor();
  await openMenu(page, "Production");
  await click(page, "Register a medicine");
  await page.getByRole("dialog").waitFor();
  await scan(page, GTIN.slice(1));
  await fill(page, {
    "Chinese name": "布洛芬片",
    "English name": "Ibuprofen",
    "Dosage form": "tablet",
    Strength: "200 mg",
    "Units per pack": 20,
  });
  await checkScreen(page, "medicine-new");
  await click(page, "Save");

  await row(page, "Ibuprofen").getByRole("button", { name: "Release a batch" }).click();
  await fill(page, { Batch: "B7", "Expiry date": "06/2030" });
  await click(page, "Save");
  await shows(page, "Enter the date as year, month and day");
  await fill(page, { "Expiry date": `${new Date().getFullYear() + 2}-06-30` });
  await click(page, "Save");

  await row(page, "B7").getByRole("button", { name: "Generate serials" }).waitFor();
  const next = page.getByRole("alert").filter({ hasText: "Batch B7 is released" });
  await next.getByRole("button", { name: "Generate serials" }).click();
  await fill(page, { "Number of packs": 3 });
  await page.getByRole("dialog").getByRole("button", { name: "Generate serials" }).dblclick();
  await shows(page, "3 packs of batch B7 registered");
  await checkScreen(page, "production");
  const serials = (await downloaded(page, "Download the serials")).trim().split("\n");
  assert.deepEqual(
    (await asked(node, "/v1/stock", undefined, token)).stock.map(({ packs }) => packs),
    [3],
  );
  await click(page, "Print labels");
  assert.match(await downloaded(page, "Download"), /^%PDF/);
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  await click(page, "Labels");
  await page.getByLabel("ZPL for a 300 dpi").check();
  const zpl = await downloaded(page, "Download");
  assert.ok(serials.every((serial) => zpl.includes(serial)));

  await openMenu(page, "Packing");
  await page.getByRole("heading", { name: "Packing" }).waitFor();
  for (const serial of [serials[0], serials[1], serials[0]]) await scan(page, `]d201${GTIN}21${serial}`);
  await row(page, serials[1]).waitFor();
  await checkScreen(page, "packing");
  await click(page, "Close the case");
  await fill(page, { "GS1 company prefix": "9504000" });
  await click(page, "Close the case");
  const [sscc] = /\d{18}/.exec(await page.getByText("is packed with 2 items").innerText());
  await click(page, "Print labels");
  await page.getByLabel("ZPL for a 203 dpi").check();
  assert.ok((await downloaded(page, "Download")).includes(sscc));

  await openMenu(page, "Medicines");
  await fill(page, { "Name, pinyin initials, code or holder": "blfp" });
  await row(page, GTIN).waitFor();
  await checkScreen(page, "medicines");
});

test("a catalogue's import names the rows that it left out", async (t) => {
  const page = await openConsole(t, browser, node, token, { path: "/catalogues" });
  await click(page, "Import a catalogue");
  await fill(page, { Name: "Formulary" });
  const list = `GTIN,Name,Strength\n${checked("0950400007701")},Cetirizine,10 mg\n095040000770X1,Loratadine,10 mg\n`;
  await page.getByLabel("File").setInputFiles({ name: "list.csv", mimeType: "text/csv", buffer: Buffer.from(list) });
  await click(page, "Import");
  await shows(page, "Codes ignored: 1");
  await checkScreen(page, "catalogues");
  await row(page, "Formulary").getByRole("button", { name: "Remove" }).click();
  await click(page, "Remove");
  await shows(page, "No catalogue has been imported");
});

test("a catalogue gets all sheets of a workbook", async (t) => {
  const page = await openConsole(t, browser, node, token, { path: "/catalogues" });
  await click(page, "Import a catalogue");
  await fill(page, { Name: "Workbook" });
  await page.getByLabel("File").setInputFiles(`${import.meta.dirname}/../../../node-full/lists/tests/files/packs.xls`);
  await click(page, "Import");
  await row(page, "Workbook").getByText("63", { exact: true }).waitFor();
});
