// Kept packs are checked by themselves: when the page opens, without a node learning which they are.

import assert from "node:assert/strict";
import { test } from "node:test";
import { expect } from "./expect.js";
import { inspect } from "./inspect.js";
import { withLiar } from "./liar.js";
import { cardAction, choose, codeRead, home, picture, reopen, says, SIZES } from "./person.js";
import { putRecords, releasedRecord } from "./saved_records.js";

const here = withLiar({ whole: true });
const HOUR_MS = 3_600_000;

/** Stores a pack as it was so many hours ago, when nothing was recorded against it. */
const keepAsGood = (page, scan, hours, fields) =>
  putRecords(page, [releasedRecord(scan, { checkedMs: Date.now() - hours * HOUR_MS, ...fields })]);

/** Pictures on every size of screen. */
async function pictures(page, name) {
  const before = page.viewportSize();
  for (const size of ["phone", "desktop"]) {
    await page.setViewportSize(SIZES[size]);
    await picture(page, `${name}-${size}`);
  }
  await page.setViewportSize(before);
}

/** Requests that tell a node which pack is meant. */
const naming = (page) => page.requests.filter((url) => url.includes("CALLED-BACK") || url.endsWith("/v1/proofs"));

test(
  "a kept pack that was recalled since says so when the page opens, until a person has seen it",
  { timeout: 120_000 },
  async () => {
    for (const [language, locale, size, words] of [
      ["en", "en-GB", "phone", "Recalled since you last looked: Amoxicillin"],
      ["zh-Hans", "zh-CN", "desktop", "上次查看后已被召回：阿莫西林"],
    ]) {
      const page = await here.open(["honest"], { locale, size, more: { bypassCSP: true } });
      await keepAsGood(page, here.liar.outcomes.recalled.scan, 30);
      page.requests.length = 0;
      await reopen(page);
      // Its name was not known yet when it was kept.
      await page.locator(".news", { hasText: words }).waitFor({ timeout: 20_000 });
      assert.deepEqual(naming(page), []);
      await inspect(page, language, "start", { site: "recalled-since" });
      await pictures(page, `recalled-since-${language}-start`);
      await page.locator(".notice button").first().click();
      await page.locator(".packs > li.bad").waitFor();
      await expect(page.locator(".packs .status")).toHaveText(/^(Recalled|已召回)/, { useInnerText: true });
      await inspect(page, language, "cabinet", { site: "recalled-since" });
      await pictures(page, `recalled-since-${language}-cabinet`);
      await cardAction(page, "share");
      await page.locator(".qr").waitFor({ timeout: 20_000 });
      await inspect(page, language, "share", { site: "recalled-since" });
      const code = await page.locator(".qr").screenshot();
      await expect(
        page.getByText(`${page.server.url}/01/${here.gtin()}/10/LOT-RECALLED/21/CALLED-BACK`),
      ).not.toHaveCount(0);
      await page.locator("#news-seen").click();
      await page.locator("#news-seen").waitFor({ state: "detached" });
      await home(page);
      await page.locator(".notice.bad").waitFor();
      assert.deepEqual([await page.locator(".news").count(), await page.locator(".notice.bad").count()], [0, 1]);
      await page.locator("#photo").setInputFiles({ name: "code.png", mimeType: "image/png", buffer: code });
      await expect.poll(() => codeRead(page)).toMatch(/CALLED-BACK/);
      await page.context().close();
    }
  },
);

test("a node that wants to know the pack is told nothing, and nothing old looks new", { timeout: 60_000 }, async () => {
  const page = await here.open(["nosy"]);
  await keepAsGood(page, here.liar.outcomes.recalled.scan, 30);
  page.requests.length = 0;
  await page.context().route("**/v1/proofs?product=*", (route) => route.abort());
  const refused = page.waitForResponse((response) => response.url().includes("/v1/buckets/"));
  await reopen(page);
  await refused;
  await page.locator("#way-cabinet").click();
  await page.locator(".packs > li.cannot-tell", { hasText: "No recall when last checked" }).waitFor();
  await expect(page.locator(".packs")).toHaveText(/1 day old/, { useInnerText: true });
  assert.deepEqual(naming(page), []);
  await page.context().close();
});

test(
  "packs are checked when the connection is back, and a person's question goes first",
  { timeout: 90_000 },
  async () => {
    const page = await here.open(["honest"]);
    const { ok, recalled } = here.liar.outcomes;
    await keepAsGood(page, recalled.scan, 5);
    // One route serves the whole test, because a request that arrives while routes change can stay unanswered.
    let handle = (route) => route.abort();
    await page.context().route("**/v1/**", (route) => handle(route));
    await reopen(page);
    await page.context().setOffline(true);
    await page.locator("#saved-medicines").getByText("No recall when last checked").waitFor();
    await page.locator("#way-type").click();
    await page.locator("#code").fill(ok.scan);
    // No request times out now, so the person gets an answer only if their question goes before the stalled one.
    const disableTimeouts = () => void (AbortSignal.timeout = () => new AbortController().signal);
    await Promise.all([page, ...page.workers()].map((context) => context.evaluate(disableTimeouts)));
    const asked = new Promise((resolve) => {
      handle = (route) => {
        if (!route.request().url().includes("/v1/updates")) return route.abort();
        handle = (later) => later.continue();
        resolve();
      };
    });
    await page.context().setOffline(false);
    await asked;
    await page.locator('button[type="submit"]').click();
    assert.equal(await choose(page, "holder"), says("overall.ok.holder"));
    await home(page);
    await page.locator(".news").waitFor({ timeout: 20_000 });
    await page.context().close();
  },
);

