// The benchmark's tasks for what applications call: `check` and `checkMany`, with the header, the safety list and the names.

import { join } from "node:path";
import { pathToFileURL } from "node:url";

/** The checks in one round. With fewer, the engine would not have optimised their code after the warm-up. */
const MIN_CALLS = 20;

/** Returns the tasks. Responses come from memory, so the times exclude the network. */
export async function checkTasks(packageFolder, fixture) {
  const load = (file) => import(pathToFileURL(join(packageFolder, "dist", file)));
  const { MedProof } = await load("node.js");
  const { codes, sample } = await load("sample.js");
  const patient = await MedProof.connect({ ...sample, language: "en" });
  const check = (code, tone) => ({
    minCalls: MIN_CALLS,
    run: async () => (await patient.check(code, { purpose: "buyer" })).tone === tone,
  });

  const responses = new Map(Object.entries(fixture.responses).map(([path, it]) => [path, Buffer.from(it, "base64")]));
  const receiver = await MedProof.connect({
    anchor: fixture.anchor,
    nodes: ["https://node.example"],
    language: "en",
    now: () => Number(fixture.now_ms),
    fetch: (url) => Promise.resolve(new Response(responses.get(url.pathname))),
  });
  const checkPallet = async () => {
    const { answers } = await receiver.checkMany(fixture.pallet.scans, { purpose: "receiver" });
    return answers.slice(0, -1).every(({ tone, medicine }) => tone === "ok" && medicine !== null);
  };
  return {
    "check, pack": check(codes.good, "ok"),
    "check, recalled pack": check(codes.recalled, "bad"),
    "checkMany, pallet": { run: checkPallet },
  };
}
