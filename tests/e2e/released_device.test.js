// The patient page opens what a release stored on a device. With MEDPROOF_RECORD, it first records today's devices.

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { openLeaflet, showsText } from "./leaflets.js";
import { headline, home, SIZES } from "./person.js";
import { exportDatabases, importDatabases, rowsOf } from "./released_device.js";
import { recordDevices } from "./released_device_recorder.js";
import { press } from "./staff.js";

const OPTIONS = { timeout: 180_000 };
const DAY_MS = 86_400_000;
let node, browser;

withDemo(async (here) => {
  ({ node, browser } = here);
  if (process.env.MEDPROOF_RECORD) await recordDevices(browser, process.env.MEDPROOF_RECORD);
});

function devices() {
  const files = readdirSync("../released").map((release) => `../released/${release}/patient-page.json`);
  const found = files.filter(existsSync).map((file) => JSON.parse(readFileSync(file, "utf8")));
  assert.ok(found.length > 0);
  return found;
}

/** Opens My medicines with the device's data and anchor, `days` after the recording. No node answers. */
async function openList(context, device, days) {
  const page = await browser.newPage({ viewport: SIZES.phone, locale: "en-GB", serviceWorkers: "block" });
  context.after(() => page.close());
  const setClock = `Date.now = () => ${device.nowMs + days * DAY_MS};`;
  await page.addInitScript(setClock);
  // Init scripts do not reach workers.
  await page.context().route("**/check_worker*.js", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: setClock + (await response.text()) });
  });
  await page.context().route("**/v1/**", (route) => route.abort());
  await page.route("**/anchor.mpanchor", (route) => route.fulfill({ body: Buffer.from(device.anchor, "base64") }));
  await page.route("**/blank", (route) => route.fulfill({ contentType: "text/html", body: "" }));
  await page.goto(`${node.url}/blank`);
  await importDatabases(page, device.databases);
  await page.goto(node.url);
  await press(page, "#way-cabinet", "cabinet");
  return page;
}

/** Waits for the card with this label, tone and text. */
async function card(page, label, tone, hasText) {
  const has = page.locator("h2", { hasText: new RegExp(`^${label}: Ibuprofen 200 mg$`) });
  const found = page.locator(`.packs > li.${tone}`, { has, hasText });
  await found.waitFor();
  return found;
}

test("saved medicines keep their labels, replies, proofs, recall and leaflet", OPTIONS, async (context) => {
  for (const device of devices()) {
    const page = await openList(context, device, 2);
    await card(page, "GOOD", "cannot-tell", /No recall when last checked/);
    await card(page, "HOSPITAL", "cannot-tell", /No recall when last checked/);
    await card(page, "DENIED", "bad", /Possibly a copy/);
    const recalled = await card(page, "RECALLED", "bad", /Recalled\. Do not take/);
    assert.equal(await page.locator(".packs > li").count(), 4);

    assert.equal(await openLeaflet(page, '.packs > li:has-text("GOOD:") button:text-is("Leaflet")'), "published");
    await showsText(page, "One a day.");
    await home(page);
    await press(page, "#way-cabinet", "cabinet");
    await recalled.locator("button.open").click();
    assert.equal(await headline(page), "Recalled. Do not take this pack.");

    const packs = rowsOf(await exportDatabases(page), "medproof-page");
    for (const before of rowsOf(device.databases, "medproof-page")) {
      const now = packs.find(({ id }) => id === before.id);
      for (const field of ["scan", "isKept", "label", "lot", "hospital", "proof"])
        assert.deepEqual(now[field], before[field], `${before.label}: ${field}`);
      // Opening a medicine from the list marks its replies as saved.
      assert.deepEqual({ ...now.replies, saved: true }, { ...before.replies, saved: true }, before.label);
    }
  }
});

test("ten years later the recall is still shown, and the good pack has expired", OPTIONS, async (context) => {
  for (const device of devices()) {
    const page = await openList(context, device, 3_650);
    await card(page, "RECALLED", "bad", /Recalled\. Do not take/);
    await card(page, "GOOD", "bad", /Expired/);
  }
});
