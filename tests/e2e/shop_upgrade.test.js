// The lines that a shop copied keep working after the node is upgraded to another widget.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { appendFileSync, cpSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { launch } from "../packaging/npm/browser.js";
import { copyYear, start } from "./demo.js";

const integrityOf = (bytes) => `sha384-${createHash("sha384").update(bytes).digest("base64")}`;

/** Returns the path and the pinned hash of the script in the two lines that a node offers. */
async function copiedScript(browser, node) {
  const page = await browser.newPage();
  await page.goto(`${node.url}/widget/`);
  const [, address, integrity] = /src="([^"]+)" integrity="([^"]+)"/.exec(await page.locator("#embed").inputValue());
  await page.close();
  return { path: new URL(address).pathname, integrity };
}

test(
  "a node keeps serving the widget that shops pinned, until the operator deletes it",
  { timeout: 240_000 },
  async (context) => {
    const [place, browser] = [copyYear(), await launch()];
    const serve = (site) =>
      start(place, ["demo", "--plain", "--listen", "127.0.0.1:0", "--consensus", "127.0.0.1:0", "--web-dir", site]);
    let node = await serve(process.env.MEDPROOF_SITE);
    context.after(() => Promise.all([browser.close(), node.stop()]));
    const served = async (path) => integrityOf(Buffer.from(await (await fetch(node.url + path)).arrayBuffer()));
    const old = await copiedScript(browser, node);
    const oldMessages = [old.path.replace("medproof-verify.js", "en.json"), await served("/widget/v1/en.json")];

    const [upgraded, script] = [join(place, "site"), join(place, "site/widget/v1/medproof-verify.js")];
    cpSync(process.env.MEDPROOF_SITE, upgraded, { recursive: true });
    for (const file of [script, join(upgraded, "widget/v1/en.json")]) appendFileSync(file, "\n");
    writeFileSync(join(upgraded, "widget/v1/integrity.txt"), `${integrityOf(readFileSync(script))}\n`);
    await node.halt();
    node = await serve(upgraded);
    const current = await copiedScript(browser, node);
    assert.notEqual(current.integrity, old.integrity);
    assert.deepEqual(await Promise.all([old.path, oldMessages[0], current.path].map(served)), [
      old.integrity,
      oldMessages[1],
      current.integrity,
    ]);
    assert.equal(readdirSync(join(node.data, "widgets")).length, 2);

    await node.halt();
    rmSync(join(node.data, "widgets", old.path.split("/")[2]), { recursive: true });
    node = await serve(upgraded);
    assert.deepEqual([(await fetch(node.url + old.path)).status, await served(current.path)], [404, current.integrity]);
  },
);
