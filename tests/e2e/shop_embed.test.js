// The two lines and the Shopify snippet: copied from a real node's page, and run on another origin.

import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { serve } from "../packaging/npm/browser.js";
import { until } from "./branch.js";
import { withDemo } from "./demo.js";
import { assertAbsent, expect } from "./expect.js";
import { DAY_MS, aged } from "./old_chain.js";
import { headline, picture, visit } from "./person.js";
import { asked, newLot, newMedicine, recall } from "./staff.js";

const NO_LIQUID =
  spawnSync("ruby", ["-e", 'require "liquid"']).status !== 0 &&
  "Shopify's template engine is missing: install ruby-liquid";
const servers = [];
let node, browser, healthy, recalled, widgetPage;

withDemo(
  async (here) => {
    ({ node, browser } = here);
    await until(() => node.json("anchor").newest.height > 0);
    [healthy, recalled] = [await newMedicine(node), await newMedicine(node, { digits: "0950400005001" })];
    for (const gtin of [healthy, recalled]) await newLot(node, gtin, "B21/7", 1);
    await recall(node, recalled, "B21/7");
    widgetPage = await visit(browser, `${node.url}/widget/`);
  },
  { begin: () => aged(350) },
);
after(() => Promise.all(servers.map((server) => server.close())));

/** Opens a shop's page with this body, under the policy that the guide gives for the two lines. */
async function openShop(body) {
  const html = `<!doctype html><html lang="en"><meta charset="utf-8"><title>Shop</title><h1>Shop</h1>${body}`;
  writeFileSync(join(node.place, "index.html"), html);
  const policy = `default-src 'self'; script-src 'self' 'wasm-unsafe-eval' ${node.url}; connect-src 'self' ${node.url}`;
  const server = await serve({ "/": node.place }, undefined, { policy, fallback: "index.html" });
  servers.push(server);
  const page = await browser.newPage();
  await page.goto(server.url);
  return page;
}

async function copyLines(gtin) {
  await widgetPage.locator("#product").fill(gtin);
  await widgetPage.locator("#product").blur();
  return widgetPage.locator("#embed").inputValue();
}

async function downloadText(id) {
  const [saved] = await Promise.all([widgetPage.waitForEvent("download"), widgetPage.locator(id).click()]);
  return readFileSync(await saved.path(), "utf8");
}

const sealSays = (page, text) =>
  page.locator("medproof-verify [part=line]").getByText(`MedProof ${text}`).waitFor({ timeout: 20_000 });

test("two lines show the seal, and the node supplies no anchor", { timeout: 60_000 }, async () => {
  const lines = await copyLines(healthy);
  assert.equal(lines.split("\n").length, 2);
  node.json("anchor", "--out", "newest.mpanchor");
  assert.ok(lines.includes(`anchor="data:;base64,${readFileSync(join(node.place, "newest.mpanchor"), "base64")}"`));
  const page = await openShop(lines);
  await sealSays(page, "Registered product");
  await assertAbsent(page.locator("medproof-verify [part=expiry]"));
  const requested = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  assert.deepEqual(
    requested.filter((url) => url.includes("anchor")),
    [],
  );
  await sealSays(await openShop(await copyLines(recalled)), "Batch B21/7 recalled");
  await picture(widgetPage, "shops-options");
});

test("the lines follow the product as it is typed, and the first press copies them", { timeout: 60_000 }, async () => {
  await widgetPage.locator("#product").fill(healthy.slice(0, -1));
  await assertAbsent(widgetPage.locator("#embed, #shown medproof-verify, #product-error:not(:empty)"));
  await widgetPage.locator("#product").fill(recalled);
  await expect.poll(() => widgetPage.locator("#embed").inputValue()).toContain(recalled);
  await widgetPage.locator("#copy-embed").click();
  await widgetPage.locator("#copy-embed + [role=status]:not(:empty)").waitFor();
});

