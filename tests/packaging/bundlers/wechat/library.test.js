// The entry point for mini programs, with recorded responses.

import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { MedProof } from "@medproof/verify";
import { codes, sample } from "@medproof/verify/sample";
import { buildSync } from "esbuild";
import { testAnswerVectors } from "../../npm/answer_vectors.js";
import { connect, launch, packaged } from "./runtime.js";

const { anchor, nodes, now, fetch } = sample;
const register = { anchor, nodes, now, timeoutMs: 60_000 };
/** Another pack of the recalled batch. A remembered recall is found by the batch in the code. */
const sameBatch = "]d2010950400000001121OTHER\x1d10LOT-RECALLED";
const offline = () => Promise.reject(new Error("no network"));
const check = async (scan, options) => (await connect({ ...register, fetch, ...options })).check(scan);

testAnswerVectors(connect);

test("the package adds no global and takes less than a third of WeChat's 2 MB", async () => {
  const { library, context } = launch({ fetch });
  await (await library.MedProof.connect(register)).check(codes.good);
  assert.deepEqual(Object.keys(context), ["wx", "WXWebAssembly", "setTimeout", "clearTimeout"]);
  const bytes = readdirSync(packaged).reduce((sum, file) => sum + statSync(join(packaged, file)).size, 0);
  assert.ok(bytes < (2 * 1024 * 1024) / 3, `${bytes} bytes`);
});

test("a wrong path can be corrected, and WXWebAssembly may return the standard's result", async () => {
  const { library, context } = launch({ fetch });
  const { instantiate } = context.WXWebAssembly;
  context.WXWebAssembly.instantiate = async (...given) => ({ instance: await instantiate(...given) });
  await assert.rejects(library.MedProof.connect({ ...register, wasm: "/other.wasm" }), /no such file: \/other/);
  assert.equal((await (await library.MedProof.connect(register)).check(codes.recalled)).tone, "bad");
});

test("answers and 64-bit times equal those of the main entry point, for any text", async () => {
  const wechat = await connect({ ...register, fetch, language: "zh_CN" });
  const node = await MedProof.connect({ ...sample, language: "zh_CN" });
  for (const scan of ["", "药品💊é%41\n\0", "\ud83d half \udc8a", "\ufeffx", ...Object.values(codes)]) {
    const actual = await wechat.check(scan);
    const expected = await node.check(scan);
    assert.deepEqual(structuredClone(actual), expected);
    assert.deepEqual(structuredClone(wechat.evidence(actual).verdict), node.evidence(expected).verdict);
  }
});

test("a recall is remembered across a restart", async () => {
  const stored = new Map();
  assert.equal((await check(sameBatch, { stored, fetch: offline })).tone, "cannot-tell");
  await check(codes.recalled, { stored });
  assert.equal((await check(sameBatch, { stored, fetch: offline })).code, "state.recalled-lot");
});

test("a recall outlasts a new anchor, also from a state that was stored per anchor", async () => {
  const stored = new Map();
  await check(codes.recalled, { stored });
  const [state] = stored.values();
  const bytes = Buffer.from(anchor, "base64");
  const legacy = [[`medproof ${createHash("sha256").update(bytes).digest("hex").slice(0, 20)}`, state]];
  // The last byte belongs to the trusting period.
  bytes[bytes.length - 1] ^= 1;
  for (const entries of [stored, legacy]) {
    for (const given of [anchor, bytes.toString("base64")]) {
      const answer = await check(sameBatch, { anchor: given, stored: new Map(entries), fetch: offline });
      assert.equal(answer.code, "state.recalled-lot");
    }
  }
});

/** Starts a mini program with the module that stores large values. */
function launchChunks(stored) {
  const entryPoints = [join(import.meta.dirname, "../../../../wasm/npm/src/wechat/chunks.ts")];
  const { outputFiles } = buildSync({ entryPoints, bundle: true, format: "cjs", write: false });
  const { wx, run } = launch({ stored });
  return { wx, ...run(outputFiles[0].text) };
}

test("a state of 3 MB is stored, and a smaller one frees its chunks", () => {
  const stored = new Map();
  const { read, write } = launchChunks(stored);
  for (const state of [randomBytes(3_000_001), randomBytes(10)]) {
    write("state", state);
    assert.ok(state.equals(read("state")));
  }
  assert.deepEqual([...stored.keys()], ["state"]);
});

