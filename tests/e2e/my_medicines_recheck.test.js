// My medicines asks again whenever it is opened, and shows green only for the new answer.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { expect } from "./expect.js";
import { cardAction, check, headline, home, picture, visit } from "./person.js";
import { asked, newLot, newMedicine, recall } from "./staff.js";

let node;
let browser;
let gtin;

withDemo(async (here) => {
  ({ node, browser } = here);
  gtin = await newMedicine(node);
});

/** Dispenses a pack of a new lot, keeps it, and opens the list until the pack is green. */
async function keepGoodPack(lot, options) {
  const [scan] = await newLot(node, gtin, lot, 1);
  await asked(node, "/v1/packs/dispense", [scan], node.demo.tokens.nurse);
  const page = await keep(scan, options);
  await page.locator(".packs > li.ok").waitFor();
  return { page, serial: scan.slice(21, 41) };
}

async function keep(scan, options) {
  const page = await visit(browser, node.url, options);
  await check(page, scan, "holder");
  await page.locator("#keep").click();
  await page.locator("#keep").waitFor({ state: "detached" });
  await openList(page);
  return page;
}

async function openList(page) {
  await home(page);
  await page.locator("#way-cabinet").click();
  await page.locator(".packs > li").waitFor();
}

/** Records the class and status of every card that the page draws from now on. */
const recordCards = (page) =>
  page.evaluate(() => {
    window.cards = new Set();
    new MutationObserver(() => {
      for (const card of document.querySelectorAll(".packs > li"))
        window.cards.add(`${card.className}: ${card.querySelector(".status").textContent}`);
    }).observe(document.body, { childList: true, subtree: true, attributes: true });
  });

test(
  "a recall shows when the list is opened next, without a green moment and without naming the pack",
  { timeout: 120_000 },
  async () => {
    const { page, serial } = await keepGoodPack("OPENED");
    await home(page);
    await recall(node, gtin, "OPENED");
    await recordCards(page);
    await page.locator("#way-cabinet").click();
    await page.locator(".packs > li.bad .status", { hasText: "Recalled" }).waitFor();
    assert.deepEqual(await page.evaluate(() => [...window.cards]), [
      "cannot-tell: Checking for recalls…",
      "bad: Recalled. Do not take this pack.",
    ]);
    assert.deepEqual(
      page.requests.filter((url) => url.includes(serial) || url.includes("/v1/proofs")),
      [],
    );
    await page.context().close();
  },
);

test("a pack that cannot be checked is not green until the connection is back", { timeout: 120_000 }, async () => {
  for (const [locale, unchecked] of [
    ["en-GB", "Could not be checked just now"],
    ["zh-CN", "上次核验时未发现召回"],
  ]) {
    const { page } = await keepGoodPack(`AWAY-${locale}`, { locale });
    await page.context().route("**/v1/**", (route) => route.abort());
    await openList(page);
    await page.locator(".packs > li.cannot-tell", { hasText: unchecked }).waitFor();
    await picture(page, `cabinet-${locale}-unchecked`);
    await page.context().unroute("**/v1/**");
    await page.evaluate(() => dispatchEvent(new Event("online")));
    await page.locator(".packs > li.ok").waitFor();
    await page.context().close();
  }
});

test(
  "a saved pack that cannot be checked is grey at home, in the list and in its answer",
  { timeout: 120_000 },
  async () => {
    const { page } = await keepGoodPack("OFFLINE");
    const greyAtHome = () =>
      page.locator("#saved-medicines li.cannot-tell", { hasText: "No recall when last checked" }).waitFor();
    await home(page);
    await page.locator("#saved-medicines li.ok").waitFor();
    await page.context().setOffline(true);
    await greyAtHome();
    await page.context().setOffline(false);
    await page.locator("#saved-medicines li.ok").waitFor();
    await page.context().route("**/v1/**", (route) => route.abort());
    await openList(page);
    await page.locator(".packs > li.cannot-tell", { hasText: "Could not be checked just now" }).waitFor();
    await home(page);
    await greyAtHome();
    await page.locator("#saved-medicines li button").click();
    assert.equal(await headline(page), "No recall when last checked");
    await expect(page.locator(".verdict.cannot-tell")).toHaveText(/would not show/, { useInnerText: true });
    await page.context().unroute("**/v1/**");
    await home(page);
    await page.locator("#saved-medicines li.ok").waitFor();
    await page.context().close();
  },
);

test(
  "a list that comes back into view shows a recall, also while a label is being typed",
  { timeout: 120_000 },
  async () => {
    const { page } = await keepGoodPack("TYPING");
    await cardAction(page, "label");
    await page.locator("#label").fill("Mum");
    await recall(node, gtin, "TYPING");
    await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
    await page.locator(".packs > li.bad .status", { hasText: "Recalled" }).waitFor();
    assert.deepEqual(await page.evaluate(() => [document.activeElement.id, document.activeElement.value]), [
      "label",
      "Mum",
    ]);
    await page.context().close();
  },
);

test("a medicine that was kept by its lot alone is checked again too", { timeout: 120_000 }, async () => {
  await newLot(node, gtin, "NOSERIAL", 1);
  const page = await keep(`]d201${gtin}10NOSERIAL`);
  await recall(node, gtin, "NOSERIAL");
  await openList(page);
  await page.locator(".packs > li.bad .status", { hasText: "Recalled" }).waitFor();
  await page.context().close();
});
