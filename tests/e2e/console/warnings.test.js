// The node's warnings on the dashboard and the health page, caused by real faults.

import assert from "node:assert/strict";
import { readFileSync, statfsSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { checkScreen, openConsole, shows, staffToken } from "./driver.js";
import { startEmpty } from "./empty_node.js";

let node;
let browser;

withDemo(
  (here) => {
    ({ node, browser } = here);
  },
  { begin: startEmpty },
);

test("an administrator sees each warning with its next step, in both languages, until it ends", async (t) => {
  const [ledger, anchor] = ["ledger.redb", "anchor.mpanchor"].map((name) => join(node.data, name));
  const [{ size }, { blocks, bsize }, anchorBytes] = [statSync(ledger), statfsSync(ledger), readFileSync(anchor)];
  // A sparse tail makes the ledger larger than the free space, without filling the disk.
  truncateSync(ledger, blocks * bsize);
  writeFileSync(anchor, "damaged");
  const page = await openConsole(t, browser, node, staffToken(node, { member: 1, roles: ["admin"] }));
  await shows(page, "Disk space is low");
  await checkScreen(page, "dashboard-warnings");
  await page.getByRole("link", { name: "Disk space is low" }).click();
  await shows(page, /MiB free.+Make room/);
  const { warnings } = await (await fetch(`${node.url}/health/warnings`)).json();
  assert.deepEqual(
    warnings.map(({ check }) => check),
    ["disk", "anchor"],
  );
  await expect(page.locator(".ant-alert-error")).toHaveCount(2);
  await assertAbsent(page.locator(".ant-alert-success"));
  await checkScreen(page, "node-warnings", { widths: [1440, 390] });
  await page.getByRole("button", { name: "中文" }).click();
  await shows(page, "请腾出空间");

  truncateSync(ledger, size);
  writeFileSync(anchor, anchorBytes);
  await page.locator(".ant-alert-success").waitFor();
});
