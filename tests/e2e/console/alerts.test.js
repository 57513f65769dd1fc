// Alerts in the console: their kinds, outcomes and paging, and suspect packs across members.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { says } from "../person.js";
import { asked, enterPack, newLot, newMedicine, newPacks, newPatient, refused, tokenOf } from "../staff.js";
import { checkScreen, click, goTo, loaded, openConsole, openMenu, row, shows } from "./driver.js";

let node, browser, packs;

withDemo(async (here) => {
  ({ node, browser } = here);
  packs = await newPacks(node, 5);
});

async function openAlert(page, title) {
  await goTo(page, "/alerts");
  await row(page, title).first().getByRole("link").click();
  await page.getByRole("heading", { name: title, level: 1 }).waitFor();
}

async function recordOutcome(page, name) {
  await click(page, "Record outcome");
  await page.getByRole("radio", { name }).check();
  await click(page, "Save");
  await page.getByRole("dialog").waitFor({ state: "hidden" });
}

const newest = async () => (await asked(node, "/v1/alerts?most=1")).alerts[0];

test("an alert is a task, and keeps each outcome", async (t) => {
  await refused(node, "dispense", node.demo.outcomes.absent.scan);
  const page = await openConsole(t, browser, node, "qa");
  await page.getByRole("link", { name: "Serial number not registered" }).click();
  await shows(page, "This serial is not registered");
  await shows(page, "Keep the pack apart");
  await click(page, "Record outcome");
  await checkScreen(page, "alert-outcome");
  await click(page, "Save");
  await page.locator(".ant-form-item-explain-error").waitFor();
  await click(page, "Cancel");
  await recordOutcome(page, "Under investigation");
  await openMenu(page, "Alerts");
  await shows(page, "No alerts");
  await page.getByTitle("Under investigation").click();
  await row(page, "Serial number not registered").getByRole("link").click();
  await recordOutcome(page, "System error");
  await shows(page, /System error demo-qa/);
  await shows(page, /Under investigation demo-qa/);
  await assertAbsent(page.getByText("Keep the pack apart"));
  assert.equal((await newest()).outcome.what, "technical");
  await page.getByRole("link", { name: "‹ Alerts" }).click();
  await page.waitForURL(/tab=investigating/);
});

test("each kind of refusal has its own title", async (t) => {
  const { unknown_product: unknown, dispensed } = node.demo.outcomes;
  const [given, aside, kept] = packs;
  await asked(node, "/v1/packs/dispense", [given], node.demo.tokens.pharmacist);
  await asked(node, "/v1/packs/quarantine", [aside]);
  const refusals = [
    ["dispense", unknown.scan, "Medicine not registered", "rules.product.absent"],
    ["dispense", kept.replace("WARD7", "WARD8"), "Batch number differs", "agreement.lot-mismatch"],
    ["dispense", kept.replace(/30$/, "29"), "Expiry date differs", "agreement.expiry-mismatch"],
    ["dispense", given, "Dispensed twice here", "rules.state.dispensed-pack"],
    ["dispense", dispensed.scan, "Already dispensed elsewhere", "rules.state.dispensed-pack"],
    ["quarantine", aside, "Action repeated", "rules.hold.already"],
    ["dispense", aside, "Blocked pack refused", "rules.state.quarantined-pack"],
    ["undo", kept, "Undo refused", "rules.undo.nothing"],
    ["undo", dispensed.scan, "Undo came too late", "rules.undo.days"],
  ];
  for (const [action, code] of refusals) await refused(node, action, code);
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/alerts" });
  await row(page, "Undo refused").waitFor();
  await expect
    .poll(() => row(page, "").getByRole("link").allInnerTexts())
    .toStrictEqual(refusals.map(([, , title]) => title).reverse());
  await checkScreen(page, "alerts");
  for (const [, , title, code] of refusals) {
    await openAlert(page, title);
    await shows(page, says(code));
  }
});

test("a confirmed suspicion is quarantined and reaches the regulator under the member's name", async (t) => {
  const { id } = await asked(node, "/v1/alerts", { code: packs[3], signs: ["seal-broken"] }, node.demo.tokens.nurse);
  const page = await openConsole(t, browser, node, "qa", { path: `/alerts/${id}` });
  await row(page, "Not quarantined").getByText("WARD7").waitFor();
  await recordOutcome(page, "Suspicion confirmed");
  for (const state of ["Reported", "Quarantined"])
    await row(page, "Ibuprofen").getByText(state, { exact: true }).waitFor();
  await checkScreen(page, "alert");
  const [pack] = (await asked(node, `/v1/alerts/${id}`)).packs;
  assert.deepEqual([pack.report, pack.quarantine], ["recorded", "recorded"]);
  const reports = () => asked(node, "/v1/alerts?cause=suspicion", undefined, node.demo.tokens.regulator);
  while (!JSON.stringify(await reports()).includes(pack.serial)) await page.waitForTimeout(200);
  const regulator = await openConsole(t, browser, node, "regulator", { path: "/alerts?source=suspicion" });
  const { name_en: hospital } = (await asked(node, "/v1/members")).members.find(({ member }) => member === 13);
  await row(regulator, pack.serial).getByText(hospital).waitFor();
  await row(regulator, pack.serial).getByRole("link").click();
  await shows(regulator, "Looks falsified");
  await checkScreen(regulator, "alert-regulator");
});