test("the form says which entry is wrong and why, and offers no lines", { timeout: 60_000 }, async () => {
  const page = await visit(browser, `${node.url}/widget/`);
  await page.locator("#product").fill(healthy);
  await page.getByText("More choices").click();
  for (const [id, value, error] of [
    ["product", "9504000000043", /check digit does not match/],
    ["product", "amoxicillin", /not a product number/],
    ["seller", "https://shop.example/", /not a domain/],
    ["nodes", `${node.url}/widget/`, /without \/widget\//],
  ]) {
    const field = page.locator(`#${id}`);
    const valid = await field.inputValue();
    await field.fill(value);
    await field.blur();
    await expect.poll(() => page.locator(`#${id}-error`).textContent()).toMatch(error);
    await expect.poll(() => page.locator("#shown").textContent()).toMatch(/^An entry below is incomplete or wrong/);
    await assertAbsent(page.locator("#embed"));
    await field.fill(valid);
    await field.blur();
    await expect(page.locator("#embed")).toHaveCount(1);
  }
});

test("the node lists a product's recalled lots to anyone", async () => {
  const listOf = async (gtin) => (await fetch(`${node.url}/v1/recalled-lots?product=${gtin}`)).json();
  assert.deepEqual([await listOf(healthy), await listOf(recalled)], [{ lots: [] }, { lots: ["B21/7"] }]);
});

test(
  "the seal counts recalled and withdrawn lots, and turns red for the whole product",
  { timeout: 60_000 },
  async () => {
    const gtin = await newMedicine(node, { digits: "0950400005002" });
    const restrict = (measure, lot) =>
      asked(node, "/v1/recalls", { measure, product: gtin, lot, severity: 1, depth: 3 });
    for (const lot of ["A1", "A2", "A3"]) await newLot(node, gtin, lot, 1);
    await restrict("withdraw", "A1");
    const page = await openShop(await copyLines(gtin));
    await sealSays(page, "Batch A1 withdrawn");
    await restrict("recall", "A2");
    await page.reload();
    await sealSays(page, "2 batches recalled or withdrawn");
    await expect.poll(() => page.locator("medproof-verify .card").textContent()).toMatch(/number A1, A2\./);
    await page.locator("[part=line]").click();
    await page.locator(".cause", { hasText: "Batch A2: It may cause death or lasting harm" }).waitFor();
    await restrict("recall");
    await page.reload();
    await page.locator("medproof-verify .card[part~=bad]").waitFor({ state: "attached", timeout: 20_000 });
  },
);

/** Reloads a shop's page with a changed file from the node. */
async function changeFile(page, file) {
  await sealSays(page, "Registered product");
  await page.route(`**/${file}`, async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: Buffer.concat([await response.body(), Buffer.from(" ")]) });
  });
  await page.reload();
}

/** Checks that no seal is shown, and returns the addresses of the links for the customer and for the owner. */
async function fallbackLinks(page) {
  assert.equal(await page.evaluate(() => customElements.get("medproof-verify") === undefined), true);
  assert.match(await page.locator("medproof-verify").innerText(), /check has not started/);
  return Promise.all(
    [/^Check it on/, /^For the site owner$/].map((name) => page.getByRole("link", { name }).getAttribute("href")),
  );
}

test(
  "if the script is refused, the lines lead customers to its own check and the owner to new lines",
  { timeout: 60_000 },
  async () => {
    const page = await openShop(await copyLines(healthy));
    await changeFile(page, "medproof-verify.js");
    assert.deepEqual(await fallbackLinks(page), [`${node.url}/01/${healthy}`, `${node.url}/widget/`]);
    await picture(page, "shop-script-refused");
    await page.getByRole("link", { name: /^Check it on/ }).click();
    assert.match(await headline(page), /This product is registered/);
  },
);

test("the script with a changed wasm file gives no answer", { timeout: 60_000 }, async () => {
  const page = await openShop(await copyLines(healthy));
  await changeFile(page, "medproof_wasm_bg.wasm");
  await sealSays(page, "The check cannot start");
});

