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

/** Lets the lying node with this behaviour answer a request for a product's recalled lots. */
const answerAs = (behaviour) => async (route) => {
  const url = `${here.liar.nodes[behaviour]}v1/proofs${new URL(route.request().url()).search}`;
  await route.fulfill({ response: await route.fetch({ url }) });
};

const honest = answerAs("honest");

/** Answers with a valid proof of `code` alone, which leaves the recalled lot out. */
const proveOnly = (code) => async (route) => {
  const url = `${here.liar.nodes.honest}v1/proofs?code=${encodeURIComponent(code)}&have=0`;
  await route.fulfill({ response: await route.fetch({ url }) });
};

const noLots = proveOnly("]d20109504000000011");
const respond = (status, body) => (route) =>
  route.fulfill({ status, body, headers: { "access-control-allow-origin": "*" } });

/** Opens a listing. `handlers` answer each node's request for the recalled lots. */
async function listing(handlers, { language = "en" } = {}) {
  const change = (html) => html.replace(/(code|product)="[^"]*"/g, "").replace(/seller="[^"]*"/, 'look="seal"');
  const page = await shop(here, language, { change, context: { bypassCSP: true } });
  for (const [index, handle] of handlers.entries())
    await page.route(`${here.nodes[index].url}/v1/proofs?product=*`, handle);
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
    ["en", noLots, CALM, "note"],
    ["zh", noLots, "MedProof 演示 · 品种已登记", "note"],
    ["en", honest, RECALLED, "warn"],
    ["zh", honest, "MedProof 演示 · 批号 LOT-RECALLED 已召回", "warn"],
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

test("one node cannot hide a recalled lot", { timeout: 60_000 }, async () => {
  for (const other of [noLots, answerAs("old"), respond(200, "<html>")])
    assert.equal((await listing([other, honest])).line, RECALLED);
});

test("a proved lot that is in order, expired or absent is not shown", { timeout: 60_000 }, async () => {
  for (const lot of ["LOT-7A", "LOT-EXPIRED", "INVENTED"]) {
    const { line, card } = await listing([proveOnly(`]d2010950400000001110${lot}`), noLots]);
    assert.equal(line, CALM);
    assert.doesNotMatch(card, /LOT-|INVENTED/);
  }
});

test(
  "without a valid proof, as from an older node, the seal says that batches were not checked",
  { timeout: 60_000 },
  async () => {
    for (const handle of [(route) => route.abort(), answerAs("tampered"), respond(400, "{}"), respond(200, "null")]) {
      const { line, card, severity } = await listing([handle, handle]);
      assert.deepEqual([line, severity], [NOT_CHECKED, "cannot-tell"]);
      assert.doesNotMatch(card, /LOT-RECALLED/);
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
