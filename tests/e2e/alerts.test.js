// Alerts on the hospital console, with a real node.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { arriveForAxe, inspect, LANGUAGES } from "./inspect.js";
import { says, screen } from "./person.js";
import { arrive, asked, newPacks, newPatient, press, refused, tokenOf, told } from "./staff.js";

let node;
let browser;
let packs;

withDemo(async (here) => {
  ({ node, browser } = here);
  packs = await newPacks(node, 4);
});

const submit = 'button[type="submit"]';

/** Opens the alert with this title, from the start. */
async function openAlert(page, title) {
  await press(page, "button.home", "start");
  await press(page, "#way-alerts", "alerts");
  await page.locator("main > .found button", { hasText: title }).first().click();
  await screen(page, "alert");
}

test("an alert says in plain words what it may be, and stays open until somebody says what it was", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "qa");
  await page.waitForLoadState("networkidle");
  assert.equal(await page.locator("#todo-alerts-all").count(), 0);
  await refused(node, "dispense", node.demo.outcomes.absent.scan);
  await page.reload();
  await page.getByText("New alerts to look at").waitFor();
  const title = "A serial number is not in this register";
  await openAlert(page, title);
  assert.match(await told(page), /What was tried\s+Given out\s+Why it was refused\s+This serial is not registered\s+European alert code\s+A3/);
  await page.locator(submit).click();
  await page.locator(".summary").waitFor();
  await page.locator("#outcome-under-investigation").check();
  await press(page, submit, "alerts");
  assert.match(await page.locator("main > .found").innerText(), /Somebody is looking into it/);
  await openAlert(page, title);
  await page.locator("#outcome-technical").check();
  await press(page, submit, "alerts");
  assert.match(await told(page), /There is nothing to look at/);
  await press(page, "button.home", "start");
  await page.waitForLoadState("networkidle");
  assert.equal(await page.locator("#todo-alerts-all").count(), 0);
  await press(page, "#way-alerts", "alerts");
  await page.getByText("Cleared up: 1").click();
  await page.locator("details .found button").click();
  await screen(page, "alert");
  assert.match(await told(page), /Finding\s+A system was wrong · demo-qa[\s\S]+Somebody is looking into it · demo-qa/);
  assert.doesNotMatch(await told(page), /Keep the pack aside until/);
  await press(page, "#look-0", "pack");
  await page.context().close();
});

test("every kind of refusal is told apart", { timeout: 60_000 }, async () => {
  const { unknown_product: unknown, dispensed } = node.demo.outcomes;
  const [given, aside, kept] = packs;
  await asked(node, "/v1/packs/dispense", [given], node.demo.tokens.pharmacist);
  await asked(node, "/v1/packs/quarantine", [aside]);
  const refusals = [
    ["A1", "dispense", unknown.scan, "A medicine is not in this register", "rules.product.absent"],
    ["A68", "dispense", kept.replace("WARD7", "WARD8"), "A pack shows a different batch number", "agreement.lot-mismatch"],
    ["A52", "dispense", kept.replace(/30$/, "29"), "A pack shows a different expiry date", "agreement.expiry-mismatch"],
    ["A10", "dispense", given, "A pack was given out twice here", "rules.state.dispensed-pack"],
    ["A7", "dispense", dispensed.scan, "A pack was given out before, somewhere else", "rules.state.dispensed-pack"],
    ["A7", "quarantine", aside, "Something was recorded twice for a pack", "rules.hold.already"],
    ["A24", "dispense", aside, "Somebody used a pack that is blocked or no longer in stock", "rules.state.quarantined-pack"],
    ["A24", "undo", kept, "Something could not be taken back", "rules.undo.nothing"],
    ["A4", "undo", dispensed.scan, "Something was taken back too late", "rules.undo.days"],
  ];
  for (const [, deed, code] of refusals) await refused(node, deed, code);
  const page = await arrive(browser, node, "pharmacist", { size: "desktop" });
  await press(page, "#way-alerts", "alerts");
  const titles = await page.locator("main > .found button").allInnerTexts();
  assert.deepEqual(titles, refusals.map(([, , , title]) => title).reverse());
  for (const [emvs, , , title, code] of refusals) {
    await openAlert(page, title);
    assert.match(await told(page), new RegExp(`Why it was refused\\s+${says(code)}\\s+European alert code\\s+${emvs}\\s`), title);
  }
  await page.context().close();
});

