// The console does not take a missing answer for good news.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { arrive } from "./staff.js";

let node;
let browser;

withDemo((here) => ({ node, browser } = here));

test("the to-do list of every role is complete while the node answers", { timeout: 240_000 }, async () => {
  for (const role of Object.keys(node.demo.tokens)) {
    const page = await arrive(browser, node, role);
    await page.waitForLoadState("networkidle");
    assert.equal(await page.locator("#todo-incomplete").count(), 0, role);
    await page.context().close();
  }
});

test("the to-do list says when recalls could not be looked up", { timeout: 120_000 }, async () => {
  const page = await arrive(browser, node, "pharmacist");
  await page.route("**/v1/recalls*", (route) => route.abort());
  await page.reload();
  await page.locator("#todo-incomplete").waitFor();
  await page.context().close();
});

test("a search for a batch that failed does not say that nothing was found", { timeout: 120_000 }, async () => {
  const page = await arrive(browser, node, "pharmacist");
  await page.route(/\/v1\/medicines\?.*lot=/, (route) => route.abort());
  await page.locator("main input").first().fill("NO-SUCH-LOT");
  await page.keyboard.press("Enter");
  await page.locator('body[data-screen="failed"]').waitFor();
  await page.context().close();
});
