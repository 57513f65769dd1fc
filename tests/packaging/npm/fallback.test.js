// The build without vector instructions, which `@medproof/verify/inline` embeds.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { mock, test } from "node:test";

const instantiate = mock.method(WebAssembly, "instantiate");
globalThis.entryUnderTest = "@medproof/verify/inline";
await import("./vectors.test.js");

test("the inline entry point runs the fallback", () => {
  const file = (name) => readFileSync(new URL(import.meta.resolve(`@medproof/verify/${name}`)));
  const [bytes] = instantiate.mock.calls[0].arguments;
  assert.ok(file("fallback.wasm").equals(bytes));
  assert.ok(!file("verify.wasm").equals(bytes));
});
