// Replies and typed texts across tabs, screens and languages.

import { test } from "node:test";
import { withDemo } from "./demo.js";
import { expect } from "./expect.js";
import { check, home, says, screen, type, visit } from "./person.js";
import { storedRecords } from "./saved_records.js";
import { recall } from "./staff.js";

const OPTIONS = { timeout: 120_000 };
let node;
let browser;

withDemo((here) => ({ node, browser } = here));

async function open(context) {
  const page = await visit(browser, node.url);
  context.after(() => page.context().close());
  return page;
}

test("a No about a saved pack reaches another window, and so does a later Yes", OPTIONS, async (context) => {
  const older = await open(context);
  const { scan } = node.demo.outcomes.dispensed;
  await check(older, scan, "holder");
  await older.locator("#keep").click();
  await older.getByText("Saved to My medicines").waitFor();
  const newer = await older.context().newPage();
  await newer.goto(node.url);
  await check(newer, scan, "holder");
  await newer.locator("#got-it-no").click();
  await newer.locator("#answer .verdict.bad").waitFor();
  await older.locator("#answer .verdict.bad").waitFor();
  await newer.locator("#got-it-undo").click();
  await older.locator("#answer .verdict.ok").waitFor();
});

test("another language keeps what was typed, and translates a question", OPTIONS, async (context) => {
  const page = await open(context);
  const switchTo = (language) => page.locator("button.language", { hasText: language }).click();
  const product = /01\)?(\d{14})/.exec(node.demo.outcomes.recalled.scan)[1];
  await type(page, `(01)${product}(21)TYPO`);
  await screen(page, "confirm");
  await switchTo("中文");
  await page.getByRole("button", { name: says("answer.reply.exactly", "zh-Hans") }).waitFor();
  await home(page);
  await page.locator("#way-type").click();
  await page.locator("#code").fill(product);
  await switchTo("English");
  await page.getByRole("button", { name: "Continue" }).waitFor();
  await expect(page.locator("#code")).toHaveValue(product);
});

test("reporting that a pack was not given on its day counts as a No", OPTIONS, async (context) => {
  const page = await open(context);
  await check(page, node.demo.outcomes.dispensed.scan, "holder");
  await page.getByRole("button", { name: "Report a problem" }).click();
  await page.getByLabel("I was not given it on the recorded day").check();
  await page.locator('button[type="submit"]').click();
  await expect.poll(async () => (await storedRecords(page)).map(({ replies }) => replies.denied)).toEqual([true]);
  await page.goBack();
  await page.locator("#answer .verdict.bad").waitFor();
});

for (const [way, sample, lot] of [
  ["check", "ok", "D0003"],
  ["search", "recallable", "D0004"],
]) {
  test(`a recall that one window finds by a ${way} reaches the other`, OPTIONS, async (context) => {
    const older = await open(context);
    const { scan } = node.demo.outcomes[sample] ?? node.demo.recallable;
    await check(older, scan, "buyer");
    await older.locator("#answer .verdict.ok").waitFor();
    await recall({ ...node, demo: { tokens: { qa: node.demo.tokens.regulator } } }, scan.slice(5, 19), lot);
    const newer = await older.context().newPage();
    await newer.goto(node.url);
    await (way === "check" ? check(newer, scan, "buyer") : newer.locator("#way-recalls").click());
    await older.locator("#answer .verdict.bad").waitFor();
  });
}
