// The ledger explorer and the audit log, on the demonstration's ledger.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { expect } from "../expect.js";
import { asked, newMedicine, newPacks, newPatient } from "../staff.js";
import {
  checkScreen,
  choose,
  click,
  fill,
  goTo,
  loaded,
  openConsole,
  openMenu,
  row,
  shows,
  staffToken,
} from "./driver.js";
import { startEmpty } from "./empty_node.js";

const VERIFY = "Verify in this browser";
const VERIFIED = "Verified in this browser";

let node, browser, packs, dispensing, block;
withDemo(async (here) => {
  ({ node, browser } = here);
  packs = await newPacks(node, 3);
  const patient = await newPatient(node, "Secretname");
  dispensing = await asked(node, "/v1/dispensings", { code: packs[0], patient }, node.demo.tokens.nurse);
  await assert.rejects(asked(node, "/v1/dispensings", { code: packs[0], patient }, node.demo.tokens.nurse));
  block = await (await fetch(`${node.url}/v1/ledger/blocks/${dispensing.event}`)).json();
});

async function search(page, text) {
  await fill(page, { "Block height, hash or event id": text });
  await click(page, "Find");
}

// The next tests look for the dispensing among the 20 newest blocks.
test("the year's records share blocks, so that they do not fill the first page", async () => {
  const { events } = await asked(node, "/v1/ledger/events?kind=record-commit&most=100");
  const blocks = new Set(events.map(({ height }) => height));
  assert.ok(blocks.size < events.length / 2, `${events.length} records in ${blocks.size} blocks`);
});

test("the public browses, searches and verifies, and sees no contents", async (t) => {
  const page = await openConsole(t, browser, node, null);
  await click(page, "Browse the public ledger");
  await row(page, "Dispensed").first().waitFor();
  await loaded(page);
  assert.doesNotMatch(await page.locator("main").innerText(), /Ibuprofen/);
  await click(page, VERIFY);
  await row(page, "Verified").first().waitFor();
  await checkScreen(page, "ledger-public", { widths: [1440, 1024, 390] });

  await click(page, "Older");
  await row(page, block.hash.slice(0, 10)).waitFor({ state: "detached" });
  await row(page, "of").first().waitFor();
  await click(page, VERIFY);
  await shows(page, VERIFIED);

  await search(page, "12x");
  await shows(page, "Enter a block height");
  await search(page, "f".repeat(64));
  await shows(page, "This ledger has no such block");
  await search(page, block.hash.toUpperCase());
  await page.waitForURL(`**/ledger/blocks/${block.height}`);
  // The address changes first, and the list that was on screen has dispensings and a button to verify too.
  await page.getByRole("heading", { name: "Validators", level: 2 }).waitFor();
  await row(page, "Dispensed").waitFor();
  await click(page, VERIFY);
  await shows(page, VERIFIED);
});

test("staff see their own events in words, live", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist");
  await openMenu(page, "Ledger");
  await row(page, "Dispensed: Ibuprofen 200 mg, 1 pack").waitFor();
  await asked(node, "/v1/packs/quarantine?reason=1", [packs[1]]);
  await row(page, "Quarantined: Ibuprofen 200 mg, 1 pack").waitFor();
  await checkScreen(page, "ledger-blocks");

  await page.getByText("Events", { exact: true }).first().click();
  await choose(page, "Kind of event", "Registered packs", "Registered packs");
  await row(page, "Quarantined").waitFor({ state: "detached" });
  await row(page, "Registered packs: Ibuprofen 200 mg, batch WARD7, 3 packs").waitFor();
  await click(page, VERIFY);
  await shows(page, VERIFIED);
  await checkScreen(page, "ledger-events");

  await goTo(page, "/ledger?tab=validators");
  await row(page, "20 of 20").waitFor();
  await checkScreen(page, "ledger-validators");
  await goTo(page, `/ledger/blocks/${block.height}`);
  await row(page, packs[0].slice(21, 41)).waitFor();
  await checkScreen(page, "ledger-block");
});

const flip = (hex) => (hex.startsWith("0") ? "1" : "0") + hex.slice(1);

