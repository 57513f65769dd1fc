// A shop's server against a node with default limits, and a medicine with guessable serials.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { MedProof } from "@medproof/verify";
import { daysAgo } from "../../e2e/calendar.js";
import { startEmpty } from "../../e2e/console/empty_node.js";
import { project, startServer } from "./project.js";

const OPTIONS = { timeout: 600_000 };
const PRODUCT = "09504000059101";
const serials = Array.from({ length: 10_000 }, (_, number) => `S${number}`);
const scans = serials.map((serial, index) => `]d201${PRODUCT}10${index === 0 ? "BAD" : "GOOD"}\x1d21${serial}`);
let node, key;

async function cli(line) {
  const { stdout } = await promisify(execFile)(process.env.MEDPROOF_NODE, [
    "--data",
    node.data,
    "--json",
    ...line.split(" "),
  ]);
  return JSON.parse(stdout);
}

before(async () => {
  node = await startEmpty();
  await cli(
    `medicine add --product ${PRODUCT} --name-en Ibuprofen --name-zh 布洛芬 --pack-size 20 --holder Maker --form tablet --strength 80mg`,
  );
  for (const [lot, packs] of Object.entries({ BAD: serials.slice(0, 1), GOOD: serials.slice(1) })) {
    await cli(`lot add --product ${PRODUCT} --lot ${lot} --expiry ${daysAgo(-700)}`);
    await cli(`pack register --product ${PRODUCT} --lot ${lot} ${packs.join(" ")}`);
  }
  await cli(`recall add --product ${PRODUCT} --lot BAD --severity 1 --cause contaminated --yes`);
  key = (await cli("api-key add shop --public")).secret;
}, OPTIONS);
after(() => node?.stop());

const connect = (options) =>
  MedProof.connect({
    anchor: readFileSync(join(node.data, "anchor.mpanchor")),
    nodes: [node.url],
    timeoutMs: 60_000,
    ...options,
  });

function assertOnlyFirstIsRecalled([first, ...others], count, code) {
  assert.deepEqual(
    [first.code, others.length + 1, new Set(others.map((it) => it.code))],
    ["state.recalled-lot", count, new Set([code])],
  );
}

test("with a key, 500 concurrent checks succeed", OPTIONS, async () => {
  const medproof = await connect({ apiKeys: { [node.url]: key } });
  const answers = await Promise.all(scans.slice(0, 500).map((scan) => medproof.check(scan, { purpose: "dispenser" })));
  assertOnlyFirstIsRecalled(answers, 500, "answer.no-recall");
});

test("10,000 packs need a key; without one, the recall shows and the limit is named", OPTIONS, async () => {
  for (const [secret, code] of [
    [key, "answer.no-recall"],
    ["mpk_wrong", "answer.failed.limit"],
  ]) {
    const medproof = await connect({ apiKeys: { [node.url]: secret } });
    assertOnlyFirstIsRecalled((await medproof.checkMany(scans, { purpose: "dispenser" })).answers, 10_000, code);
  }
});

test("the example server ships only green parcels", OPTIONS, async (context) => {
  const settings = { NODE_URL: node.url, ANCHOR_FILE: join(node.data, "anchor.mpanchor"), API_KEY: key, PORT: "0" };
  const url = await startServer(context, project("server"), ["server.js"], settings);
  const check = async (codes) =>
    (await fetch(`${url}/?${new URLSearchParams(codes.map((code) => ["code", code]))}`)).json();
  const [good, mixed, empty] = await Promise.all([scans.slice(1, 71), scans.slice(0, 2), []].map(check));
  assert.deepEqual(
    [good.mayShip, mixed.mayShip, empty.mayShip, mixed.packs[0].cause],
    [true, false, false, "contaminated"],
  );
});
