// The entry point `MedProof`: the answer vectors, concurrency, cancellation and errors.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { load, MedProof } from "@medproof/verify";
import { Checker, VolatileStorage } from "@medproof/verify/flow";
import { codes, sample } from "@medproof/verify/sample";
import { testAnswerVectors } from "./answer_vectors.js";

testAnswerVectors(MedProof.connect);

/** Connects to the sample register, and runs `before` ahead of each request. */
const connect = (before, options) =>
  MedProof.connect({
    ...sample,
    fetch: async (url, init) => (await before(String(url), init)) ?? sample.fetch(url, init),
    ...options,
  });

function gate() {
  let open;
  const opened = new Promise((resolve) => {
    open = resolve;
  });
  return { open, opened };
}

test("overlapping checks share their header and equal requests", async () => {
  const sent = [];
  const medproof = await connect((url) => setImmediate(void sent.push(new URL(url).pathname)));
  const answers = await Promise.all(Array.from({ length: 24 }, () => medproof.check(codes.barcode)));
  assert.deepEqual(new Set(answers.map(({ code }) => code)), new Set(["answer.product"]));
  assert.deepEqual(sent, ["/v1/updates", "/v1/bundles", "/v1/safety"]);
});

test("32 checks ask at the same time, 10,000 wait, and a waiting one can be cancelled", async () => {
  const full = gate();
  const release = gate();
  let asked = 0;
  const hold = (url) => {
    if (!url.includes("code=")) return null;
    if (++asked === 32) full.open();
    return release.opened;
  };
  const medproof = await connect(hold, { timeoutMs: 600_000 });
  const controllers = Array.from({ length: 10_032 }, () => new AbortController());
  const checks = controllers.map(({ signal }, index) =>
    medproof.check(`${codes.good}${index}`, { mode: "exact", signal }),
  );
  await assert.rejects(medproof.check(codes.good), { code: "verifier.busy" });
  await full.opened;
  for (const controller of controllers.slice(40)) controller.abort("cancelled");
  const cancelled = await Promise.allSettled(checks.slice(40));
  assert.deepEqual([asked, cancelled.every(({ reason }) => reason === "cancelled")], [32, true]);
  release.open();
  await Promise.all(checks.slice(0, 40));
  assert.equal(asked, 40);
});

test("a short Retry-After is waited for", async () => {
  const times = [];
  const busy = new Response(null, { status: 503, headers: { "retry-after": "1" } });
  const medproof = await connect(
    (url) => (url.includes("proofs?code") && times.push(performance.now()) === 1 ? busy : null),
    { timeoutMs: 600_000 },
  );
  assert.equal((await medproof.check(codes.good, { mode: "exact", purpose: "buyer" })).tone, "ok");
  assert.ok(times[1] - times[0] >= 1_000);
});

test("a long Retry-After stops that kind of request, and hides no recall", async () => {
  let asked = 0;
  const headers = { "retry-after": new Date(Date.now() + 3_600_000).toUTCString() };
  const medproof = await connect((url) =>
    url.includes("proofs?code") && ++asked ? new Response(null, { status: 429, headers }) : null,
  );
  const good = await medproof.check(codes.good.replace("/21", "/10/LOT-7A/21"), { mode: "exact" });
  const recalled = await medproof.check(codes.recalled.replace("/21", "/10/LOT-RECALLED/21"), { mode: "exact" });
  assert.deepEqual([good.code, recalled.tone, asked], ["answer.failed.limit", "bad", 1]);
});

test("a key goes only to its node", async () => {
  const seen = new Set();
  const options = { nodes: ["https://a.example", "https://b.example"], apiKeys: { "https://a.example/": "secret\n" } };
  const medproof = await connect(
    (url, { headers }) => void seen.add(`${new URL(url).host} ${headers.authorization}`),
    options,
  );
  await medproof.checkMany([codes.good]);
  assert.deepEqual(seen, new Set(["a.example Bearer secret", "b.example undefined"]));
  for (const apiKeys of [
    "secret",
    { "https://c.example": "secret" },
    { "https://a.example": undefined },
    { "https://a.example": "密钥" },
  ])
    await assert.rejects(MedProof.connect({ ...sample, ...options, apiKeys }), { code: "argument.api-keys" });
});

for (const path of ["updates", "buckets", "notices"]) {
  test(`cancelling during the request for ${path} stops it, and leaves other checks alone`, async () => {
    let controller = new AbortController();
    const stopped = gate();
    const medproof = await connect(
      (url, { signal }) => {
        if (!url.includes(path) || controller.signal.aborted) return null;
        signal.addEventListener("abort", stopped.open);
        controller.abort(new Error("left the page"));
        return stopped.opened.then(() => null);
      },
      { timeoutMs: 600_000 },
    );
    await assert.rejects(medproof.check(codes.recalled, { signal: controller.signal }), /left the page/);
    await stopped.opened;
    controller = new AbortController();
    const both = [medproof.check(codes.recalled, { signal: controller.signal }), medproof.check(codes.recalled)];
    const [cancelled, other] = await Promise.allSettled(both);
    assert.deepEqual([cancelled.status, other.value.tone], ["rejected", "bad"]);
  });
}

