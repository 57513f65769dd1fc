// Leaflets from the lying node: its list of cases, saved copies, pictures and slow downloads.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { load, VerifyError } from "@medproof/verify";
import { Checker } from "@medproof/verify/flow";

const TIMEOUT_MS = 60_000;
let child, liar, verifier, product;

before(
  async () => {
    child = spawn(process.env.MEDPROOF_LIAR, { stdio: ["pipe", "pipe", "inherit"] });
    liar = JSON.parse((await once(createInterface(child.stdout), "line"))[0]);
    [{ product }] = liar.leaflets;
    verifier = await load();
  },
  { timeout: TIMEOUT_MS },
);
after(() => child?.stdin.end());

const checker = (behaviours, options = {}) =>
  new Checker({
    verifier,
    anchor: liar.anchor,
    nodes: behaviours.map((name) => liar.nodes[name]),
    timeoutMs: TIMEOUT_MS,
    ...options,
  });
const doseIn = ({ blocks }) => blocks[1]?.children[0].text ?? null;

test("every leaflet case of the lying node has its expected result", async () => {
  assert.ok(liar.leaflets.length >= 20);
  for (const { nodes, product, lot, language, market, ...expected } of liar.leaflets) {
    const answer = await checker(nodes).leaflet(product, { lot, language, market });
    const { status, reason, publication } = answer;
    assert.deepEqual(
      { status, reason, version: publication?.version ?? null, text: doseIn(answer) },
      expected,
      nodes.join(),
    );
    assert.deepEqual([answer.is_current, answer.proof !== null], [reason === null, reason === null], nodes.join());
  }
});

test("a scan selects its lot's text, with the same requests for every lot", async () => {
  const read = async (lot, options) => {
    const urls = [];
    const recording = checker(["honest"], { fetch: (url, init) => urls.push(String(url)) && fetch(url, init) });
    return { urls, dose: doseIn(await recording.leaflet(`]d201${product.slice(2)}10${lot}`, options)) };
  };
  const [common, own, overridden] = [
    await read("LOT-7A"),
    await read("LOT-EXPIRED"),
    await read("LOT-EXPIRED", { lot: "LOT-7A" }),
  ];
  assert.deepEqual(
    [common.dose, own.dose, overridden.dose],
    ["Take 1 tablet a day.", "Take half a tablet a day.", "Take 1 tablet a day."],
  );
  assert.deepEqual(own.urls, common.urls);
});

test("a scan's next product code is requested only if the first is proved unknown", async () => {
  const unknown = liar.leaflets.find(({ status }) => status === "unknown-product").product;
  const requested = async (node) => {
    const urls = [];
    const recording = checker([node], { fetch: (url, init) => urls.push(url) && fetch(url, init) });
    await recording.leaflet(`]d201${unknown.slice(2)}71012345678`, { saved: new Uint8Array(9) });
    return urls.flatMap((url) => url.searchParams.getAll("product"));
  };
  assert.deepEqual([await requested("honest"), await requested("error")], [[unknown, "2:12345678"], [unknown]]);
});

test("a saved copy is verified again, and is never current", async () => {
  const { proof: saved } = await checker(["honest"]).leaflet(product);
  for (const [node, reason] of [
    ["error", "leaflet.no-answer"],
    ["incomplete", "leaflet.mismatch"],
  ]) {
    const answer = await checker([node]).leaflet(product, { saved });
    assert.deepEqual(
      [doseIn(answer), answer.is_current, answer.reason, answer.lookup],
      ["Take 1 tablet a day.", false, reason, "carried"],
    );
  }
  const changed = Buffer.from(saved);
  changed.write("Take 9", changed.indexOf("Take 1"));
  assert.equal((await checker(["error"]).leaflet(product, { saved: changed })).status, "not-proved");
  const other = liar.leaflets.find(({ status }) => status === "none").product;
  assert.equal((await checker(["error"]).leaflet(other, { saved })).status, "not-proved");
});

test("a picture must have its hash", async () => {
  const {
    pictures: [hash],
  } = await checker(["honest"]).leaflet(product);
  assert.equal(await checker(["tampered"]).leafletPicture(hash), null);
  assert.equal(
    createHash("sha256")
      .update(await checker(["tampered", "honest"]).leafletPicture(hash))
      .digest("hex"),
    hash,
  );
});

test("invalid arguments throw a VerifyError", async () => {
  for (const values of [
    [7],
    ["no code"],
    [product, { lot: 7 }],
    [product, { language: null }],
    [product, { saved: "text" }],
  ]) {
    await assert.rejects(checker(["honest"]).leaflet(...values), VerifyError);
  }
});

test("a download outlasts the timeout while data arrives, but may neither stall nor trickle forever", async (context) => {
  const {
    pictures: [hash],
  } = await checker(["honest"]).leaflet(product);
  const file = await checker(["honest"]).leafletPicture(hash);
  let nowMs = 0;
  context.mock.timers.enable({ apis: ["setTimeout"] });
  context.mock.method(performance, "now", () => nowMs);
  const download = (chunkBytes, gapMs) =>
    checker(["honest"], {
      fetch: async (_, { signal }) => {
        let offset = 0;
        const pull = (stream) => {
          nowMs += gapMs;
          context.mock.timers.tick(gapMs);
          signal.throwIfAborted();
          stream.enqueue(file.slice(offset, (offset += chunkBytes)));
          if (offset >= file.length) stream.close();
        };
        return new Response(new ReadableStream({ pull }, { highWaterMark: 0 }));
      },
    }).leafletPicture(hash);
  assert.deepEqual(await download(4, TIMEOUT_MS - 1), file);
  assert.equal(await download(4, TIMEOUT_MS + 1), null);
  assert.equal(await download(1, TIMEOUT_MS - 1), null);
});
