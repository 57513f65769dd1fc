// A stocktake from its start to the write-off of missing packs.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent } from "../expect.js";
import { asked } from "../staff.js";
import { checkScreen, choose, click, fill, goTo, openConsole, row, scan, shows } from "./driver.js";
import { addCounted, addPacks, addWard, asPharmacist, leaveAndStay, onHand, serialOf } from "./stock_setup.js";

let node, browser;
withDemo((here) => ({ node, browser } = here));

test("a nurse counts a ward, and a pharmacist approves the differences", async (t) => {
  const ward = await addWard(node, "Ward 3");
  const {
    gtin,
    packs: [present, offline, missing, misplaced],
  } = await addPacks(node, "0950400005020", "TAKE1", 4);
  await asPharmacist(node, `/v1/packs/ward-issue?site=${ward}`, [present, offline, missing]);
  await addCounted(node, gtin, "TAKE2", 10, { location: "Ward 3" });

  const nurse = await openConsole(t, browser, node, "nurse", { path: "/stocktakes" });
  await click(nurse, "Start a stocktake");
  await choose(nurse, "Location", "Ward 3");
  await click(nurse, "Start");
  await shows(nurse, "Scan packs and cases");
  const number = nurse.url().split("/").at(-1);
  for (const code of [present, present, misplaced, "]C1MONDAY-MENU"]) await scan(nurse, code);
  await row(nurse, "MONDAY-MENU").getByText("Not counted").waitFor();
  await row(nurse, serialOf(present)).getByText("Already counted").waitFor();
  await nurse.route("**/count", (route) => route.abort(), { times: 1 });
  await scan(nurse, offline);
  await shows(nurse, "1 scan is not saved");
  await leaveAndStay(nurse);
  await click(nurse, "Try again");
  await fill(nurse, { "Counted quantity of batch TAKE2": 8 });
  await click(nurse, "Save");
  await shows(nurse, "Quantity differs");
  await shows(nurse, "Differences so far (3)");
  await assertAbsent(nurse.getByRole("button", { name: "Approve" }));
  await checkScreen(nurse, "stocktake-counting");

  const page = await openConsole(t, browser, node, "pharmacist");
  await goTo(page, `/stocktakes/${number}`);
  await row(page, serialOf(misplaced)).getByText("Booked at Store").waitFor();
  await click(page, "Approve");
  await shows(page, "1 pack was not scanned and will be quarantined");
  await fill(page, { Reason: "Quarterly count" });
  await click(page, "Approve");
  await row(page, serialOf(missing)).getByText("Quarantined").waitFor();
  await row(page, "TAKE2").getByText("Books adjusted").waitFor();
  assert.deepEqual([await onHand(node, "TAKE1"), await onHand(node, "TAKE2")], [{ [ward]: 4 }, { [ward]: 8 }]);
  await checkScreen(page, "stocktake-approved");
  await click(page, "Write off missing packs");
  await fill(page, { Reason: "Not found after a week" });
  await click(page, "Write off missing packs");
  await row(page, serialOf(missing)).getByText("Written off").waitFor();
  assert.deepEqual(await onHand(node, "TAKE1"), { [ward]: 3 });
  await goTo(page, "/stocktakes");
  await row(page, "Ward 3").getByText("Approved").waitFor();
  await checkScreen(page, "stocktakes");
});

test("differences that the approver has not seen are not booked", async (t) => {
  await addWard(node, "Ward 4");
  const { packs } = await addPacks(node, "0950400005021", "LATE1", 2);
  const { number } = await asPharmacist(node, "/v1/stocktakes", { location: "Ward 4" });
  await asPharmacist(node, `/v1/stocktakes/${number}/count`, { scans: [packs[0]] });
  const page = await openConsole(t, browser, node, "qa");
  // The tasks change places until all of them have loaded.
  await page.getByRole("link", { name: "Ward 4: review and approve the count" }).waitFor();
  await page.waitForFunction(() => !document.querySelector('[aria-busy="true"]'));
  await click(page, "Ward 4: review and approve the count");
  await shows(page, "Differences so far (1)");
  await click(page, "Approve");
  await fill(page, { Reason: "Spot check" });
  await asPharmacist(node, `/v1/stocktakes/${number}/count`, { scans: [packs[1]] });
  await click(page, "Approve");
  await page.locator(".error-alert").waitFor();
  await click(page, "Cancel");
  await shows(page, "Differences so far (2)");
  await click(page, "Cancel the stocktake");
  await fill(page, { Reason: "Wrong ward" });
  await click(page, "Cancel the stocktake");
  await shows(page, "Cancelled");
  assert.equal((await asked(node, `/v1/stocktakes/${number}`)).cancelled.reason, "Wrong ward");
  assert.deepEqual(await onHand(node, "LATE1"), { store: 2 });
});
