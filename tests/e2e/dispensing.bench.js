// The time from a scan to its recorded dispensing on screen, over a ward round with mistakes: `cargo xtask bench page`.

import assert from "node:assert/strict";
import { cpus, loadavg } from "node:os";
import { test } from "node:test";
import { checkRound, planRound } from "./console/bedside.js";
import { openConsole, scan } from "./console/driver.js";
import { withDemo } from "./demo.js";
import { newPacks, newWearer } from "./staff.js";

const PACKS = 144;
const MAX_P95_MS = 300;
let node, browser;

withDemo((here) => ({ node, browser } = here));

/** Measures inside the page, from the scanner's Enter key to the frame that shows the answer. */
function installStopwatch() {
  addEventListener(
    "keydown",
    ({ key }) => {
      if (key !== "Enter") return;
      const start = performance.now();
      window.answered = new Promise((resolve) => {
        const poll = () => {
          const banner = document.querySelector(".dispense-banner");
          if (!banner || banner.textContent.startsWith("Checking")) return requestAnimationFrame(poll);
          return resolve({ ms: performance.now() - start, className: banner.className, shown: banner.textContent });
        };
        requestAnimationFrame(poll);
      });
    },
    { capture: true },
  );
}

test(`p95 of ${PACKS} packs is at most ${MAX_P95_MS} ms a pack`, { timeout: 300_000 }, async (t) => {
  const patients = [
    { name: "Curie", number: "20001" },
    { name: "Hopper", number: "20002" },
  ];
  for (const patient of patients) patient.id = await newWearer(node, patient.name, patient.number);
  const steps = planRound(await newPacks(node, PACKS), patients);
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense" });
  await page.evaluate(installStopwatch);
  const times = [];
  for (const { code, tone, text, patient } of steps) {
    await scan(page, code);
    const { ms, className, shown } = await page.evaluate(() => window.answered);
    assert.ok(className.includes(`ant-alert-${tone}`) && shown.includes(text), `${code}: ${shown}`);
    if (patient) times.push(ms);
  }
  await checkRound(node, steps);
  times.sort((a, b) => a - b);
  const [median, p95] = [0.5, 0.95].map((share) => times[Math.ceil(times.length * share) - 1].toFixed(0));
  console.log(
    `# ${steps.length} scans, ${times.length} packs dispensed: median ${median} ms, p95 ${p95} ms; ${cpus().length} cores, load ${loadavg()[0].toFixed(1)}`,
  );
  assert.ok(Number(p95) <= MAX_P95_MS, `${p95} ms`);
});
