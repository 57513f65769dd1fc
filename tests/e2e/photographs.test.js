// How many of ten hard photographs the patient page reads.

import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { greyPng } from "../conformance/nodejs/png.mjs";
import { assertAbsent, expect } from "./expect.js";
import { withLiar } from "./liar.js";
import { choose, codeRead, headline, home, picture, says } from "./person.js";
import { isRead } from "./photographed.js";
import { photographs } from "./photographs.js";
import { code128, ean13, qrCode, squareMatrix, traceCode } from "./symbols.js";

const here = withLiar();

/** The fewest that may be read. */
const FLOOR = 10;

test("ten photographs that are hard to read", { timeout: 120_000 }, async () => {
  const page = await here.open(["honest"]);
  const read = [];
  for await (const { name, serial, ...pixels } of photographs()) {
    const buffer = greyPng(pixels);
    keep(name, buffer);
    const begin = performance.now();
    const is = await isRead(page, buffer, serial);
    console.log(`# ${name}: ${is ? "read" : "not read"} in ${Math.round(performance.now() - begin)} ms`);
    if (is) read.push(name);
  }
  console.log(`# ${read.length} of 10 were read`);
  assert.ok(read.length >= FLOOR, `only ${read.join(", ")}`);
  await page.context().close();
});

/** Symbols below each other on white paper. */
function sheet(...symbols) {
  const [width, height] = [
    Math.max(1_000, ...symbols.map((symbol) => symbol.width * SIZE + 200)),
    400 * symbols.length,
  ];
  const data = new Uint8Array(width * height).fill(255);
  symbols.forEach((symbol, at) => {
    for (let y = 0; y < symbol.height * SIZE; y += 1) {
      const row = symbol.data.subarray(Math.floor(y / SIZE) * symbol.width);
      for (let x = 0; x < symbol.width * SIZE; x += 1)
        data[(at * 400 + 100 + y) * width + 100 + x] = row[Math.floor(x / SIZE)];
    }
  });
  return greyPng({ data, width, height });
}

const SIZE = 4;

test(
  "a shop's barcode: the page asks for the other code, and still tells about the product",
  { timeout: 60_000 },
  async () => {
    const shop = await ean13(here.gtin().slice(1));
    const give = (page, buffer) =>
      page.locator("#photo").setInputFiles({ name: "pack.png", mimeType: "image/png", buffer });
    for (const [language, locale, hint] of [
      ["en", "en-GB", /^This is the shop’s barcode.*Look for the other code/],
      ["zh-Hans", "zh-CN", /^这是商品条码.*请找另一个码/],
    ]) {
      const page = await here.open(["honest"], { locale });
      await give(page, sheet(shop));
      await page.locator("#product-only").waitFor({ timeout: 20_000 });
      await expect.poll(() => page.locator(".told").innerText()).toMatch(hint);
      await picture(page, `start-${language}-shop-code`);
      await page.locator("#product-only").click();
      await expect.poll(() => page.locator("#answer .medicine .hint").innerText()).toMatch(hint);
      assert.equal(await choose(page, "buyer"), says("overall.warn.buyer", language));
      assert.match(await headline(page), /LOT-RECALLED/);
      // Typed.
      await home(page);
      await page.locator("#way-type").click();
      await page.locator("#code").fill(here.gtin().slice(1));
      await page.locator('button[type="submit"]').click();
      await page.locator("#serial-error", { hasText: hint }).waitFor();
      // Where another code is in the picture, that one counts, and a link to anything does not.
      await home(page);
      await give(
        page,
        sheet(shop, await qrCode("https://shop.example/offers"), await squareMatrix(here.liar.outcomes.recalled.scan)),
      );
      await expect.poll(() => codeRead(page)).toMatch(/CALLED-BACK/);
      await page.context().close();
    }
  },
);

test(
  "a photo with two packs checks both, and none is green before the purpose is known",
  { timeout: 60_000 },
  async () => {
    const { ok, recalled } = here.liar.outcomes;
    for (const [locale, summary, name] of [
      ["en-GB", "1 of 2 needs attention", "Amoxicillin"],
      ["zh-CN", "2 件中有 1 件需要处理", "阿莫西林"],
    ]) {
      const page = await here.open(["honest"], { locale });
      const tones = () => page.locator("#results li").evaluateAll((rows) => rows.map((row) => row.className));
      await page.locator("#photo").setInputFiles({
        name: "packs.png",
        mimeType: "image/png",
        buffer: sheet(await squareMatrix(ok.scan), await squareMatrix(recalled.scan)),
      });
      await page.locator("#results h2", { hasText: summary }).waitFor({ timeout: 20_000 });
      await page.locator("#results h3", { hasText: name }).nth(1).waitFor();
      await expect.poll(tones).toStrictEqual(["bad", "note"]);
      await picture(page, `several-${locale}-photo`);
      for (const [purpose, tone] of [
        ["holder", "note"],
        ["buyer", "bad"],
      ]) {
        await page.locator(`#purpose-${purpose}`).check();
        await page.locator("#results h2").waitFor();
        await expect.poll(tones).toStrictEqual(["bad", tone]);
      }
      await page.locator("#results li", { hasText: "CALLED-BACK" }).locator("button.open").click();
      await expect.poll(() => codeRead(page)).toMatch(/CALLED-BACK/);
      assert.match(await headline(page), /Do not buy|购买/);
      await page.context().close();
    }
  },
);

