// The first-run set-up, on a node fresh from `init`.

import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { checkScreen, click, fill, openConsole, openMenu, row, shows } from "./driver.js";
import { startEmpty } from "./empty_node.js";

let node, browser;
withDemo((here) => ({ node, browser } = here), { begin: startEmpty });

async function create(page, password) {
  await fill(page, { "User name": "Anna", "New password": password, "Repeat the new password": password });
  await click(page, "Create the administrator");
}

test("the one-time link creates the first administrator", async (t) => {
  const file = join(node.data, "setup-link.txt");
  const [address, path] = readFileSync(file, "utf8").trim().split("#");
  assert.equal(address, `${node.url}/console/`);
  const stranger = await openConsole(t, browser, node, null, { path: "/setup" });
  await shows(stranger, "This page needs the set-up link");
  await stranger.goto(`${address}#/setup?code=guess`);
  await create(stranger, "several long words");
  await shows(stranger, "This set-up link is not valid");

  const page = await openConsole(t, browser, node, null, { path });
  await page.waitForURL("**/#/setup");
  await page.reload();
  await page.getByLabel("Pharmacist").check();
  await checkScreen(page, "setup", { widths: [1440, 1024, 390] });
  await create(page, "short");
  await shows(page, "Choose another password");
  await create(page, "several long words");
  await shows(page, "Add accounts for your staff");
  await openMenu(page, "Audit log");
  await row(page, /Anna\s*Set up the node/).waitFor();

  const token = await page.evaluate(() => sessionStorage.getItem("medproof-token"));
  const me = await (await fetch(`${node.url}/v1/me`, { headers: { authorization: `Bearer ${token}` } })).json();
  assert.deepEqual([me.subject, me.roles, existsSync(file)], ["Anna", ["pharmacist", "admin"], false]);
  await shows(await openConsole(t, browser, node, null, { path }), "This node is already set up");
});
