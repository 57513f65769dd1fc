// Assertions about a page that Playwright drives.
//
// Use `expect` for what the page will show: it retries. Read the page once for what must not appear, what must stay as
// it is, and the first verdict on a pack. A retry would accept a wrong state that goes away by itself.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { join } from "node:path";

const playwright = createRequire(join(process.env.MEDPROOF_TOOLS_NODE, "x.js"))("playwright/test");

/** Playwright's retrying assertions, with the same timeout as its actions. */
export const expect = playwright.expect.configure({ timeout: 30_000 });

/** Asserts that nothing matches right now. An empty page passes too, so first wait for something on the same screen. */
export async function assertAbsent(locator, message = `${locator} must be absent`) {
  assert.equal(await locator.count(), 0, message);
}
