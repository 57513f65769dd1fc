// The network flow against the lying node: each outcome by the honest one, each lie refused, alone and beside it.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { load } from "@medproof/verify";
import { explain } from "@medproof/verify/explain";
import english from "@medproof/verify/messages/en.json" with { type: "json" };
import { load as loadFull } from "@medproof/verify/full";
import { Checker, IndexedStorage, VolatileStorage } from "@medproof/verify/flow";
import { HOSTILE } from "./hostile.js";

let liar;
let child;
let verifier;

before(async () => {
  child = spawn(process.env.MEDPROOF_LIAR, { stdio: ["pipe", "pipe", "inherit"] });
  let text = "";
  for await (const chunk of child.stdout) {
    text += chunk;
    if (text.endsWith("\n")) break;
  }
  liar = JSON.parse(text);
  verifier = await load();
}, { timeout: 60_000 });
after(() => child?.stdin.end());

/** A checker that asks the nodes of these behaviours, in any order, and notes what it asked. */
function checker(behaviours, options = {}) {
  const asked = [];
  const noting = (input, init) => {
    asked.push(String(input));
    return fetch(input, init);
  };
  const nodes = behaviours.map((behaviour) => liar.nodes[behaviour]);
  const anchor = Buffer.from(liar.anchor, "base64");
  const timeoutMs = behaviours.includes("slow") ? 4_000 : 60_000;
  const made = new Checker({ verifier, anchor, nodes, timeoutMs, fetch: noting, storage: new VolatileStorage(), ...options });
  return Object.assign(made, { asked });
}

const outcome = (name) => liar.outcomes[name];
const problems = (answer) => answer.attempts.map(({ outcome }) => outcome);

test("each outcome by the honest node, in a bucket where that is allowed", async () => {
  for (const [name, { scan, purpose, overall, reasons }] of Object.entries(liar.outcomes)) {
    const answer = await checker(["honest"]).check(scan, purpose);
    assert.equal(answer.verdict.overall, overall, name);
    assert.deepEqual(answer.verdict.reasons, reasons, name);
    assert.equal(answer.lookup, name === "not_random" || name === "unknown_product" ? "exact" : "bucket", name);
    assert.ok(answer.historyShown && answer.stored, name);
    assert.equal(answer.node, liar.nodes.honest);
  }
});

test("a typed code: as it is registered by a bucket, with a slip by the readings that are left, and nowhere by a question", async () => {
  const gtin = /01(\d{14})/.exec(outcome("ok").scan)[1];
  const told = async (scan) => {
    const { verdict, lookup, scan: read, code, choices, proof } = await checker(["honest"]).check(scan, "holder");
    const kept = await checker([]).checkCarried(scan, "holder", proof);
    assert.deepEqual([kept.verdict.overall, kept.code], [verdict.overall, code], scan);
    return [verdict.overall, lookup, read.readings.length === 1 ? read.readings[0].serial : null, choices.length, code === null];
  };
  assert.deepEqual(await told(`(01)${gtin}(21)GIVEN-OUT`), ["ok", "bucket", "GIVEN-OUT", 0, false]);
  assert.deepEqual(await told(`(01)${gtin}(21)given-out`), ["ok", "exact", "GIVEN-OUT", 0, false]);
  assert.deepEqual(await told(`(01)${gtin}(21)NEVER-MADE`), ["cannot-tell", "exact", "NEVER-MADE", 0, false]);
  // A pallet's number, or a Chinese trace code.
  assert.deepEqual(await told("00123456789012345675"), ["cannot-tell", "exact", null, 2, true]);
  const { code } = await checker(["honest"]).check(`(01)${gtin}(21)NEVER-MADE`, "holder");
  assert.equal((await checker(["honest"]).check(code, "holder")).verdict.overall, "do-not-use", "once it is confirmed");
});

