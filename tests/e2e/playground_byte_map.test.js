// The playground's map of an answer's bytes, over the shared vectors: it names each byte once, and reads what the verifier reads.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { before, test } from "node:test";
import { runnerImport } from "../../demo-web/node_modules/vite/dist/node/index.js";

const PROOF = 5;
let map;
let tree;

/** What is written in TypeScript for the page, as it stands. */
const source = async (name) => (await runnerImport(new URL(`../../demo-web/src/playground/${name}`, import.meta.url).pathname)).module;

before(async () => {
  [map, tree] = [await source("message/proof.ts"), await source("lies/tree.ts")];
});

/** Proofs in the full form whose format no check refuses. */
const proofs = JSON.parse(readFileSync("../vectors/verify.json", "utf8")).cases
  .map((known) => ({ ...known, bytes: new Uint8Array(Buffer.from(known.proof, "base64")) }))
  .filter(({ bytes, expect }) => bytes[4] === PROOF && !/^trust\.(message|newer-client\.(format|suite)|state\.(empty|subtree))/.test(expect.axes.problem?.code));

test("each byte of each proof belongs to exactly one field", () => {
  assert.ok(proofs.length > 500, `${proofs.length} proofs`);
  for (const { name, bytes } of proofs) {
    const fields = map.readProof(bytes).groups.flatMap((group) => group.fields);
    const end = fields.reduce((at, { start, length }) => {
      assert.equal(start, at, name);
      assert.ok(length > 0, name);
      return start + length;
    }, 0);
    assert.equal(end, bytes.length, name);
  }
});

test("fields say what the verifier found", () => {
  const taken = proofs.filter(({ expect: { axes } }) => axes.trust === "quorum" && axes.identifier === "registered" && axes.level === "pack");
  assert.ok(taken.length > 100, `${taken.length} proofs`);
  for (const { name, bytes, expect: { axes, reasons } } of taken) {
    const message = map.readProof(bytes);
    const values = (group, field) => map.fieldsOf(message, group, field).map(({ value }) => String(value));
    assert.deepEqual(values("header", "height"), [axes.height], name);
    assert.deepEqual(values("header", "time"), [axes.time_ms], name);
    assert.ok(values("lot", "lot").includes(axes.lot_ledger), name);
    assert.ok(values("lot", "expiry").includes(String(axes.expiry_day)), name);
    // The verifier leaves out the state of a pack whose record was cancelled.
    if (reasons.includes("identifier.not-recorded")) continue;
    assert.ok([...values("pack", "state"), ...values("retired", "state")].includes(String(axes.states.pack)), name);
  }
});

test("a hospital's record names no issuer", () => {
  const message = map.readProof(proofs.find(({ name }) => name === "recorded/active-buyer").bytes);
  const values = (field) => ["product", "lot"].flatMap((group) => map.fieldsOf(message, group, field).map(({ value }) => value));
  assert.deepEqual(["issuer", "recorder", "takenOver", "restrictedLots"].map(values), [[], [4n, 4n], [0n], [2n]]);
});

test("the tree of a proof leads to the signed hash, and is written as it was", () => {
  for (const { name, bytes } of proofs.filter(({ expect }) => expect.axes.trust === "quorum")) {
    const message = map.readProof(bytes);
    const whole = tree.treeOf(message.state);
    assert.deepEqual(tree.written(whole), bytes.slice(message.stateAt), name);
    assert.deepEqual(tree.hashOf(whole), new Uint8Array(map.fieldOf(message, "header", "stateRoot").bytes), name);
  }
});
