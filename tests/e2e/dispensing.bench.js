// From a scan to a pack that was given out and entered into the records, one after the other: `cargo xtask bench page`.

import assert from "node:assert/strict";
import { cpus, loadavg } from "node:os";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { arrive, given, newPacks, newWearer, scan } from "./staff.js";

const PACKS = 144;
const MOST_MS = 500;
let here;
let packs;

withDemo(async (started) => {
  here = started;
  packs = await newPacks(here.node, PACKS);
  await newWearer(here.node, "Curie", "20001");
});

test(`p95 of ${PACKS} packs for one patient is at most ${MOST_MS} ms a pack`, { timeout: 300_000 }, async () => {
  const page = await arrive(here.browser, here.node, "nurse");
  await scan(page, "20001");
  await page.locator('body[data-screen="give"]').waitFor();
  const times = [];
  for (const [at, pack] of packs.entries()) {
    const begin = performance.now();
    await scan(page, pack);
    await given(page, at + 1);
    times.push(performance.now() - begin);
  }
  times.sort((left, right) => left - right);
  const p95 = times[Math.ceil(PACKS * 0.95) - 1];
  console.log(`# from scan to given out: median ${times[PACKS / 2].toFixed(0)} ms, p95 ${p95.toFixed(0)} ms; ${cpus().length} cores, load ${loadavg()[0].toFixed(1)}`);
  assert.ok(p95 <= MOST_MS, `${p95} ms`);
  await page.context().close();
});