test("a bucket names neither the serial nor more than 56 bits", async () => {
  const asking = checker(["honest"], { lookup: "bucket-only" });
  const answer = await asking.check(outcome("recalled").scan, "holder");
  assert.equal(answer.verdict.overall, "do-not-use");
  for (const url of asking.asked) {
    assert.ok(!url.includes("CALLED-BACK") && !url.includes("proofs"), url);
    assert.ok(Number(/buckets\/(\d+)\//.exec(url)?.[1] ?? 32) <= 56, url);
  }
  const nosy = await checker(["nosy"], { lookup: "bucket-only" }).check(outcome("recalled").scan, "holder");
  assert.equal(nosy.verdict, null);
});

test("a node that was asked exactly has learnt the pack, whoever gave the answer", async () => {
  const { scan } = outcome("recalled");
  const seen = new Set();
  // The one that only fails is asked first or never.
  for (let turn = 0; turn < 40 && seen.size < 2; turn += 1) {
    const asking = checker(["error", "honest"]);
    const { lookup, node } = await asking.check(scan, "holder");
    assert.equal(lookup, asking.asked.some((url) => url.includes("/v1/proofs?")) ? "exact" : "bucket");
    assert.equal(node, liar.nodes.honest);
    seen.add(lookup);
  }
  assert.equal(seen.size, 2);
});

test("each behaviour of a node gets its answer, alone and beside an honest one, as in every language", async () => {
  for (const [name, { alone, beside }] of Object.entries(liar.answers)) {
    const answers = await Promise.all([[name], [name, "honest"]].map((nodes) => checker(nodes).check(outcome("recalled").scan, "holder")));
    assert.deepEqual(answers.map(({ verdict }) => verdict?.overall ?? null), [alone, beside], name);
  }
});

test("each lie alone is refused, in words of its own", async () => {
  for (const [name, { scan, purpose, problem, overall }] of Object.entries(liar.lies)) {
    const answer = await checker([name], { lookup: "exact" }).check(scan, purpose);
    assert.equal(answer.verdict.overall, overall, name);
    assert.equal(answer.verdict.overall, "cannot-tell", name);
    if (problem) assert.ok(problems(answer).includes(problem), `${name}: ${problems(answer)}`);
  }
});

test("each lie in a bucket is refused as well", async () => {
  for (const name of ["tampered", "incomplete", "weak-quorum", "other-chain", "garbage", "old"]) {
    const answer = await checker([name], { lookup: "bucket-only" }).check(outcome("recalled").scan, "holder");
    assert.equal(answer.verdict?.overall, "cannot-tell", `${name}: ${problems(answer)}`);
  }
});

test("beside an honest node every liar is outvoted, whoever is asked first", async () => {
  const liars = ["tampered", "forged-then-error", "other-status", "incomplete", "old", "other-chain", "weak-quorum", "false-alarm", "garbage", "error", "cut-off", "too-large", "redirect", "no-history", "slow"];
  for (const name of liars) {
    for (let round = 0; round < (name === "slow" ? 1 : 3); round += 1) {
      const answer = await checker([name, "honest"]).check(outcome("recalled").scan, "holder");
      assert.equal(answer.verdict.overall, "do-not-use", `${name}: ${problems(answer)}`);
      assert.ok(answer.verdict.reasons.includes("state.recalled-lot"), name);
      assert.ok(answer.historyShown, name);
    }
  }
});

test("two headers of one height are a fork, kept as evidence and remembered", async () => {
  const storage = new VolatileStorage();
  const { scan } = outcome("ok");
  const answer = await checker(["honest", "fork"], { storage }).check(scan, "holder");
  assert.equal(answer.verdict.overall, "cannot-tell", String(problems(answer)));
  assert.deepEqual(answer.verdict.reasons, ["trust.fork"]);
  assert.ok(verifier.checkFork(answer.fork) > 0n);
  // From then on no node learns which pack is meant, and one that says nothing hides nothing.
  for (const behaviour of ["honest", "error"]) {
    const asking = checker([behaviour], { storage });
    const later = await asking.check(scan, "holder");
    assert.deepEqual(later.verdict.reasons, ["trust.fork"]);
    const many = await asking.checkMany([scan], "holder");
    assert.deepEqual(many.verdicts[0].reasons, ["trust.fork"]);
    assert.ok(asking.asked.every((url) => url.includes("/v1/updates?")), String(asking.asked));
  }
});

test("of several readings the ledger says which counts, as in every language", async () => {
  for (const [name, { scan, purpose, overall, reasons, serial }] of Object.entries(liar.several)) {
    const answer = await checker(["honest"]).check(scan, purpose);
    const told = ({ verdict }) => verdict.reasons.filter((reason) => name !== "typed" || reason !== "identifier.read-as");
    assert.deepEqual([answer.verdict.overall, told(answer)], [overall, told({ verdict: { reasons } })], name);
    if (serial) assert.equal(answer.scan.readings[0].serial, serial, name);
    const alone = await checker(["tampered"]).check(scan, purpose);
    assert.equal(alone.verdict?.overall ?? "cannot-tell", "cannot-tell", name);
  }
});

test("several packs at once are read as each of them alone, and a node that is asked exactly changes nothing", async () => {
  const asked = Object.values(liar.several);
  const many = await checker(["honest"]).checkMany(asked.map(({ scan }) => scan), "buyer");
  assert.deepEqual(many.verdicts.map(({ overall }) => overall), asked.map(({ overall }) => overall));
  assert.deepEqual(many.scans.map(({ readings }) => readings[0].serial), asked.map(({ serial, scan }) => serial ?? verifier.parseScan(scan).readings[0].serial));
  const exact = await checker(["honest"], { lookup: "exact" }).check(liar.several.typed_digits.scan, "buyer");
  assert.deepEqual(exact.verdict.reasons, ["identifier.typed"]);
});

test("a fresh answer counts before an old one, for several packs and for a timeline too", async () => {
  const { scan } = outcome("recalled");
  // In either order.
  for (let turn = 0; turn < 6; turn += 1) {
    const many = await checker(["old", "honest"]).checkMany([scan, outcome("ok_buyer").scan], "buyer");
    assert.deepEqual(many.verdicts.map(({ overall }) => overall), ["do-not-use", "ok"]);
    const { opened } = await checker(["old", "honest"]).open(scan, "holder");
    assert.deepEqual([opened.verdict.overall, opened.verdict.axes.freshness], ["do-not-use", "fresh"]);
  }
});

test("what cannot be read takes no part in a question about several packs", async () => {
  const bodies = [];
  const noting = (input, init) => {
    if (init.body) bodies.push(JSON.parse(init.body));
    return fetch(input, init);
  };
  const { scan } = outcome("ok_buyer");
  const mixed = await checker(["honest"], { fetch: noting }).checkMany(["hello", scan], "buyer");
  assert.deepEqual(mixed.verdicts.map(({ overall }) => overall), ["cannot-tell", "ok"]);
  assert.deepEqual(bodies.map(({ codes }) => codes), [[scan]]);
  const asking = checker(["honest"]);
  const nothing = await asking.checkMany(["hello"], "buyer");
  assert.deepEqual([nothing.network, nothing.verdicts[0].axes.trust, asking.asked], ["not-asked", "not-checked", []]);
});

test("where a browser stores nothing for a page the check works, and says that nothing was stored", async () => {
  const known = Object.getOwnPropertyDescriptor(globalThis, "navigator");
  const locks = { request: () => Promise.reject(new DOMException("storage is off", "SecurityError")) };
  Object.defineProperty(globalThis, "navigator", { value: { locks }, configurable: true });
  try {
    const answer = await checker(["honest"], { storage: new IndexedStorage("x") }).check(outcome("ok").scan, "holder");
    assert.deepEqual([answer.verdict.overall, answer.stored, answer.resumed], ["ok", false, false]);
  } finally {
    if (known) Object.defineProperty(globalThis, "navigator", known);
    else delete globalThis.navigator;
  }
});

test("a client that saw the present does not take yesterday for it", async () => {
  const storage = new VolatileStorage();
  await checker(["honest"], { storage }).check(outcome("recalled").scan, "holder");
  const answer = await checker(["old"], { storage, lookup: "exact" }).check(outcome("recalled").scan, "holder");
  assert.equal(answer.verdict.overall, "cannot-tell");
  assert.ok(problems(answer).includes("trust.header.older") || answer.verdict.reasons.includes("trust.older-header"), String(problems(answer)));
});

test("where no node answers, a kept proof counts as carried, with its age", async () => {
  const { scan } = outcome("recalled");
  for (const lookup of ["exact", "bucket"]) {
    const storage = new VolatileStorage();
    const { proof } = await checker(["honest"], { storage, lookup }).check(scan, "holder");
    for (const dead of ["error", "slow"]) {
      const answer = await checker([dead], { storage, timeoutMs: 300 }).check(scan, "holder", proof);
      assert.equal(answer.verdict.overall, "do-not-use", `${dead} ${lookup}`);
      assert.equal(answer.lookup, "carried");
      assert.equal(answer.network, "no-answer");
      assert.equal(answer.verdict.axes.freshness, "carried");
    }
  }
  const nothing = await checker(["error"]).check(scan, "holder");
  assert.deepEqual([nothing.verdict, nothing.network], [null, "no-answer"]);
});

test("a kept proof does not hide a forged answer, whatever fails after it", async () => {
  const { scan, purpose } = outcome("ok");
  const { proof } = await checker(["honest"]).check(scan, purpose);
  for (const { nodes, overall, carried } of liar.kept) {
    const answer = await checker(nodes).check(scan, purpose, proof);
    assert.deepEqual([answer.verdict?.overall, answer.lookup === "carried"], [overall, carried], `${nodes}: ${problems(answer)}`);
  }
});

test("where no node answers, a kept bundle counts too", async () => {
  const { scan } = outcome("recalled");
  const storage = new VolatileStorage();
  const { proof: bundle, opened } = await checker(["honest"], { storage }).open(scan, "holder");
  assert.equal(opened.product.name_en, "Amoxicillin");
  const newest = await storage.load();
  for (const ask of [(asking) => asking.check(scan, "holder", bundle), (asking) => asking.checkCarried(scan, "holder", bundle)]) {
    const answer = await ask(checker(["error"], { storage }));
    assert.deepEqual([answer.verdict.overall, answer.lookup, answer.verdict.axes.trust], ["do-not-use", "carried", "quorum"]);
    assert.deepEqual(answer.proof, bundle);
  }
  assert.ok((await storage.load()).length >= newest.length, "what was trusted stays trusted");
  const other = await checker(["error"], { storage }).check(outcome("ok").scan, "holder", bundle);
  assert.equal(other.verdict.axes.problem.code, "trust.proof.other-scan");
});

test("names are shown from a kept bundle where no node answers, and from no lie", async () => {
  const { scan } = outcome("recalled");
  const storage = new VolatileStorage();
  const { proof: bundle } = await checker(["honest"], { storage }).open(scan, "holder");
  for (const dead of ["error", "slow"]) {
    const answer = await checker([dead], { storage, timeoutMs: 300 }).open(scan, "holder", bundle);
    assert.deepEqual([answer.lookup, answer.network, answer.node], ["carried", "no-answer", null], dead);
    assert.deepEqual([answer.opened.product.name_en, answer.opened.verdict.axes.freshness], ["Amoxicillin", "carried"], dead);
  }
  for (const lie of ["tampered", "incomplete", "other-chain", "weak-quorum", "garbage"]) {
    const answer = await checker([lie]).open(scan, "holder", bundle);
    assert.deepEqual([answer.opened.product, answer.opened.timeline, answer.lookup], [null, null, "exact"], lie);
  }
  const { proof } = await checker(["honest"], { storage }).check(scan, "holder");
  assert.equal((await checker(["error"], { storage }).open(scan, "holder", proof)).opened, null, "a bucket has no names");
});

test("a seller is proved by an honest node, whoever is asked first, and by no lie", async () => {
  const verifier = await loadFull(readFileSync(fileURLToPath(import.meta.resolve("@medproof/verify/full.wasm"))));
  for (let round = 0; round < 4; round += 1) {
    for (const lie of ["impostor", "renamed", "tampered", "old", "weak-quorum", "garbage", "error"]) {
      const { seller, node } = await checker([lie, "honest"], { verifier }).seller("shop.example");
      assert.deepEqual([seller.proved, seller.info?.name_en], [true, "Example Pharmacy"], lie);
      if (["tampered", "old", "garbage", "error"].includes(lie)) assert.equal(node, liar.nodes.honest, lie);
      const closed = await checker([lie, "honest"], { verifier }).seller("closed.example");
      assert.deepEqual([closed.seller.proved, closed.seller.reason], [false, "seller.suspended"], lie);
    }
  }
  for (const [lie, reason] of [["impostor", "seller.other-domain"], ["renamed", "seller.other-information"]]) {
    const { seller } = await checker([lie], { verifier }).seller("rogue.example");
    assert.deepEqual([seller.proved, seller.reason, seller.info], [false, reason, null], lie);
  }
  const nobody = await checker(["honest"], { verifier }).seller("nobody.example");
  assert.deepEqual([nobody.seller, problems(nobody).at(-1)], [null, "status 404"]);
  const asking = checker(["impostor"], { verifier });
  const malformed = await asking.seller("Shop.example");
  assert.deepEqual([malformed.seller.reason, malformed.network, asking.asked], ["seller.malformed-domain", "not-asked", []]);
  assert.equal((await checker(["honest"]).seller("shop.example")).seller.proved, true, "the main entry point checks sellers too");
});

test("no node forges or hides a contract's value", async () => {
  assert.ok(liar.contract_values.length > 0);
  for (const { nodes, contract, key, ...expected } of liar.contract_values) {
    const { status, value, frozen, reason, network } = await checker(nodes).checkContractValue(contract, key);
    assert.deepEqual({ status, value, frozen, reason }, expected, `${nodes.join()} ${contract} ${key}`);
    assert.equal(network, reason === "contract.no-answer" ? "no-answer" : "answered");
  }
});

test("a contract's number may be text, and a malformed number or key reaches no node", async () => {
  assert.equal((await checker(["honest"]).checkContractValue("1", "overrides")).value, "2");
  const asking = checker(["honest"]);
  for (const contract of [-1, 1.5, 2 ** 32 + 1, "4294967297", "n1", "", " 1", NaN, null, true, [1]]) {
    await assert.rejects(asking.checkContractValue(contract, "overrides"), { code: "argument.contract" });
  }
  for (const key of [7, undefined, "\ud800"]) await assert.rejects(asking.checkContractValue(1, key), { code: "argument.text" });
  const { status, reason, network } = await asking.checkContractValue(1, "");
  assert.deepEqual([status, reason, network, asking.asked], ["not-proved", "contract.malformed-key", "not-asked", []]);
});

test("a renewed anchor starts at the newest header, and a fork gives none", async () => {
  const storage = new VolatileStorage();
  const { verdict } = await checker(["honest"], { storage }).check(outcome("ok").scan, "holder");
  const client = verifier.client(liar.anchor, await storage.load());
  const renewed = client.renewedAnchor();
  const { name, demo, height } = verifier.client(renewed).anchor();
  assert.deepEqual([name, demo, height], [client.anchor().name, client.anchor().demo, verdict.axes.height]);
  assert.equal((await checker(["honest"], { anchor: renewed }).check(outcome("ok").scan, "holder")).verdict.overall, "ok");
  await checker(["fork"], { storage }).check(outcome("ok").scan, "holder");
  assert.equal(verifier.client(liar.anchor, await storage.load()).renewedAnchor(), null);
});

test("an unregistered pack whose printed date has passed must not be used", async () => {
  const gtin = /01(\d{14})/.exec(outcome("unknown_product").scan)[1];
  const scan = `]d201${gtin}1720013121S1`;
  const { verdict, scan: read } = await checker(["honest"]).check(scan, "holder");
  const { overall, reasons } = explain(english, verdict, { purpose: "holder", language: "en", reading: read.readings[0] });
  assert.deepEqual([verdict.overall, overall.severity, reasons[0].title], ["do-not-use", "bad", "This medicine has expired"]);
  assert.match(reasons[0].detail, /January 31, 2020/);
});

test("checks that queue behind a timeout skip that node, and a later check tries it again", async () => {
  const storage = new VolatileStorage();
  const checkers = [1, 2, 3, 4].map(() => checker(["slow", "honest"], { storage }));
  const check = (asking) => asking.check(outcome("recalled").scan, "holder");
  const answers = [...(await Promise.all(checkers.slice(0, 3).map(check))), await check(checkers[3])];
  assert.deepEqual(answers.map(({ verdict }) => verdict.overall), checkers.map(() => "do-not-use"));
  assert.deepEqual(checkers.map(({ asked }) => asked.some((url) => url.startsWith(liar.nodes.slow))), [true, false, false, true]);
});

test("a recall is looked up by a product's code in any form", async () => {
  const { scan } = outcome("recalled");
  const [product] = verifier.parseScan(scan).readings[0].products;
  for (const form of [product, product.slice(2), `(01)${product.slice(2)}`, scan]) {
    const asking = checker(["honest"]);
    await asking.recalled(form, "LOT-RECALLED");
    assert.deepEqual(asking.asked.map((url) => new URL(url).searchParams.get("product")), [product], form);
  }
});

test("a good verdict that is explained for another purpose does not reassure", async () => {
  const purposes = ["holder", "buyer", "dispenser", "receiver"];
  for (const name of ["ok", "ok_buyer", "in_transit"]) {
    const verdicts = await Promise.all(purposes.map(async (purpose) => (await checker(["honest"]).check(outcome(name).scan, purpose)).verdict));
    const good = verdicts.find(({ overall }) => overall === "ok");
    const reassures = purposes.map((purpose) => explain(english, good, { purpose, language: "en" }).overall.severity === "ok");
    assert.deepEqual(reassures, verdicts.map(({ overall }) => overall === "ok"), name);
  }
});

test("what is trusted is stored before the answer is given, and a failure to store is told", async () => {
  const order = [];
  class Noting extends VolatileStorage {
    async save(memory) {
      await super.save(memory);
      order.push("saved");
    }
  }
  await checker(["honest"], { storage: new Noting() }).check(outcome("ok").scan, "holder").then(() => order.push("answered"));
  assert.deepEqual(order.slice(-2), ["saved", "answered"]);
  class Full extends VolatileStorage {
    save() {
      return Promise.reject(new Error("full"));
    }
  }
  const answer = await checker(["honest"], { storage: new Full() }).check(outcome("ok").scan, "holder");
  assert.equal(answer.stored, false);
});

test("memory that cannot be read begins at the anchor again, and says so", async () => {
  const storage = new VolatileStorage();
  await storage.save(Uint8Array.of(1, 2, 3));
  const answer = await checker(["honest"], { storage }).check(outcome("ok").scan, "holder");
  assert.deepEqual([answer.resumed, answer.verdict.overall], [false, "ok"]);
});

test("memory that could not be read this once is not written over", async () => {
  class Away extends VolatileStorage {
    isAway = false;
    async load() {
      if (this.isAway) throw new Error("connection lost");
      return super.load();
    }
  }
  const storage = new Away();
  const scan = outcome("ok").scan;
  await checker(["fork", "honest"], { storage }).check(scan, "holder");
  const before = await storage.load();
  storage.isAway = true;
  const away = await checker(["honest"], { storage }).check(scan, "holder");
  assert.deepEqual([away.resumed, away.stored], [false, false]);
  storage.isAway = false;
  assert.deepEqual(await storage.load(), before, "what was known stays known");
});

test("a pallet of 1,000 packs in one go", async () => {
  const { scans, purpose, overall } = liar.pallet_1000;
  const answer = await checker(["tampered", "honest"]).checkMany(scans, purpose);
  assert.equal(answer.verdicts.length, 1001);
  assert.deepEqual(new Set(answer.verdicts.map((verdict) => verdict.overall)), new Set([overall]));
  assert.deepEqual(answer.contents.map(({ children, seen, complete }) => [children, seen, complete]), [[1000, 1000, true]]);
});

test("200 hostile codes: nothing is asked of any host but the nodes", async () => {
  assert.equal(HOSTILE.length, 200);
  const asking = checker(["honest"]);
  for (const code of HOSTILE) {
    const answer = await asking.check(code, "buyer");
    assert.notEqual(answer.verdict?.overall, "ok", code);
  }
  for (const url of asking.asked) {
    assert.ok(url.startsWith(`${liar.nodes.honest}v1/`), url);
    assert.match(new URL(url).pathname, /^\/honest\/v1\/(updates|proofs|buckets\/\d+\/[0-9a-f]+)$/);
  }
});
