// The console's parser of expiry dates, on the table that the node's parser is tested with.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { test } from "node:test";

const { transformSync } = createRequire(join(process.env.MEDPROOF_TOOLS_NODE, "x.js"))("esbuild");

test("typed dates are read as in a list", async () => {
  const source = readFileSync("../../demo-web/src/console/features/receive/typed_expiry.ts", "utf8");
  const { code } = transformSync(source, { loader: "ts" });
  const { parseExpiry } = await import(`data:text/javascript,${encodeURIComponent(code)}`);
  const rows = readFileSync("../../node-full/lists/tests/files/typed_expiry.tsv", "utf8").trim().split("\n").slice(1);
  assert.ok(rows.length > 10);
  for (const [typed, expected] of rows.map((row) => row.split("\t"))) {
    assert.equal(parseExpiry(typed) ?? "-", expected, typed);
  }
});
