// That the times and stalls of a page are measured. How long they may be, speed.bench.js says: machines differ.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { once } from "./speed.js";

let here;

withDemo((started) => (here = started));

test("a page that stalls is noticed, and its time is taken", { timeout: 60_000 }, async () => {
  const { ms, longTasks } = await once(here, () => setTimeout(() => {
    const end = performance.now() + 80;
    while (performance.now() < end);
  }));
  assert.ok(ms > 0, `${ms}`);
  assert.ok(longTasks.some((duration) => duration >= 80), `${longTasks}`);
});
