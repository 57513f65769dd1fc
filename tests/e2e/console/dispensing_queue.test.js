// Dispensing without a quorum, and what becomes of it, with two real validators.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { launch } from "../../packaging/npm/browser.js";
import { openBranch, until } from "../branch.js";
import { startDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, checked, newPacks, newWearer } from "../staff.js";
import { recorded, scanFor, wristband } from "./bedside.js";
import { checkScreen, click, goTo, openConsole, row, shows } from "./driver.js";
import { gs1 } from "./hospital_setup.js";

const COUNTED = checked("0690123400030");
let node, browser, branch, packs, curie;

before(
  async () => {
    [node, browser] = await Promise.all([startDemo(), launch()]);
    packs = await newPacks(node, 3);
    curie = await newWearer(node, "Curie", "20001");
    await newWearer(node, "Hopper", "20002");
    const line = {
      code: gs1(COUNTED, "LATE1"),
      quantity: 2,
      medicine: { name_en: "Aspirin", pack_size: "30 tablets" },
    };
    await asked(node, "/v1/goods-in", { lines: [line] }, node.demo.tokens.pharmacist);
    branch = await openBranch(node);
    await branch.cut();
  },
  { timeout: 240_000 },
);

after(async () => {
  await browser?.close();
  await branch?.stop();
  await node?.stop();
});

test("a queued dispensing is amber until the ledger takes it, and a later refusal raises an alert", async (t) => {
  const [accepted, refused, held] = packs;
  // Quality assurance was first, at the node that still makes blocks.
  await Promise.all([asked(branch, "/v1/packs/quarantine", [refused]), asked(node, "/v1/packs/quarantine", [held])]);
  const page = await openConsole(t, browser, node, "nurse", { path: "/dispense" });
  await page.getByText(/^Recalls since .* are unknown/).waitFor();
  await wristband(page, "20001", "Curie");
  await scanFor(page, accepted, "warning", "Queued for Curie");
  await scanFor(page, refused, "warning", "Queued for Curie");
  await assertAbsent(page.locator(".ant-alert-success, .dispense-success"));
  await checkScreen(page, "dispense-queued", { widths: [1440, 390] });
  await scanFor(page, accepted, "warning", "Scanned twice");
  await wristband(page, "20002", "Hopper");
  await scanFor(page, accepted, "error", "already queued");
  await scanFor(page, held, "error", "put on hold");
  await scanFor(page, gs1(COUNTED, "LATE1", "S1"), "warning", "could not check whether this box was dispensed");
  await goTo(page, "/");
  await click(page, "3 items are waiting for the ledger");
  await row(page, "Quarantine or lock").waitFor();
  await checkScreen(page, "outbox");

  await branch.mend();
  await until(async () => (await asked(node, "/v1/outbox")).waiting.length === 0);
  await shows(page, "Nothing is waiting");
  await row(page, "Refused by the ledger").waitFor();
  for (const medicine of ["Ibuprofen", "Aspirin"]) await row(page, medicine).locator(".dispense-success").waitFor();
  await click(page, "Back to dispensing");
  await shows(page, "The ledger refused a pack that Curie was given");
  // The patient has the refused pack, so the node records it as handed over.
  await until(async () => (await recorded(node, refused)).length > 0);
  assert.deepEqual([await recorded(node, accepted), await recorded(node, refused)], [[[curie, 1]], [[curie, 1]]]);

  const pharmacist = await openConsole(t, browser, node, "pharmacist", { path: "/outbox" });
  const [alert] = (await asked(node, "/v1/alerts?cause=outbox")).alerts;
  await expect(pharmacist.getByRole("link", { name: /in quarantine/ })).toHaveAttribute(
    "href",
    new RegExp(`/alerts/${alert.id}$`),
  );
});
