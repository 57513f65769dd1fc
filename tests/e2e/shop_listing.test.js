// The seal of a product listing: it names a recalled lot only with a verified proof, whatever the nodes list.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { faults } from "./axe.js";
import { picture } from "./person.js";
import { foreign, shop, town } from "./shop.js";

const CALM = "MedProof Demo · Registered product";
const NOT_CHECKED = "MedProof Demo · Registered, batches not checked";
const RECALLED = "MedProof Demo · Batch LOT-RECALLED recalled";
let here;

before(
  async () => {
    here = await town(["honest", "honest"]);
  },
  { timeout: 60_000 },
);
after(() => here?.close());

/** Opens a listing. `lists` has each node's list of lots, or its raw body; the lying node itself has no such route. */
async function listing(lists, { language = "en", prepare = async () => {} } = {}) {
  const change = (html) => html.replace(/(code|product)="[^"]*"/g, "").replace(/seller="[^"]*"/, 'look="seal"');
  const page = await shop(here, language, { change, context: { bypassCSP: true } });
  for (const [index, list] of lists.entries()) {
    const body = typeof list === "string" ? list : JSON.stringify({ lots: list });
    await page.route(`${here.nodes[index].url}/v1/recalled-lots?*`, (route) =>
      route.fulfill({ body, headers: { "access-control-allow-origin": "*" } }),
    );
  }
  await prepare(page);
  await page.locator("medproof-verify").evaluate((widget) => widget.setAttribute("product", "9504000000011"));
  const card = page.locator("medproof-verify .card");
  await card.waitFor({ state: "attached", timeout: 20_000 });
  const seal = page.locator("medproof-verify [part=line]");
  return {
    page,
    seal,
    line: await seal.textContent(),
    card: await card.textContent(),
    severity: (await card.getAttribute("part")).split(" ")[1],
  };
}

test("a healthy product is calm and a recalled lot is a warning, in both languages", { timeout: 120_000 }, async () => {
  for (const [language, lots, expected, severity] of [
    ["en", [], CALM, "note"],
    ["zh", [], "MedProof 演示 · 品种已登记", "note"],
    ["en", ["LOT-RECALLED"], RECALLED, "warn"],
    ["zh", ["LOT-RECALLED"], "MedProof 演示 · 批号 LOT-RECALLED 已召回", "warn"],
  ]) {
    const shown = await listing([lots, lots], { language });
    assert.deepEqual([shown.line, shown.severity], [expected, severity]);
    assert.match(shown.card, /A server could leave one out|批次可能不全/);
    assert.doesNotMatch(shown.card, /No recall/);
    await shown.seal.click();
    assert.deepEqual([await faults(shown.page), foreign(shown.page, here)], [[], []]);
    await picture(shown.page, `shop-listing-${language}-${severity}`);
  }
});

test("one node cannot hide a recalled lot, or crowd it out", { timeout: 60_000 }, async () => {
  const invented = Array.from({ length: 500 }, (_, index) => `X${index}`);
  for (const other of [[], invented, "<html>"]) assert.equal((await listing([other, ["LOT-RECALLED"]])).line, RECALLED);
});

test("a listed lot that is in order, expired, absent or malformed is not shown", { timeout: 60_000 }, async () => {
  const { line, card } = await listing([
    ["LOT-7A", "LOT-EXPIRED", "INVENTED", "lot-recalled", "<img src=x>", "..", 7, null],
    [],
  ]);
  assert.equal(line, CALM);
  assert.doesNotMatch(card, /LOT-|INVENTED|img/i);
});

test(
  "a lot whose proof is missing or changed is not shown, and the seal says that batches were not checked",
  { timeout: 60_000 },
  async () => {
    const changeOneBit = async (route) => {
      const response = await route.fetch();
      const body = await response.body();
      body[body.length - 40] ^= 1;
      await route.fulfill({ response, body });
    };
    for (const handle of [(route) => route.abort(), changeOneBit]) {
      const { line, card } = await listing([["LOT-RECALLED"], []], {
        prepare: (page) => page.route("**/v1/proofs", handle),
      });
      assert.equal(line, NOT_CHECKED);
      assert.doesNotMatch(card, /LOT-RECALLED/);
    }
  },
);

test(
  "with older nodes, or unusable lists, the seal says that batches were not checked",
  { timeout: 60_000 },
  async () => {
    for (const lists of [[], ["null", `{"lots":[]${" ".repeat(100_000)}}`]]) {
      const { line, severity } = await listing(lists);
      assert.deepEqual([line, severity], [NOT_CHECKED, "note"]);
    }
  },
);

/** Runs the widget's `renewAnchor` against the lying node with these behaviours. */
async function renew(page, behaviours, anchor = here.liar.anchor) {
  const nodes = behaviours.map((behaviour) => here.liar.nodes[behaviour]);
  const run = async ([script, ...args]) => (await import(script)).renewAnchor(...args);
  return page.evaluate(run, ["/medproof/v1/medproof-verify.js", anchor, nodes]);
}

test("an anchor is renewed only from a verified, fresh header", { timeout: 120_000 }, async () => {
  const page = await shop(here, "en", { context: { bypassCSP: true } });
  for (const behaviour of ["other-chain", "weak-quorum", "old", "garbage", "error", "false-alarm"]) {
    assert.deepEqual(await renew(page, [behaviour]), { result: "not-proved" }, behaviour);
    assert.equal((await renew(page, [behaviour, "honest"])).result, "renewed", behaviour);
  }
  assert.deepEqual(await renew(page, ["fork", "honest"]), { result: "fork" });

  const { anchor } = await renew(page, ["honest"]);
  assert.notEqual(anchor, here.liar.anchor);
  await page.locator("medproof-verify").evaluate(
    (widget, attributes) => {
      for (const [name, value] of Object.entries(attributes)) widget.setAttribute(name, value);
    },
    { anchor: `data:;base64,${anchor}`, code: here.liar.outcomes.recalled.scan },
  );
  await page.locator("medproof-verify .card[part~=bad]").waitFor({ timeout: 20_000 });

  await page.clock.setFixedTime(Date.now() + 3 * 366 * 86_400_000);
  assert.deepEqual(await renew(page, ["honest"]), { result: "expired" });
});
