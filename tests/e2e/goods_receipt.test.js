// Goods in on the hospital console, with a real node and a wholesaler who sends too little, too much, and the wrong thing.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { arriveForAxe, inspect, LANGUAGES } from "./inspect.js";
import { picture, screen } from "./person.js";
import { arrive, asked, press, scan, scanPack, told } from "./staff.js";
import { packed, send, supplierOf, supplies } from "./supplier.js";

let node;
let browser;
let supplier;
let packs;

withDemo(async (here) => {
  ({ node, browser } = here);
  supplier = supplierOf(node);
  packs = await supplies(node, supplier, 40);
});

/** Scans codes at goods in, one after the other, and compares them with what was sent; the heading. */
async function compare(page, codes) {
  await screen(page, "goods-in");
  for (const [at, code] of codes.entries()) {
    await scan(page, code);
    await page.getByText(`Scanned: ${at + 1}`).waitFor();
  }
  await page.locator("#next").click();
  await screen(page, "delivery");
  return page.locator("h1").innerText();
}

test("a case and a loose pack that came by two despatches are received and put away", { timeout: 60_000 }, async () => {
  const [loose, ...inside] = packs.splice(0, 4);
  const label = await packed(node, supplier, inside);
  const advices = [await send(node, supplier, [label]), await send(node, supplier, [loose])];
  const page = await arrive(browser, node, "goods-in");
  await press(page, "#way-goods-in", "goods-in");
  assert.equal(await page.locator("#next").isVisible(), false, "nothing was scanned yet");
  // A pack in a case that was scanned counts once.
  assert.equal(await compare(page, [loose, inside[0], label]), "Everything that was sent is here");
  await press(page, "#receive", "delivered");
  assert.equal(await page.locator("h1").innerText(), "The delivery was received");
  assert.equal(await page.locator("#tell, #quarantine").count(), 0);
  await page.locator("#put-away").click();
  await page.getByText("The rest was put away.").waitFor();
  await press(page, "#finish", "start");
  assert.equal(await page.locator("#open-delivery").count(), 0);
  const { steps } = await asked(node, "/v1/orders", undefined, supplier);
  assert.deepEqual(steps.filter(({ follows }) => advices.includes(follows)).map(({ step }) => step), ["delivery", "delivery"]);
  const { verdicts } = await asked(node, "/v1/packs/verify?purpose=receiver", [label, loose]);
  assert.deepEqual(verdicts.map(({ axes }) => axes.states.effective), ["active", "active"]);
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

test("what is missing, over or printed wrongly is set aside, and the sender is told", { timeout: 60_000 }, async () => {
  const [wrong, foreign, ...sent] = packs.splice(0, 6);
  const label = await packed(node, supplier, sent);
  await send(node, supplier, [label, wrong]);
  const page = await arrive(browser, node, "goods-in", { size: "desktop" });
  await press(page, "#way-goods-in", "goods-in");
  // The case stays behind, a pack has another batch on it, and one was never sent.
  assert.equal(await compare(page, [wrong.replace("SEA8", "SEA9"), foreign]), "This is not what was sent");
  const said = await told(page);
  for (const expected of [/Packs sent\s+5/, /Packs here\s+1/, /Packs missing: 4/, /Ibuprofen 200 mg\s+Batch number\s+SEA8/, /Printed on the pack\s+SEA9/, /Not in this delivery: 1/]) assert.match(said, expected);
  await picture(page, "goods-en-delivery-differs");
  await press(page, "#receive", "delivered");
  assert.equal(await page.locator("h1").innerText(), "Some of it could not be received");
  assert.match(await page.locator(".packs").innerText(), new RegExp(`${serialOf(foreign)}[^]+Nobody has recorded sending it`));
  await picture(page, "goods-en-delivered");
  await press(page, "#finish", "ask");
  assert.match(await told(page), /with steps left to do/);
  await press(page, "#no", "delivered");
  await page.locator("#quarantine").click();
  await page.getByText("The packs with a different print are in quarantine.").waitFor();
  await press(page, "#tell", "ask");
  await picture(page, "goods-en-tell");
  await press(page, "#yes", "delivered");
  await page.getByText("The sender was told that something differs.").waitFor();
  const { steps: [report] } = await asked(node, "/v1/orders", undefined, supplier);
  const { missing, over, misaligned } = report.documents[0].document;
  assert.deepEqual([report.step, missing.length, over.length, misaligned[0].serial], ["discrepancy", 4, 1, serialOf(wrong)]);
  const { verdicts: [verdict] } = await asked(node, "/v1/packs/verify", [wrong]);
  assert.equal(verdict.axes.states.pack, 8, "in quarantine");
  await page.context().close();
});

const serialOf = (code) => /21(\w+)\u001d/.exec(code)[1];

test("a lost connection loses no scan, and nothing is done twice", { timeout: 60_000 }, async () => {
  const sent = packs.splice(0, 2);
  await send(node, supplier, sent);
  const page = await arrive(browser, node, "goods-in");
  // Whoever scans a pack first finds out that more came with it.
  await scanPack(page, sent[0]);
  await press(page, "#count", "goods-in");
  await page.context().setOffline(true);
  await scan(page, sent[1]);
  await page.getByText("Scanned: 2").waitFor();
  await page.locator("#next").click();
  await page.locator("#problem h2", { hasText: "The node did not answer" }).waitFor();
  await page.context().setOffline(false);
  await press(page, "#next", "delivery");
  await picture(page, "goods-en-delivery-as-sent");
  const calls = [];
  await page.context().route(/packs\/receive|v1\/orders$/, async (route) => {
    const request = route.request();
    if (request.method() === "GET") return route.continue();
    calls.push(`${new URL(request.url()).pathname} ${request.headers()["idempotency-key"]}`);
    // The node does it, and its first answer to each is lost: one on the way, the other after it began.
    const answer = await route.fetch();
    const isLost = request.url().endsWith("/v1/orders") && calls.filter((call) => call === calls.at(-1)).length === 1;
    return isLost ? route.abort() : route.fulfill({ response: answer });
  });
  await page.evaluate(() => {
    const { fetch } = window;
    window.fetch = async (...asked) => {
      const answer = await fetch(...asked);
      if (!String(asked[0]).includes("packs/receive")) return answer;
      window.fetch = fetch;
      return new Response(new ReadableStream({ pull: (body) => body.error(new TypeError("broken off")) }), { status: answer.status });
    };
  });
  for (const _ of [1, 2]) {
    await page.locator("#receive").click();
    await page.locator("#problem h2").waitFor();
  }
  // Another task comes between.
  await press(page, "button.home", "start");
  await press(page, "#open-delivery", "goods-in");
  await press(page, "#receive", "delivered");
  assert.equal(await page.locator("h1").innerText(), "The delivery was received");
  assert.deepEqual([calls.length, new Set(calls).size], [4, 2], "each is asked for again under its own key");
  await page.context().close();
});

test("every screen of goods in for everybody", { timeout: 120_000 }, async () => {
  const deliveries = [];
  for (const language of LANGUAGES) {
    const [wrong, foreign, ...sent] = packs.splice(0, 5);
    const label = await packed(node, supplier, sent);
    await send(node, supplier, [label, wrong]);
    deliveries.push({ language, codes: [wrong.replace("SEA8", "SEA9"), foreign] });
  }
  await Promise.all(deliveries.map(async ({ language: [language, locale], codes }) => {
    const page = await arriveForAxe(browser, node, "goods-in", { locale });
    const at = (name) => inspect(page, language, name);
    await press(page, "#way-goods-in", "goods-in");
    for (const code of codes) await scan(page, code);
    await page.locator(".scanned").nth(1).waitFor();
    await page.locator("main > details summary").click();
    await at("goods-in");
    await press(page, "#next", "delivery");
    await at("delivery");
    await press(page, "#receive", "delivered");
    await at("delivered");
    await press(page, "#tell", "ask");
    await at("tell");
    await page.context().close();
  }));
});
