// The node's labels, rendered by PDF.js and read by the patient page and by ZXing.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { greyPng } from "../conformance/nodejs/png.mjs";
import { start, withDemo } from "./demo.js";
import { assertAbsent, expect } from "./expect.js";
import { choose, codeRead, headline, home, says, visit } from "./person.js";

const require = createRequire(join(process.env.MEDPROOF_TOOLS_NODE, "x.js"));
const PDFJS = dirname(require.resolve("pdfjs-dist/package.json"));
const { getDocument } = await import(join(PDFJS, "legacy/build/pdf.mjs"));
const { prepareZXingModule, readBarcodes } = await import(
  require.resolve("zxing-wasm/reader").replace("/cjs/", "/es/")
);
prepareZXingModule({ overrides: { wasmBinary: readFileSync(require.resolve("zxing-wasm/reader/zxing_reader.wasm")) } });

const GTIN = "09504000059101";
const YEAR = new Date().getUTCFullYear() + 3;
const NAME = "Amoxicillin) Tj \\ (é";
/** The longest lot and serial, with characters that PDF and ZPL use for commands. */
const [ODD_LOT, ODD_SERIAL] = ["W(%)/<>_WWWWWWWWWWWW", "_1)W(WWWWWWWWWWWWWWW"];

const medproof = (data, ...args) =>
  execFileSync(process.env.MEDPROOF_NODE, ["--data", data, ...args], { encoding: "utf8" });

function begin() {
  const place = mkdtempSync(join(tmpdir(), "medproof-labels-"));
  medproof(join(place, "data"), "init", "--name", "Maker");
  const listen = 'listen = "127.0.0.1:0"';
  writeFileSync(
    join(place, "data/config.toml"),
    `[api]\n${listen}\nweb_dir = ${JSON.stringify(process.env.MEDPROOF_SITE)}\n[consensus]\n${listen}\n`,
  );
  return start(place, ["run"]);
}

const here = {};

withDemo(
  (started) => {
    Object.assign(here, started);
    run(
      "medicine",
      "add",
      "--product",
      GTIN,
      "--name-zh",
      "阿莫西林",
      "--name-en",
      NAME,
      "--holder",
      "Maker",
      "--form",
      "capsule",
      "--strength",
      "500 mg",
      "--pack-size",
      "20",
    );
    for (const lot of ["L1", "L2", ODD_LOT])
      run("lot", "add", "--product", GTIN, "--lot", lot, "--expiry", `${YEAR}-05-31`);
  },
  { begin },
);

const run = (...args) => medproof(here.node.data, ...args);

/** Runs `medproof label`, and returns the file. */
function label(name, ...args) {
  const path = join(here.node.place, name);
  run("label", "--out", path, ...args);
  return readFileSync(path);
}

/** Renders each page at 300 dpi, and returns its picture, its text and its size in millimetres. */
async function render(pdf, name) {
  const document = await getDocument({
    data: new Uint8Array(pdf),
    standardFontDataUrl: join(PDFJS, "standard_fonts/"),
    stopAtErrors: true,
  }).promise;
  const pages = [];
  for (let number = 1; number <= document.numPages; number += 1) {
    const page = await document.getPage(number);
    const viewport = page.getViewport({ scale: 300 / 72 });
    const { canvas } = document.canvasFactory.create(Math.ceil(viewport.width), Math.ceil(viewport.height));
    await page.render({ canvas, viewport }).promise;
    const png = canvas.toBuffer("image/png");
    if (process.env.MEDPROOF_PICTURES)
      writeFileSync(join(process.env.MEDPROOF_PICTURES, `label-${name}-${number}.png`), png);
    const text = (await page.getTextContent()).items
      .map((item) => item.str)
      .filter((part) => part.trim())
      .join(" ");
    pages.push({ png, text, size: page.view.slice(2).map((points) => Math.round((points / 72) * 25.4)) });
  }
  await document.loadingTask.destroy();
  return pages;
}

/** Returns what a scanner sends for each symbol. That starts with `]C1` or `]d2` only if the symbol starts with FNC1. */
async function scan(png) {
  const symbols = await readBarcodes(new Uint8Array(png), { formats: ["Code128", "DataMatrix"] });
  return new Set(symbols.map((symbol) => symbol.symbologyIdentifier + Buffer.from(symbol.bytes).toString("latin1")));
}

