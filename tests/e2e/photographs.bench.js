// Thirty photographs that are hard to read, for the patient page and for other scanners: `cargo xtask bench photographs`.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { greyPng } from "../conformance/nodejs/png.mjs";
import { withLiar } from "./liar.js";
import { isRead } from "./photographed.js";
import { photographs } from "./photographs.js";

const here = withLiar();
const folder = process.env.MEDPROOF_PICTURES;

test("thirty photographs that are hard to read", { timeout: 600_000 }, async () => {
  const page = await here.open(["honest"]);
  const rows = [];
  for (const seed of [0, 1, 2]) {
    for await (const { name, serial, ...pixels } of photographs(seed)) {
      const [file, buffer] = [`${name.replaceAll(" ", "-")}-${seed + 1}.png`, greyPng(pixels)];
      writeFileSync(join(folder, file), buffer);
      rows.push([file, serial, (await isRead(page, buffer, serial)) ? "read" : ""].join("\t"));
    }
  }
  // Each picture, what is in it, and whether the page read it.
  writeFileSync(join(folder, "page.tsv"), `${rows.join("\n")}\n`);
  await page.context().close();
});
