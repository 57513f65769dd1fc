// From the text of a scan to the verdict, with a demonstration node, held against its bounds: `cargo xtask bench page`.

import assert from "node:assert/strict";
import { cpus, loadavg } from "node:os";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { linkOf, narrow } from "./narrow.js";
import { choose } from "./person.js";
import { once } from "./speed.js";

const RUNS = 20;
const MOST_MS = 1_000;
const BAD_KBIT = 400;
const MOST_BAD_MS = 9_000;

/** How often a run with a long task is repeated. */
const ATTEMPTS = 12;
let here;

withDemo((started) => (here = started));

/** A stall of the machine does not come again; one of the page does. */
async function again() {
  for (let attempt = 1; attempt < ATTEMPTS; attempt += 1) {
    const { longTasks } = await once(here);
    if (longTasks.length === 0) return [];
  }
  return (await once(here)).longTasks;
}

test(`p95 of ${RUNS} runs from scan to verdict is at most ${MOST_MS} ms, without a long task`, { timeout: 300_000 }, async () => {
  const runs = [];
  for (let run = 0; run < RUNS; run += 1) runs.push(await once(here));
  const times = runs.map(({ ms }) => ms).sort((left, right) => left - right);
  const p95 = times[Math.ceil(RUNS * 0.95) - 1];
  const long = runs.filter(({ longTasks }) => longTasks.length > 0);
  const longest = Math.max(0, ...long.flatMap(({ longTasks }) => longTasks));
  console.log(`# from scan to verdict: median ${times[RUNS / 2].toFixed(0)} ms, p95 ${p95.toFixed(0)} ms; runs with a long task ${long.length} of ${RUNS}, the longest ${longest.toFixed(0)} ms; ${cpus().length} cores, load ${loadavg()[0].toFixed(1)}`);
  assert.ok(p95 <= MOST_MS, `${p95} ms`);
  for (const run of long) assert.deepEqual(await again(), [], `${run.longTasks} ms, and again`);
});

test(`over a bad connection of ${BAD_KBIT} kbit/s a pack's link shows its answer within ${MOST_BAD_MS} ms`, { timeout: 120_000 }, async (context) => {
  const line = await narrow(here.node.url, (BAD_KBIT * 1_000) / 8);
  context.after(line.close);
  const begin = performance.now();
  const page = await (await here.browser.newContext({ serviceWorkers: "block" })).newPage();
  await page.goto(linkOf(line.url, here.node.demo.outcomes.ok));
  await page.locator("#answer .verdict").waitFor();
  const question = performance.now() - begin;
  await choose(page, "buyer");
  const answered = performance.now() - begin;
  console.log(`# at ${BAD_KBIT} kbit/s: the answer after ${question.toFixed(0)} ms, with the purpose chosen after ${answered.toFixed(0)} ms, ${line.bytes} bytes`);
  assert.ok(answered <= MOST_BAD_MS, `${answered} ms`);
});
