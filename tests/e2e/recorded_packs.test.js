// The pages' answers about packs that a hospital recorded, over the shared vectors. No browser is needed.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runnerImport } from "../../demo-web/node_modules/vite/dist/node/index.js";

const RECORDED = "issuer.recorded-by-hospital";
const BIG_NUMBERS = new Set(["age_ms", "time_ms", "height"]);

const source = async (path) => (await runnerImport(new URL(`../../${path}`, import.meta.url).pathname)).module;
const json = (path) =>
  JSON.parse(readFileSync(new URL(`../../${path}`, import.meta.url), "utf8"), (key, value) =>
    BIG_NUMBERS.has(key) && value !== null ? BigInt(value) : value,
  );

const { assess } = await source("demo-web/src/shared/answer/assess.ts");
const { english } = await source("demo-web/src/shared/answer/words/en.ts");
const { isUrgent, judge, scanIn } = await source("demo-web/src/my/judged.ts");
const { explain } = await source("wasm/npm/src/explain.ts");

const REPORTED = "state.recall-reported";
const CAUSE = "recall.reason.2";
const DISPUTES = ["agreement.expiry-differs", "issuer.details-disputed"];
const PURPOSES = ["holder", "buyer", "dispenser", "receiver"];

// A catalogue that is older than these reasons gets stand-ins.
const standIn = (code) => [code, { title: `Title of ${code}`, detail: "Detail.", next: "Next.", severity: "warn" }];
const catalogue = { ...Object.fromEntries([REPORTED, ...DISPUTES].map(standIn)), ...json("core/messages/en.json") };
const cases = json("tests/vectors/verify.json").cases;
const verdictOf = (name) => cases.find((known) => known.name === name).expect;

function firstScreen(verdict, state) {
  const { summary, question } = assess({ text: english, language: "en" }, catalogue, verdict, undefined, {
    answers: null,
    isDenied: false,
    confirmedDay: null,
    ...state,
  });
  return { tone: summary.tone, question: question?.kind, lines: [summary.headline, ...summary.lines] };
}

test("the first screen names the hospital as the source, whatever the verdict", () => {
  const recorded = cases.filter(({ expect }) => expect.reasons.includes(RECORDED));
  assert.ok(recorded.length > 25, `${recorded.length} cases`);
  for (const {
    name,
    policy: { purpose },
    expect,
  } of recorded) {
    for (const confirmedDay of [null, expect.axes.since_day]) {
      assert.ok(firstScreen(expect, { purpose, confirmedDay }).lines.includes(catalogue[RECORDED].title), name);
    }
  }
});

test("a holder can learn that a recorded pack was never dispensed", () => {
  const [holder, buyer] = ["holder", "buyer"].map((purpose) => ({ verdict: verdictOf(`recorded/active-${purpose}`) }));
  const answers = { holder, buyer };
  assert.deepEqual(firstScreen(holder.verdict, { purpose: null, answers }), {
    tone: "note",
    question: "purpose",
    lines: [catalogue[RECORDED].title],
  });
  assert.equal(
    firstScreen(holder.verdict, { purpose: "holder", answers }).lines[0],
    catalogue["state.not-dispensed"].title,
  );
});

test("a pack that nobody recorded is neither good nor bad", () => {
  for (const name of ["recorded/none-buyer", "recorded/returned", "recorded/taken-back"]) {
    const {
      tone,
      lines: [headline],
    } = firstScreen(verdictOf(name), { purpose: "buyer" });
    assert.deepEqual([tone, headline], ["unknown", catalogue["identifier.not-recorded"].title], name);
  }
});

test("the list of checks calls only a manufacturer's pack registered or not registered", () => {
  const registration = (name) =>
    explain(catalogue, verdictOf(name), { purpose: "dispenser", language: "en" }).checks.find(
      ({ axis }) => axis === "axis.identifier",
    ).answer.code;
  assert.equal(registration("recorded/active-dispenser"), RECORDED);
  assert.equal(registration("recorded/none-dispenser"), "identifier.not-recorded");
  assert.equal(registration("recorded/takeover/forged-serial"), "axis.identifier.absent");
  assert.equal(registration("manufacturer/pack-after-a-takeover"), "axis.identifier.registered");
});

