// A shop's page from the guide: what it asks, what it shows, and what it does when a file was changed.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { HOSTILE } from "../packaging/npm/hostile.js";
import { faults } from "./axe.js";
import { assertAbsent, expect } from "./expect.js";
import { picture as pictureOf } from "./person.js";
import { answerTo, foreign, sellerLine, shop, title, town } from "./shop.js";

const TITLE = "Registered. No recall.";
const picture = (page, name) => pictureOf(page, `shop-${name}`);
let here;

before(async () => {
  here = await town();
}, { timeout: 60_000 });
after(() => here?.close());

/** Changes one bit in the middle of each file whose path ends so. */
const spoiled = (ending) => (bytes, path) => {
  if (!path.endsWith(ending)) return bytes;
  const changed = Buffer.from(bytes);
  changed[changed.length >> 1] ^= 1;
  return changed;
};

test("the guide's example works on a shop's origin under the guide's policy, and asks nobody else", { timeout: 60_000 }, async () => {
  for (const [language, expected] of [["en", TITLE], ["zh", null]]) {
    const page = await shop(here, language);
    const found = await title(page);
    if (expected) assert.equal(found, expected);
    else assert.match(found, /[\u4e00-\u9fff]/);
    assert.deepEqual(page.refused, []);
    assert.deepEqual(foreign(page, here), []);
    for (const { url } of here.nodes) assert.ok(page.requests.some((asked) => asked.startsWith(`${url}/v1/updates`)), url);
    await picture(page, language);
    for (const summary of await page.locator("medproof-verify summary").all()) await summary.click();
    await picture(page, `${language}-open`);
  }
});

test("each check has its outcome, the record its time and age", { timeout: 60_000 }, async () => {
  const page = await shop(here, "en");
  await title(page);
  const rows = await page.locator("medproof-verify [part=checked] dl > div").allTextContents();
  assert.ok(rows.length >= 8, rows.join(" | "));
  await expect(page.locator("medproof-verify dd[part=outcome] svg")).toHaveCount(rows.length);
  await expect.poll(() => page.locator("medproof-verify .as-of").textContent()).toMatch(/It was \d+ (second|minute)s? old/);
  await expect(page.locator("medproof-verify [part=seal] a")).toHaveAttribute("href", new RegExp(`^http://127\\.0\\.0\\.1:\\d+/01/\\d{14}`));
});

test("a seller is proved by its domain, in the page's language, and the page says that it is on another host", { timeout: 60_000 }, async () => {
  for (const [language, proved, elsewhere] of [
    ["en", /Proved: Example Pharmacy \(.*\), admitted to the register, lists shop\.example as its domain\. As of /, "This page is 127.0.0.1, not shop.example."],
    ["zh", /已证明：示例药房（.*）为登记系统准入成员，其登记的域名包括 shop\.example。截至/, "本页面是 127.0.0.1，不是 shop.example。"],
  ]) {
    const page = await shop(here, language);
    const line = await sellerLine(page);
    assert.match(line, proved);
    assert.ok(line.includes(elsewhere), line);
    await expect(page.locator("medproof-verify [part=seller] svg"), "a shape beside the words").toHaveCount(1);
    await expect(page.locator("medproof-verify [part=seller] dd"), "another host gets no tick").toHaveAttribute("style", /--warn/);
    assert.ok(page.requests.some((asked) => asked.includes("/v1/bundles?seller=shop.example&")));
    assert.deepEqual([page.refused, foreign(page, here)], [[], []]);
    await picture(page, `seller-${language}`);
  }
});

