// How a code is read on the patient page: the register settles what a scan or a typed code leaves open.

import assert from "node:assert/strict";
import { test } from "node:test";
import { faults } from "./axe.js";
import { DISTANT_EXPIRY } from "./calendar.js";
import { assertAbsent, expect } from "./expect.js";
import { withLiar } from "./liar.js";
import {
  answer,
  check,
  choose,
  codeRead,
  headline,
  home,
  openSaved,
  panelText,
  picture,
  reasons,
  says,
  scanned,
  screen,
  type,
} from "./person.js";
import { EITHER, lossy } from "./tour.js";

const CHECK_TYPED = { en: "Check what you typed", "zh-Hans": "请核对输入内容" };

const here = withLiar();
const { open, gtin, proofOf } = here;

test(
  "a code that lost its separators: the register settles how it is read, and nobody has to choose",
  { timeout: 90_000 },
  async () => {
    for (const [locale, said] of [
      ["en-GB", /Serial number GIVEN-OUT, Batch number LOT-7A\. Check/],
      ["zh-CN", /序列号 GIVEN-OUT，批号 LOT-7A。请确认/],
    ]) {
      const page = await open(["honest"], { locale });
      await scanned(page, lossy(here.liar.outcomes.ok.scan));
      assert.equal(await choose(page, "holder"), says("overall.ok.holder", locale === "en-GB" ? "en" : "zh-Hans"));
      await expect.poll(() => page.locator("#read-as").innerText()).toMatch(said);
      await expect.poll(() => codeRead(page)).toMatch(/GIVEN-OUT\n[^]*LOT-7A/);
      await page.context().close();
    }
  },
);

test(
  "a code that the register leaves open: a person compares the readings with the pack, and none is guessed",
  { timeout: 60_000 },
  async () => {
    const page = await open(["honest"]);
    const submit = () => page.locator('button[type="submit"]').click();
    const ask = async () => {
      await home(page);
      await scanned(page, EITHER);
      await page.locator("#reading-none").waitFor();
    };
    await ask();
    await expect
      .poll(() => page.locator(".choice label").allInnerTexts())
      .toStrictEqual([
        "Case or pallet 123456789012345675",
        "Product code 0012345 · Serial number 6789012345675",
        "None of these, or I am not sure",
      ]);
    await assertAbsent(page.locator(".choice input:checked"), "none is chosen beforehand");
    await submit();
    await page.locator("#reading-error").getByText("Choose what is printed").waitFor();
    await page.locator("#reading-1").check();
    await submit();
    assert.equal(await answer(page), says("overall.unknown.holder"));
    await expect.poll(() => codeRead(page)).toMatch(/0012345\n[^]*6789012345675/);
    // Whoever is not sure is told how to go on, and asked again when the code is checked again.
    await ask();
    await page.locator("#reading-none").check();
    await submit();
    assert.equal(await answer(page), says("overall.cannot-tell.holder"));
    await expect.poll(() => reasons(page)).toStrictEqual([says("identifier.scan.ambiguous")]);
    await page.locator("#recheck").click();
    await page.locator("#reading-none").waitFor();
    await page.context().close();
  },
);

/** Types a code into its fields, as a person reads it off the pack. */
async function typeFields(page, code, serial, lot = "") {
  await home(page);
  await page.locator("#way-type").click();
  await page.locator("#code").fill(code);
  await page.locator("#serial").fill(serial);
  await page.locator("#lot").fill(lot);
  await page.locator('button[type="submit"]').click();
}

test(
  "a slip in the case of a letter is never red, and the answer says how the code was read",
  { timeout: 90_000 },
  async () => {
    for (const [language, locale, said] of [
      ["en", "en-GB", /You entered given-out\. The register has this pack as GIVEN-OUT/],
      ["zh-Hans", "zh-CN", /您输入的是 given-out，登记系统中这盒药为 GIVEN-OUT/],
    ]) {
      const page = await open(["honest"], { locale });
      await typeFields(page, gtin(), "given-out");
      assert.equal(await choose(page, "holder"), says("overall.ok.holder", language));
      await expect.poll(() => page.locator("#read-as").innerText()).toMatch(said);
      await picture(page, `answer-${language}-letter-case`);
      assert.equal(
        await check(page, `(01)${gtin()}(21)Given-Out (10)lot-7a`, "holder"),
        says("overall.ok.holder", language),
      );
      await page.context().close();
    }
  },
);

test("among several packs a slip in the case of a letter is not red either", { timeout: 60_000 }, async () => {
  const page = await open(["honest"]);
  await page.locator("#way-several").click();
  await page.locator("#codes").fill(`(01)${gtin()}(21)on-the-shelf`);
  await page.locator("#purpose-buyer").check();
  await page.locator('button[type="submit"]').click();
  await page.locator("#results h2", { hasText: "No problems found. 1 checked" }).waitFor({ timeout: 20_000 });
  await page.context().close();
});

test(
  "what is typed as it is registered needs no choice, and no server learns which pack it is",
  { timeout: 60_000 },
  async () => {
    const page = await open(["honest"]);
    for (const typed of [
      `(01)${gtin()}(21)GIVEN-OUT(10)LOT-7A`,
      `（01）${gtin()}（21）GIVEN-OUT`,
      `(01) ${gtin()} (21) GIVEN-OUT`,
    ]) {
      assert.equal(await check(page, typed, "holder"), says("overall.ok.holder"), typed);
      await assertAbsent(page.locator("#read-as"), typed);
    }
    await typeFields(page, gtin(), "GIVEN-OUT", "LOT-7A");
    assert.equal(await choose(page, "holder"), says("overall.ok.holder"));
    await expect
      .poll(() => page.locator("#answer .details").textContent())
      .toMatch(/learnt which product was checked, not which pack/);
    await page.context().close();
  },
);