test("a recall that another check has revealed is still news for a kept pack", { timeout: 60_000 }, async () => {
  const page = await here.open(["honest"]);
  await keepAsGood(page, here.liar.outcomes.recalled.scan, 5);
  let isReachable = false;
  await page.context().route("**/v1/**", (route) => (isReachable ? route.continue() : route.abort()));
  await reopen(page);
  await page.locator("#saved-medicines").getByText("No recall when last checked").waitFor();
  await page.locator("#way-type").click();
  await page.locator("#code").fill(`(01)${here.gtin()}(10)LOT-RECALLED`);
  isReachable = true;
  await page.locator('button[type="submit"]').click();
  await page.getByText("Recalled.").first().waitFor();
  await home(page);
  await page.locator(".news", { hasText: "Recalled since you last looked" }).waitFor({ timeout: 20_000 });
  await page.context().close();
});

/** Lets an origin do what a browser allows to pages that a person installed; the answer is a `day` that passes, and what a person can `allow`. */
async function install(page) {
  const origin = new URL(page.url()).origin;
  const session = await page.context().newCDPSession(page);
  const {
    targetInfo: { browserContextId },
  } = await session.send("Target.getTargetInfo");
  const whole = await here.browser.newBrowserCDPSession();
  for (const [name, setting] of [
    ["periodic-background-sync", "granted"],
    ["notifications", "prompt"],
  ]) {
    await whole.send("Browser.setPermission", { origin, browserContextId, permission: { name }, setting });
  }
  const registered = new Promise((resolve) =>
    session.on(
      "ServiceWorker.workerRegistrationUpdated",
      ({ registrations: [one] }) => one && resolve(one.registrationId),
    ),
  );
  await session.send("ServiceWorker.enable");
  const registrationId = await registered;
  return {
    // Waits for the notifications, because Chromium can lose one if the page lists them while it is being shown.
    async day(notifications) {
      const service = "notifications";
      const shown = new Promise((resolve) =>
        session.on("BackgroundService.backgroundServiceEventReceived", () => --notifications === 0 && resolve()),
      );
      await session.send("BackgroundService.setRecording", { service, shouldRecord: true });
      await session.send("BackgroundService.startObserving", { service });
      await session.send("ServiceWorker.dispatchPeriodicSyncEvent", { origin, registrationId, tag: "kept" });
      await shown;
    },
    allow: (name) =>
      whole.send("Browser.setPermission", { origin, browserContextId, permission: { name }, setting: "granted" }),
  };
}

/** What `list` finds at the service worker's registration, as soon as there is anything. */
const first = (page, list) =>
  page.evaluate(`(async () => {
  const registration = await navigator.serviceWorker.getRegistration();
  for (;;) {
    const found = await (${list})(registration);
    if (found.length > 0) return found;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
})()`);

test(
  "an installed page checks kept packs once a day while it is closed, and notifies",
  { timeout: 90_000 },
  async () => {
    const page = await here.open(["honest"], { keepsPage: true, more: { bypassCSP: true } });
    await keepAsGood(page, here.liar.outcomes.recalled.scan, 30);
    await page.evaluate(() => navigator.serviceWorker.ready);
    const { day, allow } = await install(page);
    await reopen(page);
    assert.deepEqual(await first(page, (registration) => registration.periodicSync.getTags()), ["kept"]);
    await page.locator("#way-cabinet").click();
    await page.locator("#notify").waitFor();
    await page.locator(".packs > li.bad").waitFor();
    await inspect(page, "en", "cabinet", { site: "installed" });
    await allow("notifications");
    await page.locator("#notify").click();
    await page.getByText("It notifies you if you must no longer use one").waitFor();
    // Of the same origin, and no page.
    await page.goto(`${page.server.url}/sw.js`);
    // Opening the list has checked the pack.
    const yesterday = { edition: { language: "en", market: "" }, version: 1, safetyVersion: 0 };
    await keepAsGood(page, here.liar.outcomes.recalled.scan, 30, { leafletSeen: yesterday, leafletLatest: yesterday });
    await day(2);
    const notified = await first(page, async (registration) =>
      (await registration.getNotifications({ tag: "kept" })).flatMap(({ title, body }) => [title, body]),
    );
    assert.deepEqual(notified, [
      "My medicines",
      "There is a recall or a new warning for one of your medicines. Open the page to see which.",
    ]);
    const changed = await first(page, async (registration) =>
      (await registration.getNotifications({ tag: "leaflet" })).map(({ body }) => body),
    );
    assert.deepEqual(changed, ["The leaflet of one of your medicines has a safety change."]);
    await page.goto(page.server.url);
    await page.locator(".news", { hasText: "Recalled since you last looked" }).waitFor();
    await page.context().close();
  },
);
