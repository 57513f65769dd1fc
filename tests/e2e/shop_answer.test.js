// The widget gives the patient page's answer: it names the cause, and is green only when no deciding question is open.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { serve } from "../packaging/npm/browser.js";
import { faults } from "./axe.js";
import { withDemo } from "./demo.js";
import { assertAbsent, expect } from "./expect.js";
import { picture, says } from "./person.js";
import { answerTo } from "./shop.js";
import { newLot, newMedicine, recall } from "./staff.js";

const OPTIONS = { timeout: 120_000 };
const GOOD = ["ok", "Registered. No recall."];
const COPY = ["bad", "Possibly a copy. Do not take this pack."];
let node, browser, server;

withDemo(async (here) => {
  ({ node, browser } = here);
  const anchor = Buffer.from(await (await fetch(`${node.url}/v1/anchor`)).arrayBuffer()).toString("base64");
  writeFileSync(
    join(node.data, "../index.html"),
    `<!doctype html><html lang="en-GB"><meta charset="utf-8"><title>Shop</title>
    <script type="module" src="${node.url}/widget/v1/medproof-verify.js"></script>
    <main><h1>Shop</h1><medproof-verify anchor="data:;base64,${anchor}" nodes="${node.url}"></medproof-verify></main>`,
  );
  server = await serve({ "/": join(node.data, "..") }, undefined, { fallback: "index.html" });
});
after(() => server?.close());

async function openShop(context) {
  const visitor = await browser.newContext({ viewport: { width: 390, height: 844 }, bypassCSP: true });
  context.after(() => visitor.close());
  const page = await visitor.newPage();
  await page.goto(server.url);
  return page;
}

const scanOf = (name) => node.demo.outcomes[name].scan;

/** Presses a button of the card, and returns the tone and headline of the next answer. */
async function press(page, id) {
  await page.locator(id).waitFor();
  await page.evaluate(() => {
    window.answered = new Promise((resolve) =>
      document.addEventListener("medproof-answer", () => resolve(), { once: true }),
    );
  });
  await page.locator(id).click();
  await page.evaluate(() => window.answered);
  return [
    (await page.locator(".card").getAttribute("part")).split(" ")[1],
    await page.locator("[part=title]").textContent(),
  ];
}

/** The tone and the headlines without a purpose. Only the tone `note` comes with a question. */
const PANELS = {
  ok: ["note", "Registered. No recall.", "已登记，未发现召回"],
  recalled: ["bad", "Recalled. Do not take this pack.", "已召回，请勿使用"],
  expired: ["bad", "Expired. Do not take this pack.", "已过期，请勿使用"],
  dispensed: ["note", "Registered. No recall.", "已登记，未发现召回"],
  absent: ["bad", "Not registered. Do not take this pack.", "未登记，请勿使用"],
  unknown_product: ["unknown", says("overall.unknown.holder"), says("overall.unknown.holder", "zh-Hans")],
  in_transit: ["warn", "on its way", "运输在途"],
  quarantined: ["bad", "In quarantine. Do not take this pack.", "已隔离待处理，请勿使用"],
  pallet_1000: ["warn", says("identifier.unit-only"), says("identifier.unit-only", "zh-Hans")],
  discrepancy: ["bad", "Batch does not match. Do not take this pack.", "批号与登记不符，请勿使用"],
};

test(
  "each outcome has its cause, next step and medicine on the first screen, in both languages",
  OPTIONS,
  async (context) => {
    assert.deepEqual(Object.keys(PANELS).sort(), Object.keys(node.demo.outcomes).sort());
    const page = await openShop(context);
    for (const [column, lang] of ["en-GB", "zh-Hans"].entries()) {
      for (const [name, [tone, ...headlines]] of Object.entries(PANELS)) {
        const [shownTone, headline] = await answerTo(page, { code: scanOf(name), lang });
        assert.deepEqual([shownTone, headline.includes(headlines[column])], [tone, true], `${name}: ${headline}`);
        assert.equal(await page.locator(".question").count(), Number(tone === "note"), name);
        await expect(page.locator(".verdict #proof-checked"), name).toHaveCount(1);
        await expect(page.locator(".next"), name).toHaveCount(1);
        await expect(page.locator(".medicine"), name).toHaveText(/pack of \d+|×\d+|\d{14}/, { useInnerText: true });
        const { y, height } = await page.locator(".medicine").boundingBox();
        assert.ok(y + height <= 844, `${name}: ${y + height} px`);
        if (name === "recalled")
          await expect
            .poll(() => page.locator(".verdict").innerText())
            .toContain(says("recall.reason.2", column ? lang : "en"));
        if (column === 0 && tone !== "bad") assert.deepEqual(await faults(page), [], name);
        await picture(page, `widget-${lang}-${name}`);
      }
    }
  },
);

