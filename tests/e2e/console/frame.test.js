// The console's frame: links, addresses, language, keyboard and generated types.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { checkScreen, goTo, openConsole, shows } from "./driver.js";

let node, browser;
withDemo((here) => ({ node, browser } = here));

test("a token link opens the dashboard and leaves the address", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist");
  await expect.poll(() => page.locator("h1").innerText()).toBe("Dashboard");
  assert.doesNotMatch(page.url(), /token/);
  await shows(page, "Ledger in sync");
  await checkScreen(page, "dashboard", { widths: [1440, 1024, 390] });
  await goTo(page, "/nowhere");
  await shows(page, "Page not found");
});

test("the language is remembered, and logging out shows the login", async (t) => {
  const page = await openConsole(t, browser, node, "nurse");
  await page.getByRole("button", { name: "中文" }).click();
  await page.reload();
  await page.getByRole("heading", { name: "工作台" }).waitFor();
  await page.getByRole("button", { name: "demo-nurse" }).click();
  await page.getByRole("menuitem", { name: "退出登录" }).click();
  await page.getByRole("heading", { name: "登录" }).waitFor();
  assert.equal(await page.evaluate(() => sessionStorage.getItem("medproof-token")), null);
  await checkScreen(page, "login");
});

test("the API's types are generated from this node's description", () => {
  const generator = "../../demo-web/node_modules/openapi-typescript/bin/cli.js";
  const generated = execFileSync(
    process.execPath,
    [generator, `${node.url}/openapi.json`, "--default-non-nullable=false"],
    { encoding: "utf8", maxBuffer: 1 << 24 },
  );
  const committed = readFileSync("../../demo-web/src/console/api/schema.d.ts", "utf8");
  assert.ok(generated === committed, "run `npm run api-types` in demo-web, with `medproof demo` running");
});

test("the to-do list of every role is complete while the node answers", async (t) => {
  for (const role of Object.keys(node.demo.tokens).filter((name) => name !== "patient" && name !== "machine")) {
    const page = await openConsole(t, browser, node, role);
    await page.locator('.ant-card[aria-busy="false"]', { hasText: "To do" }).waitFor();
    await assertAbsent(page.getByText("this list may be incomplete"), role);
    await page.close();
  }
});

test("the to-do list says when recalls could not be loaded", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist");
  await page.route("**/v1/recalls*", (route) => route.abort());
  await page.reload();
  await shows(page, "this list may be incomplete");
  await assertAbsent(page.getByText("Nothing is waiting for you"));
});

test("the to-do list shows that it is loading until its last source has answered", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist");
  const { promise: isReleased, resolve: release } = Promise.withResolvers();
  await page.route("**/v1/stocktakes*", (route) => isReleased.then(() => route.continue()));
  await page.reload();
  const card = page.locator(".ant-card", { hasText: "To do" });
  await card.getByRole("link").first().waitFor();
  await card.locator(".ant-skeleton").waitFor();
  release();
  await card.locator(".ant-skeleton").waitFor({ state: "detached" });
});