test("a patient's report shows the warning signs, and no code that the reporter made up", async (t) => {
  const report = {
    code: packs[2],
    signs: ["seal-broken", "bought-online"],
    overall: "warn",
    reasons: ["state.active", "call-0900-123"],
  };
  assert.equal(
    (
      await fetch(`${node.url}/v1/reports`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(report),
      })
    ).status,
    202,
  );
  const page = await openConsole(t, browser, node, "qa");
  await openAlert(page, "Pack reported by a patient");
  for (const text of [
    "Ibuprofen 200 mg",
    "The seal was broken or missing",
    "It was bought online",
    says("state.active"),
  ])
    await shows(page, text);
  await loaded(page);
  assert.doesNotMatch(await page.locator("main").innerText(), /call-0900/);
});

test("an emergency access names the user and leads to the patient", async (t) => {
  const patient = await newPatient(node, "Curie");
  await asked(
    node,
    `/fhir/Patient/${patient}`,
    undefined,
    tokenOf(node, "--subject", "li.lei", "--purpose", "ETREAT", "--staff", "nurse"),
  );
  const page = await openConsole(t, browser, node, "pharmacist");
  await openAlert(page, "Patient's records opened in an emergency");
  await shows(page, "li.lei");
  await recordOutcome(page, "It was an emergency");
  await shows(page, "It was an emergency demo-pharmacist");
  await click(page, "Open the patient's record");
  await shows(page, "Curie");
});

test("a fork is explained, and a dispensing that was refused later leads to its patient", async (t) => {
  const patient = await newPatient(node, "Meitner");
  await enterPack(node, patient, packs[4], new Date().toISOString());
  const [, gtin, serial] = /01(\d{14})21(\w+)/.exec(packs[4]);
  const page = await openConsole(t, browser, node, "pharmacist");
  // A single honest node raises neither alert.
  const alerts = {
    fork: { code: "trust.fork", details: { height: 1 } },
    outbox: { code: "rules.state.recalled-lot", details: { kind: 1000, items: [{ product: `1:${gtin}`, serial }] } },
  };
  for (const [cause, alert] of Object.entries(alerts)) {
    await page.route(`**/v1/alerts/${cause}`, (route) =>
      route.fulfill({ json: { ...alert, id: cause, cause, time_ms: Date.now(), packs: [], waiting_reports: 0 } }),
    );
  }
  await goTo(page, "/alerts/fork");
  await shows(page, "Do not rely on any answer");
  await goTo(page, "/alerts/outbox");
  await click(page, "Show who received it");
  await click(page, "Open the patient's record");
  await shows(page, "Meitner");
});

test("the list says that older alerts exist, and a failure is not an empty list", async (t) => {
  const { scan } = node.demo.outcomes.absent;
  await refused(node, "dispense", node.demo.outcomes.unknown_product.scan);
  await refused(
    node,
    "dispense",
    ...Array.from({ length: 500 }, (_, index) =>
      scan.replace(/21\w{16}/, `21NOWHERE${String(index).padStart(9, "0")}`),
    ),
  );
  const page = await openConsole(t, browser, node, "qa");
  await page.getByRole("link", { name: /^Serial number not registered.*\(100 alerts\)/ }).click();
  await shows(page, "500 rows");
  await click(page, "Load older alerts");
  await page.getByLabel("Filter the list").fill("Medicine not registered");
  await row(page, "Medicine not registered").waitFor();
  await page.route(/\/v1\/alerts\?/, (route) => route.abort());
  await page.getByTitle("All", { exact: true }).click();
  await shows(page, "The node did not answer");
  await assertAbsent(page.getByText("No alerts"));
});

test("an alert about a dispensed pack leads to the patient", async (t) => {
  const [code] = await newLot(node, await newMedicine(node, { digits: "0950400005302" }), "GIVEN1", 1);
  const patient = await newPatient(node, "Recipient");
  await asked(node, "/v1/dispensings", { code, patient }, node.demo.tokens.nurse);
  const { id } = await asked(node, "/v1/alerts", { code, quarantine: true }, node.demo.tokens.nurse);
  const page = await openConsole(t, browser, node, "pharmacist", { path: `/alerts/${id}` });
  await shows(page, "Your organisation dispensed a pack with this code");
  await click(page, "Show who received it");
  await click(page, "Open the patient's record");
  await page.getByRole("heading", { name: "Recipient", level: 1 }).waitFor();
});