test(
  "the purpose is asked only if the shop set none, and is not carried over to the next pack",
  OPTIONS,
  async (context) => {
    const page = await openShop(context);
    const sold = ["bad", "Already dispensed. Do not buy this pack."];
    await answerTo(page, { code: scanOf("ok") });
    assert.deepEqual(await press(page, "#purpose-buyer"), GOOD);
    assert.equal(await page.locator(".card:focus").count(), 1, "the focus stays in the card");
    await page.locator("[part=purpose] summary").click();
    assert.deepEqual(await press(page, "#purpose-holder"), ["warn", says("state.not-dispensed")]);
    assert.equal((await answerTo(page, { code: scanOf("dispensed") }))[0], "note");
    assert.deepEqual(await press(page, "#purpose-buyer"), sold);
    assert.equal((await answerTo(page, { purpose: "holder" }))[0], "note", "the shop's purpose wins");
    assert.deepEqual(await answerTo(page, { purpose: "buyer" }), sold);
    await assertAbsent(page.locator("#purpose, [part=purpose]"));
  },
);

test("a dispensed pack is neutral until Yes, and a No stays until it is taken back", OPTIONS, async (context) => {
  const page = await openShop(context);
  const attributes = { code: scanOf("dispensed"), purpose: "holder", look: "seal" };
  assert.equal((await answerTo(page, attributes))[0], "note");
  await expect.poll(() => page.locator("[part=line]").textContent()).toMatch(/Did you get this around/);
  await page.locator("[part=line]").click();
  await picture(page, "widget-day-open");
  assert.deepEqual(await press(page, "#got-it-yes"), GOOD);
  await picture(page, "widget-day-yes");
  assert.deepEqual(await press(page, "#got-it-no"), COPY);
  await expect.poll(() => page.locator("[part=line]").textContent()).toMatch(/Possibly a copy/);
  assert.deepEqual(await faults(page), []);
  await picture(page, "widget-day-no");

  await page.reload();
  assert.deepEqual(
    await answerTo(page, { code: scanOf("ok"), purpose: "buyer" }),
    GOOD,
    "another pack is not affected",
  );
  assert.deepEqual(await answerTo(page, { ...attributes, look: "" }), COPY);
  await page.route(`${node.url}/v1/**`, (route) => route.abort());
  assert.deepEqual(await answerTo(page, { purpose: "holder" }), COPY, "also when no node answers");
  await page.unrouteAll();
  await answerTo(page, { purpose: "holder" });
  assert.deepEqual(await press(page, "#got-it-undo"), GOOD);
  await page.reload();
  assert.equal((await answerTo(page, attributes))[0], "note", "a Yes is not stored");
});

test("a code that may be another product's offers no way to green", OPTIONS, async (context) => {
  const page = await openShop(context);
  const attributes = { code: scanOf("dispensed"), product: "81234567890123456789" };
  for (const more of [{}, { purpose: "holder" }]) {
    assert.deepEqual(await answerTo(page, { ...attributes, ...more }), ["cannot-tell", "This may be another product"]);
    await assertAbsent(page.locator("[part=question]"));
  }
});

test("a card that was left open checks again before it turns green", OPTIONS, async (context) => {
  const page = await openShop(context);
  await answerTo(page, { code: scanOf("dispensed"), purpose: "holder" });
  await page.clock.setFixedTime(Date.now() + 150_000);
  const request = page.waitForRequest(`${node.url}/v1/buckets/**`);
  await page.route(`${node.url}/v1/buckets/**`, async (route) => {
    await assertAbsent(page.locator(".verdict.ok"));
    await route.continue();
  });
  assert.deepEqual(await press(page, "#got-it-yes"), GOOD);
  await request;
});

