// What a person keeps on the device, and what they hand in, with a real node.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { assertAbsent, expect } from "./expect.js";
import { inspect } from "./inspect.js";
import { cardAction, check, home, picture, reopen, says, screen, visit } from "./person.js";

let node;
let browser;

withDemo((here) => ({ node, browser } = here));

async function keep(page, scan, purpose) {
  await check(page, scan, purpose);
  await page.locator("#keep").click();
  await page.getByText("Saved to My medicines").waitFor();
}

const staff = (role, path, body) =>
  fetch(`${node.url}${path}`, { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json", authorization: `Bearer ${node.demo.tokens[role]}` } });

test("packs that are kept: shown again, checked again, with notices of what became of them", { timeout: 120_000 }, async () => {
  const page = await visit(browser, node.url);
  const { ok, expired, recalled } = node.demo.outcomes;
  await page.locator("#way-cabinet").click();
  await page.getByText("You have not saved any medicines yet").waitFor();
  await picture(page, "cabinet-en-empty");
  await home(page);
  await keep(page, ok.scan, "buyer");
  await keep(page, expired.scan, "holder");
  await keep(page, recalled.scan, "holder");
  await reopen(page);
  await page.getByText("Packs in My medicines that must not be used (2)").waitFor();
  await page.locator("#way-cabinet").click();
  await page.locator(".packs > li").nth(2).waitFor();
  await expect(page.locator(".packs > li")).toHaveCount(3);
  await expect.poll(() => page.locator("li.bad .status").allInnerTexts()).toStrictEqual(["Recalled. Do not take this pack.", "Expired. Do not take this pack."]);
  // A pack that was saved before its sale is calm.
  await page.locator(".packs > li.note").waitFor();
  await expect.poll(() => classes(page), "what needs attention stands first").toStrictEqual(["bad", "bad", "note"]);
  const last = page.locator(".packs > li").last();
  await cardAction(last, "label");
  await page.locator("#label").fill("  <b>Mum’s</b>   {medicine} ");
  await page.keyboard.press("Enter");
  await page.getByText("The label was saved").waitFor();
  await expect(last.locator("h2")).toHaveText(/^<b>Mum’s<\/b> {medicine}: \w+/, { useInnerText: true });
  await picture(page, "cabinet-en");
  // While it lay at home, its lot was recalled.
  const [, gtin, lot] = /^\]d201(\d{14}).*?\u001d10([^\u001d]+)/.exec(ok.scan);
  const answered = await staff("regulator", "/v1/recalls", { measure: "recall", product: `1:${gtin}`, lot });
  assert.ok(answered.ok, await answered.clone().text());
  await page.locator("#recheck-all").click();
  await page.getByText("3 of 3 checked").waitFor({ timeout: 20_000 });
  // What was kept while buying is at home by now.
  await page.locator(".packs > li.bad").nth(2).waitFor();
  await home(page);
  await page.getByText("Packs in My medicines that must not be used (3)").waitFor();
  await expect(page.locator(".news")).toHaveText(/^Recalled since you last looked: <b>Mum’s/, { useInnerText: true });
  await picture(page, "start-en-notices");
  await page.locator(".notice.bad button").first().click();
  await screen(page, "cabinet");
  await page.locator(".packs button").first().click();
  await page.locator("#headline").waitFor({ timeout: 20_000 });
  await home(page);
  await page.locator("#way-cabinet").click();
  for (let left = 3; left > 0; left -= 1) {
    await cardAction(page.locator(".packs > li").nth(left - 1), "remove");
    await page.waitForFunction((count) => document.querySelectorAll(".packs > li").length === count, left - 1);
  }
  await home(page);
  // The menu has this entry only if there is no tile of saved medicines, whose warnings can come late.
  await page.locator("nav #way-cabinet").waitFor();
  await assertAbsent(page.locator(".notice.bad"));
  await page.context().close();
});

const classes = (page) => page.locator(".packs > li").evaluateAll((items) => items.map((item) => item.className));

test("a pack that is removed while all are checked stays removed", { timeout: 60_000 }, async () => {
  const page = await visit(browser, node.url);
  const { expired, recalled } = node.demo.outcomes;
  await keep(page, expired.scan, "holder");
  await keep(page, recalled.scan, "holder");
  await home(page);
  await page.locator("#way-cabinet").click();
  await page.locator(".packs > li").nth(1).waitFor();
  let answer;
  const isAnswered = new Promise((resolve) => (answer = resolve));
  await page.context().route("**/v1/**", (route) => isAnswered.then(() => route.continue()));
  await page.locator("#recheck-all").click();
  await cardAction(page.locator(".packs > li").first(), "remove");
  await page.getByText("Removed from My medicines").waitFor();
  await expect.poll(() => page.evaluate(() => document.activeElement?.textContent), "a place for the keyboard").toBe("Removed from My medicines");
  answer();
  // If the list's own check was still running, it was the stalled one, and the requested check saw one pack.
  await page.getByText(/(2 of 2|1 of 1) checked/).waitFor({ timeout: 20_000 });
  await home(page);
  await page.locator("#way-cabinet").click();
  await page.locator(".packs > li").first().waitFor();
  assert.equal(await page.locator(".packs > li").count(), 1);
  await page.context().close();
});

test("removing a pack leaves the open menu and the focus of another card alone", { timeout: 60_000 }, async () => {
  const page = await visit(browser, node.url);
  const { expired, recalled } = node.demo.outcomes;
  await keep(page, expired.scan, "holder");
  await keep(page, recalled.scan, "holder");
  await home(page);
  await page.locator("#way-cabinet").click();
  await page.locator(".packs > li").nth(1).waitFor();
  // Open the next card's menu before the removal is stored.
  await page.locator(".packs").evaluate(({ children: [removed, next] }) => {
    removed.querySelector("button.remove").click();
    next.querySelector("button.more").focus();
    next.querySelector("button.more").click();
  });
  await page.getByText("Removed from My medicines").waitFor();
  await expect(page.locator(".packs > li")).toHaveCount(1);
  await expect(page.locator("button.remove")).toBeVisible();
  await expect(page.locator("button.more")).toBeFocused();
  await page.context().close();
});

test("a device without room keeps the pack without its proof, and says so", { timeout: 60_000 }, async () => {
  const page = await visit(browser, node.url);
  await page.evaluate(() => {
    const put = IDBObjectStore.prototype.put;
    IDBObjectStore.prototype.put = function (value, ...more) {
      if (value?.proof) throw new DOMException("no room", "QuotaExceededError");
      return put.call(this, value, ...more);
    };
  });
  await check(page, node.demo.outcomes.recalled.scan, "holder");
  await page.locator("#keep").click();
  await page.getByText("without its proof: this device has no room for it").waitFor();
  await picture(page, "answer-en-no-room");
  await page.context().route("**/v1/**", (route) => route.abort());
  await home(page);
  await page.locator("#way-cabinet").click();
  await page.locator(".packs > li.bad", { hasText: "Recalled" }).waitFor();
  await picture(page, "cabinet-en-no-room");
  await page.context().close();
});

test("names and timeline are shown, proved, once somebody asks for them", { timeout: 60_000 }, async () => {
  for (const locale of ["en-GB", "zh-CN"]) {
    const page = await visit(browser, node.url, { locale, more: { bypassCSP: true } });
    await check(page, node.demo.outcomes.recalled.scan, "holder");
    const [, gtin] = /^\]d201(\d{14})/.exec(node.demo.outcomes.recalled.scan);
    // For the name at the top a node learns the product alone.
    for (const url of page.requests.filter((url) => url.includes("/v1/bundles"))) assert.ok(url.includes(`?code=%5Dd201${gtin}&`), url);
    await page.locator("#answer details[part=timeline] summary").click();
    await page.locator('#answer [part="history"]').click();
    await page.locator("#answer ol.events li").first().waitFor({ timeout: 20_000 });
    const recall = says("event-kind.508", locale === "zh-CN" ? "zh-Hans" : "en");
    await expect.poll(() => page.locator("#answer ol.events li").last().innerText(), "what befell the batch is part of it").toMatch(new RegExp(`^${recall}\\s`));
    assert.ok((await page.locator("#answer .opened dl").innerText()).trim().length > 10);
    await inspect(page, locale === "zh-CN" ? "zh-Hans" : "en", "timeline", { site: "answer" });
    await page.context().close();
  }
});

