// The sample mini program, as a person uses it.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { codes, sample } from "@medproof/verify/sample";
import { buildSync } from "esbuild";
import { installed } from "./runtime.js";
import { Phone, project, simulated } from "./simulator.js";

const { anchor, nodes, now, fetch } = sample;
const open = (options) => new Phone({ anchor, nodes, now, fetch, timeoutMs: 60_000, ...options });

function load(path) {
  const { outputFiles } = buildSync({ entryPoints: [join(project, path)], bundle: true, format: "esm", write: false });
  return import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);
}

test("the sample's types agree with WeChat's and the package's", (context) => {
  const copy = mkdtempSync(join(tmpdir(), "medproof-wechat-"));
  context.after(() => rmSync(copy, { recursive: true }));
  const tools = process.env.MEDPROOF_TOOLS_NODE;
  for (const name of ["miniprogram", "tsconfig.json"])
    cpSync(join(project, name), join(copy, name), { recursive: true });
  mkdirSync(join(copy, "node_modules/@medproof"), { recursive: true });
  symlinkSync(installed, join(copy, "node_modules/@medproof/verify"));
  symlinkSync(join(tools, "miniprogram-api-typings"), join(copy, "node_modules/miniprogram-api-typings"));
  const { status, stdout } = spawnSync(process.execPath, [join(tools, "typescript/bin/tsc"), "-p", copy]);
  assert.equal(status, 0, String(stdout));
});

test("the labels are the patient page's", async () => {
  const words = await load("miniprogram/words.ts");
  for (const [name, file] of Object.entries({ english: "en", chinese: "zh-hans" })) {
    const page = (await load(`../../demo-web/src/patient/words/${file}.ts`))[name];
    assert.deepEqual(
      Object.keys(words[name]).filter((key) => words[name][key] !== page[key]),
      ["scanFailed"],
    );
  }
});

test("the form makes the same codes as the patient page's", async () => {
  const { codeOf } = await load("miniprogram/pages/type/fields.ts");
  const { scanOfFields } = await load("../../wasm/npm/src/ui/scan/digits.ts");
  for (const product of [
    "9504 0000-00042",
    "（０１）09504000000042",
    "81234 56789 01234 56789",
    " (01)09504000000042(21)A-1",
  ]) {
    for (const rest of [
      { serial: " a(10)b ", lot: "L-1" },
      { serial: "", lot: "" },
    ])
      assert.equal(codeOf({ product, ...rest }), scanOfFields({ code: product, ...rest }));
  }
});

test("a recall is red and complete, in WeChat's language or the chosen one", simulated, async () => {
  const phone = open({ language: "zh_CN" });
  for (const expected of [/召回.*批号/s, /Recalled.*Batch number/s]) {
    await phone.scan(codes.recalled);
    assert.equal(phone.tone, "bad");
    assert.match(phone.text, expected);
    const { headline, lines, next, medicine, item } = phone.page.data.answer;
    for (const part of [headline, ...lines, next.text, medicine.label, item.serial])
      assert.ok(phone.text.includes(part), part);
    await phone.send("#again");
    await phone.send("#language");
  }
  assert.equal(phone.intervals.size, 0);
});

test("a dispensed pack turns green only after its question, and the reply can be changed", simulated, async () => {
  const phone = open();
  await phone.scan(codes.dispensed);
  assert.equal(phone.tone, "note");
  assert.match(phone.text, /Did you get this around/);
  await phone.send(".choice-yes");
  assert.equal(phone.tone, "ok");
  await phone.send("#recheck");
  assert.equal(phone.tone, "ok");
  await phone.send(".choice-buyer");
  assert.equal(phone.tone, "bad");
});