test("a crash after any write leaves the old state or the new one", () => {
  const stored = new Map();
  const { wx, write } = launchChunks(stored);
  const states = [randomBytes(400_000), randomBytes(400_000)];
  write("state", states[0]);
  const crashes = [];
  const { setStorageSync } = wx;
  wx.setStorageSync = (key, value) => {
    setStorageSync(key, value);
    crashes.push(new Map(stored));
  };
  write("state", states[1]);
  const loaded = crashes.map((left) => launchChunks(left).read("state"));
  const versions = loaded.map((bytes) => states.findIndex((state) => state.equals(bytes)));
  assert.deepEqual(versions, [0, 0, 1]);
});

test("a damaged state is replaced, and an unreadable one is not", async () => {
  const stored = new Map();
  await check(codes.good, { stored });
  stored.set(...stored.keys(), '"?"');
  const { library, wx } = launch({ fetch, stored });
  wx.getStorageSync = () => assert.fail("the storage is busy");
  await (await library.MedProof.connect(register)).check(codes.good);
  assert.deepEqual([...stored.values()], ['"?"']);
  await check(codes.recalled, { stored });
  assert.equal((await check(sameBatch, { stored, fetch: offline })).tone, "bad");
});

test("a full storage is reported, and all connections remember a recall until exit", async () => {
  const { library, wx } = launch({ fetch });
  wx.setStorageSync = () => assert.fail("the storage is full");
  const first = await library.MedProof.connect(register);
  assert.equal(first.evidence(await first.check(codes.recalled)).stored, false);
  const second = await library.MedProof.connect(register);
  assert.equal((await second.check(sameBatch, { mode: "offline" })).tone, "bad");
});

test("a timeout stops the request", async () => {
  const signals = [];
  const silent = (_, { signal }) => {
    signals.push(signal);
    return once(signal, "abort").then(offline);
  };
  assert.equal((await check(codes.good, { fetch: silent, timeoutMs: 100 })).code, "answer.failed.timeout");
  assert.ok(signals.length > 0 && signals.every(({ aborted }) => aborted));
});

test("cancelling stops the request and rejects", async () => {
  let stopped;
  const { library } = launch({
    fetch(url, init) {
      if (stopped || !url.includes("buckets")) return fetch(url, init);
      stopped = init.signal;
      setImmediate(() => controller.abort());
      return once(stopped, "abort").then(offline);
    },
  });
  const controller = new library.AbortController();
  const medproof = await library.MedProof.connect(register);
  await assert.rejects(medproof.check(codes.recalled, { signal: controller.signal }), { name: "AbortError" });
  assert.ok(stopped.aborted);
  assert.equal((await medproof.check(codes.recalled)).tone, "bad");
});

test("an oversized response is refused, and not downloaded if it declares its size", async () => {
  const body = new Uint8Array(16 * 1024 * 1024 + 1);
  const declared = new Response(body, { headers: { "content-length": body.length } });
  assert.equal((await check(codes.good, { fetch: () => declared })).tone, "cannot-tell");
  assert.equal(declared.bodyUsed, false);
  const medproof = await connect({ ...register, fetch: () => new Response(body) });
  assert.match(medproof.evidence(await medproof.check(codes.good)).attempts[0].outcome, /too-large/);
});

test("overlapping checks stay within WeChat's ten requests", async () => {
  const slow = (url, init) => new Promise(setImmediate).then(() => fetch(url, init));
  const medproof = await connect({ ...register, fetch: slow });
  const answers = await Promise.all(Array.from({ length: 24 }, () => medproof.check(codes.barcode)));
  assert.deepEqual(new Set(answers.map(({ code }) => code)), new Set(["answer.product"]));
});

test("wrong settings have the usual codes", async () => {
  const { library } = launch({ fetch: offline });
  const mistakes = [
    ["argument.anchor", { anchor: "" }],
    ["argument.base64", { anchor: "anchor.mpanchor" }],
    ["argument.nodes", { nodes: ["node.example"] }],
    ["argument.nodes", { nodes: ["https://user@node.example"] }],
    ["argument.language", { language: "中文" }],
    ["argument.options", { fetch }],
  ];
  for (const [code, wrong] of mistakes)
    await assert.rejects(library.MedProof.connect({ ...register, ...wrong }), { code });
});
