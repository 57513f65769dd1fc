// The patient page shows green only for the code in hand, a confirmed dispensing day and a chosen purpose.

import assert from "node:assert/strict";
import { test } from "node:test";
import { daysAgo, DISTANT_EXPIRY } from "./calendar.js";
import { assertAbsent, expect } from "./expect.js";
import { withLiar } from "./liar.js";
import { check, choose, headline, home, panelText, picture, reopen, says, screen, type } from "./person.js";
import { lossy } from "./tour.js";

const here = withLiar();
const OPTIONS = { timeout: 90_000 };
const COPY = "Possibly a copy. Do not take this pack.";

const code = (serial) => `(01)${here.gtin()}(21)${serial}`;
const panel = (page, tone) => page.locator(`#answer .verdict.${tone}`).waitFor();

async function open(context) {
  const page = await here.open(["honest"]);
  context.after(() => page.context().close());
  return page;
}

async function save(page) {
  await page.locator("#keep").click();
  await page.locator("#keep").waitFor({ state: "detached" });
}

/** Opens My medicines, waits for its only pack to have `tone`, and returns the pack's text. */
async function savedPack(page, tone) {
  await home(page);
  await page.locator("#way-cabinet").click();
  return page.locator(`.packs > li.${tone}`).innerText();
}

const openPack = (page) => page.locator(".packs button[aria-label^=Open]").click();

async function confirmTyped(page, scan) {
  await type(page, scan);
  await screen(page, "confirm");
  await page.locator("#confirm-yes").click();
  return headline(page);
}

async function submitSeveral(page, codes, purpose) {
  await home(page);
  await page.locator("#way-several").click();
  await page.locator("#codes").fill(codes.join("\n"));
  if (purpose) await page.locator(`#purpose-${purpose}`).check();
  await page.locator('button[type="submit"]').click();
}

test("offline, the saved proof is judged against the code just entered", OPTIONS, async (context) => {
  const page = await open(context);
  await check(page, code("GIVEN-OUT"), "holder");
  await page.context().setOffline(true);
  assert.equal(
    await confirmTyped(page, `${code("GIVEN-OUT")}(10)X9999(17)${DISTANT_EXPIRY}`),
    "Batch does not match. Do not take this pack.",
  );
  await expect(page.locator("#answer .medicine")).toHaveText(/X9999/, { useInnerText: true });
  assert.match(await confirmTyped(page, `${code("given-out")}(10)X9999`), /^Batch does not match/);
  assert.equal(
    await check(page, code("GIVEN-OUT"), "holder"),
    says("overall.ok.holder"),
    "the earlier typo does not return",
  );
  assert.equal(
    await check(page, `${code("given-out")}(10)lot-7a`, "holder"),
    says("overall.ok.holder"),
    "letter case is still forgiven",
  );
  assert.equal(
    await check(page, lossy(here.liar.outcomes.ok.scan), "holder"),
    says("overall.ok.holder"),
    "so are lost separators",
  );
});

test("a saved answer warns that a newer recall would not show", OPTIONS, async (context) => {
  const page = await open(context);
  await check(page, code("GIVEN-OUT"), "holder");
  assert.doesNotMatch(await panelText(page), /would not show/);
  await page.context().setOffline(true);
  await page.locator("#recheck").click();
  await page.locator("#answer .verdict", { hasText: "A recall since the last check would not show" }).waitFor();
  await picture(page, "answer-en-unchecked");
});

test("a dispensed pack is neutral until Yes, which only a saved pack remembers", OPTIONS, async (context) => {
  const page = await open(context);
  await check(page, code("GIVEN-OUT"), "holder");
  await panel(page, "ok");
  await type(page, code("GIVEN-OUT"));
  await panel(page, "note");
  await picture(page, "answer-en-day-open");
  await save(page);
  assert.match(await savedPack(page, "note"), /Did you get this around/);
  await picture(page, "cabinet-en-day-open");
  await openPack(page);
  await panel(page, "note");
  assert.equal(await choose(page, "holder"), says("overall.ok.holder"));
  await reopen(page);
  await savedPack(page, "ok");
  await openPack(page);
  await panel(page, "ok");
});

test("a possible copy can be saved, and stays red everywhere until the No is taken back", OPTIONS, async (context) => {
  const page = await open(context);
  await check(page, code("GIVEN-OUT"), "holder");
  await page.locator("#got-it-no").click();
  await panel(page, "bad");
  await save(page);
  await reopen(page);
  await page.getByText("Packs in My medicines that must not be used (1)").waitFor();
  await type(page, code("GIVEN-OUT"));
  assert.equal(await headline(page), COPY);
  await submitSeveral(page, [code("GIVEN-OUT")], "holder");
  await expect(page.locator("#results li.bad")).toHaveText(/Possibly a copy/, { useInnerText: true });
  assert.match(await savedPack(page, "bad"), /Possibly a copy/);
  await page.locator("#recheck-all").click();
  await page.getByText("1 of 1 checked").waitFor();
  await openPack(page);
  assert.equal(await headline(page), COPY);
  await page.locator("#got-it-undo").click();
  await panel(page, "ok");
  await savedPack(page, "ok");
  await openPack(page);
  await page.locator("#got-it-no").click();
  await panel(page, "bad");
  await savedPack(page, "bad");
});

test("several packs need a purpose, and a holder sees each dispensing day", OPTIONS, async (context) => {
  const page = await open(context);
  await submitSeveral(page, [code("ON-THE-SHELF")]);
  await page.locator(".summary").getByText("Choose why you are checking them").waitFor();
  await assertAbsent(page.locator("input:checked, #results .verdict"));
  await submitSeveral(page, [code("GIVEN-OUT")], "holder");
  await expect(page.locator("#results li.note")).toHaveText(/Given to a patient on \d+ \w+ \d{4}/, {
    useInnerText: true,
  });
  await expect(page.locator("#results .verdict.note")).toHaveText(/Compare each dispensing date/, {
    useInnerText: true,
  });
  await picture(page, "several-en-days");
});

test(
  "typing mistakes are named: an unregistered serial, and a letter in the product code",
  OPTIONS,
  async (context) => {
    const page = await open(context);
    const mistyped = here.gtin().replace("0", "O");
    await submitSeveral(page, [code("NEVER-MADE"), `(01)${mistyped}(21)GIVEN-OUT`], "holder");
    await expect(page.locator("#results li.warn")).toHaveText(/Check what you typed\s+No pack is registered/, {
      useInnerText: true,
    });
    await expect(page.locator("#results li.cannot-tell")).toHaveText(/digits only/, { useInnerText: true });
    for (const typed of [mistyped, `(01)${mistyped}(21)GIVEN-OUT`, "81OO 0010 0000 0000 0123"]) {
      await type(page, typed);
      await expect(page.locator("#code-error"), typed).toHaveText(/digits only/, { useInnerText: true });
    }
  },
);

test(
  "an unknown medicine shows that it expires soon, and is saved under the person's name for it",
  OPTIONS,
  async (context) => {
    const page = await open(context);
    await type(page, `]d2010950400005910117${daysAgo(-15).replaceAll("-", "").slice(2)}10A1`);
    await expect(page.locator("#answer .verdict.unknown .soon")).toContainText("Use by");
    await page.getByLabel("Its name").fill("Cough syrup");
    await picture(page, "unknown-offer");
    await save(page);
    assert.match(await savedPack(page, "unknown"), /Cough syrup/);
  },
);
