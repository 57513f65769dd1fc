// What a visitor loads who came by a pack's link, and who comes again. How long that takes, speed.bench.js says.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { linkOf, narrow } from "./narrow.js";
import { choose, says, visit } from "./person.js";

let node;
let browser;

withDemo((here) => ({ node, browser } = here));

test(
  "a first visit with an answer loads at most 360 KiB, and a second visit uses the cache",
  { timeout: 60_000 },
  async (context) => {
    const line = await narrow(node.url);
    context.after(line.close);
    const { ok } = node.demo.outcomes;
    const page = await visit(browser, linkOf(line.url, ok));
    assert.equal(await choose(page, "buyer"), says("overall.ok.buyer"));
    await page.locator("#medicine", { hasText: /pack of/ }).waitFor();
    const first = { bytes: line.bytes, requests: line.requests };
    await page.goto(linkOf(line.url, ok));
    assert.equal(await choose(page, "buyer"), says("overall.ok.buyer"));
    await page.locator("#medicine", { hasText: /pack of/ }).waitFor();
    const again = line.bytes - first.bytes;
    console.log(
      `# first visit: ${first.bytes} bytes in ${first.requests} requests; the same pack again: ${again} bytes`,
    );
    assert.ok(first.bytes <= 360 * 1024, `${first.bytes} bytes, ${first.requests} requests`);
    assert.ok(again <= first.bytes / 2, `${again} bytes`);
    // As small as that, a bucket still hides the pack among others.
    const bucket = page.requests.findLast((url) => url.includes("/v1/buckets/"));
    const { leaves } = await (await fetch(bucket, { headers: { accept: "application/json" } })).json();
    assert.ok(leaves >= 32, `${leaves} leaves`);
  },
);
