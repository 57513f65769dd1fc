// The shared vectors and the public Ed25519 suites through the packed package in Node, with both wasm files.

import assert from "node:assert/strict";
import { appendFileSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { FILES, runFile } from "./vectors.js";

const folder = process.env.MEDPROOF_VECTORS;
const { ed25519Cases } = await import(pathToFileURL(join(process.env.MEDPROOF_TOOLS_NODE, "../suites.mjs")));

// A process starts only one wasm module, so `fallback.test.js` runs this file again for the entry point that embeds the other.
const entry = globalThis.entryUnderTest ?? "@medproof/verify";
const verifier = await (await import(entry)).load();

for (const name of FILES) {
  test(`${name} by ${entry}`, () => {
    const { count, wrong, shown } = runFile(verifier, name, readFileSync(join(folder, name), "utf8"));
    assert.equal(wrong, 0, JSON.stringify(shown));
    assert.ok(count > 0);
    note(`${name} by ${entry}`, count);
  });
}

const suites = ed25519Cases();
test(`the Ed25519 suites by ${entry}`, { skip: suites.length === 0 && "no outside data: ed25519" }, () => {
  for (const { name, cases } of suites) {
    const wrong = cases.filter(({ key, message, signature, expect }) => verifier.verifySignature(key, message, signature) !== expect);
    assert.deepEqual(wrong.map(({ name }) => name), [], name);
    note(`${name} by ${entry}`, cases.length);
  }
});

test("every file of vectors is run", () => {
  assert.deepEqual(readdirSync(folder).filter((name) => name.endsWith(".json")).sort(), FILES.toSorted());
});

/** Tells `cargo xtask test` which cases ran. */
function note(name, count) {
  const report = process.env.MEDPROOF_SUITE_REPORT;
  if (report) appendFileSync(report, `suite\t${name}\t${count}\n`);
}