test("each line of a recall ends with one full stop", OPTIONS, async (context) => {
  const page = await openShop(context);
  const shown = (lines) =>
    lines.map((line) => line.textContent + getComputedStyle(line, "::after").content.replace(/none|"/g, ""));
  for (const [lang, ending] of [
    ["en", /^([^.]+\.\n?){3}$/],
    ["zh-Hans", /^([^。]+。\n?){3}$/],
  ]) {
    await answerTo(page, { code: scanOf("recalled"), lang });
    assert.match((await page.locator(".cause").evaluateAll(shown)).join("\n"), ending);
  }
});

test("the console names an invalid attribute and the cause, and the card does not", OPTIONS, async (context) => {
  const page = await openShop(context);
  const logged = (pattern) => page.waitForEvent("console", (message) => pattern.test(message.text()));
  await Promise.all([logged(/Set the attribute "product" or "code"/), page.reload()]);
  const valid = { product: "9504000000042", purpose: "buyer", nodes: node.url };
  for (const [attributes, hint] of [
    [{ product: "9504000000043" }, /product="9504000000043" is invalid\. Its check digit/],
    [{ product: "amoxicillin" }, /product="amoxicillin" is invalid\. It needs the 8, 12/],
    [{ purpose: "customer" }, /purpose="customer" is invalid.*buyer/],
    [{ nodes: "node.example" }, /nodes="node\.example" is invalid.*https:/],
  ]) {
    const [, answer] = await Promise.all([logged(hint), answerTo(page, { ...valid, ...attributes })]);
    assert.deepEqual(answer, ["cannot-tell", "The check cannot start"]);
    assert.doesNotMatch(await page.locator(".card").textContent(), /purpose|nodes|product/);
  }
  const code = "81234560123456789012";
  const [, headline] = await answerTo(page, { ...valid, product: code, code });
  assert.notEqual(headline, "The check cannot start");
});

test(
  "a product's card gives the severity and reason of its one recalled batch once it is opened",
  OPTIONS,
  async (context) => {
    const page = await openShop(context);
    assert.equal(
      (await answerTo(page, { product: /01\)?(\d{14})/.exec(scanOf("recalled"))[1], look: "seal" }))[0],
      "warn",
    );
    await page.locator("[part=line]").click();
    await expect
      .poll(() => page.locator(".cause").allInnerTexts())
      .toStrictEqual([
        "Do not take or buy a pack with the batch number D0000.",
        `${says("recall.severity.1")}.`,
        `${says("recall.reason.2")}.`,
      ]);
    await picture(page, "widget-lot-order");
  },
);

test(
  "in a narrow column, a dispensed pack's seal warns and has room, and a Chinese headline keeps its words together",
  OPTIONS,
  async (context) => {
    const page = await openShop(context);
    await page.addStyleTag({ content: "medproof-verify { width: 300px }" });
    const line = page.locator("[part=line]");
    const color = () =>
      line
        .locator(".body")
        .first()
        .evaluate((sign) => getComputedStyle(sign).fill);
    await answerTo(page, { code: scanOf("ok"), look: "seal" });
    await expect.poll(color, "an open question is blue, like its card").toBe("rgb(36, 80, 127)");
    await answerTo(page, { code: scanOf("dispensed") });
    assert.deepEqual(
      [await color(), await line.textContent()],
      ["rgb(163, 18, 31)", "MedProof Demo · Already dispensed. Do not buy this pack."],
    );
    const [outer, inner] = [await line.boundingBox(), await line.locator("span").boundingBox()];
    assert.ok(outer.height - inner.height >= 12);
    await line.click();
    await picture(page, "widget-dispensed-seal");

    await answerTo(page, { purpose: "buyer", lang: "zh-Hans" });
    const lineCount = await page.locator("[part=title]").evaluate(({ firstChild: text }) => {
      const range = new Range();
      range.setStart(text, text.data.indexOf("请勿购买"));
      range.setEnd(text, text.length);
      return range.getClientRects().length;
    });
    assert.equal(lineCount, 1);
    await picture(page, "widget-narrow-zh");
  },
);

test("every released part can still be styled, and the journey shows a recall", OPTIONS, async (context) => {
  const page = await openShop(context);
  await answerTo(page, { code: scanOf("recalled"), purpose: "buyer", look: "seal", seller: "shop.example" });
  for (const part of ["line", "timeline", "history"]) await page.locator(`[part=${part}]`).click();
  await expect(page.locator("[part=picture] li.bad")).toHaveText(/recall/i, { useInnerText: true });
  for (const part of [
    "card",
    "line",
    "medicine",
    "title",
    "next",
    "shape",
    "checked",
    "outcome",
    "not-proved",
    "how",
    "timeline",
    "seller",
    "seal",
    "save",
    "picture",
  ]) {
    await page.addStyleTag({ content: `medproof-verify::part(${part}) { order: 7 }` });
    await expect
      .poll(
        () =>
          page
            .locator(`[part~=${part}]`)
            .first()
            .evaluate((found) => getComputedStyle(found).order),
        part,
      )
      .toBe("7");
  }
  await picture(page, "widget-journey");
});

/** Runs `trigger` in the page, and returns the detail of the next `medproof-answer` event. */
async function nextAnswer(page, trigger) {
  await page.evaluate(() => {
    window.answered = new Promise((resolve) =>
      document.addEventListener("medproof-answer", ({ detail }) => resolve(detail), { once: true }),
    );
  });
  await trigger();
  return page.evaluate(() => window.answered);
}

test("green expires and is checked again, and each event carries the answer", OPTIONS, async (context) => {
  const gtin = await newMedicine(node);
  const [code, neighbour] = await newLot(node, gtin, "LATER", 2);
  const page = await openShop(context);
  await page.clock.install();
  const first = await nextAnswer(page, () => answerTo(page, { code, purpose: "buyer", look: "seal" }));
  assert.deepEqual(
    [first.tone, first.medicine.name, first.item.batch, first.recall],
    ["ok", "Ibuprofen", "LATER", null],
  );

  await recall(node, gtin, "LATER");
  await page.context().setOffline(true);
  const expired = await nextAnswer(page, () => page.clock.fastForward("16:00"));
  assert.deepEqual([expired.tone, expired.headline], ["cannot-tell", "No recall when last checked"]);
  assert.match(await page.locator("[part=line]").textContent(), /No recall when last checked/);

  await page.clock.setSystemTime(Date.now());
  const recalled = await nextAnswer(page, () => page.context().setOffline(false));
  assert.deepEqual([recalled.tone, recalled.recall.batch], ["bad", "LATER"]);
  await page.context().setOffline(true);
  assert.deepEqual(await answerTo(page, { code: neighbour }), ["bad", "Recalled. Do not buy this pack."]);
  assert.equal(await nextAnswer(page, () => answerTo(page, { purpose: "customer" })), null);
});

test("an unknown medicine links to the official lookup, if that is an HTTPS address", OPTIONS, async (context) => {
  const page = await openShop(context);
  await answerTo(page, { code: scanOf("unknown_product"), "official-lookup": "https://lookup.example/" });
  await expect(page.locator("[part=official-lookup]")).toHaveAttribute("href", "https://lookup.example/");
  await answerTo(page, { "official-lookup": "javascript:void 0" });
  await assertAbsent(page.locator(".card a"));
});

test("24 seals share one header check and ask in parallel", OPTIONS, async (context) => {
  const products = await Promise.all(
    Array.from({ length: 24 }, (_, index) => newMedicine(node, { digits: `09504000054${10 + index}` })),
  );
  const page = await openShop(context);
  // No lookup is answered or times out before all 24 are under way, so seals that ask in turn would never finish.
  await page.evaluate(() => void (AbortSignal.timeout = () => new AbortController().signal));
  const paths = [];
  const held = [];
  const slices = new Set();
  page.on("request", (request) => request.url().includes("/v1/safety") && slices.add(request.url()));
  page.on("request", (request) => paths.push(new URL(request.url()).pathname));
  await page.route(`${node.url}/v1/bundles?*`, async (route) => {
    if (held.push(route) === products.length) await Promise.all(held.map((waiting) => waiting.continue()));
  });
  await page.locator("medproof-verify").evaluate((template, products) => {
    for (const product of products) {
      const seal = template.cloneNode();
      for (const [name, value] of Object.entries({ product, look: "seal", purpose: "buyer" }))
        seal.setAttribute(name, value);
      template.before(seal);
    }
  }, products);
  await page.locator("[part=line]", { hasText: "Registered product" }).nth(23).waitFor();
  const count = (start) => paths.filter((path) => path.startsWith(start)).length;
  context.diagnostic(`${count("/v1/")} API requests`);
  // Products in one slice of the safety list share its request.
  assert.deepEqual(
    [count("/v1/updates"), count("/v1/safety"), count("/v1/"), count("/widget/v1/en.json")],
    [1, slices.size, 25 + slices.size, 1],
  );
});

test("unknown=hide hides only a product that is proved to be unknown", OPTIONS, async (context) => {
  const page = await openShop(context);
  await answerTo(page, { code: scanOf("unknown_product"), unknown: "hide" });
  await expect(page.locator(".verdict.unknown")).toHaveCount(1);
  await expect(page.locator(".verdict")).toBeHidden();
  for (const code of [scanOf("recalled"), "hello"]) {
    await answerTo(page, { code });
    await expect(page.locator(".verdict")).toBeVisible();
  }
});

test("a browser without WebAssembly is told so", OPTIONS, async (context) => {
  const page = await openShop(context);
  await page.addInitScript(() => delete globalThis.WebAssembly);
  await page.reload();
  await answerTo(page, { code: scanOf("ok") });
  await expect(page.locator(".verdict")).toContainText("no WebAssembly");
});
