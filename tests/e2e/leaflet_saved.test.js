// My medicines keeps leaflets offline, announces their changes, and erases them.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { withDemo } from "./demo.js";
import { assertAbsent, expect } from "./expect.js";
import { newProduct, openLeaflet, publish, showsText, textSource, upload } from "./leaflets.js";
import { narrow } from "./narrow.js";
import { cardAction, check, home, picture, reopen, visit } from "./person.js";
import { asked, newLot, newMedicine, press, recall } from "./staff.js";
import { staffToken } from "./console/driver.js";

const OPTIONS = { timeout: 180_000 };
const FROM_LIST = '.packs button:text-matches("^(Leaflet|说明书)$")';
let node, browser;

withDemo((here) => ({ node, browser } = here));

/** Returns the rows of a database, without their bytes. */
const rows = (page, name) =>
  page.evaluate(async (name) => {
    if (!(await indexedDB.databases()).some((database) => database.name === name)) return [];
    const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await result(indexedDB.open(name));
    const [store] = database.objectStoreNames;
    const found = await result(database.transaction(store).objectStore(store).getAll());
    database.close();
    return found.map((row) => ({ ...row, bytes: null, proof: null }));
  }, name);

const cachedReaderFiles = (page) =>
  page.evaluate(async () => {
    const cache = await caches.open((await caches.keys()).find((name) => name.startsWith("medproof-")));
    return (await cache.keys()).filter(({ url }) => url.includes("/assets/leaflet")).length;
  });

/** Polls until the condition holds. After the test's timeout its page closes, which ends the loop. */
async function until(condition) {
  while (!(await condition())) await pause(50);
}

const hasSeen = (page, version) =>
  until(async () => {
    const [{ leafletSeen }] = await rows(page, "medproof-page");
    return (leafletSeen && leafletSeen.version) === version;
  });

async function holding(context, scan, url = node.url, options = {}) {
  await asked(node, "/v1/packs/dispense", [scan], node.demo.tokens.pharmacist);
  const page = await visit(browser, url, options);
  context.after(() => page.context().close());
  await check(page, scan, "holder");
  return page;
}

async function openList(page) {
  await home(page);
  await press(page, "#way-cabinet", "cabinet");
}

test(
  "a leaflet that was never opened opens offline with its photo and recall, and is erased with the medicine",
  OPTIONS,
  async (context) => {
    const { gtin } = await newProduct(node);
    // The other tests' products look the same, so a recall of their batch number would question them too.
    const [scan] = await newLot(node, gtin, "RECALLED", 1);
    const line = await narrow(node.url);
    context.after(line.close);
    await publish(node, gtin, textSource("One a day."), {
      photo: upload("pack.png", readFileSync("../../demo-web/public/apple-touch-icon.png")),
    });
    const page = await holding(context, scan, line.url, { keepsPage: true });
    await page.evaluate(() => navigator.serviceWorker.ready);
    assert.equal(await cachedReaderFiles(page), 0);
    await page.locator("#keep").click();
    await until(
      async () => (await rows(page, "medproof-leaflets")).length === 2 && (await cachedReaderFiles(page)) > 0,
    );
    await recall(node, gtin, "RECALLED");
    await openList(page);
    await page.locator(".packs > li.bad").waitFor();

    await line.close();
    await (await page.context().newCDPSession(page)).send("Network.clearBrowserCache");
    await reopen(page);
    await openList(page);
    assert.equal(await openLeaflet(page, FROM_LIST), "published");
    await showsText(page, "One a day.");
    await page.getByRole("img", { name: "Photo of the pack" }).waitFor();
    await expect(page.locator(".reader")).toHaveText(/^Recalled.*Saved copy from .* It may not be the newest/s, {
      useInnerText: true,
    });
    await assertAbsent(page.locator("#current"));
    await picture(page, "leaflet-offline", false);

    await openList(page);
    await cardAction(page, "remove");
    await page.getByText("Removed from My medicines").waitFor();
    assert.deepEqual(await rows(page, "medproof-leaflets"), []);
    assert.equal((await rows(page, "medproof-page"))[0].leafletSeen, undefined);
  },
);

test(
  "a first leaflet, a new version, a missed safety change and a withdrawal are announced until they are opened",
  OPTIONS,
  async (context) => {
    const { gtin, scan } = await newProduct(node);
    const page = await holding(context, scan);
    const announced = async (words) => {
      await openList(page);
      await page.locator(".leaflet-news", { hasText: words }).waitFor();
    };
    const read = async (version, words, opener = ".leaflet-news button") => {
      await openLeaflet(page, opener);
      await expect.poll(() => page.locator(".reader").innerText()).toMatch(words);
      await hasSeen(page, version);
      await openList(page);
      await assertAbsent(page.locator(".leaflet-news"));
    };
    await page.locator("#keep").click();
    await hasSeen(page, null);
    await publish(node, gtin, textSource("One a day."));
    await announced("A leaflet is now available: Ibuprofen");
    await read(1, /One a day/);
    await publish(node, gtin, textSource("Two a day."));
    await announced("The leaflet has changed");
    await read(2, /has changed since.*Two a day/s);

    await publish(node, gtin, textSource("Half a day."), { safety_change: true });
    await publish(node, gtin, textSource("Half a tablet a day."));
    await publish(node, gtin, upload("zh.txt", "示例说明书\n【用法用量】一日半片。"), { language: "zh-Hans" });
    await announced("Safety change in the leaflet");
    await picture(page, "leaflet-announced", false);
    await reopen(page);
    await page.locator("button.language").click();
    await page.getByText("说明书安全性信息有修订").waitFor();
    await picture(page, "leaflet-announced-home", false);
    // The other language does not hide the change, and is no news afterwards.
    await read(4, /安全性信息有修订.*Half a tablet/s);
    await read(5, /^(?!.*(上次|撤回)).*一日半片/s, FROM_LIST);

    for (const version of [4, 5]) await asked(node, "/v1/leaflets/withdraw", { product: gtin, version });
    await announced("已撤回");
    await read(null, /已撤回.*暂无电子说明书/s);
  },
);

