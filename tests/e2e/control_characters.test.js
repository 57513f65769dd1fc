// A name from an old ledger cannot reorder the text after it. Every page and the widget build their elements here.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { launch } from "../packaging/npm/browser.js";

const ROOT = resolve("../../demo-web");

/** Bundles a module of the pages into a script that defines the global `name`. */
async function bundle(name) {
  const { build } = await import(pathToFileURL(createRequire(resolve(ROOT, "package.json")).resolve("vite")).href);
  const lib = { entry: `node_modules/@medproof/verify/dist/ui/${name}.js`, name, formats: ["iife"] };
  const [{ output }] = await build({ root: ROOT, configFile: false, logLevel: "silent", build: { write: false, lib } });
  return output[0].code;
}

test("control and bidirectional characters are shown as U+FFFD, and the strength keeps its order", async (context) => {
  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage();
  for (const name of ["dom", "language", "product"]) await page.addScriptTag({ content: await bundle(name) });
  const shown = (name) =>
    page.evaluate((name) => {
      const { dom, language, product } = globalThis;
      const line = dom.element("p", { "aria-label": name }, name, " 1 mg");
      document.body.replaceChildren(line);
      const left = (offset) => {
        const range = new Range();
        range.setStart(line.lastChild, offset);
        range.setEnd(line.lastChild, offset + 1);
        return range.getBoundingClientRect().left;
      };
      const texts = [
        line.firstChild.data,
        line.ariaLabel,
        language.filled("{name}", { name }),
        product.nameIn("en", { name_en: name, name_zh: "" }),
      ];
      return { texts, isInOrder: left(1) < left(3) && left(3) < left(4) };
    }, name);

  for (const hidden of "\u202e\u202b\u2067\u200f\u061c\u2028\u001b\u009b\u0000") {
    assert.deepEqual(await shown(`Zq${hidden}gm 005`), { texts: Array(4).fill("Zq\ufffdgm 005"), isInOrder: true });
  }
  for (const name of ["阿莫西林", "علی\u200cرضا", "two\nlines", "10L1\u001d21A"]) {
    assert.deepEqual((await shown(name)).texts, Array(4).fill(name));
  }
});
