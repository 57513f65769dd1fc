// The playground with a real node: whatever somebody makes of an answer, the right check refuses it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { faults } from "./axe.js";
import { withDemo } from "./demo.js";
import { expect } from "./expect.js";
import { measured } from "./measured.js";
import { picture, visit } from "./person.js";

let node;
let browser;

withDemo((here) => ({ node, browser } = here));

const arrive = async (options) => {
  const page = await visit(browser, `${node.url}/playground/`, options);
  await page.locator("#result .verdict").waitFor();
  return page;
};

/** The tone of the patient's card, and the reason for which a check refused. */
const tone = async (page) => (await page.locator("#result .verdict").getAttribute("class")).split(" ")[1];
const reason = (page) => page.locator(".checks .pairs dd").last().innerText();
const unfold = (page, id) => page.locator(`#${id} > summary`).click();
/** A node refuses a bucket of too many packs, and the card asks for a smaller one. */
const complaints = (page) => page.complaints.filter((text) => !/status of (403|422)/.test(text));

/** Chooses a pack, and waits for its answer. */
async function choose(page, pack) {
  await page.locator(`#pack-${pack}`).click();
  await page.locator(`#pack-${pack}[aria-pressed="true"]`).waitFor();
}

/** What each lie is refused by; null where nothing can catch it. */
const LIES = {
  recalled: {
    lieFine: "trust.state.root",
    lieSummary: "trust.certificate.header-hash",
    lieCertificate: "trust.certificate.signature",
    lieSigners: "trust.header.set-unknown",
    lieHide: "trust.proof.incomplete",
    lieOther: "trust.proof.other-scan",
    liePrint: null,
  },
  fine: {
    lieTomorrow: "freshness.stale",
    lieTime: "trust.certificate.header-hash",
    lieDeny: "trust.state.forged",
    lieFewer: "trust.certificate.power-short",
    lieRegister: "trust.header.other-chain",
    lieCopy: null,
  },
  absent: { lieInvent: "trust.state.root", lieOther: "trust.proof.other-scan", liePrint: null },
};

test("the page for shops starts with the seal of a registered product", { timeout: 60_000 }, async () => {
  const page = await visit(browser, `${node.url}/widget`);
  await page.locator("medproof-verify summary").first().getByText("Demo · Registered product").waitFor({ timeout: 20_000 });
  // A node refuses a bucket of too many packs, and the widget asks for a smaller one.
  assert.deepEqual(complaints(page), []);
});

test("the honest answer comes first, without the slash as well, and nobody else is asked", { timeout: 60_000 }, async () => {
  const page = await visit(browser, `${node.url}/playground`);
  await page.waitForURL(`${node.url}/manual/?node#playground`);
  await expect.poll(() => tone(page)).toBe("bad");
  await expect(page.locator("#lieFine")).toBeInViewport();
  assert.equal(await page.locator("#strip").innerText(), "");
  assert.deepEqual(page.requests.filter((url) => !url.startsWith(`${node.url}/`)), []);
  assert.deepEqual(complaints(page), []);
  await page.context().close();
});

test("each ready-made lie is refused by its check, but for a copied code", { timeout: 60_000 }, async () => {
  const page = await arrive({ size: "desktop" });
  for (const [pack, lies] of Object.entries(LIES)) {
    await choose(page, pack);
    await expect.poll(() => page.locator(".lies button").evaluateAll((buttons) => buttons.map(({ id }) => id))).toStrictEqual(Object.keys(lies));
    for (const [lie, expected] of Object.entries(lies)) {
      await page.locator(`#${lie}`).click();
      await page.locator(`li:has(#${lie}) .came .${expected ? "ok" : "warn"}`).waitFor();
      if (expected) await expect.poll(() => reason(page), lie).toBe(expected);
      await expect.poll(() => tone(page), lie).toBe(expected ? "cannot-tell" : "ok");
      assert.equal(await page.locator(".checks .caught").count(), expected ? 1 : 0, lie);
    }
    assert.deepEqual(complaints(page), []);
    await picture(page, `playground-en-desktop-${pack}`);
    // The picture's own style is refused by the page's policy, and complained about.
    page.complaints.length = 0;
  }
  await page.context().close();
});

test("any other pack can be played with by its code", { timeout: 60_000 }, async () => {
  const page = await arrive();
  const ask = async (code) => {
    await page.locator("#code").fill(code);
    await page.locator('#own button[type="submit"]').click();
  };
  await page.locator("#own summary").click();
  await ask("MONDAY-MENU");
  await page.locator("#code-error:not(:empty)").waitFor();
  const [, gtin, serial] = /^\]d201(\d{14})21([^\u001d]*)/.exec(node.demo.outcomes.expired.scan);
  await ask(`(01)${gtin}(21)${serial}`);
  await page.locator('#packs:not(:has([aria-pressed="true"]))').waitFor();
  await page.locator("#result .verdict.bad").getByText("Expired. Do not buy").waitFor();
  await expect.poll(() => page.evaluate(() => document.activeElement?.id)).toBe("result-title");
  assert.deepEqual(complaints(page), []);
  await page.context().close();
});

