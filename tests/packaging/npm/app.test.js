// The test register, `watch` and the saved medicines.

import assert from "node:assert/strict";
import { test } from "node:test";
import { MedProof } from "@medproof/verify";
import { MemoryStore, SavedMedicines } from "@medproof/verify/saved";
import { codes, TestRegister } from "@medproof/verify/testing";
import { watch } from "@medproof/verify/watch";

const BUYER = { purpose: "buyer" };
const TONES = {
  good: "ok",
  otherMedicine: "ok",
  barcode: "note",
  batch: "note",
  unknown: "unknown",
  barcodeWithRecall: "warn",
  dispensed: "bad",
  recalled: "bad",
  expired: "bad",
  unregistered: "bad",
};

async function start() {
  const register = new TestRegister();
  const medproof = await MedProof.connect(register.options);
  const store = new MemoryStore();
  return { register, medproof, store, saved: new SavedMedicines(medproof, store) };
}

const confirmed = async (medproof) => medproof.reply(await medproof.check(codes.dispensed), "yes");
const states = (medicines) => medicines.map(({ answer, change }) => `${answer.tone} ${change}`);

test("each code has its tone at each step, alone and among others, whichever steps a device has seen", async () => {
  for (const seen of [[0, 1, 2], [0, 2], [1], [2]]) {
    const { register, medproof } = await start();
    for (const [index, step] of [() => {}, () => register.recall(), () => register.lift()].entries()) {
      step();
      if (!seen.includes(index)) continue;
      const expected = { ...TONES, ...(index === 1 && { good: "bad", batch: "bad" }) };
      for (const [name, code] of Object.entries(codes))
        assert.equal((await medproof.check(code, BUYER)).tone, expected[name], `${name} ${index}`);
      assert.equal((await medproof.checkMany([codes.good, codes.otherMedicine], BUYER)).tone, expected.good);
    }
  }
});

test("nothing is proved during a lie or an outage", async () => {
  for (const [node, cause] of Object.entries({ lying: /^trust\./, down: /no-answer$/ })) {
    const { register, medproof } = await start();
    register.node = node;
    for (const code of Object.values(codes)) assert.match((await medproof.check(code, BUYER)).code, cause);
    assert.equal((await medproof.leaflet(await medproof.check(codes.good))).status, "not-proved");
    assert.ok(!(await medproof.seller("shop.example")).seller?.proved);
    register.node = "honest";
    assert.equal((await medproof.check(codes.good, BUYER)).tone, "ok");
  }
});

test("leaflets follow the batch and the language; sellers, grounds and the recall list are proved", async () => {
  const { medproof } = await start();
  const {
    answers: [good, expired, recalled, barcode],
  } = await medproof.checkMany([codes.good, codes.expired, codes.recalled, codes.barcodeWithRecall]);
  const leaflets = await Promise.all([
    medproof.leaflet(good),
    medproof.leaflet(structuredClone(expired)),
    medproof.leaflet(good, { language: "zh-CN" }),
  ]);
  assert.deepEqual(
    leaflets.map(({ publication }) => publication.version),
    [5, 3, 6],
  );
  assert.ok(await medproof.leafletPicture(leaflets[0].pictures[0]));
  await assert.rejects(medproof.leaflet(good, { signal: AbortSignal.abort() }), { name: "AbortError" });
  for (const name of ["shop", "closed"])
    assert.equal((await medproof.seller(`${name}.example`)).seller.proved, name === "shop");
  for (const subject of [[recalled], [barcode, "LOT-RECALLED"], [medproof.assessBatch(barcode, "lot-recalled")]])
    assert.deepEqual(medproof.recallGrounds(...subject), { cause: "contaminated", risk: "serious" });
  for (const subject of [[good], [barcode], [barcode, "LOT-7A"]])
    assert.deepEqual(medproof.recallGrounds(...subject), { cause: null, risk: null });
  assert.equal((await medproof.searchRecalls({ name: "amoxicillin" })).total, 1);
});

test("a watch keeps the reply, turns grey at expiry without a request, and ends", async (context) => {
  context.mock.timers.enable({ apis: ["setInterval"] });
  const { register, medproof } = await start();
  const tones = [];
  const watcher = watch(medproof, codes.dispensed, ({ tone }) => tones.push(tone));
  await watcher.refresh();
  await watcher.reply("yes");
  await watcher.refresh();
  register.elapsedMs = 15 * 60_000;
  context.mock.timers.tick(5_000);
  assert.deepEqual(tones, ["note", "ok", "ok", "cannot-tell"]);
  watcher.stop();
  await watcher.refresh();
  assert.equal(tones.length, 4);
});