test("a shop on its own host has a tick at its name, and nothing said of another host", { timeout: 60_000 }, async () => {
  const page = await shop(here, "en", { host: "shop.localhost", change: (html) => html.replace(/seller="[^"]*"/, 'seller="shop.localhost"') });
  await expect.poll(() => sellerLine(page)).toMatch(/Proved: Example Pharmacy \(.*\), admitted to the register, lists shop\.localhost as its domain\. As of [^.]*\.$/);
  await expect(page.locator("medproof-verify [part=seller] dd")).toHaveAttribute("style", /--ok/);
  assert.deepEqual([page.refused, foreign(page, here)], [[], []]);
});

test("a seller that is not proved is told with the reason, and never by another's name", { timeout: 60_000 }, async () => {
  const lying = await town(["impostor", "renamed"]);
  try {
    for (const [where, seller, expected] of [
      [here, "closed.example", "Not proved. The seller is suspended in the register."],
      [here, "nobody.example", "Not proved. No server named a member with this domain."],
      [here, "not a domain", "Not proved. The seller's address is not written as a domain."],
      [here, "<img src=x onerror=alert(1)>", "Not proved. The seller's address is not written as a domain."],
      [lying, "rogue.example", /^SellerNot proved\. (The proof is about another seller|The name does not belong to the record)\./],
    ]) {
      const page = await shop(where, "en", { change: (html) => html.replace(/seller="[^"]*"/, `seller="${seller.replaceAll("<", "&lt;")}"`) });
      const line = await sellerLine(page);
      if (expected instanceof RegExp) assert.match(line, expected);
      else assert.ok(line.includes(expected), line);
      assert.ok(!/Pharmacy|Hospital|Proved:/.test(line), line);
      await assertAbsent(page.locator("medproof-verify img"));
    }
  } finally {
    await lying.close();
  }
});

test("a closed seal warns of a suspended seller", { timeout: 60_000 }, async () => {
  const page = await shop(here, "en", { change: (html) => html.replace(/seller="[^"]*"/, 'seller="closed.example" look="seal"') });
  await expect(page.locator("medproof-verify [part=line]")).toHaveText(/The seller is suspended in the register · /);
});

test("one wasm file checks the pack and the seller, and without a seller no node is asked about one", { timeout: 60_000 }, async () => {
  const without = await shop(here, "en", { change: (html) => html.replace(/seller="[^"]*"/, "") });
  await title(without);
  await assertAbsent(without.locator("medproof-verify [part=seller]"));
  await expect(without.locator("medproof-verify [part=medicine]:not(:empty)")).toHaveText(/^Amoxicillin \d/, { useInnerText: true });
  assert.deepEqual(without.requests.filter((url) => url.includes("seller=")), []);
  const page = await shop(here, "en");
  await expect.poll(() => sellerLine(page)).toMatch(/Example Pharmacy/);
  assert.deepEqual(page.requests.filter((url) => url.endsWith(".wasm")).map((url) => url.split("/").at(-1)), ["medproof_wasm_bg.wasm"]);
});

test("the proof is saved as the very bytes that were checked", { timeout: 60_000 }, async () => {
  const page = await shop(here, "en");
  await title(page);
  await page.locator("medproof-verify details[part=how] summary").click();
  const [download] = await Promise.all([page.waitForEvent("download"), page.locator("medproof-verify [part=save]").click()]);
  assert.match(download.suggestedFilename(), /^pack\.mp(roof|bucket)$/);
  const chunks = await (await download.createReadStream()).toArray();
  assert.equal(Buffer.concat(chunks).subarray(0, 4).toString(), "MPRF");
});

test("a product code alone is answered about the product", { timeout: 60_000 }, async () => {
  const gtin = /01(\d{14})/.exec(here.liar.outcomes.ok.scan)[1];
  const page = await shop(here, "en", { change: (html) => html.replace(/code="[^"]*"/, `code="(01)${gtin}"`) });
  assert.equal(await title(page), "Batch LOT-RECALLED recalled");
  await expect.poll(() => page.locator("medproof-verify [part=checked] dl").textContent()).toMatch(/A product/);
  await picture(page, "product");
});

test("a code of another product than the page sells gets no tick, and the card says so first", { timeout: 60_000 }, async () => {
  const page = await shop(here, "en", { change: (html) => html.replace(/seller="[^"]*"/, "") });
  await title(page);
  const code = here.liar.outcomes.ok_buyer.scan;
  const ticks = page.locator('medproof-verify [style*="--ok"]');
  for (const product of ["09504000000011", "9504000000011", "950-4000 000011", "(01)09504000000011"]) {
    assert.deepEqual(await answerTo(page, { code, product }), ["ok", TITLE], product);
  }
  await expect.poll(() => ticks.count()).toBeGreaterThan(1);
  const other = "This is another product's code";
  assert.deepEqual(await answerTo(page, { product: "950 400 000 0028" }), ["bad", other]);
  await expect.poll(() => page.locator("medproof-verify .verdict").textContent()).toMatch(/sells the product 09504000000028\. The code belongs to 09504000000011\./);
  await assertAbsent(ticks);
  await picture(page, "other-product");
  // A recall is not hidden behind it.
  assert.deepEqual(await answerTo(page, { code: here.liar.outcomes.recalled.scan }), ["bad", other]);
  await expect.poll(() => page.locator("medproof-verify .verdict").textContent()).toMatch(/Recalled\. Do not buy this pack/);
  // A Chinese trace code names its product by other digits.
  assert.deepEqual(await answerTo(page, { code, product: "81234567890123456789" }), ["cannot-tell", "This may be another product"]);
  await assertAbsent(ticks);
  const trace = { code: "81234560000000000001", product: "81234567890123456789" };
  assert.deepEqual(await answerTo(page, trace), ["unknown", "This medicine is not in this register"]);
  assert.deepEqual(await answerTo(page, { ...trace, code: "81999990000000000001" }), ["bad", other]);
  const unusable = ["cannot-tell", "The check cannot start"];
  for (const product of ["", "9504000000012", "amoxicillin", "<b>1</b>"]) assert.deepEqual(await answerTo(page, { product }), unusable, product);
  // Without a pack's code the page asks about its product.
  assert.deepEqual(await answerTo(page, { code: "", product: "9504000000011" }), ["warn", "Batch LOT-RECALLED recalled"]);
  assert.deepEqual(await answerTo(page, { product: "81234567890123456789" }), unusable);
});

test("the seal is one line, which a key or a press opens, and it says when no node answers", { timeout: 120_000 }, async () => {
  for (const [language, said, silent] of [["en", "MedProof Demo · No recall or block", "No server answered"], ["zh", "MedProof 演示 · 无召回或停用记录", "没有服务器应答"]]) {
    const page = await shop(here, language, { change: (html) => html.replace(/seller="[^"]*"/, 'look="seal"'), context: { bypassCSP: true } });
    const [line, card] = [page.locator("medproof-verify summary").first(), page.locator("medproof-verify .card")];
    await card.waitFor({ state: "attached", timeout: 20_000 });
    await expect.poll(() => line.textContent()).toBe(said);
    await expect.poll(() => line.evaluate((line) => line.getBoundingClientRect().height)).toBe(50);
    assert.equal(await card.isVisible(), false);
    await picture(page, `seal-${language}`);
    await line.press("Enter");
    await expect(card).toBeVisible();
    await picture(page, `seal-${language}-open`);
    assert.deepEqual(await faults(page), []);
    // A new answer leaves it open, and the focus where it is.
    for (const { url } of here.nodes) await page.route(`${url}/**`, (route) => route.abort());
    assert.deepEqual(await answerTo(page, { code: `${here.liar.outcomes.ok_buyer.scan}X` }), ["cannot-tell", silent]);
    assert.deepEqual([await line.textContent(), await card.isVisible()], [`MedProof ${silent}`, true]);
    assert.equal(await page.evaluate(() => document.activeElement.tagName), "MEDPROOF-VERIFY");
    await line.click();
    assert.equal(await card.isVisible(), false);
    await picture(page, `seal-${language}-silent`);
    await page.setViewportSize({ width: 320, height: 640 });
    await page.evaluate(() => (document.documentElement.style.fontSize = "200%"));
    await line.click();
    assert.ok((await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)) <= 0);
    await picture(page, `seal-${language}-large`);
  }
});

test("without a trust file there is no answer, and nobody is asked for one", { timeout: 60_000 }, async () => {
  const page = await shop(here, "en", { change: (html) => html.replace(/anchor="[^"]*"/, "") });
  assert.equal(await title(page), "Could not be checked: no trust file");
  assert.deepEqual(page.requests.filter((url) => url.includes("/v1/anchor")), []);
});

test("an address that is none is told apart from a file that was changed", { timeout: 60_000 }, async () => {
  const page = await shop(here, "en", { change: (html) => html.replace(/nodes="[^"]*"/, 'nodes="javascript:alert(1)"') });
  await expect(page.locator("medproof-verify .cause")).toHaveText(/^This page is not set up correctly\./, { useInnerText: true });
  assert.equal(await title(page), "The check cannot start");
});

test("an invalid purpose is not taken for another", { timeout: 60_000 }, async () => {
  const under = async (purpose) => title(await shop(here, "en", { change: (html) => html.replace(/purpose="[^"]*"/, `purpose="${purpose}"`) }));
  assert.equal(await under("customer"), "The check cannot start");
  assert.equal(await under(""), "The check cannot start");
  assert.equal(await under(" Buyer"), await under("buyer"));
  assert.notEqual(await under("holder"), await under("buyer"));
});

test("the language is that of the text around the element, through shadow roots", { timeout: 60_000 }, async () => {
  const page = await shop(here, "en");
  await title(page);
  await page.evaluate(() => {
    const around = document.createElement("div");
    around.lang = "zh-Hans";
    document.querySelector("main").append(around);
    const [outer, inner] = [document.createElement("div"), document.createElement("div")];
    around.append(outer);
    outer.attachShadow({ mode: "open" }).append(inner);
    inner.attachShadow({ mode: "open" }).append(document.querySelector("medproof-verify"));
  });
  await page.locator("medproof-verify [part=title]", { hasText: /[\u4e00-\u9fff]/ }).waitFor({ timeout: 20_000 });
});

test("one byte changed in the wasm or in the sentences: the widget says that it cannot start", { timeout: 60_000 }, async () => {
  for (const file of ["medproof_wasm_bg.wasm", "en.json"]) {
    const page = await shop(here, "en", { spoil: spoiled(file) });
    assert.equal(await title(page), "The check cannot start", file);
    assert.deepEqual(foreign(page, here), []);
    await picture(page, `changed-${file}`);
  }
});

test("one byte changed in the script, or no script: the text inside the element stays", { timeout: 60_000 }, async () => {
  const absent = (bytes, path) => {
    if (path.endsWith("medproof-verify.js")) throw new Error("absent");
    return bytes;
  };
  for (const spoil of [spoiled("medproof-verify.js"), absent]) {
    const page = await shop(here, "en", { spoil });
    // A module script has run or failed before the load event.
    await page.waitForLoadState("load");
    assert.match(await page.locator("medproof-verify").innerText(), /The check has not started/);
    assert.equal(await page.evaluate(() => customElements.get("medproof-verify") === undefined), true);
    await picture(page, "script-changed");
  }
});

test("200 hostile codes: nobody but the two nodes is asked, and no markup appears", { timeout: 180_000 }, async () => {
  const page = await shop(here, "en");
  await title(page);
  let alerts = 0;
  page.on("dialog", (dialog) => {
    alerts += 1;
    return dialog.dismiss();
  });
  for (const code of HOSTILE) {
    const { overall, text } = await page.evaluate((code) => new Promise((resolve) => {
      const element = document.querySelector("medproof-verify");
      const read = (card) => ({ overall: card.getAttribute("part"), text: card.textContent });
      element.addEventListener("medproof-answer", () => resolve(read(element.shadowRoot.querySelector(".card"))), { once: true });
      element.setAttribute("code", code);
      element.toggleAttribute("again");
    }), code);
    assert.notEqual(overall, "card ok", code);
    assert.doesNotMatch(text, /[\p{Cc}\p{Bidi_Control}]/u, code);
  }
  await assertAbsent(page.locator("medproof-verify img, medproof-verify script, medproof-verify iframe"));
  assert.deepEqual(foreign(page, here), []);
  const paths = page.requests.filter((url) => here.nodes.some((node) => url.startsWith(node.url))).map((url) => new URL(url).pathname);
  for (const path of paths) assert.match(path, /^\/v1\/(updates|proofs|bundles|notices|buckets\/\d+\/[0-9a-f]+)$/);
  for (const url of page.requests.filter((url) => url.includes("/v1/bundles"))) {
    // About the seller, and about products by their codes alone.
    assert.match(url, /\?(seller=shop\.example|code=(%5Dd201\d{14}|[^&]*%2F01%2F\d{14}(%(23|3F)[^&]*)?))&have=\d+$/);
  }
  for (const url of page.requests.filter((url) => url.includes("/v1/proofs?product="))) assert.match(url, /\?product=1%3A\d{14}&/);
  assert.deepEqual([alerts, page.url()], [0, `${page.origin}/`]);
});

test("axe finds nothing on the card, right to left as well, and nothing is too wide", { timeout: 120_000 }, async () => {
  for (const look of [{}, { colorScheme: "dark" }, { forcedColors: "active" }]) {
    for (const direction of ["ltr", "rtl"]) {
      const change = (html) => `<div dir="${direction}">${html}</div>`;
      const page = await shop(here, "en", { change, context: { ...look, bypassCSP: true, viewport: { width: 320, height: 640 } } });
      await title(page);
      for (const summary of await page.locator("medproof-verify summary").all()) await summary.click();
      await picture(page, `${direction}-${look.colorScheme ?? look.forcedColors ?? "light"}`);
      assert.ok((await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)) <= 0, direction);
      assert.deepEqual(await faults(page), [], `${direction} ${JSON.stringify(look)}`);
    }
  }
});