test(
  "the owner gets a calendar reminder, and the card warns in the anchor's last month",
  { timeout: 60_000 },
  async () => {
    const day = new Date(node.json("anchor").newest.until_ms - 30 * DAY_MS)
      .toISOString()
      .slice(0, 10)
      .replaceAll("-", "");
    const calendar = await downloadText("#download-reminder");
    assert.ok(calendar.includes(`\r\nDTSTART;VALUE=DATE:${day}\r\n`), calendar);
    assert.deepEqual(
      calendar.split("\r\n").filter((line) => Buffer.byteLength(line) > 75),
      [],
    );

    const first = readFileSync(join(node.data, "anchor.mpanchor"), "base64");
    const page = await openShop((await copyLines(healthy)).replace(/base64,[^"]*/, `base64,${first}`));
    await sealSays(page, "Registered");
    await expect
      .poll(() => page.locator("medproof-verify [part=expiry]").textContent())
      .toMatch(/^For the owner of this site: .* valid until /);
  },
);

test("an anchor is renewed across a change of validators", { timeout: 60_000 }, async () => {
  const first = readFileSync(join(node.data, "anchor.mpanchor"));
  // The anchor ends with its only validator (key and power) and the period.
  const validatorOf = (anchor) => [anchor.subarray(-44, -12).toString("hex"), anchor.readUInt32BE(anchor.length - 12)];
  const [key, power] = validatorOf(first);
  node.json("validator", "change", "--remove", key, "--add", `${key}=${power + 1}`, "--for-approval", "change.json");
  node.json("approval", "sign", "change.json");
  node.json("approval", "send", "change.json");
  await newLot(node, healthy, "AFTER", 1);

  const run = async ([anchor, url]) => (await import(`${url}/widget/v1/medproof-verify.js`)).renewAnchor(anchor, [url]);
  const { anchor } = await widgetPage.evaluate(run, [first.toString("base64"), node.url]);
  assert.deepEqual(validatorOf(Buffer.from(anchor, "base64")), [key, power + 1]);
  await sealSays(
    await openShop((await copyLines(recalled)).replace(/base64,[^"]*/, `base64,${anchor}`)),
    "Batch B21/7 recalled",
  );
});

/** Renders the snippet with Shopify's own engine. */
function renderLiquid(snippet, variants, { tags = [], locale = "en", editor = false } = {}) {
  const script =
    "snippet, values = JSON.parse(STDIN.read); print Liquid::Template.parse(snippet, error_mode: :strict).render!(values, strict_filters: true)";
  const input = JSON.stringify([
    snippet,
    { product: { variants, tags }, request: { locale: { iso_code: locale }, design_mode: editor } },
  ]);
  return execFileSync("ruby", ["-EUTF-8", "-rjson", "-rliquid", "-e", script], { input, encoding: "utf8" });
}

test(
  "the Shopify snippet follows the barcode of the chosen variant",
  { timeout: 60_000, skip: NO_LIQUID },
  async () => {
    const snippet = await downloadText("#download-shopify");
    await sealSays(await openShop(renderLiquid(snippet, [{ id: 1, barcode: healthy }])), "Registered product");

    const hostile = '"><img src=x>&1=0';
    const variants = [
      { id: 1, barcode: healthy },
      { id: 2, barcode: recalled },
      { id: 3, barcode: null },
      { id: 4, barcode: hostile },
    ];
    const forms =
      '<form><input type="hidden" name="id" value="99"></form><form><input id="chosen" type="hidden" name="id" value="1"></form>';
    const page = await openShop(forms + renderLiquid(snippet, variants));
    const choose = (id) => page.locator("#chosen").evaluate((field, value) => void (field.value = value), id);
    await sealSays(page, "Registered product");
    await choose("2");
    await sealSays(page, "Batch B21/7 recalled");
    await choose("3");
    await page.locator("medproof-verify").waitFor({ state: "hidden" });
    await choose("4");
    await sealSays(page, "The check cannot start");
    await assertAbsent(page.locator("img"));
    assert.doesNotMatch(renderLiquid(snippet, [{ id: 1, barcode: hostile }]), /<img/);
  },
);

test(
  "if the script is refused, the Shopify snippet shows the same two links",
  { timeout: 60_000, skip: NO_LIQUID },
  async () => {
    const page = await openShop(renderLiquid(await downloadText("#download-shopify"), [{ id: 1, barcode: healthy }]));
    await changeFile(page, "medproof-verify.js");
    assert.deepEqual(await fallbackLinks(page), [`${node.url}/`, `${node.url}/widget/`]);
  },
);

test(
  "the Shopify snippet skips other products, speaks Chinese, and warns only in the theme editor",
  { timeout: 60_000, skip: NO_LIQUID },
  async () => {
    const snippet = await downloadText("#download-shopify");
    const variants = [{ id: 1, barcode: healthy }];
    assert.equal(renderLiquid(snippet, [{ id: 1, barcode: null }]).trim(), "");
    assert.equal(renderLiquid(snippet, variants, { tags: ["no-medproof"] }).trim(), "");
    assert.match(renderLiquid(snippet, variants, { locale: "zh-CN" }), /核验尚未开始/);

    const lastMonth = snippet.replace(
      "'now'",
      String(Math.floor((node.json("anchor").newest.until_ms - 29 * DAY_MS) / 1000)),
    );
    assert.match(renderLiquid(lastMonth, variants, { editor: true }), /Copy this snippet again/);
    assert.doesNotMatch(
      renderLiquid(lastMonth, variants) + renderLiquid(snippet, variants, { editor: true }),
      /Copy this snippet again/,
    );
  },
);