test("a watch finds a recall by itself, and a Yes during that check does not hide it", async (context) => {
  context.mock.timers.enable({ apis: ["setInterval", "Date"] });
  const { register, medproof } = await start();
  const tones = [];
  const watcher = watch(medproof, codes.dispensed, ({ tone }) => tones.push(tone));
  await watcher.refresh();
  register.recall();
  context.mock.timers.tick(5 * 60_000);
  await watcher.reply("yes");
  watcher.stop();
  assert.deepEqual(tones, ["note", "bad", "bad"]);
});

test("a saved medicine reports each change once, and its recall outlasts outages, lies and older answers", async () => {
  const { register, medproof, saved } = await start();
  const green = await confirmed(medproof);
  await saved.add(green, "Mine");
  register.recall();
  await medproof.check(codes.batch);
  assert.deepEqual(states(await saved.list()), ["bad null"]);
  assert.deepEqual(states(await saved.recheck()), ["bad recalled"]);
  await saved.add(green);
  register.lift();
  for (const [node, state] of [
    ["down", "bad null"],
    ["lying", "bad null"],
    ["honest", "ok lifted"],
    ["down", "cannot-tell null"],
  ]) {
    register.node = node;
    assert.deepEqual(states(await saved.recheck()), [state], node);
  }
  assert.equal((await saved.list())[0].label, "Mine");
});

test("a recall that one part of an app finds reaches the others", { timeout: 60_000 }, async (context) => {
  context.mock.timers.enable({ apis: ["setInterval"] });
  for (const finder of ["answer", "list"]) {
    const { register, medproof, saved } = await start();
    await saved.add(await confirmed(medproof));
    const parts = {};
    const red = [
      new Promise((done) => (parts.answer = watch(medproof, codes.good, ({ tone }) => tone === "bad" && done()))),
      new Promise((done) => (parts.list = saved.watch(([{ answer }]) => answer.tone === "bad" && done()))),
    ];
    await Promise.all([parts.answer.refresh(), parts.list.refresh()]);
    register.recall();
    await Promise.all([parts[finder].refresh(), ...red]);
    assert.deepEqual(states(await saved.list()), ["bad null"]);
    for (const part of Object.values(parts)) part.stop();
  }
});

test("no earlier answer stays calm once the connection has verified its recall", async () => {
  const { register, medproof } = await start();
  const green = await medproof.check(codes.good, BUYER);
  const asked = await medproof.check(codes.dispensed);
  const barcode = await medproof.check(`(01)0${codes.barcodeWithRecall}`);
  assert.equal(medproof.assessBatch(barcode, "LOT-7A").tone, "note");
  const other = await medproof.check(codes.otherMedicine, BUYER);
  register.recall();
  await medproof.recheck([]);
  const answers = [
    medproof.assess(green),
    medproof.assessMany([green]),
    medproof.assessBatch(barcode, "LOT-7A"),
    await medproof.reply(asked, "yes"),
    medproof.assess(other),
  ];
  assert.deepEqual(
    answers.map(({ tone }) => tone),
    ["bad", "bad", "bad", "bad", "ok"],
  );
});

test("saving a pack that is dispensed and on offer does not calm it", async () => {
  const { medproof, saved } = await start();
  await saved.add(await medproof.check(codes.dispensed, BUYER));
  assert.deepEqual(states(await saved.recheck()), ["bad null"]);
});

test("only a new Yes ends a saved No", async () => {
  const { medproof, saved } = await start();
  await saved.add(await medproof.reply(await medproof.check(codes.dispensed), "no"));
  await saved.update(await medproof.check(codes.dispensed), { isNewReply: true });
  await saved.update(await confirmed(medproof));
  await saved.add(await confirmed(medproof));
  assert.deepEqual(states(await saved.recheck()), ["bad null"]);
  await saved.update(await confirmed(medproof), { isNewReply: true });
  assert.deepEqual(states(await saved.list()), ["ok null"]);
});

test("damaged facts hide nothing, and a check does not bring back a removed medicine", async () => {
  const { medproof, saved, store } = await start();
  const green = await confirmed(medproof);
  await saved.add(green);
  await saved.add(await medproof.check(codes.recalled));
  await assert.rejects(saved.add(await medproof.check("hello")), /can be saved/);
  await store.update(green.item.id, (record) => ({ ...record, facts: "damaged" }));
  // Its batch is no longer known, and may be the recalled one.
  assert.deepEqual(states(await saved.list()), ["bad null", "warn null"]);
  const [medicines] = await Promise.all([saved.recheck(), saved.remove(green.item.id)]);
  assert.deepEqual(states(medicines), ["bad null"]);
});