/** Draws the graphic fields of a ZPL label at their positions on the label. */
function drawZpl(zpl) {
  const [width, height] = /\^PW(\d+)\^LL(\d+)/.exec(zpl).slice(1).map(Number);
  const data = new Uint8Array(width * height).fill(255);
  for (const [, left, top, total, rowBytes, field] of zpl.matchAll(/\^FO(\d+),(\d+)\^GFA,(\d+),\d+,(\d+),([^^]*)/g)) {
    const rows = [];
    for (const row of field.match(new RegExp(`:|[0-9A-F]{${rowBytes * 2}}`, "g")))
      rows.push(row === ":" ? rows.at(-1) : Buffer.from(row, "hex"));
    assert.equal(rows.length * rowBytes, Number(total));
    for (const [y, row] of rows.entries()) {
      for (let x = 0; x < rowBytes * 8; x += 1)
        if (row[x >> 3] & (128 >> (x & 7))) data[(Number(top) + y) * width + Number(left) + x] = 0;
    }
  }
  return greyPng({ data, width, height });
}

test("the patient page reads a printed label, and gives the pack's verdict", { timeout: 120_000 }, async () => {
  const serials = ["L1", "L2"].map(
    (lot) => JSON.parse(run("--json", "pack", "register", "--product", GTIN, "--lot", lot, "--count", "1")).serials[0],
  );
  const [good, recalled] = await render(label("packs.pdf", "--product", GTIN, ...serials), "pack");
  run("recall", "add", "--product", GTIN, "--lot", "L2");
  const page = await visit(here.browser, here.node.url);
  const give = ({ png }) =>
    page.locator("#photo").setInputFiles({ name: "label.png", mimeType: "image/png", buffer: png });
  await give(good);
  assert.equal(await choose(page, "buyer"), says("overall.ok.buyer"));
  await expect.poll(() => codeRead(page)).toMatch(new RegExp(serials[0]));
  await home(page);
  await give(recalled);
  assert.match(await headline(page), /recall/i);
  await assertAbsent(page.locator("#answer .verdict.ok"));
  await expect.poll(() => codeRead(page)).toMatch(new RegExp(serials[1]));
  await page.context().close();
});

test(
  "PDF and ZPL labels of a pack, a case and a pallet have GS1 symbols and matching text",
  { timeout: 120_000 },
  async () => {
    run("pack", "register", "--product", GTIN, "--lot", ODD_LOT, ODD_SERIAL);
    const [box, pallet] = run("unit", "sscc", "--prefix", "9504000", "--count", "2").trim().split("\n");
    run("unit", "pack", "--sscc", box, `]d201${GTIN}21${ODD_SERIAL}`);
    run("unit", "pack", "--sscc", pallet, box);
    const items = [`]d201${GTIN}21${ODD_SERIAL}`, box, pallet];
    const date = `${YEAR % 100}0531`;
    const expected = [
      new Set([`]d201${GTIN}17${date}10${ODD_LOT}\u001d21${ODD_SERIAL}`]),
      ...[box, pallet].map((sscc) => new Set([`]d200${sscc}`, `]C100${sscc}`])),
    ];
    const pages = await render(label("mixed.pdf", ...items), "mixed");
    assert.deepEqual(await Promise.all(pages.map(({ png }) => scan(png))), expected);
    assert.deepEqual(
      pages.map(({ size }) => size),
      [
        [60, 30],
        [100, 50],
        [100, 50],
      ],
    );
    assert.equal(
      pages[0].text,
      [
        `${NAME} 500 mg`,
        `GTIN (01) ${GTIN}`,
        `EXP (17) ${YEAR}-05-31`,
        `LOT (10) ${ODD_LOT}`,
        `SN (21) ${ODD_SERIAL}`,
      ].join(" "),
    );
    assert.ok(pages[2].text.includes(`(00) ${pallet}`) && pages[2].text.includes("PACKS 1"), pages[2].text);
    for (const dpi of ["203", "300", "600"]) {
      const formats = label(`${dpi}.zpl`, "--dpi", dpi, ...items)
        .toString()
        .trim()
        .split("^XZ")
        .slice(0, -1);
      assert.deepEqual(await Promise.all(formats.map((zpl) => scan(drawZpl(zpl)))), expected);
    }
  },
);