test("everything is forgotten when a person wants that", { timeout: 60_000 }, async () => {
  const page = await visit(browser, node.url);
  await keep(page, node.demo.outcomes.recalled.scan, "holder");
  await home(page);
  await page.locator("#way-about").click();
  // Hold the database for a moment, as a check in the background does.
  await page.evaluate(() => new Promise((resolve) => {
    indexedDB.open("medproof-page").onsuccess = ({ target }) => {
      window.held = target.result;
      window.held.onversionchange = () => setTimeout(() => window.held.close(), 300);
      resolve();
    };
  }));
  await page.locator("#forget").click();
  await page.getByRole("button", { name: "Yes, also delete My medicines" }).click();
  await page.getByText("Everything was forgotten").waitFor();
  await reopen(page);
  await page.locator("nav #way-cabinet").waitFor();
  await assertAbsent(page.locator(".notice.bad"));
  await page.context().close();
});

test("About shows the fingerprint of what is trusted, whom it asks, and which lookup was used", { timeout: 60_000 }, async () => {
  const page = await visit(browser, node.url);
  await page.locator("#way-about").click();
  await page.locator("dl.pairs").waitFor();
  assert.ok((await page.locator("dl.pairs").innerText()).replaceAll(" ", "").includes(node.demo.fingerprint));
  await page.getByText("Nothing was checked").waitFor();
  await check(page, node.demo.outcomes.recalled.scan, "holder");
  await home(page);
  await page.locator("#way-about").click();
  await page.getByText("The server learnt which product was checked, not which pack").waitFor();
  await picture(page, "about-en");
  await page.context().close();
});

