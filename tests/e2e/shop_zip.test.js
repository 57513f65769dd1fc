// The files for shops: chosen on a node's page, unpacked elsewhere, and served by Python's web server.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { serve } from "../packaging/npm/browser.js";
import { faults } from "./axe.js";
import { assertAbsent, expect } from "./expect.js";
import { measured } from "./measured.js";
import { SIZES, picture, visit } from "./person.js";
import { town } from "./shop.js";

const site = process.env.MEDPROOF_SITE;
const place = mkdtempSync(join(tmpdir(), "medproof-zip-"));
let here;
let origin;

before(
  async () => {
    here = await town();
    const anchor = join(place, "anchor.mpanchor");
    writeFileSync(anchor, Buffer.from(here.liar.anchor, "base64"));
    const policy =
      "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; img-src 'self'; connect-src 'self' http://127.0.0.1:*";
    const server = await serve({ "/anchor.mpanchor": anchor, "/": site }, undefined, { policy });
    here.closing.push(server.close);
    origin = server.url;
  },
  { timeout: 60_000 },
);
after(async () => {
  await here?.close();
  rmSync(place, { recursive: true, force: true });
});

const seal = (page) => page.locator("medproof-verify summary").first();

/** Serves a folder as somebody does who has Python; the answer is the address. */
async function python(folder) {
  const child = spawn("python3", ["-u", "-m", "http.server", "0", "--bind", "127.0.0.1", "--directory", folder], {
    stdio: ["ignore", "pipe", "ignore"],
  });
  here.closing.push(() => child.kill());
  const [line] = await once(child.stdout, "data");
  return /http:\/\/[\d.:]+/.exec(line)[0];
}

/** Somebody who opens a shop's page; the nodes may all be silent. */
async function customer(address, options, answers = true) {
  const page = await (await here.browser.newContext(options)).newPage();
  Object.assign(page, { requests: [], refused: [] });
  page.on("request", (request) => page.requests.push(request.url()));
  page.on("console", (message) => /Content Security Policy/.test(message.text()) && page.refused.push(message.text()));
  for (const { url } of answers ? [] : here.nodes) await page.route(`${url}/**`, (route) => route.abort());
  await page.goto(address);
  return page;
}

/** The page for shops, filled in for the two nodes. */
async function chosen(options, code = "(01)09504000000011(21)ON-THE-SHELF(10)LOT-7A") {
  const page = await visit(here.browser, `${origin}/widget/index.html`, options);
  await page.locator("#product").fill("950 4000 000011");
  await page.locator("details[part=more] > summary").click();
  await page.locator("#nodes").fill(here.nodes.map(({ url }) => url).join("\n"));
  await page.locator("#code").fill(code);
  await page.locator("#code").blur();
  return page;
}

test("the page for shops shows the answer to what is chosen, in both languages", { timeout: 60_000 }, async () => {
  for (const [locale, said] of [
    ["en-GB", "Demo · No recall or block"],
    ["zh-CN", "演示 · 无召回或停用记录"],
  ]) {
    const page = await chosen({ locale, more: { bypassCSP: true } });
    await seal(page).getByText(said).waitFor({ timeout: 20_000 });
    const { overflow, lowest, smallest } = await page.evaluate(measured);
    assert.deepEqual([overflow <= 0, lowest >= 44, smallest >= 16], [true, true, true]);
    assert.deepEqual(await faults(page), []);
    await picture(page, `shops-${locale}`);
  }
});

test(
  "the zip file works behind Python's web server under its own policy, and says when no node answers",
  { timeout: 60_000 },
  async () => {
    const page = await chosen();
    const [saved] = await Promise.all([page.waitForEvent("download"), page.locator("#download").click()]);
    execFileSync("python3", ["-m", "zipfile", "-e", await saved.path(), place]);
    const address = `${await python(place)}/medproof/`;

    const shop = await customer(address, { viewport: SIZES.phone });
    await seal(shop).getByText("Demo · No recall or block").waitFor({ timeout: 20_000 });
    await seal(shop).press("Enter");
    await expect(shop.locator("medproof-verify .card")).toBeVisible();
    const known = [address, `${new URL(address).origin}/favicon.ico`, ...here.nodes.map(({ url }) => url)];
    assert.deepEqual(
      shop.requests.filter((url) => !known.some((start) => url.startsWith(start))),
      [],
    );
    assert.deepEqual(shop.refused, []);
    await picture(shop, "zip");
    const ran = await shop.evaluate(() => {
      document.head.append(Object.assign(document.createElement("script"), { textContent: "globalThis.ran = true" }));
      return globalThis.ran;
    });
    assert.equal(ran, undefined, "the page's policy holds");

    const silent = await customer(address, { viewport: SIZES.desktop, bypassCSP: true }, false);
    await seal(silent).getByText("No server answered").waitFor({ timeout: 20_000 });
    assert.deepEqual(await faults(silent), []);
    await picture(silent, "zip-silent");
  },
);

test("whatever a code has in it stays text in the lines to copy", { timeout: 60_000 }, async () => {
  const code = `(01)09504000000011(21)"><b>&lt;'`;
  const page = await chosen({}, code);
  const read = await page.locator("#lines").evaluate(({ value }) => {
    const { body } = new DOMParser().parseFromString(`<body>${value}`, "text/html");
    return [
      body.querySelector("medproof-verify").getAttribute("code"),
      body.querySelectorAll("*").length,
      body.querySelector("medproof-verify").getAttribute("product"),
    ];
  });
  assert.deepEqual(read, [code, 2, "9504000000011"]);
  // What is wrong is told at its field, and there is nothing to copy.
  await page.locator("#product").fill("9504000000012");
  await page.locator("#product").blur();
  await expect.poll(() => page.locator("#product-error").textContent()).toMatch(/check digit does not match/);
  await assertAbsent(page.locator("#lines"));
});
