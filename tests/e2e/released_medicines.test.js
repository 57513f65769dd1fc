// Medicines that released versions saved open whole: offline with what was known then, and online with a new check.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { headline, reopen, visit } from "./person.js";
import { putRecords, releasedRecord } from "./saved_records.js";
import { asked, newLot, newMedicine, press, recall } from "./staff.js";

const DAY_MS = 86_400_000;
let node, browser;

withDemo((here) => ({ node, browser } = here));

test("records of released versions keep their names, warnings and replies", { timeout: 180_000 }, async (context) => {
  const today = Math.floor(Date.now() / DAY_MS);
  const outdated = ["cannot-tell", /No recall when last checked/];
  const good = ["ok", /Registered\. No recall\./];
  const asks = ["note", /Did you get this around/];
  const copy = ["bad", /Possibly a copy/];
  const recalled = ["bad", /Recalled\. Do not take/];
  // The batch, the stored fields, and the card offline and online.
  const cases = [
    ["CONFIRMED", {}, outdated, good],
    ["CLOCK-BACK", { checkedMs: Date.now() + DAY_MS, timeMs: Date.now() - DAY_MS }, outdated, good],
    ["UNCONFIRMED", { confirmedDay: null }, outdated, asks],
    ["OLDEST", { code: undefined, dispensedDay: undefined, confirmedDay: undefined }, outdated, asks],
    ["HOSPITAL", { confirmedDay: null, hospital: { name: "Ibuprofen", day: today, isSplit: false } }, outdated, good],
    ["DENIED", { confirmedDay: null, isDenied: true }, copy, copy],
    ["WARNED", { overall: "warn", reasons: ["state.not-dispensed"], dispensedDay: null }, ["warn", /pharmac/], good],
    [
      "UNKNOWN",
      { overall: "unknown", reasons: ["identifier.unknown-product"] },
      ["cannot-tell", /not in this register/],
      good,
    ],
    ["EXPIRED", { expiryDay: today - 1 }, ["bad", /Expired/], good],
    [
      "RECALLED",
      { overall: "do-not-use", reasons: ["state.recalled-lot"], checkedMs: Date.now() - 9 * DAY_MS },
      recalled,
      recalled,
    ],
    ["DAMAGED", { facts: "damaged" }, outdated, good],
    ["RECALLED-SINCE", {}, outdated, recalled],
  ];
  const gtin = await newMedicine(node);
  const records = [];
  for (const [lot, fields] of cases) {
    const [scan] = await newLot(node, gtin, lot, 1);
    await asked(node, "/v1/packs/dispense", [scan], node.demo.tokens.nurse);
    if (lot.startsWith("RECALLED")) await recall(node, gtin, lot);
    records.push(
      releasedRecord(scan, { label: lot, names: ["Ibuprofen", "布洛芬"], size: ["200 mg", "20"], ...fields }),
    );
  }
  const page = await visit(browser, node.url);
  context.after(() => page.context().close());
  await putRecords(page, records);
  const cardOf = (index) => page.locator(`.packs > li[data-id="${records[index].id}"]`);
  const assertCards = async (column) => {
    await reopen(page);
    await press(page, "#way-cabinet", "cabinet");
    await page.getByText("Checking for recalls").first().waitFor({ state: "detached" });
    for (const [index, [lot, , ...expected]] of cases.entries()) {
      const [tone, words] = expected[column];
      assert.equal(await cardOf(index).locator("h2").innerText(), `${lot}: Ibuprofen 200 mg`);
      assert.match(await cardOf(index).innerText(), words);
      assert.equal(await cardOf(index).getAttribute("class"), tone, lot);
    }
  };
  await page.context().route("**/v1/**", (route) => route.abort());
  await assertCards(0);
  await cardOf(cases.findIndex(([lot]) => lot === "RECALLED"))
    .locator("button.open")
    .click();
  assert.equal(await headline(page), "Recalled. Do not take this pack.");
  await page.context().unrouteAll();
  await assertCards(1);
  assert.deepEqual(await page.locator(".news", { hasText: "Recalled since" }).allInnerTexts(), [
    "Recalled since you last looked: RECALLED-SINCE: Ibuprofen 200 mg",
  ]);
});