test(
  "a typed code that is nowhere is compared with the pack before anything red; a scanned one is not",
  { timeout: 120_000 },
  async () => {
    for (const [language, locale] of [
      ["en", "en-GB"],
      ["zh-Hans", "zh-CN"],
    ]) {
      const page = await open(["honest"], { locale, more: { bypassCSP: true } });
      const ask = () => screen(page, "confirm");
      await typeFields(page, gtin(), "NEVER-MADE", "LOT-7A");
      await ask();
      await expect.poll(() => page.locator("h1").innerText()).toBe(CHECK_TYPED[language]);
      await expect.poll(() => page.locator("dl.compare").textContent()).toMatch(/NEVER-MADE[^]*LOT-7A/);
      assert.deepEqual(await faults(page), []);
      await picture(page, `confirm-${language}`);
      // A slip is put right where it was made.
      await page.locator("#confirm-no").click();
      await screen(page, "type");
      assert.deepEqual(
        [
          await page.locator("#code").inputValue(),
          await page.locator("#serial").inputValue(),
          await page.locator("#lot").inputValue(),
        ],
        [gtin(), "NEVER-MADE", "LOT-7A"],
      );
      await page.locator("#serial").fill("ON-THE-SHELF");
      await page.locator('button[type="submit"]').click();
      assert.equal(await choose(page, "buyer"), says("overall.ok.buyer", language));
      // Without brackets as well.
      await type(page, `01${gtin()}21NEVER-MADE`);
      await ask();
      await page.locator("#confirm-yes").click();
      assert.equal(await answer(page, "buyer"), says("overall.do-not-use.buyer", language));
      await expect.poll(() => reasons(page)).toStrictEqual([says("identifier.absent-pack", language)]);
      await page.locator("#recheck").click();
      assert.equal(await answer(page, "buyer"), says("overall.do-not-use.buyer", language), "nobody is asked twice");
      await home(page);
      await scanned(page, here.liar.outcomes.absent.scan);
      assert.equal(await choose(page, "buyer"), says("overall.do-not-use.buyer", language));
      await page.context().close();
    }
  },
);

test(
  "a typed batch, expiry date or product that does not match is compared first, and then judged as a scan",
  { timeout: 120_000 },
  async () => {
    const page = await open(["honest"]);
    const unknown = /01(\d{14})/.exec(here.liar.outcomes.unknown_product.scan)[1];
    for (const [fields, overall, reason] of [
      [[gtin(), "GIVEN-OUT", "L0T-7A"], "do-not-use", "agreement.lot-mismatch"],
      [[`(01)${gtin()}(21)GIVEN-OUT(17)${DISTANT_EXPIRY}`, ""], "do-not-use", "agreement.expiry-mismatch"],
      [[unknown, "GIVEN-OUT"], "unknown", "identifier.unknown-product"],
    ]) {
      await typeFields(page, ...fields);
      await screen(page, "confirm");
      await expect.poll(() => page.locator("h1").innerText()).toBe(CHECK_TYPED.en);
      await picture(page, `confirm-${reason}`);
      await page.locator("#confirm-yes").click();
      assert.equal(await answer(page), says(`overall.${overall}.holder`));
      assert.equal((await reasons(page))[0], says(reason));
    }
    await home(page);
    await scanned(page, `]d201${gtin()}21GIVEN-OUT\u001d10L0T-7A`);
    assert.equal(await answer(page), says("overall.do-not-use.holder"), "a scanner makes no typing mistakes");
    await page.context().close();
  },
);

test("a recalled pack is red at once, even if its batch was mistyped", { timeout: 60_000 }, async () => {
  const page = await open(["honest"]);
  await typeFields(page, gtin(), "CALLED-BACK", "L0T-RECALLED");
  assert.equal(await headline(page), "Recalled. Do not take this pack.");
  await page.context().close();
});

test(
  "without a connection a typed code finds the pack that was checked before, whatever its letters",
  { timeout: 60_000 },
  async () => {
    const page = await open(["honest"]);
    await check(page, `(01)${gtin()}(21)on-the-shelf`, "buyer");
    await check(page, here.liar.outcomes.ok.scan, "holder");
    await home(page);
    await page.context().setOffline(true);
    for (const [serial, purpose] of [
      ["on-the-shelf", "buyer"],
      ["ON-THE-SHELF", "buyer"],
      ["Given-out", "holder"],
      ["GIVEN-OUT", "holder"],
    ]) {
      assert.equal(await check(page, `(01)${gtin()}(21)${serial}`, purpose), says(`overall.ok.${purpose}`), serial);
      await expect.poll(() => panelText(page)).toMatch(/From a saved answer/);
    }
    // A file from somebody else is about the code as it stands on the pack.
    await home(page);
    await page.context().setOffline(false);
    const file = await proofOf(here.liar.outcomes.recalled.scan);
    await page.context().setOffline(true);
    await openSaved(page, file);
    assert.equal(
      await check(page, `(01)${gtin()}(21)CALLED-BACK(10)LOT-RECALLED`, "holder"),
      says("overall.do-not-use.holder"),
    );
    await page.context().close();
  },
);