for (const [when, wake] of Object.entries({
  "on the screen": (phone) => phone.intervals.forEach((tick) => tick()),
  "in the background": (phone) => phone.page.instance.onShow(),
})) {
  test(`green expires ${when}`, simulated, async () => {
    let nowMs = now();
    const phone = open({ now: () => nowMs });
    await phone.scan(codes.dispensed);
    await phone.send(".choice-yes");
    nowMs = Date.parse(phone.page.data.answer.expiresAt) - 1;
    wake(phone);
    assert.equal(phone.tone, "ok");
    nowMs += 1;
    wake(phone);
    assert.equal(phone.tone, "cannot-tell");
  });
}

test("a check without a network is grey and can be repeated", simulated, async () => {
  let isOnline = false;
  const phone = open({ fetch: (url, init) => (isOnline ? fetch(url, init) : assert.fail("no network")) });
  await phone.scan(codes.recalled);
  assert.equal(phone.tone, "cannot-tell");
  isOnline = true;
  await phone.send("#recheck");
  assert.equal(phone.tone, "bad");
});

test("a recalled pack stays red offline after a restart, also if its code names no batch", simulated, async () => {
  const stored = new Map();
  await open({ stored }).scan(codes.recalled);
  const phone = open({ stored, fetch: () => assert.fail("no network") });
  await phone.scan(codes.recalled);
  assert.equal(phone.tone, "bad");
  await phone.send("#recheck");
  assert.equal(phone.tone, "bad");
});

test("a denied date stays red after a restart, until it is retracted", simulated, async () => {
  const stored = new Map();
  for (const [tone, choice] of [
    ["note", "no"],
    ["bad", "yes"],
    ["note", "yes"],
  ]) {
    const phone = open({ stored });
    await phone.scan(codes.dispensed);
    assert.equal(phone.tone, tone);
    await phone.send(`.choice-${choice}`);
  }
});

test("a typed code is checked as typed, and the form stays for a correction", simulated, async () => {
  const phone = open();
  await phone.send("#type");
  const form = phone.page;
  await phone.send("#form", "submit", { value: { product: " ", serial: "", lot: "" } });
  assert.match(phone.text, /Enter the product code/);
  await phone.send("#form", "submit", { value: { product: "0950 4000 0000 11", serial: "CALLED-BACK", lot: "" } });
  assert.deepEqual([phone.tone, phone.page.data.answer.replies.typed], ["bad", true]);
  await phone.send("#edit");
  assert.equal(phone.page, form);
});

test("a failed scan is reported, and a cancelled one is not", simulated, async () => {
  const phone = open();
  for (const [errMsg, isReported] of Object.entries({ "scanCode:fail": true, "scanCode:fail cancel": false })) {
    phone.wx.scanCode = () => Promise.reject({ errMsg });
    await phone.send("#scan");
    assert.equal(phone.text.includes("No code was read"), isReported);
  }
});

test("a linear pack code has one reading, so that a bucket can hide it", simulated, async () => {
  const phone = open();
  const verifier = await (await import("@medproof/verify")).load();
  for (const result of ["010950400000001121KZ47UM", "81234560000000000017"]) {
    phone.wx.scanCode = async () => ({ result, scanType: "CODE_128" });
    assert.equal(verifier.scanCodes(await phone.require("scanner").scanCode()).length, 1, result);
  }
});

test("UPC-E is expanded", simulated, async () => {
  const phone = open();
  const expanded = {
    "04252614": "042100005264",
    "01234531": "012300000451",
    "01234543": "012340000053",
    "01234565": "012345000065",
  };
  for (const [result, expected] of Object.entries(expanded)) {
    phone.wx.scanCode = async () => ({ result, scanType: "UPC_E" });
    assert.equal(await phone.require("scanner").scanCode(), expected);
  }
});

test("there is no answer without a register, or from a link", simulated, async () => {
  const phone = new Phone({ fetch });
  await phone.scan(codes.good);
  assert.match(phone.text, /The check cannot start/);
  phone.wx.reLaunch({ url: "/pages/answer/answer" });
  assert.match(phone.text, /Check your medicine/);
});
