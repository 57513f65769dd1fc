// Moves, write-offs and returns of packs and of stock without serials.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { asked, checked, newLot, newMedicine } from "../staff.js";
import { HOSPITAL } from "../supplier.js";
import { checkScreen, choose, click, fill, openConsole, openMenu, row, scan, shows, staffToken } from "./driver.js";
import {
  addCounted,
  addPacks,
  addWard,
  asPharmacist,
  leaveAndStay,
  loseResponse,
  onHand,
  serialOf,
} from "./stock_setup.js";

let node, browser, ward;
withDemo(async (here) => {
  ({ node, browser } = here);
  ward = await addWard(node, "Ward 3");
});

async function scanAll(page, codes) {
  for (const code of codes) await scan(page, code);
  await shows(page, `${codes.length} scanned`);
}

const journal = async (gtin) => (await asked(node, `/v1/stock/journal?product=${gtin}`)).entries;

test("a nurse moves stock to a ward, and goods-in moves it back", async (t) => {
  const { gtin, packs } = await addPacks(node, "0950400005010", "MOVE1", 3);
  await addCounted(node, gtin, "MOVE2", 20);
  await asked(node, "/v1/packs/quarantine?reason=1", [packs[2]]);
  const page = await openConsole(t, browser, node, "nurse");
  await openMenu(page, "Move stock");
  await shows(page, "Nothing scanned yet");
  await scanAll(page, packs);
  await scan(page, packs[0]);
  await shows(page, `Already in the list: ${serialOf(packs[0])}`);
  await scan(page, "]C1MONDAY-MENU");
  await shows(page, "It was not added");
  await choose(page, "Add a batch", "MOVE2", "move2");
  await scan(page, `]E0${gtin.slice(1)}`);
  await shows(page, "Not added yet");
  await scan(page, `]d201${gtin}10MOVE2`);
  await page.waitForFunction(() => document.querySelector('[aria-label^="Quantity of batch"]').value === "2");
  await leaveAndStay(page);
  await checkScreen(page, "stock-move");
  await click(page, "Choose the destination");
  await choose(page, "Move to", "Ward 3");
  await click(page, "Move");
  await shows(page, "2 done · 1 refused");
  await shows(page, "1 scanned");
  assert.deepEqual(
    [await onHand(node, "MOVE1"), await onHand(node, "MOVE2")],
    [
      { store: 1, [ward]: 2 },
      { store: 18, [ward]: 2 },
    ],
  );
  await checkScreen(page, "stock-move-result");

  const back = await openConsole(t, browser, node, "goods-in", { path: "/stock/move" });
  await back.getByRole("combobox", { name: "Add a batch" }).waitFor();
  await scanAll(back, [packs[0]]);
  await scan(back, `]d201${gtin}10MOVE2`);
  await back.getByRole("button", { name: /MOVE2 · Ward 3/ }).click();
  await click(back, "Choose the destination");
  await choose(back, "Move to", "Store");
  await click(back, "Move");
  await shows(back, "1 done");
  assert.deepEqual(
    [await onHand(node, "MOVE1"), await onHand(node, "MOVE2")],
    [
      { store: 2, [ward]: 1 },
      { store: 19, [ward]: 1 },
    ],
  );
});

test("a write-off needs a reason, and is booked once although its responses are lost", async (t) => {
  const { gtin, packs } = await addPacks(node, "0950400005011", "OFF1", 2);
  await addCounted(node, gtin, "OFF2", 10);
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/stock/write-off" });
  await page.route("**/v1/packs/verify*", (route) => route.abort(), { times: 1 });
  await scanAll(page, [packs[0]]);
  await shows(page, "Not checked");
  await click(page, "Try again");
  await shows(page, "No problem found");
  await choose(page, "Add a batch", "OFF2", "OFF2");
  await fill(page, { "Quantity of batch OFF2, Store": 11 });
  await click(page, "Give the reason");
  await click(page, "Write off");
  await page.locator(".ant-form-item-explain-error").waitFor();
  await choose(page, "Reason", "Damaged");
  await click(page, "Write off");
  await page.locator(".error-alert").waitFor();
  assert.deepEqual([await onHand(node, "OFF1"), await onHand(node, "OFF2")], [{ store: 2 }, { store: 10 }]);
  await checkScreen(page, "stock-write-off");
  await click(page, "Cancel");

  await fill(page, { "Quantity of batch OFF2, Store": 3 });
  await click(page, "Give the reason");
  await choose(page, "Reason", "Damaged");
  await fill(page, { Note: "Dropped" });
  await loseResponse(page, "**/v1/stock/write-off");
  await loseResponse(page, "**/v1/packs/destroy*");
  for (const path of ["/v1/stock/write-off", "/v1/packs/destroy"]) {
    await Promise.all([
      page.waitForEvent("requestfailed", (request) => request.url().includes(path)),
      click(page, "Write off"),
    ]);
    await shows(page, "may still have gone through");
  }
  await click(page, "Write off");
  await shows(page, "Write off · 1 done");
  await shows(page, "OFF2 · Store · 3 packs");
  assert.deepEqual([await onHand(node, "OFF1"), await onHand(node, "OFF2")], [{ store: 1 }, { store: 7 }]);
  assert.equal((await journal(gtin))[0].reason, "Damaged: Dropped");
});