/** Changes that a dishonest node could make to a block or to its first event. */
const FORGERIES = [
  ["blocks/*", (found) => (found.time_ms += 1_000)],
  ["blocks/*", (found) => (found.state_root = flip(found.state_root))],
  ["blocks/*", (found) => (found.event_count += 1)],
  ["blocks/*", (found) => (found.validators[0].signature = flip(found.validators[0].signature))],
  ["blocks/*", (found) => (found.validators[0].signature = null)],
  ["blocks/*", (found) => (found.validators[0].power += 1)],
  ["events?*", ({ events }) => (events[0].kind = 1004)],
  ["events?*", ({ events }) => (events[0].day = "2020-01-01")],
  ["events?*", ({ events }) => (events[0].index -= 1)],
];

test("a changed block or event is never verified", async (t) => {
  const page = await openConsole(t, browser, node, null, { path: `/ledger/blocks/${block.height}` });
  for (const [path, forge] of FORGERIES) {
    await page.route(`**/v1/ledger/${path}`, async (route) => {
      const json = await (await route.fetch()).json();
      forge(json);
      await route.fulfill({ json });
    });
    await page.reload();
    await page.locator("tr.ant-table-row").nth(1).waitFor();
    await click(page, VERIFY);
    await expect(page.getByRole("alert"), String(forge)).toHaveText(/does not match the signed ledger/, {
      useInnerText: true,
    });
    await page.unrouteAll();
  }
  await page.route("**/v1/updates?*", async (route) => {
    const body = await (await route.fetch()).body();
    body[100] ^= 1;
    await route.fulfill({ body });
  });
  await click(page, VERIFY);
  await shows(page, "newest block could not be verified");
});

test("blocks on both sides of a change of validators are verified", async (t) => {
  const own = await startEmpty();
  t.after(() => own.stop());
  const run = (...command) =>
    JSON.parse(
      execFileSync(process.env.MEDPROOF_NODE, ["--data", own.data, "--json", ...command], { encoding: "utf8" }),
    );
  const [{ key }] = run("validator", "list").validators;
  for (const power of [2, 3]) {
    const file = join(own.place, `${power}.json`);
    run("validator", "change", "--remove", key, "--add", `${key}=${power}`, "--for-approval", file);
    run("approval", "sign", file, "--yes");
    run("approval", "send", file, "--yes");
  }
  await newMedicine(own, { token: staffToken(own, { member: 1, roles: ["qa"] }) });
  const page = await openConsole(t, browser, own, null, { path: "/ledger?empty=1" });
  await row(page, "First block").waitFor();
  await expect(row(page, "Changed the validators")).toHaveCount(2);
  await click(page, VERIFY);
  await row(page, "First block").filter({ hasText: "Verified" }).waitFor();
});

test("an auditor reads, filters and exports the audit log", async (t) => {
  await asked(node, "/v1/accounts", { name: "Night shift", staff: ["nurse"] }, node.demo.tokens.admin);
  await asked(node, "/v1/accounts/Night%20shift", { staff: ["pharmacist"], closed: true }, node.demo.tokens.admin);
  const page = await openConsole(t, browser, node, "auditor");
  await shows(page, "Recent activity");
  await openMenu(page, "Audit log");
  await shows(page, "Export the whole log");
  await expect(row(page, "Dispensed: Ibuprofen 200 mg, 1 pack")).toHaveText(/demo-nurse[^]*Done/, {
    useInnerText: true,
  });
  await row(page, "Created a patient’s file").first().waitFor();
  await row(page, "Changed the account Night shift").getByText("Roles: Pharmacist · Closed").waitFor();
  await loaded(page);
  assert.doesNotMatch(await page.locator("main").innerText(), /Secretname|\/fhir|\/v1\//);
  await checkScreen(page, "audit");

  await fill(page, { Person: "NURSE" });
  await choose(page, "Result", "Refused");
  await row(page, "Done").first().waitFor({ state: "detached" });
  await expect(row(page, "Tried to dispense")).toHaveText(/Refused\s+\w+/, { useInnerText: true });
  await fill(page, { To: "2020-01-01" });
  await page.keyboard.press("Tab");
  await click(page, "Filter");
  await shows(page, "No entries");
  await click(page, "Reset");
  await choose(page, "Action", "Register a medicine", "Register a");
  await row(page, "Dispensed").first().waitFor({ state: "detached" });
  await row(page, "Registered a medicine: Ibuprofen").waitFor();

  const [file] = await Promise.all([page.waitForEvent("download"), click(page, "Export the whole log")]);
  execFileSync(process.env.MEDPROOF_NODE, ["audit", "verify", await file.path()]);
});
