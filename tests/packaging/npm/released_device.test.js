// The package opens what a release stored on a device: the client's memory, saved answers and their proofs.

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { load, MedProof } from "@medproof/verify";
import { VolatileStorage } from "@medproof/verify/flow";

const TEN_YEARS_MS = 3_650 * 86_400_000;
const released = join(process.env.MEDPROOF_VECTORS, "../released");
const releases = readdirSync(released).filter((name) => existsSync(join(released, name, "device.json")));

const bytes = (base64) => Buffer.from(base64, "base64");

/** Returns what an answer means, without the wording, which may change. */
const meaning = ({ tone, code, reasons, purpose, checkedAt, item, medicine, recall, replies }) => ({
  tone,
  code,
  reasons,
  purpose,
  checkedAt,
  item: item.id,
  medicine: medicine?.label,
  recall: recall && [recall.kind, recall.batch, recall.orderedBy, recall.date],
  replies: [replies.confirmedDate, replies.denied, replies.saved],
});

/** Connects with the device's memory and clock. No node answers. */
async function connect({ anchor, memory, nowMs }) {
  const storage = new VolatileStorage();
  if (memory) await storage.save(bytes(memory));
  const fetch = () => Promise.reject(new TypeError("offline"));
  return MedProof.connect({ anchor, nodes: ["https://node.example"], storage, fetch, now: () => nowMs });
}

assert.ok(releases.length > 0);
for (const release of releases) {
  const device = JSON.parse(readFileSync(join(released, release, "device.json"), "utf8"));
  const recalled = device.answers.find(({ code }) => code === "state.recalled-lot");

  test(`${release}: the memory resumes at its header and history`, async () => {
    const client = (await load()).client(device.anchor, bytes(device.memory));
    assert.deepEqual({ height: Number(client.height()), historySize: Number(client.historySize()) }, device.trusted);
    assert.ok(client.height() > client.anchor().height);
  });

  test(`${release}: saved answers mean the same, and their proofs verify`, async () => {
    const medproof = await connect(device);
    for (const [index, saved] of device.answers.entries()) {
      assert.deepEqual(meaning(medproof.assess(saved)), meaning(saved));
      const answer = await medproof.check(saved.scan, { ...saved.replies, proof: bytes(device.proofs[index]) });
      assert.equal(medproof.evidence(answer).resumed, true);
      assert.deepEqual(answer.reasons, ["freshness.carried", ...saved.reasons]);
    }
  });

  test(`${release}: the memory refuses a proof from before the recall`, async () => {
    const verdictOn = async (device) => {
      const medproof = await connect(device);
      const answer = await medproof.check(recalled.scan, { purpose: "holder", proof: bytes(device.proofBeforeRecall) });
      return medproof.evidence(answer).verdict.overall;
    };
    assert.equal(await verdictOn({ ...device, memory: null }), "ok");
    assert.equal(await verdictOn(device), "cannot-tell");
  });

  test(`${release}: the verified recall stays without a node, also ten years later`, async () => {
    for (const nowMs of [device.nowMs, device.nowMs + TEN_YEARS_MS]) {
      const { answers } = await (await connect({ ...device, nowMs })).recheck([recalled]);
      assert.deepEqual([answers[0].tone, answers[0].code], ["bad", "state.recalled-lot"]);
    }
  });
}