test(
  "one serial in two symbols of a kind is a copy, but not in two kinds, and a code without a serial never is",
  { timeout: 90_000 },
  async () => {
    const { scan } = here.liar.outcomes.ok_buyer;
    const page = await here.open(["honest"]);
    const give = async (...symbols) => {
      await home(page);
      await page
        .locator("#photo")
        .setInputFiles({ name: "packs.png", mimeType: "image/png", buffer: sheet(...symbols) });
    };
    const [square, link] = [
      await squareMatrix(scan),
      await qrCode(`https://id.example/01/${here.gtin()}/21/ON-THE-SHELF`),
    ];
    await give(square, square);
    await page.locator("#results h2", { hasText: "2 of 2 need attention" }).waitFor({ timeout: 20_000 });
    await expect(page.locator("#results li.warn", { hasText: "one is a copy" })).toHaveCount(2);
    await assertAbsent(page.locator("#results button.open"));
    await give(square, link);
    assert.equal(await choose(page, "buyer"), says("overall.ok.buyer"));
    const product = await qrCode(`https://id.example/01/${here.gtin()}`);
    await give(product, product);
    assert.equal(await choose(page, "buyer"), says("overall.warn.buyer"));
    assert.match(await headline(page), /LOT-RECALLED/);
    // Glare across a barcode leaves two bands.
    const bars = await code128(`]d201${here.gtin()}21GIVEN-OUT`);
    await give({
      ...bars,
      height: 60,
      data: Uint8Array.from([...bars.data, ...bars.data]).fill(255, 20 * bars.width, 40 * bars.width),
    });
    await expect.poll(() => codeRead(page)).toMatch(/GIVEN-OUT/);
    await page.context().close();
  },
);

test("every medicine in a photo is judged, also without a serial number", { timeout: 90_000 }, async () => {
  const { ok_buyer: good, ok: dispensed } = here.liar.outcomes;
  const batch = (lot) => qrCode(`https://id.example/01/${here.gtin()}/10/${lot}`);
  const [pack, other] = [await squareMatrix(good.scan), await squareMatrix(dispensed.scan)];
  const [healthy, recalled] = [await batch("LOT-7A"), await batch("LOT-RECALLED")];
  const page = await here.open(["honest"]);
  const give = async (symbols) => {
    await home(page);
    await page.locator("#photo").setInputFiles({ name: "packs.png", mimeType: "image/png", buffer: sheet(...symbols) });
  };
  for (const [symbols, count] of [
    [[pack, other, recalled], 3],
    [[pack, recalled], 2],
    [[healthy, recalled], 2],
    [[recalled, healthy, recalled], 2],
  ]) {
    await give(symbols);
    await page.locator("#results .verdict.bad", { hasText: `of ${count} need` }).waitFor();
    await expect(page.locator("#results li.bad")).toHaveText(/Recalled[^]*LOT-RECALLED/, { useInnerText: true });
  }
  const [known, unknown] = [await ean13(here.gtin().slice(1)), await ean13("9504009999996")];
  const trace = await traceCode("81234560000000000017");
  for (const symbols of [
    [pack, unknown],
    [unknown, known],
    [trace, known],
  ]) {
    await give(symbols);
    await page.locator("#results h2", { hasText: "of 2" }).waitFor();
    await page.locator("#results h3", { hasText: "Amoxicillin" }).waitFor();
  }
  await give(await Promise.all(Array.from({ length: 10 }, (_, number) => batch(`LOT-${number}`))));
  await page.locator("#results h2", { hasText: "of 10 need" }).waitFor();
  const courier = await traceCode("773012345678901");
  await give([courier, pack]);
  await expect.poll(() => codeRead(page)).toMatch(/ON-THE-SHELF/);
  // One Chinese box has both of these.
  await give([trace, unknown]);
  await expect.poll(() => codeRead(page)).toMatch(/8123456/);
  await page.context().close();
});

/** The photographs for another scanner, where pictures are wanted. */
function keep(name, buffer) {
  const folder = process.env.MEDPROOF_PICTURES;
  if (!folder) return;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `photograph-${name.replaceAll(" ", "-")}.png`), buffer);
}