test("a refresh does not replace an edition that was opened while it saved its copy", OPTIONS, async (context) => {
  const { gtin, scan } = await newProduct(node);
  await publish(node, gtin, textSource("One a day."));
  const page = await holding(context, scan);
  const opened = { edition: { language: "zh-Hans", market: "" }, version: 2, safetyVersion: 0 };
  // Store what the reader would, at the moment when the refresh writes its file.
  await page.evaluate(async (opened) => {
    const packs = await new Promise((resolve) => {
      indexedDB.open("medproof-page").onsuccess = ({ target }) => resolve(target.result);
    });
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (...values) {
      if (this.transaction.db.name === "medproof-leaflets") {
        IDBObjectStore.prototype.put = put;
        const [name] = packs.objectStoreNames;
        packs.transaction(name, "readwrite").objectStore(name).openCursor().onsuccess = ({ target: { result } }) =>
          result.update({ ...result.value, leafletSeen: opened, leafletLatest: opened, leafletCheckedMs: 1 });
      }
      return put.apply(this, values);
    };
  }, opened);
  await page.locator("#keep").click();
  await until(async () => {
    const [{ leafletSeen, leafletCheckedMs }] = await rows(page, "medproof-page");
    return leafletSeen !== undefined && leafletCheckedMs !== 1;
  });
  const [{ leafletSeen, leafletLatest }] = await rows(page, "medproof-page");
  assert.deepEqual([leafletSeen, leafletLatest], [opened, opened]);
});

test(
  "a batch's own leaflet in another language ends the saved one, and the patient is led to it",
  OPTIONS,
  async (context) => {
    const { gtin, scan } = await newProduct(node);
    await publish(node, gtin, textSource("One a day."));
    const page = await holding(context, scan);
    await page.locator("#keep").click();
    await hasSeen(page, 1);
    await publish(node, gtin, upload("zh.txt", "示例说明书\n【用法用量】一日半片。"), {
      language: "zh-Hans",
      lots: ["WARD7"],
      safety_change: true,
    });
    await openList(page);
    assert.equal(await openLeaflet(page, ".leaflet-news button"), "other-batches");
    const shown = await page.locator(".reader").innerText();
    assert.match(shown, /safety information may have changed.*another language or market/s);
    assert.doesNotMatch(shown, /One a day|Read the printed leaflet/);
    const choice = page.locator(".leaflet select");
    await choice.selectOption({ label: await choice.locator("option", { hasText: /Chinese|中文/ }).textContent() });
    await showsText(page, "一日半片");
  },
);

test(
  "a safety change in another language is announced once for two packs, until it is opened",
  OPTIONS,
  async (context) => {
    const { gtin, scan } = await newProduct(node);
    const [second] = await newLot(node, gtin, "WARD8", 1);
    await publish(node, gtin, textSource("One a day."));
    const page = await holding(context, scan);
    await page.locator("#keep").click();
    await check(page, second, "buyer");
    await page.locator("#keep").click();
    const allHave = (condition) => until(async () => (await rows(page, "medproof-page")).every(condition));
    await allHave(({ leafletSeen }) => leafletSeen?.version === 1);
    await publish(node, gtin, upload("zh.txt", "示例说明书\n【用法用量】一日半片。"), {
      language: "zh-Hans",
      safety_change: true,
    });
    await reopen(page);
    await allHave(({ leafletLatest }) => leafletLatest.anySafetyVersion === 2);
    await openList(page);
    await expect
      .poll(() => page.locator(".leaflet-news.safety").allInnerTexts())
      .toStrictEqual(["Safety change in another edition of the leaflet: Ibuprofen 200 mg"]);
    await openLeaflet(page, ".leaflet-news button");
    await expect(page.locator(".reader")).toHaveText(/changed in another language.*One a day/s, { useInnerText: true });
    await allHave(({ leafletSeen }) => leafletSeen.anySafetyVersion === 2);
    await openList(page);
    await assertAbsent(page.locator(".leaflet-news"));
  },
);

test("a leaflet says so once its publisher is suspended", OPTIONS, async (context) => {
  const { members } = await asked(node, "/v1/members");
  const { member } = members.find(({ roles }) => roles.join() === "manufacturer");
  const manufacturer = { ...node, demo: { tokens: { qa: staffToken(node, { member, roles: ["qa"] }) } } };
  const gtin = await newMedicine(manufacturer, { digits: "0950400005300" });
  await publish(manufacturer, gtin, textSource("One a day."));
  const page = await visit(browser, `${node.url}/01/${gtin}`);
  context.after(() => page.context().close());
  assert.equal(await openLeaflet(page), "published");
  assert.doesNotMatch(await page.locator(".reader").innerText(), /suspended|could not be checked/);
  await asked(node, `/v1/members/${member}`, { change: "suspend", reason: 4 }, node.demo.tokens.regulator);
  await page.reload();
  await expect(page.locator("#suspended")).toHaveText(/publisher of this leaflet is suspended/, { useInnerText: true });
});