test("a patient's report names the pack and what looked wrong, and nothing that is no code of ours", { timeout: 60_000 }, async () => {
  const report = { code: packs[2], signs: ["seal-broken", "bought-online"], overall: "warn", reasons: ["state.active", "call-0900-123"] };
  const headers = { "content-type": "application/json" };
  assert.equal((await fetch(`${node.url}/v1/reports`, { method: "POST", headers, body: JSON.stringify(report) })).status, 202);
  const page = await arrive(browser, node, "qa");
  await openAlert(page, "A patient reported a pack");
  const words = await told(page);
  assert.match(words, /Medicine\s+Ibuprofen 200 mg[\s\S]+What looked wrong\s+The seal was broken or missing\s+It was bought online/);
  assert.ok(words.includes(says("state.active")) && !words.includes("0900"));
  await press(page, "#look-0", "pack");
  assert.match(await told(page), /Ibuprofen/);
  await page.context().close();
});

test("records that were opened in an emergency lead to who did it and to the patient", { timeout: 60_000 }, async () => {
  const patient = await newPatient(node, "Curie");
  const token = tokenOf(node, "--subject", "li.lei", "--purpose", "ETREAT", "--staff", "nurse");
  await asked(node, `/fhir/Patient/${patient}`, undefined, token);
  const page = await arrive(browser, node, "pharmacist");
  await openAlert(page, "A patient’s records were opened in an emergency");
  assert.match(await told(page), /Who opened them\s+li\.lei/);
  assert.equal(await page.locator("#outcome-technical").count(), 0);
  await press(page, "#patient", "patient");
  assert.equal(await page.locator("h1").innerText(), "Curie");
  await page.goBack();
  await screen(page, "alert");
  await page.locator("#outcome-procedural").check();
  await press(page, submit, "alerts");
  await page.getByText(/Cleared up/).click();
  await page.locator("details .found button", { hasText: "opened in an emergency" }).click();
  await screen(page, "alert");
  assert.match(await told(page), /It was an emergency · demo-pharmacist/);
  await page.context().close();
});

test("every screen about alerts for everybody", { timeout: 120_000 }, () => Promise.all(LANGUAGES.map(async ([language, locale]) => {
  const page = await arriveForAxe(browser, node, "pharmacist", { locale });
  // Nobody can make the register of a real node lie: the one thing that is added to its answer is as it writes it.
  await page.route(/v1\/alerts\?/, async (route) => {
    const { alerts, next } = await (await route.fetch()).json();
    const fork = { id: "000001a28f8e9b0a-56292b230f26d438", time_ms: Date.now(), cause: "fork", code: "trust.fork", details: { height: 71, fork: "mp1=AAAA" } };
    const kinds = [fork, ...new Map(alerts.map((alert) => [`${alert.cause} ${alert.details.emvs_alert}`, alert])).values()];
    await route.fulfill({ json: { alerts: kinds, next } });
  });
  await press(page, "#way-alerts", "alerts");
  await inspect(page, language, "alerts");
  const count = await page.locator("main > .found button").count();
  for (let at = 0; at < count; at += 1) {
    await page.locator("main > .found button").nth(at).click();
    await screen(page, "alert");
    await inspect(page, language, `alert-${at}`);
    await page.goBack();
    await screen(page, "alerts");
  }
  await page.context().close();
})));

test("older alerts stand on pages of their own, to which whoever cleared one up comes back", { timeout: 60_000 }, async () => {
  const absent = node.demo.outcomes.absent.scan;
  await refused(node, "dispense", ...Array.from({ length: 500 }, (_, at) => absent.replace(/21\w{16}/, `21NOWHERE${String(at).padStart(9, "0")}`)));
  const page = await arrive(browser, node, "qa");
  await press(page, "#way-alerts", "alerts");
  assert.equal(await page.locator("main > .found li").count(), 500);
  await page.locator("#older").click();
  const older = page.locator("main > .found button", { hasText: "A medicine is not in this register" });
  await older.click();
  await screen(page, "alert");
  await page.locator("#outcome-procedural").check();
  await press(page, submit, "alerts");
  await page.getByText("Saved").waitFor();
  assert.equal(await older.count(), 0);
  assert.equal(await page.locator("#older").count(), 0, "this is the last page");
  await page.context().close();
});