test("My medicines names the source of a good pack", () => {
  const entry = { contained: [{ identifier: [{ value: "(01)09504000000026(21)DISPENSED" }] }] };
  const { answer, reasons } = judge(
    catalogue,
    "en",
    entry,
    new Map([[scanIn(entry), { verdict: verdictOf("recorded/dispensed-holder") }]]),
  );
  assert.deepEqual([answer.severity, reasons.map(({ code }) => code)], ["ok", [RECORDED]]);
});

/** Returns the verdict of a vector with further reasons. They turn a good verdict into a warning. */
function withReasons(name, ...more) {
  const verdict = verdictOf(name);
  const overall = verdict.overall === "ok" ? "warn" : verdict.overall;
  return { ...verdict, overall, reasons: [...verdict.reasons, ...more] };
}

function judged(verdict) {
  const entry = { contained: [{ identifier: [{ value: "(01)09504000000026(21)DISPENSED" }] }] };
  return judge(catalogue, "en", entry, new Map([[scanIn(entry), { verdict }]]));
}

test("a good recorded pack says that its manufacturer does not report here", () => {
  for (const { name, policy, expect } of cases.filter((known) => known.expect.reasons.includes(RECORDED))) {
    const { tone, lines } = firstScreen(expect, { purpose: policy.purpose, confirmedDay: expect.axes.since_day });
    assert.ok(!lines.includes(english.noRecall), name);
    if (tone === "ok") assert.deepEqual(lines.slice(0, 2), [english.noRecallRecorded, english.manufacturerAbsent]);
  }
});

test("a pack that its hospital recalled is red, with the cause", () => {
  const reasons = ["state.recalled-pack", REPORTED, CAUSE, RECORDED];
  const verdict = { ...verdictOf("recorded/dispensed-holder"), overall: "do-not-use", reasons };
  const { tone, lines } = firstScreen(verdict, { purpose: "holder" });
  assert.deepEqual([tone, lines[0]], ["bad", "Recalled. Do not take this pack."]);
  assert.ok(lines.includes(catalogue[CAUSE].title));
  assert.ok(isUrgent(judged(verdict)));
});

test("a reported recall is the amber headline for every purpose, and before one is chosen", () => {
  for (const kind of ["active", "none", "dispensed"]) {
    const verdictFor = (purpose) => withReasons(`recorded/${kind}-${purpose}`, REPORTED, CAUSE);
    const answers = Object.fromEntries(PURPOSES.map((purpose) => [purpose, { verdict: verdictFor(purpose) }]));
    for (const purpose of [null, ...PURPOSES]) {
      const { tone, lines } = firstScreen(verdictFor(purpose ?? "holder"), { purpose, answers });
      const isResold = kind === "dispensed" && purpose !== null && purpose !== "holder";
      const headline = isResold ? `${english.causeDispensed}.` : catalogue[REPORTED].title;
      assert.deepEqual([tone, lines[0].startsWith(headline)], [isResold ? "bad" : "warn", true], `${kind} ${purpose}`);
      for (const code of [REPORTED, CAUSE]) assert.ok(lines.includes(catalogue[code].title));
      assert.doesNotMatch(lines.join(" "), /no recall/i);
    }
    const mine = judged(verdictFor("holder"));
    assert.deepEqual([mine.answer.severity, mine.reasons[0].code, mine.reasons[1].code], ["warn", REPORTED, CAUSE]);
  }
});

test("disputed details are a visible warning, and the question about the purpose stays", () => {
  for (const code of DISPUTES) {
    const [holder, buyer] = ["holder", "buyer"].map((purpose) => ({
      verdict: withReasons(`recorded/dispensed-${purpose}`, code),
    }));
    for (const purpose of [null, "holder"]) {
      const { tone, question, lines } = firstScreen(holder.verdict, { purpose, answers: { holder, buyer } });
      assert.deepEqual([tone, question], ["warn", purpose ? undefined : "purpose"]);
      assert.ok(lines.includes(catalogue[code].title));
    }
  }
});
