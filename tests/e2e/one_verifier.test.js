// The patient page loads one wasm file, with or without vector instructions, and a successful check logs no error.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { linkOf } from "./narrow.js";

let node;
let browser;

withDemo((here) => ({ node, browser } = here));

/** Opens a pack's link in a new browser profile, and returns the wasm files, failed responses and errors seen until the verdict. */
async function check(outcome, headline, prepare = async () => {}) {
  const context = await browser.newContext({ locale: "en", serviceWorkers: "block" });
  await prepare(context);
  const [wasm, failed] = [new Set(), []];
  context.on("response", (response) => {
    if (response.url().endsWith(".wasm")) wasm.add(/medproof_wasm\w*_bg/.exec(response.url())?.[0]);
    if (!response.ok()) failed.push(`${response.status()} ${response.url()}`);
  });
  const page = await context.newPage();
  await page.goto(linkOf(node.url, node.demo.outcomes[outcome]));
  await page.locator("#headline").getByText(headline).waitFor();
  await page.waitForLoadState("networkidle");
  await context.close();
  return { wasm: [...wasm], failed };
}

test("a check loads one wasm file and gets no error response", { timeout: 120_000 }, async () => {
  for (const [outcome, headline] of [
    ["ok", /No recall/],
    ["recalled", /Recalled/],
  ]) {
    assert.deepEqual(await check(outcome, headline), { wasm: ["medproof_wasm_bg"], failed: [] }, outcome);
  }
});

test("a browser without vector instructions gets the same answer from the fallback", { timeout: 60_000 }, async () => {
  const withoutSimd = (context) =>
    context.route(/\.js$/, async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, body: `WebAssembly.validate = () => false;\n${await response.text()}` });
    });
  assert.deepEqual(await check("recalled", /Recalled/, withoutSimd), {
    wasm: ["medproof_wasm_fallback_bg"],
    failed: [],
  });
});

test("the widget's former second wasm file is still served", async () => {
  const bytes = async (name) => Buffer.from(await (await fetch(`${node.url}/widget/v1/${name}`)).arrayBuffer());
  const full = await bytes("medproof_wasm_full_bg.wasm");
  assert.ok(WebAssembly.validate(full) && full.equals(await bytes("medproof_wasm_bg.wasm")));
});
