// Helpers for the dispensing page, and a simulated scanner that makes mistakes.

import assert from "node:assert/strict";
import { asked } from "../staff.js";
import { click, scan } from "./driver.js";

/** Waits for the answer to the latest scan, and checks its colour: `success`, `warning`, `error` or `info`. */
export async function answers(page, tone, text) {
  await page
    .locator(`.dispense-banner.ant-alert-${tone}`, { hasText: text })
    .waitFor()
    .catch(async () =>
      assert.fail(`expected ${tone} "${text}", but the page shows:\n${await page.locator("main").innerText()}`),
    );
}

/** Scans a wristband and waits for the patient. */
export async function wristband(page, number, name) {
  await scan(page, number);
  await answers(page, "info", `Ready to dispense to ${name}`);
}

/** Scans a code and waits for the answer. */
export async function scanFor(page, code, tone, text) {
  await scan(page, code);
  await answers(page, tone, text);
}

/** Types the quantity for the next pack. */
export async function askForPart(page, quantity) {
  await click(page, "Part of a pack");
  await page.getByLabel("Quantity from the next pack").fill(quantity);
}

/** Returns what the node has recorded for a pack, newest first: the patient's ID and the quantity they still have. */
export async function recorded(node, code) {
  const read = (path) => asked(node, path, undefined, node.demo.tokens.nurse);
  const { dispensings } = await read(`/v1/dispensings?code=${encodeURIComponent(code)}`);
  return Promise.all(
    dispensings.map(async ({ record, record_type: type, amount, returned }) => {
      const { subject, patient } = await read(`/fhir/${type}/${record}`);
      return [(subject ?? patient).reference.split("/")[1], amount - returned];
    }),
  );
}

/** Records the pitch of every tone that the page plays. The result returns and forgets those played so far. */
export async function listen(page) {
  await page.evaluate(() => {
    window.tones = [];
    window.OscillatorNode = class extends OscillatorNode {
      constructor(context, options) {
        super(context, options);
        window.tones.push(options.frequency);
      }
    };
  });
  return () => page.evaluate(() => window.tones.splice(0).join());
}

/**
 * Plans a ward round over `packs`, with stray barcodes, double scans and unknown wristbands mixed in. Each step has the
 * `code`, the expected `tone` and `text`, and for a pack's first scan the `patient` who must get it, or null for nobody.
 */
export function planRound(packs, patients) {
  const steps = [];
  let current = null;
  for (const [index, code] of packs.entries()) {
    if (index % 12 === 0) {
      current = patients[(index / 12) % patients.length];
      steps.push({ code: current.number, tone: "info", text: `Ready to dispense to ${current.name}` });
    }
    if (index % 7 === 3) steps.push({ code: strayBarcode(code, index), tone: "error", text: "Not dispensed" });
    if (index % 36 === 22) {
      current = null;
      steps.push({
        code: UNKNOWN_WRISTBANDS[Math.floor(index / 36) % UNKNOWN_WRISTBANDS.length],
        tone: "error",
        text: "Patient not found",
      });
    }
    const answer = current
      ? { tone: "success", text: `Dispensed to ${current.name}` }
      : { tone: "error", text: "No patient is selected" };
    steps.push({ code, patient: current, ...answer });
    if (current && index % 25 === 5) steps.push({ code, tone: "warning", text: "Scanned twice" });
  }
  return steps;
}

/** Checks at the node that each pack of a plan went to its patient once, or to nobody. */
export async function checkRound(node, steps) {
  for (const { code, patient } of steps.filter((step) => "patient" in step)) {
    assert.deepEqual(await recorded(node, code), patient ? [[patient.id, 1]] : [], code);
  }
}

/** Returns the pack's own EAN-13, or that of something else, with or without a symbology identifier. */
const strayBarcode = (pack, index) => [pack.slice(6, 19), "4006381333931", `]E0${pack.slice(6, 19)}`][index % 3];

/** The second is also a valid EAN-8, and the third is a GS1 wristband. */
const UNKNOWN_WRISTBANDS = ["99999", "96385074", "]C18018950400000000000015", "ZY-404"];
