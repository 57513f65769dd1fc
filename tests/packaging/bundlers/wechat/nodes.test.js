// The entry point for mini programs, against a real node and the lying one.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { startDemo } from "../../../e2e/demo.js";
import { asked, newMedicine } from "../../../e2e/staff.js";
import { connect } from "./runtime.js";
import { Phone, simulated } from "./simulator.js";

const TONES = { ok: ["ok", "note"], "do-not-use": ["bad"], unknown: ["unknown"] };

async function startLiar(context) {
  const child = spawn(process.env.MEDPROOF_LIAR, { stdio: ["pipe", "pipe", "inherit"] });
  context.after(() => child.stdin.end());
  return JSON.parse(...(await once(createInterface(child.stdout), "line")));
}

test("every demonstration pack gets its answer, however the scanner reports it", async (context) => {
  const node = await startDemo();
  context.after(node.stop);
  const forms = {
    intact: (scan) => scan,
    "no identifier": (scan) => scan.slice(3),
    "leading GS": (scan) => `\x1d${scan.slice(3)}`,
    "no GS": (scan) => scan.slice(3).replaceAll("\x1d", ""),
  };
  for (const [form, change] of Object.entries(forms)) {
    const medproof = await connect({ anchor: node.demo.anchor, nodes: [node.url] });
    for (const [name, { scan, purpose, overall }] of Object.entries(node.demo.outcomes)) {
      const answer = await medproof.check(change(scan), { purpose });
      const about = `${name}, ${form}: ${answer.tone} ${answer.code}`;
      assert.equal(medproof.evidence(answer).verdict?.overall, overall, about);
      assert.ok(TONES[overall].includes(answer.tone), about);
    }
  }
});

test("the lying node is refused, alone and beside an honest one", { timeout: 180_000 }, async (context) => {
  const liar = await startLiar(context);
  const toneFrom = async (...names) => {
    const medproof = await connect({ anchor: liar.anchor, nodes: names.map((name) => liar.nodes[name]) });
    return (await medproof.check(liar.outcomes.recalled.scan, { purpose: "holder" })).tone;
  };
  // Timeouts have a quicker test of their own.
  for (const [name, { alone, beside }] of Object.entries(liar.answers).filter(([name]) => name !== "slow")) {
    const expected = [alone, beside].map((overall) => (overall === "do-not-use" ? "bad" : (overall ?? "cannot-tell")));
    assert.deepEqual([await toneFrom(name), await toneFrom(name, "honest")], expected, name);
  }
});

test("the sample does not name a scanned pack that a bucket can hide", simulated, async (context) => {
  const { anchor, nodes, outcomes } = await startLiar(context);
  let sent = "";
  const recording = (url, init) => {
    sent += url + (init.body ?? "");
    return fetch(url, init);
  };
  const phone = new Phone({ anchor, nodes: [nodes.honest], fetch: recording, timeoutMs: 60_000 });
  await phone.scan(outcomes.recalled.scan.slice(3));
  assert.equal(phone.tone, "bad");
  assert.doesNotMatch(sent, /CALLED-BACK/);
});

test("the sample remembers the recall of a scan with several readings", simulated, async (context) => {
  const { anchor, nodes, outcomes } = await startLiar(context);
  const register = { anchor, nodes: [nodes.honest], stored: new Map(), timeoutMs: 60_000 };
  for (const network of [fetch, () => assert.fail("no network")]) {
    const phone = new Phone({ ...register, fetch: network });
    await phone.scan(outcomes.recalled.scan.slice(3).replaceAll("\x1d", ""));
    assert.equal(phone.tone, "bad");
  }
});

test("the sample finds a recalled range offline, by barcode and by search", simulated, async (context) => {
  const node = await startDemo();
  context.after(node.stop);
  const gtin = await newMedicine(node);
  await asked(node, "/v1/recalls/letters", { kind: "recall", lines: [{ medicine: gtin, text: "K10~K20" }] });
  const register = { anchor: node.demo.anchor, nodes: [node.url], stored: new Map(), timeoutMs: 60_000 };
  await new Phone({ ...register, fetch }).app.onShow();

  const phone = new Phone({ ...register, fetch: () => assert.fail("no network") });
  const result = () => phone.page.dom.querySelector(".verdict.tile")?.classList[1];
  await phone.scan(`01${gtin}`);
  for (const [batch, tone] of Object.entries({ "": undefined, K21: "cannot-tell", k15: "bad" })) {
    await phone.send("#batch", "submit", { value: { batch } });
    assert.deepEqual([result(), phone.text.includes("as it is printed")], [tone, !tone], batch);
  }
  await phone.send("#printed", "input");
  assert.equal(result(), undefined);

  await phone.send("#again");
  await phone.send("#recalls");
  assert.match(phone.text, /Batches K10 to K20/);
  for (const [batch, tone] of Object.entries({ "K1, K2": undefined, K21: "cannot-tell", K15: "warn" })) {
    await phone.send("#form", "submit", { value: { name: "", batch } });
    assert.deepEqual([result(), phone.text.includes("as it is printed")], [tone, !tone], batch);
  }
  await phone.send("#name", "input");
  assert.equal(result(), undefined);
});
