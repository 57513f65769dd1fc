// The leaflet reader on the patient page and on /my/, against a real node.

import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { assertAbsent, expect } from "./expect.js";
import { inspect } from "./inspect.js";
import { newProduct, openLeaflet, publish, showsText, textSource, upload } from "./leaflets.js";
import { linkOf, narrow } from "./narrow.js";
import { codeRead, picture, visit } from "./person.js";
import { asked, invited, newLot, newPatient, press, recall } from "./staff.js";

const OPTIONS = { timeout: 180_000 };
const SUITE = join(process.env.MEDPROOF_SUITES ?? "../../../shared/suites", "leaflets");
const MARKUP = '<img src=x onerror="alert(1)"><a href="/x">link</a>';
const section = (title, text) =>
  `<component><section><title>${title}</title><text>${text}</text></section></component>`;
const SOURCE = upload(
  "example.xml",
  `<document xmlns="urn:hl7-org:v3"><title>Example leaflet</title><component><structuredBody>
  ${section("Dose", '<paragraph>Do <content styleCode="bold">not</content> chew it below 10<sup>9</sup>/L.</paragraph>')}
  ${section("Effects", `<table><tbody><tr>${"<td>Thrombocytopenia</td>".repeat(8)}</tr></tbody></table>${"<paragraph>More text.</paragraph>".repeat(30)}`)}
  ${section("Storage", `<paragraph>DO NOT CHÉW.</paragraph><paragraph>${MARKUP.replaceAll("<", "&lt;")}</paragraph>${"<paragraph>Dry.</paragraph>".repeat(30)}`)}
  </structuredBody></component></document>`,
);
let node, browser, recalled, patient;

withDemo(async (here) => {
  ({ node, browser } = here);
  recalled = await newProduct(node);
  patient = await newPatient(node, "Example");
  await asked(node, "/v1/dispensings", { code: recalled.scan, patient }, node.demo.tokens.nurse);
  await publish(node, recalled.gtin, SOURCE, {
    photo: upload("pack.png", readFileSync("../../demo-web/public/apple-touch-icon.png")),
  });
  await publish(node, recalled.gtin, upload("ar.txt", "Ibuprofen نشرة\n【الجرعة】\nقرص واحد يوميا."), {
    language: "ar",
    market: "EG",
  });
  await recall(node, recalled.gtin, "WARD7");
});

async function answerFor(context, pack, options, url = node.url) {
  const page = await visit(browser, linkOf(url, pack), options);
  context.after(() => page.context().close());
  await codeRead(page);
  return page;
}

/** Replaces speech synthesis, for which a headless browser has no voices. Runs in the page. */
function recordSpeech() {
  window.spoken = [];
  window.SpeechSynthesisUtterance = class extends EventTarget {
    constructor(text) {
      super();
      this.text = text;
    }
  };
  const voices = [
    { lang: "ar", localService: false },
    { lang: "en-GB", localService: true },
    { lang: "zh-CN", localService: true },
  ];
  const speak = (utterance) => {
    window.spoken.push(`${utterance.voice.lang}: ${utterance.text}`);
    if (!/chew/i.test(utterance.text) && !utterance.text.includes("Storage"))
      queueMicrotask(() => utterance.dispatchEvent(new Event("end")));
  };
  Object.defineProperty(window, "speechSynthesis", {
    value: { getVoices: () => voices, speak, cancel: () => window.spoken.push("cancel") },
  });
}

test(
  "a recall stands above the leaflet, also in print; markup stays text; search and contents find their places",
  OPTIONS,
  async (context) => {
    const page = await answerFor(context, recalled);
    const top = async (selector) => (await page.locator(selector).first().boundingBox()).y;
    assert.equal(await openLeaflet(page), "published");
    await page.locator("#warning.bad", { hasText: /^Recalled.*ordered the recall/ }).waitFor();
    assert.ok((await top("#warning")) < (await top("article")));
    await expect(page.locator("#published")).toHaveText(/^Published by \w.+ on \d+ \w+ \d{4}$/, { useInnerText: true });
    await page.getByRole("img", { name: "Photo of the pack" }).waitFor();
    await picture(page, "leaflet-recalled", false);
    await showsText(page, MARKUP);
    await assertAbsent(page.locator("article :is(img, a)"));
    assert.ok(
      await page
        .locator(".table")
        .evaluate(
          (table) => table.scrollWidth > table.clientWidth && document.documentElement.scrollWidth <= innerWidth,
        ),
    );

    const text = await page.locator("article").textContent();
    await page.getByRole("searchbox").fill("do not chew");
    await page.getByText("1 of 2").waitFor();
    await expect.poll(() => page.locator("mark.current").allTextContents()).toStrictEqual(["Do", "not", "chew"]);
    await picture(page, "leaflet-search", false);
    await page.locator("#previous").click();
    await expect
      .poll(() => page.locator("mark.current, #matches").allTextContents())
      .toStrictEqual(["2 of 2", "DO NOT CHÉW"]);
    assert.ok((await top("mark.current")) > (await top("#next")) && (await top("mark.current")) < 400);
    await page.getByRole("searchbox").fill(".*");
    await page.getByText("Not found").waitFor();
    assert.deepEqual([await page.locator("mark").count(), await page.locator("article").textContent()], [0, text]);
    await page.locator("#contents-toggle").click();
    await page.getByRole("button", { name: "Effects" }).click();
    await expect.poll(() => page.locator(".heading:focus").innerText()).toBe("Effects");

    await page.locator("#print").click();
    await page.emulateMedia({ media: "print" });
    await expect(page.locator(".medproof-print .reader")).toHaveText(
      /^Recalled.*Published by.*Example leaflet.*Dry\.$/s,
      { useInnerText: true },
    );
    await assertAbsent(page.locator("button:visible"));
    await page.keyboard.press("Shift");
    assert.deepEqual([await page.locator(".medproof-print").count(), page.complaints], [0, []]);
  },
);

