// The WooCommerce plug-in's PHP, as far as it runs without WordPress. shop_woocommerce.test.js runs it inside WordPress.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { NO_PHP } from "./wordpress.js";

const PLUGIN = join(import.meta.dirname, "../../demo-web/plugins/woocommerce");
const FILES = readdirSync(PLUGIN, { recursive: true }).filter((name) => name.endsWith(".php"));
const DAY_SECONDS = 86_400;
const options = { skip: NO_PHP };

/** Evaluates a PHP expression in the plug-in's namespace, with the JSON value `$in`. Any warning breaks the JSON. */
function evaluate(expression, input = null) {
  const code = `namespace MedProof; require 'includes/Anchor.php'; require 'includes/Seal.php';
    $in = json_decode(stream_get_contents(STDIN), true); echo json_encode(${expression});`;
  const flags = ["-d", "display_errors=1", "-d", "error_reporting=-1", "-r", code];
  return JSON.parse(execFileSync("php", flags, { cwd: PLUGIN, input: JSON.stringify(input), encoding: "utf8" }));
}

/** Changes a copy of the demonstration's anchor. `header` is the offset of the header's height, which its time follows. */
function anchor(change = () => {}) {
  const bytes = readFileSync(join(process.env.MEDPROOF_DEMO, "anchor.mpanchor"));
  change(bytes, 40 + bytes[39] + 3 + 39);
  return bytes;
}

test("every file passes php -l and has strict types", options, () => {
  assert.ok(FILES.includes("medproof.php"));
  for (const file of FILES) {
    execFileSync("php", ["-l", file], { cwd: PLUGIN });
    assert.match(readFileSync(join(PLUGIN, file), "utf8"), /^declare\(strict_types=1\);$/m, file);
  }
});

test("every text has a Chinese translation with the same placeholders", options, () => {
  const { messages } = evaluate("require 'languages/medproof-zh_CN.l10n.php'");
  const source = FILES.map((file) => readFileSync(join(PLUGIN, file), "utf8")).join("");
  const texts = [...source.matchAll(/(?:__|_e)\('([^']+)', 'medproof'\)|\* (?:Plugin Name|Description): (.+)/g)].map(
    ([, text, header]) => text ?? header,
  );
  assert.deepEqual(Object.keys(messages).sort(), texts.sort());
  for (const text of texts) assert.equal(messages[text].split("%s").length, text.split("%s").length, text);
});

test("only a GTIN with a correct check digit gets a seal", options, () => {
  const good = ["9504000000011", "09504000000011", "036000291452", "96385074"];
  const bad = ["9504000000012", "", "0306406152", "9504000000011\n", '"><b>'];
  const parsed = evaluate("array_map([Seal::class, 'parseGtin'], $in)", [...good, "950-4000 000011", ...bad]);
  assert.deepEqual(parsed, [...good, "9504000000011", ...bad.map(() => "")]);
});

test("a truncated or extended anchor is refused", options, () => {
  const bytes = anchor();
  const texts = [...bytes.keys()]
    .map((length) => bytes.subarray(0, length))
    .concat(Buffer.concat([bytes, Buffer.of(0)]), bytes);
  const accepted = evaluate(
    "array_map(fn ($text) => Anchor::fromBase64($text) !== null, $in)",
    texts.map((text) => text.toString("base64")),
  );
  assert.equal(accepted.indexOf(true), texts.length - 1);
});

test("a renewal moves forward on the same chain and terms, before the previous anchor expires", options, () => {
  const ends = evaluate("Anchor::fromBase64($in)->ends()", anchor().toString("base64"));
  const later = (change = () => {}) =>
    anchor((bytes, header) => {
      bytes.writeBigUInt64BE(bytes.readBigUInt64BE(header) + 1n, header);
      bytes.writeBigUInt64BE(BigInt(ends - DAY_SECONDS) * 1000n, header + 8);
      change(bytes, header);
    });
  const canReplace = (next, now = ends) =>
    evaluate("Anchor::fromBase64($in[0])->canReplace(Anchor::fromBase64($in[1]), $in[2])", [
      next.toString("base64"),
      anchor().toString("base64"),
      now,
    ]);
  assert.equal(canReplace(later()), true);
  assert.equal(canReplace(anchor()), false, "no progress");
  assert.equal(canReplace(later(), ends + 1), false, "expired");
  assert.equal(canReplace(later(), ends - 2 * DAY_SECONDS), false, "from the future");
  assert.equal(canReplace(later((bytes) => (bytes[7] ^= 1))), false, "another chain");
  assert.equal(canReplace(later((bytes) => (bytes[40 + bytes[39]] ^= 1))), false, "another demo flag");
  assert.equal(canReplace(later((bytes) => (bytes[bytes.length - 1] ^= 1))), false, "another period");
});
