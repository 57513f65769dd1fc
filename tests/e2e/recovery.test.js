// A hospital loses its server. After the recovery, a recall reaches the page and a shop's seal with the anchor they have.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { launch } from "../packaging/npm/browser.js";
import { startEmpty } from "./console/empty_node.js";
import { start } from "./demo.js";
import { check, picture, reopen, says, visit } from "./person.js";
import { front, shop, title } from "./shop.js";
import { newLot, newMedicine, recall, tokenOf } from "./staff.js";

test("a recall after a recovery reaches a saved pack and a seal", { timeout: 240_000 }, async (t) => {
  let node = await startEmpty();
  const browser = await launch();
  const address = await front(() => node.url);
  const closing = [() => browser.close(), address.close, () => node.stop()];
  t.after(() => Promise.all(closing.map((close) => close())));
  const { data, place } = node;
  const command = (line) =>
    JSON.parse(execFileSync(process.env.MEDPROOF_NODE, ["--data", data, "--json", ...line.split(" ")], { cwd: place }));
  const staff = () => ({ url: node.url, demo: { tokens: { qa: tokenOf(node, "--subject", "qa", "--staff", "qa") } } });

  const gtin = await newMedicine(staff());
  const [scan] = await newLot(staff(), gtin, "R1", 1);
  writeFileSync(join(place, "code"), command("backup setup backup --kit safe/kit").recovery_code);
  writeFileSync(join(place, "paper"), command("paper-key new").paper_key);
  const anchor = readFileSync(join(data, "anchor.mpanchor"));

  // The node's own page gets the new anchor. A page with the operator's own anchor keeps the old one.
  const pages = [await visit(browser, address.url), await visit(browser, address.url)];
  await pages[1].context().route("**/anchor.mpanchor", (route) => route.fulfill({ body: anchor }));
  for (const page of pages) {
    assert.equal(await check(page, scan, "buyer"), says("overall.ok.buyer"));
    await page.locator("#keep").click();
    await page.locator("#keep").waitFor({ state: "detached" });
  }
  const [seen, unseen] = await newLot(staff(), gtin, "R2", 2);
  await recall(staff(), gtin, "R2");
  const recalled = says("overall.do-not-use.buyer");
  assert.equal(await check(pages[0], seen, "buyer"), recalled);
  const register = { anchor: anchor.toString("base64"), outcomes: { ok_buyer: { scan } } };
  const change = (html) => html.replace(/product="[^"]*"/, `product="${gtin}"`);
  const openShop = () => shop({ liar: register, browser, nodes: [address, address], closing }, "en", { change });
  const seal = await openShop();
  assert.equal(await title(seal), says("answer.no-recall"));

  await node.halt();
  rmSync(data, { recursive: true });
  assert.equal(command("recover --kit safe/kit --code-file code").chain.outcome, "successor");
  node = await start(place, ["run"]);
  await recall(staff(), gtin, "R1");
  await seal.reload();
  assert.equal(await title(seal), says("answer.failed.needs-update"));
  await reopen(pages[1]);
  await pages[1].locator("#saved-medicines").getByText(says("answer.failed.needs-update")).waitFor();
  await picture(pages[1], "recovery-unsigned");

  command("paper-key sign --paper-key-file paper --recalls-confirmed");
  await seal.reload();
  assert.match(await title(seal), /^Recalled/);
  assert.match(await title(await openShop()), /^Recalled/);
  for (const page of pages) {
    await reopen(page);
    await page.locator("#saved-medicines li.bad", { hasText: "Recalled" }).waitFor();
  }
  await node.halt();
  assert.equal(await check(pages[0], unseen, "buyer"), recalled, "a verified recall outlasts the anchor");
});