test("a report is sent with code, answer and proof, and reaches the inbox; without a node it is saved", { timeout: 60_000 }, async () => {
  const { scan, reasons: codes } = node.demo.outcomes.recalled;
  const page = await visit(browser, node.url);
  await check(page, scan, "holder");
  await page.locator("#way-report").click();
  await screen(page, "report");
  await expect(page.locator("main")).toHaveText(/12315/, { useInnerText: true });
  await page.locator('button[type="submit"]').click();
  await expect(page.locator(".summary")).toHaveText(/Choose at least one/, { useInnerText: true });
  await page.locator("#signs-seal-broken").check();
  const sending = page.waitForRequest((request) => request.url().endsWith("/v1/reports") && request.method() === "POST");
  await page.locator('button[type="submit"]').click();
  const sent = (await sending).postDataJSON();
  await page.getByText("The report was sent").waitFor();
  await picture(page, "report-en-sent");
  assert.deepEqual([sent.code, sent.signs, sent.overall, sent.reasons], [scan, ["seal-broken"], "do-not-use", codes]);
  const inbox = await (await fetch(`${node.url}/v1/alerts`, { headers: { authorization: `Bearer ${node.demo.tokens.regulator}` } })).text();
  assert.ok(inbox.includes("report.suspected") && inbox.includes("seal-broken"), inbox.slice(0, 400));
  await check(page, scan, "holder");
  await page.locator("#way-report").click();
  await page.locator("#signs-seal-broken").check();
  await page.context().setOffline(true);
  await page.locator('button[type="submit"]').click();
  await page.getByText("could not be sent").waitFor({ timeout: 15_000 });
  await picture(page, "report-en-not-sent");
  const saving = page.waitForEvent("download");
  await page.locator("#save-report").click();
  const saved = JSON.parse(readFileSync(await (await saving).path(), "utf8"));
  assert.deepEqual([saved.code, saved.signs, saved.reasons], [scan, ["seal-broken"], codes]);
  assert.match(saved.proof, /^mp1=[\w-]+$/);
  await page.context().close();
});

test("a pallet of 1,000 packs in one go", { timeout: 120_000 }, async () => {
  const { scan, packs, purpose } = node.demo.outcomes.pallet_1000;
  assert.equal(packs.length, 1_000);
  const page = await visit(browser, node.url);
  await page.locator("#way-several").click();
  await page.locator('button[type="submit"]').click();
  await expect(page.locator("#codes-error")).toHaveText(/Enter at least one code/, { useInnerText: true });
  // Paste the list. `fill` would lay out the field again after each line, which takes quadratic time.
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.evaluate((text) => navigator.clipboard.writeText(text), [...packs, scan].join("\n"));
  await page.locator("#codes").press("ControlOrMeta+v");
  await page.locator(`#purpose-${purpose}`).check();
  const begin = Date.now();
  await page.locator('button[type="submit"]').click();
  await page.locator("#results h2", { hasText: "No problems found. 1001 checked" }).waitFor({ timeout: 60_000 });
  console.log(`# 1,001 codes, from the button to the answer: ${Date.now() - begin} ms`);
  assert.equal(page.requests.filter((url) => url.endsWith("/v1/proofs")).length, 1, "one question for all");
  await expect(page.locator("#results")).toHaveText(/All \d+ packs or cases directly in \d{18} were scanned/, { useInnerText: true });
  await picture(page, "several-en");
  const { recalled } = node.demo.outcomes;
  await page.locator("#codes").fill([packs[0], recalled.scan].join("\n"));
  await page.locator('button[type="submit"]').click();
  await page.locator("#results h2", { hasText: "1 of 2 needs attention" }).waitFor({ timeout: 20_000 });
  await expect(page.locator("#results .packs")).toHaveText(/Recalled\. Do not accept this pack/, { useInnerText: true });
  await picture(page, "several-en-not-in-order");
  await page.context().close();
});

test("a recall that came after the answer replaces the answer, and is stored", { timeout: 60_000 }, async () => {
  const { packs: [scan], purpose } = node.demo.outcomes.pallet_1000;
  const page = await visit(browser, node.url);
  assert.equal(await check(page, scan, purpose), says(`overall.ok.${purpose}`));
  const [, gtin, lot] = /^\]d201(\d{14}).*?\u001d10([^\u001d]+)/.exec(scan);
  const answered = await staff("regulator", "/v1/recalls", { measure: "recall", product: `1:${gtin}`, lot });
  assert.ok(answered.ok, await answered.clone().text());
  await page.locator("#answer details[part=timeline] summary").click();
  await page.locator('#answer [part="history"]').click();
  await page.locator("#headline", { hasText: "Recalled. Do not" }).waitFor({ timeout: 20_000 });
  await page.locator("#keep").click();
  await home(page);
  await page.getByText("Packs in My medicines that must not be used (1)").waitFor();
  await page.context().close();
});
