// The labels of the page and of the card: the same in both languages, down to each placeholder.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

const UI = "../../wasm/npm/src/ui";

/** The labels of a TypeScript file of lines `name: "text",`. */
function labels(path, from = "") {
  const text = readFileSync(`../../demo-web/src/${path}`, "utf8");
  const part = text.slice(Math.max(0, from ? text.indexOf(from) : 0));
  const end = part.indexOf("\n};");
  return Object.fromEntries([...part.slice(0, end).matchAll(/^ {2}(\w+):\s*"((?:[^"\\]|\\.)*)",$/gm)].map(([, name, label]) => [name, label]));
}

const placeholders = (text) => [...text.matchAll(/\{\w+\}/g)].map(([name]) => name).sort();

test("both languages have the same labels with the same placeholders", () => {
  const pairs = [
    [labels("patient/words/en.ts"), labels("patient/words/zh-hans.ts")],
    [labels("patient/words/kept/en.ts"), labels("patient/words/kept/zh-hans.ts")],
    [labels("patient/words/screens/en.ts"), labels("patient/words/screens/zh-hans.ts")],
    [labels(`${UI}/leaflet/words/en.ts`), labels(`${UI}/leaflet/words/zh-hans.ts`)],
    [labels("my/words/en.ts"), labels("my/words/zh-hans.ts")],
    [labels("manual/words/en.ts"), labels("manual/words/zh-hans.ts")],
    [labels("playground/words/en.ts"), labels("playground/words/zh-hans.ts")],
    [labels("playground/words/fields/en.ts"), labels("playground/words/fields/zh-hans.ts")],
    [labels("shops/words/en.ts"), labels("shops/words/zh-hans.ts")],
    [labels(`${UI}/answer/words/en.ts`), labels(`${UI}/answer/words/zh-hans.ts`)],
    [labels(`${UI}/scan/words/en.ts`), labels(`${UI}/scan/words/zh-hans.ts`)],
    [labels("shared/card/words/en.ts"), labels("shared/card/words/zh-hans.ts")],
    [labels("shared/words/en.ts"), labels("shared/words/zh-hans.ts")],
    [labels("widget/words.ts", "const english"), labels("widget/words.ts", "const chinese")],
  ];
  for (const [english, chinese] of pairs) {
    assert.ok(Object.keys(english).length > 4);
    assert.deepEqual(Object.keys(chinese).sort(), Object.keys(english).sort());
    for (const [name, text] of Object.entries(english)) {
      assert.deepEqual(placeholders(chinese[name]), placeholders(text), name);
      if (name !== "language") {
        assert.doesNotMatch(text, /[\u4e00-\u9fff]/, name);
        // A label without letters is punctuation.
        if (/[a-z]/i.test(text)) assert.match(chinese[name], /[\u4e00-\u9fff]/, name);
      }
      for (const word of ["authentic", "genuine", "counterfeit", "正品", "真品", "真药"]) assert.ok(!`${text} ${chinese[name]}`.toLowerCase().includes(word), `${name} promises too much`);
    }
  }
});

test("the console's texts have the same placeholders in both languages, and promise nothing", () => {
  const folder = "../../demo-web/src/console";
  const sources = readdirSync(folder, { recursive: true }).filter((path) => /\.tsx?$/.test(path)).map((path) => readFileSync(`${folder}/${path}`, "utf8"));
  const pairs = [...sources.join("\n").matchAll(/\[\s*"([^"\n]*)",\s*"([^"\n]*[\u4e00-\u9fff][^"\n]*)",?\s*\]/g)];
  assert.ok(pairs.length > 1_000);
  const names = (text) => [...new Set(placeholders(text))];
  for (const [, english, chinese] of pairs) {
    assert.deepEqual(names(chinese), names(english), english);
    assert.doesNotMatch(`${english} ${chinese}`, /authentic\b|genuine|counterfeit|正品|真品|真药/i);
  }
});