test("a recall is stored and shown before its details arrive", async () => {
  const storage = new VolatileStorage();
  const early = gate();
  let memory = storage.load();
  const medproof = await connect((url) => (url.includes("notices") ? early.opened.then(() => null) : null), {
    storage,
  });
  const onVerdict = (answer) => {
    memory = storage.load();
    early.open(answer);
  };
  const answer = await medproof.check(codes.recalled, { onVerdict });
  const { tone, recall } = await early.opened;
  assert.deepEqual([tone, recall.orderedBy, answer.recall.orderedBy], ["bad", null, "Example Pharmacy"]);
  assert.ok(Buffer.from(await memory).includes("LOT-RECALLED"));
});

test("a Checker on the same storage keeps the remembered recalls", async () => {
  const register = { ...sample };
  const medproof = await MedProof.connect(register);
  const { item } = await medproof.check(codes.recalled);
  const { resumed } = await new Checker({ ...register, verifier: await load() }).check(codes.good, "buyer");
  const offline = await medproof.check(`(01)${item.product.slice(2)}(21)OTHER(10)${item.batch}`, { mode: "offline" });
  assert.deepEqual([resumed, offline.code], [true, "state.recalled-lot"]);
});

test("a transport that ignores the signal still times out", async () => {
  const medproof = await connect(() => gate().opened, { timeoutMs: 1 });
  assert.equal((await medproof.check(codes.good)).code, "answer.failed.timeout");
});

test("the evidence has the verdict for the answer's purpose", async () => {
  const medproof = await MedProof.connect(sample);
  const asked = await medproof.check(codes.dispensed);
  const overall = (answer) => medproof.evidence(answer).verdict.overall;
  assert.deepEqual([asked, await medproof.reply(asked, "buyer")].map(overall), ["ok", "do-not-use"]);
});

test("each mistake has a code and a sentence", async () => {
  const medproof = await MedProof.connect(sample);
  const answer = await medproof.check(codes.good);
  const mistakes = [
    ["argument.options", /anchor, nodes/, () => MedProof.connect()],
    ["argument.anchor", /anchor\.mpanchor/, () => MedProof.connect({ nodes: [] })],
    ["trust.message.magic", /anchor\.mpanchor/, () => MedProof.connect({ ...sample, anchor: new Uint8Array(99) })],
    ["argument.nodes", /https:/, () => MedProof.connect({ ...sample, nodes: ["localhost:7410"] })],
    ["argument.language", /zh-CN/, () => MedProof.connect({ ...sample, language: "中文" })],
    ["argument.text", /string/, () => medproof.check(9504000000042)],
    ["argument.options", /Got string/, () => medproof.check(codes.good, "buyer")],
    ["argument.options", /Got purpse/, () => medproof.check(codes.good, { purpse: "buyer" })],
    ["policy.purpose", /holder, buyer/, () => medproof.check(codes.good, { purpose: "patient" })],
    ["argument.choice", /question\.choices/, () => medproof.reply(answer, "yes")],
    ["argument.facts", /unchanged/, () => medproof.assess({ ...answer, facts: answer.facts.slice(0, 40) })],
    ["argument.saved", /not their codes/, () => medproof.recheck([codes.good])],
    ["argument.storage", /load, save/, () => MedProof.connect({ ...sample, storage: "state.json" })],
    ["argument.list", /array/, () => medproof.checkMany(codes.good)],
    ["argument.too-many", /10,000/, () => medproof.checkMany(Array(10_001).fill(codes.good))],
    ["argument.verifier", /await load/, () => new Checker({ ...sample, verifier: load() })],
  ];
  for (const [code, message, call] of mistakes) await assert.rejects(Promise.resolve().then(call), { code, message });
});

test("medicine expires at the device's midnight, and never after the ledger's", async (t) => {
  const zone = process.env.TZ;
  t.after(() => (zone === undefined ? delete process.env.TZ : (process.env.TZ = zone)));
  for (const [name, time, isExpired] of [
    ["Asia/Shanghai", "2030-06-30T15:59Z", false],
    ["Asia/Shanghai", "2030-06-30T16:00Z", true],
    ["America/Chicago", "2030-06-30T23:59Z", false],
    ["America/Chicago", "2030-07-01T00:00Z", true],
  ]) {
    process.env.TZ = name;
    const medproof = await connect(() => null, { now: () => Date.parse(time) });
    const answer = await medproof.check("]d201095040000591011730063010A1", { mode: "offline" });
    const tones = [answer.tone, medproof.assessMany([answer]).tone];
    assert.deepEqual(tones, Array(2).fill(isExpired ? "bad" : "cannot-tell"), `${name} ${time}`);
  }
});