test("goods-in returns packs to a member", async (t) => {
  const supplier = (await asked(node, "/v1/members")).members.find(
    ({ roles, state }) => roles.includes("wholesaler") && state === "admitted",
  );
  const seller = staffToken(node, { member: supplier.member, roles: ["qa", "goods-in"] });
  const packs = await newLot(
    node,
    await newMedicine(node, { digits: "0950400005012", token: seller }),
    "BACK1",
    2,
    seller,
  );
  await asked(node, `/v1/packs/ship?consignee=${HOSPITAL}`, packs, seller);
  await asPharmacist(node, "/v1/packs/receive", packs);
  const page = await openConsole(t, browser, node, "goods-in", { path: "/stock/return" });
  await scanAll(page, packs);
  await click(page, `Remove ${serialOf(packs[1])}`);
  await click(page, "Choose the supplier");
  await choose(page, "Supplier", supplier.name_en, supplier.name_en);
  await choose(page, "Reason", "Surplus");
  await checkScreen(page, "stock-return");
  await click(page, "Return");
  await shows(page, "1 done");
  assert.deepEqual(await onHand(node, "BACK1"), { store: 1 });
  const { verdicts } = await asPharmacist(node, "/v1/packs/verify?purpose=receiver&lookup=true", [packs[0]]);
  assert.equal(verdicts[0].axes.states.effective, "in-transit");
});

test("packs and counted stock go back to an outside supplier", async (t) => {
  const {
    gtin,
    packs: [registered],
  } = await addPacks(node, "0950400005013", "OWN1", 1);
  await addCounted(node, gtin, "OUT2", 5);
  const recorded = `]d201${checked("0950400005014")}21OUTSIDE1\u001d10OUT1\u001d17${(new Date().getUTCFullYear() + 2) % 100}0630`;
  await asPharmacist(node, "/v1/goods-in", {
    supplier: "County Supplies",
    lines: [{ code: recorded, medicine: { name_en: "Metformin", name_zh: "二甲双胍", pack_size: "30" } }],
  });
  const page = await openConsole(t, browser, node, "goods-in", { path: "/stock/return" });
  await scanAll(page, [recorded, registered]);
  await choose(page, "Add a batch", "OUT2", "OUT2");
  await click(page, "Choose the supplier");
  await page.getByText("Not on the ledger", { exact: true }).click();
  await fill(page, { "Supplier's name": "County Supplies", "Return note number": "R-17" });
  await choose(page, "Reason", "Wrong goods");
  await click(page, "Return");
  await shows(page, "2 done");
  await row(page, "OUTSIDE1").getByText("Done").waitFor();
  assert.deepEqual([await onHand(node, "OUT1"), await onHand(node, "OUT2")], [{}, { store: 4 }]);
  const [{ supplier, delivery_note: note }] = await journal(gtin);
  assert.deepEqual([supplier, note], ["County Supplies", "R-17"]);
  const { entries } = await asked(node, `/v1/stock/card?product=${checked("0950400005014")}`);
  assert.match(entries[0].document, /County Supplies.*R-17/);
});

test("a dispensed pack is written off only after a question", async (t) => {
  const { packs } = await addPacks(node, "0950400005303", "COPY1", 1);
  await asked(node, "/v1/packs/dispense", packs, node.demo.tokens.pharmacist);
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/stock/write-off" });
  await scan(page, packs[0]);
  await click(page, "Give the reason");
  await choose(page, "Reason", "Damaged");
  await shows(page, "Such a code may be a copy");
  await click(page, "Write off");
  await shows(page, "Confirm this, or remove the packs");
  assert.equal((await asked(node, `/v1/items?code=${encodeURIComponent(packs[0])}`)).state, "dispensed");
});

test("a scanned pack is checked again when the user comes back, and after a refusal", async (t) => {
  const { packs } = await addPacks(node, "0950400005304", "STALE1", 2);
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/stock/move" });
  const fine = page.getByText("No problem found");
  await scanAll(page, packs);
  await fine.nth(1).waitFor();
  await asPharmacist(node, "/v1/packs/dispense", [packs[0]]);
  await page.evaluate(() => dispatchEvent(new Event("focus")));
  await fine.nth(1).waitFor({ state: "detached" });
  await asPharmacist(node, "/v1/packs/dispense", [packs[1]]);
  await click(page, "Choose the destination");
  await choose(page, "Move to", "Ward 3");
  await click(page, "Move");
  await shows(page, "2 refused");
  await fine.waitFor({ state: "detached" });
});
