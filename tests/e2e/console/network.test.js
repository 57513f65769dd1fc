// What an administrator sees of the other nodes, on the console of a real network.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { withDemo } from "../demo.js";
import { expect } from "../expect.js";
import { tokenOf } from "../staff.js";
import { checkScreen, openConsole, row, shows } from "./driver.js";

let node;
let browser;

/** Four validators; the first serves the pages. */
async function startNetwork() {
  const place = mkdtempSync(join(tmpdir(), "medproof-testnet-"));
  const data = join(place, "node-1");
  mkdirSync(data);
  writeFileSync(join(data, "config.toml"), `api.web_dir = ${JSON.stringify(process.env.MEDPROOF_SITE)}`);
  const child = spawn(process.env.MEDPROOF_NODE, ["testnet", "4", "--dir", place], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  await once(child.stdout, "data");
  const stop = async () => {
    child.stdin.end();
    await once(child, "exit");
    rmSync(place, { recursive: true });
  };
  const { api } = JSON.parse(readFileSync(join(data, "run.json"), "utf8"));
  const admin = tokenOf({ data }, "--subject", "admin", "--staff", "admin");
  return { url: api, demo: { tokens: { admin } }, type: (lines) => child.stdin.write(lines), stop };
}

async function until(conditions) {
  const answer = await fetch(`${node.url}/health/ready`);
  const { network } = await answer.json();
  if (network.nodes.map(({ condition }) => condition).join(" ") !== conditions) {
    await pause(250);
    await until(conditions);
  }
}

withDemo(
  async (here) => {
    ({ node, browser } = here);
    await until("votes votes votes votes");
    node.type("kill 2\nclock 3 600\n");
    await until("votes unreachable clock-fast votes");
  },
  { begin: startNetwork },
);

test("an administrator sees which validators are missing and why, in both languages", async (t) => {
  const page = await openConsole(t, browser, node, "admin");
  await page.getByRole("link", { name: /Quorum lost/ }).click();
  await row(page, "Member 1 (this node)").waitFor();
  await expect(page.locator("main")).toHaveText(
    /No new blocks are arriving[^]+These validators are missing: Member 2, Member 3[^]+600 seconds fast/u,
    { useInnerText: true },
  );
  await checkScreen(page, "network", { widths: [1440, 1024, 390] });
  await page.getByRole("button", { name: "中文" }).click();
  await shows(page, "表决节点不足，缺少：成员2、成员3");
  await row(page, "成员1（本节点）").waitFor();
});