test("a byte that is pressed is refused, and can be taken back in three ways", { timeout: 60_000 }, async () => {
  const page = await arrive();
  await unfold(page, "bytes");
  const group = page.locator('[id^="group-lot"]');
  await group.locator("summary").click();
  const state = group.locator('.cells[aria-label="State"] button');
  const strip = page.locator("#strip p");
  const isRefused = async () => {
    await strip.getByText("Lie caught by check 5").waitFor();
    await expect.poll(() => reason(page)).toBe("trust.state.root");
    await expect.poll(() => tone(page)).toBe("cannot-tell");
    await expect(group.locator("summary")).toHaveText(/1 changed/, { useInnerText: true });
  };
  const isHonest = async () => {
    await strip.getByText("Nothing is changed").waitFor();
    await expect.poll(() => tone(page)).toBe("bad");
  };
  await state.click();
  await isRefused();
  await expect(group.locator('h4:has-text("State")').first()).toHaveText(/^State\s+Stolen$/, { useInnerText: true });
  await picture(page, "playground-en-phone-byte");
  await state.click();
  await isHonest();
  await state.click();
  await isRefused();
  await page.locator("#reset").click();
  await isHonest();
  await group.getByRole("button", { name: "Change a byte of: Use by" }).click();
  await isRefused();
  await page.locator("#undo").click();
  await isHonest();
  await page.context().close();
});

test("by the keyboard alone", { timeout: 60_000 }, async () => {
  const page = await arrive();
  const focused = () => page.evaluate(() => document.activeElement?.getAttribute("aria-label") ?? document.activeElement?.textContent);
  const tabTo = async (pattern) => {
    for (let presses = 0; presses < 60; presses += 1) {
      if (pattern.test(await focused())) return;
      await page.keyboard.press("Tab");
    }
    assert.fail(`${pattern} is not reached`);
  };
  await page.locator("#pack-recalled").focus();
  await tabTo(/^Change any byte/);
  await page.keyboard.press("Enter");
  await tabTo(/^The question/);
  await page.keyboard.press("Enter");
  await tabTo(/^Byte 1: 4d/);
  await page.keyboard.press("ArrowRight");
  await expect.poll(focused).toMatch(/^Byte 2: 50/);
  await page.keyboard.press("End");
  await expect.poll(focused).toMatch(/^Byte 7: 01/);
  await page.keyboard.press("ArrowRight");
  await expect.poll(focused, "the arrows go on in the next field").toMatch(/^Byte 8: 00/);
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.press("Enter");
  await page.locator("#strip p").getByText("Lie caught by check 1").waitFor();
  await expect.poll(() => reason(page)).toBe("trust.newer-client.suite");
  assert.match(await focused(), /^Byte 7: 00/, "the focus stays");
  await page.context().close();
});

test("no bit of the answer can be changed unnoticed", { timeout: 120_000 }, async () => {
  const page = await arrive();
  const bytes = await page.locator(".byte").count();
  await unfold(page, "every-bit");
  await page.locator("#every").click();
  await page.locator("#every-bit .told:not(:empty)").waitFor({ timeout: 110_000 });
  const count = (id) => page.locator(id).innerText().then((text) => Number(text.replace(/\D/g, "")));
  assert.equal(await count("#every-refused"), bytes * 8);
  assert.equal(await count("#every-accepted"), 0);
  await page.getByText("No change got through").waitFor();
  await picture(page, "playground-en-phone-every");
  await page.context().close();
});

const LOOKS = {
  en: ["en-GB", [["narrow", {}], ["desktop", { colorScheme: "dark" }]]],
  "zh-Hans": ["zh-CN", [["narrow", {}], ["phone", { forcedColors: "active" }]]],
};
for (const [language, [locale, looks]] of Object.entries(LOOKS)) {
  test(`for everybody, ${language}`, { timeout: 90_000 }, async () => {
    for (const [size, more] of looks) {
      const page = await arrive({ locale, size, more: { ...more, bypassCSP: true } });
      await page.locator(".lies button").first().click();
      await page.locator(".came strong").waitFor();
      // One group stands for all: axe looks at each byte for a long time.
      for (const summary of await page.locator('#own summary, #bytes > summary, [id^="group-lot"] summary').all()) await summary.click();
      assert.deepEqual(await faults(page), [], size);
      const open = (isOpen) => page.evaluate((isOpen) => document.querySelectorAll("#groups details:not([id^=group-lot])").forEach((group) => (group.open = isOpen)), isOpen);
      await open(true);
      const { overflow, language: lang } = await page.evaluate(measured);
      const lowest = await page.locator("#playground button:visible").evaluateAll((all) => Math.min(...all.map((it) => it.offsetHeight)));
      assert.ok(overflow <= 0, `${size}: ${overflow} px too wide`);
      assert.ok(lowest >= 36, `${size}: something to press is ${lowest} px high`);
      assert.equal(lang, language);
      const enlarged = await page.evaluate(() => {
        document.documentElement.style.fontSize = "200%";
        const { scrollWidth, clientWidth } = document.querySelector("#playground");
        const overflow = scrollWidth - clientWidth;
        document.documentElement.style.fontSize = "";
        return overflow;
      });
      assert.ok(enlarged <= 0, `${size}: ${enlarged} px too wide with large letters`);
      const shown = await page.locator("main").innerText();
      assert.doesNotMatch(shown, /\{\w+\}|undefined|null|NaN|\[object/);
      if (language === "en") assert.doesNotMatch(shown, /[\u4e00-\u9fff]/);
      assert.deepEqual(complaints(page), []);
      await open(false);
      await picture(page, `playground-${language}-${size}`);
      await page.context().close();
    }
  });
}