test(
  "the leaflet keeps its own language, direction and voice, and passes axe in large print",
  OPTIONS,
  async (context) => {
    const page = await answerFor(context, recalled, { locale: "zh-CN", more: { bypassCSP: true } });
    const spoken = () => page.evaluate(() => window.spoken.splice(0));
    await page.evaluate(recordSpeech);
    await openLeaflet(page);
    await page.locator('article[lang="en"][translate="no"]').waitFor();
    await page.locator("#speak").click();
    const lines = (await spoken()).filter((line) => line !== "cancel");
    assert.deepEqual(
      [lines[0], lines.at(-1)],
      ["zh-CN: 已召回，请勿使用", "en-GB: Do not chew it below 10 superscript 9, /L."],
    );
    await page.getByRole("button", { name: "停止朗读" }).click();
    assert.deepEqual(await spoken(), ["cancel"]);
    await page.locator("#contents-toggle").click();
    await page.getByRole("button", { name: "Storage" }).click();
    await page.locator("#speak").click();
    assert.deepEqual(
      (await spoken()).filter((line) => line.startsWith("en")),
      ["en-GB: Storage"],
    );

    await page.locator("#large").click();
    await inspect(page, "zh-Hans", "large", { site: "leaflet" });
    await page.locator("#edition").selectOption({ label: "العربية · 埃及" });
    await expect
      .poll(() =>
        page.locator('article[lang="ar"][dir="rtl"]').evaluate((article) => getComputedStyle(article).fontSize),
      )
      .toBe("26px");
    await page.locator("#speak").click();
    await page.getByText("本机没有阿拉伯语的离线语音").waitFor();
    assert.deepEqual(await spoken(), ["cancel"]);
    await picture(page, "leaflet-arabic");
  },
);

test(
  "each batch gets its own text by the same requests, and a product code says that batches differ",
  OPTIONS,
  async (context) => {
    const { gtin, scan } = await newProduct(node);
    const [other] = await newLot(node, gtin, "WARD8", 1);
    const page = await answerFor(context, { scan });
    assert.equal(await openLeaflet(page), "none");
    await publish(node, gtin, textSource("One a day."));
    await publish(node, gtin, textSource("Two a day."), {
      lots: ["WARD8"],
      photo: upload("pack.png", readFileSync("../../demo-web/public/apple-touch-icon.png")),
    });
    const requests = [];
    for (const [code, dose] of [
      [scan, "One a day."],
      [other, "Two a day."],
      [null, "One a day."],
    ]) {
      await page.goto(code ? linkOf(node.url, { scan: code }) : `${node.url}/01/${gtin}`);
      await codeRead(page);
      page.requests.length = 0;
      await Promise.all([
        page.context().waitForEvent("request", (request) => request.url().includes("/leaflets/picture")),
        openLeaflet(page),
      ]);
      await showsText(page, dose);
      assert.equal(await page.locator("#varies").count(), Number(code === null));
      assert.doesNotMatch(page.requests.join(), /WARD/);
      requests.push(
        page.requests
          .filter((url) => url.includes("/v1/leaflets/"))
          .map((url) => url.replace(/have=\d+/, ""))
          .join(),
      );
    }
    assert.equal(new Set(requests).size, 1);
  },
);

test("/my/ opens a dispensed medicine's leaflet below its recall", OPTIONS, async (context) => {
  const page = await visit(browser, `${node.url}/my/#code=${await invited(node, patient)}`);
  context.after(() => page.context().close());
  await press(page, ".packs button", "medicine");
  await picture(page, "leaflet-my-medicine", false);
  assert.equal(await openLeaflet(page), "published");
  await expect(page.locator("#warning.bad")).toHaveText(/recalled/i, { useInnerText: true });
  assert.deepEqual(page.complaints, []);
});

const textOf = (nodes) => nodes.map(({ kind, text, children }) => (kind === "text" ? text : textOf(children))).join("");

for (const [file, language, locale] of [
  ["spl/lipitor-orig.xml", "en", "en-GB"],
  ["fhir-epi/aemps-107436006.xml", "es", "zh-CN"],
]) {
  const skip = !existsSync(join(SUITE, file)) && `no outside data: leaflets/${file}`;
  test(
    `${file} loads only when opened, in at most 60 KB, and shows its whole text`,
    { ...OPTIONS, skip },
    async (context) => {
      const [pack, line] = [await newProduct(node), await narrow(node.url)];
      context.after(line.close);
      const { blocks } = await publish(node, pack.gtin, upload("source.xml", readFileSync(join(SUITE, file))), {
        language,
      });
      const page = await answerFor(context, pack, { locale }, line.url);
      assert.deepEqual(
        page.requests.filter((url) => url.includes("leaflet")),
        [],
      );
      const before = line.bytes;
      assert.equal(await openLeaflet(page), "published");
      context.diagnostic(`${line.bytes - before} bytes`);
      assert.ok(line.bytes - before <= 60_000);
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
      await page
        .locator(".placeholder, article li > span")
        .evaluateAll((added) => added.forEach((part) => part.remove()));
      await expect.poll(() => page.locator("article").textContent()).toBe(textOf(blocks));
    },
  );
}
