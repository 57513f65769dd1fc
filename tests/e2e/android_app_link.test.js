// What the patient page says about the Android app: where to get it, and the code that adds this register to it.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { startDemo, withDemo } from "./demo.js";
import { assertAbsent, expect } from "./expect.js";
import { picture, visit } from "./person.js";

const here = {};
withDemo((given) => Object.assign(here, given));

test(
  "the app is offered with its hash where one lies beside the page, and nowhere else",
  { timeout: 120_000 },
  async () => {
    const place = mkdtempSync(join(tmpdir(), "medproof-app-"));
    const file = join(place, "own.apk");
    writeFileSync(file, "an app");
    const node = await startDemo("--android-app", file);
    try {
      const page = await visit(here.browser, node.url);
      const offer = page.locator("li", { has: page.locator("#way-app") });
      await expect.poll(() => offer.innerText()).toContain(createHash("sha256").update("an app").digest("hex"));
      await picture(page, "start-app-en");
      const [download] = await Promise.all([page.waitForEvent("download"), page.locator("#way-app").click()]);
      assert.equal(readFileSync(await download.path(), "utf8"), "an app");
      await page.context().close();
    } finally {
      await node.stop();
      rmSync(place, { recursive: true });
    }
    const page = await visit(here.browser, here.node.url);
    await page.locator("#way-about").waitFor();
    await assertAbsent(page.locator("#way-app"));
    await page.context().close();
  },
);

test("the page about itself draws the code that adds its register to the app", { timeout: 60_000 }, async () => {
  const page = await visit(here.browser, here.node.url);
  await page.locator("#way-about").click();
  await page.locator("#code-for-app").click();
  await page.locator("svg.qr").waitFor();
  await picture(page, "about-code-en");
  await page.context().close();
});
