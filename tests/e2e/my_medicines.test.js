// A patient's own page with a real node: from the code at the counter to the recall, on the patient's phone.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { daysAgo } from "./calendar.js";
import { click, fill, goTo, openConsole } from "./console/driver.js";
import { dispenseTo, heading, readQrCode } from "./console/people.js";
import { withDemo } from "./demo.js";
import { expect } from "./expect.js";
import { inspect, LANGUAGES } from "./inspect.js";
import { picture, screen, visit } from "./person.js";
import { asked, checked, enterPack, entered, invited, newLot, newMedicine, newPatient, recall } from "./staff.js";

let node;
let browser;
let gtin;
// The safety list warns about an unchecked pack of a medicine with any recalled batch.
let neverRecalled;

withDemo(async (here) => {
  ({ node, browser } = here);
  gtin = await newMedicine(node);
  neverRecalled = await newMedicine(node, { digits: "0950400005077" });
});

/** Everything that a page shows, and what it keeps where it outlasts the page. */
const kept = (page) => page.evaluate(async () => {
  const finished = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const stored = [];
  for (const { name } of await indexedDB.databases()) {
    const database = await finished(indexedDB.open(name));
    for (const store of database.objectStoreNames) stored.push(...(await finished(database.transaction(store).objectStore(store).getAllKeys())).map((key) => `stored: ${key}`));
    database.close();
  }
  return JSON.stringify([document.title, location.href, { ...localStorage }, { ...sessionStorage }, history.state, stored, document.body.innerText]);
});

test("from the counter to the recall", { timeout: 120_000 }, async (t) => {
  const [[first], [second]] = [await newLot(node, gtin, "LOT-A", 1), await newLot(node, gtin, "LOT-B", 1)];
  const staff = await openConsole(t, browser, node, "pharmacist", { path: "/patients" });
  await click(staff, "New patient");
  await fill(staff, { "Family name": "Lovelace", "Given name": "Ada", "Patient number": "M-1", "Date of birth": "1950-03-01" });
  await click(staff, "Register patient");
  await heading(staff, "Ada Lovelace");
  const patient = staff.url().split("/").at(-1);
  await dispenseTo(staff, patient, first, second);
  await goTo(staff, `/patients/${patient}`);
  await click(staff, "Invite to My medicines");
  const link = await readQrCode(staff);
  const [address, code] = link.split("#code=");
  assert.deepEqual([address, code], [`${node.url}/my/`, (await staff.getByRole("dialog").locator(".code").innerText()).replaceAll(" ", "")]);

  const phone = await visit(browser, link);
  await screen(phone, "medicines");
  assert.equal(phone.url(), `${node.url}/my/`, "the code does not stay in the address");
  await expect(phone.locator("#who")).toHaveText(/Ada Lovelace, born on 1 March 1950/, { useInnerText: true });
  await expect.poll(() => phone.locator("#summary h2").innerText()).toBe("No problems found. 2 checked.");
  assert.deepEqual(await looksOf(phone, "#given"), ["ok", "ok"]);
  assert.deepEqual(phone.complaints, []);
  await picture(phone, "my-en-phone-good");

  await recall(node, gtin, "LOT-A");
  const orderRequest = phone.waitForRequest(/LOT-A/);
  await phone.locator("#renew").click();
  await phone.locator("#urgent").waitFor();
  const urgent = phone.locator("#urgent > li");
  await expect(urgent).toHaveCount(1);
  // It was given out before the other one, and stands first all the same.
  await expect(urgent).toHaveText(/Recalled\. Do not take this pack[^]+Do not stop your treatment/, { useInnerText: true });
  await expect(phone.locator("#summary h2")).toHaveText(/^1 of 2 needs attention$/, { useInnerText: true });
  assert.deepEqual(await looksOf(phone, "#given"), ["ok"]);
  await picture(phone, "my-en-phone-recalled");
  await urgent.locator("button").click();
  await screen(phone, "medicine");
  assert.equal(await phone.locator(".verdict h2").innerText(), "Recalled. Do not take this pack.");
  await expect(phone.locator(".pairs")).toHaveText(/LOT-A/, { useInnerText: true });
  for (const word of ["Lovelace", "1950-03-01", "LOT-B", first.slice(21, 41), code]) assert.ok(!phone.requests.slice(1).some((url) => url.includes(word)), word);
  // Only the request for the public recall order names a batch, and it does not say who asks.
  assert.equal((await orderRequest).headers().authorization, undefined);
  assert.deepEqual(new Set(phone.requests.filter((url) => url.includes("LOT-A")).map((url) => new URL(url).pathname)), new Set(["/v1/notices"]));

  const other = await visit(browser, link);
  await screen(other, "welcome");
  await expect.poll(() => other.locator("h1").innerText()).toBe("This code does not work");
  await expect(other.locator("main .notice")).toHaveText(/^If you typed the code, check each character.+ask for a new code/, { useInnerText: true });
  await picture(other, "my-en-phone-refused");
  await Promise.all([phone, other].map((page) => page.context().close()));
});

/** How good or bad the news is about each medicine of a list. */
const looksOf = (page, list) => page.locator(`${list} > li`).evaluateAll((items) => items.map((item) => item.className));

test("packs with Chinese and German codes are known by them", { timeout: 60_000 }, async (t) => {
  const serial = "0123456789012";
  await isKnown(t, "3:8123456", "Tu", serial, `8123456${serial}`);
  await isKnown(t, "2:03752864", "Koch", serial, `]d201${checked("0415003752864")}21${serial}`);
});

async function isKnown(t, product, family, serial, code) {
  const lot = `LOT-${family.toUpperCase()}`;
  const info = { name_zh: "阿莫西林", name_en: "Amoxicillin", holder: "华北制药", form: "capsule", strength: "250 mg", pack_size: "24" };
  await asked(node, "/v1/medicines", { product, ...info });
  await asked(node, "/v1/lots", { product, lot, expiry: `${new Date().getUTCFullYear() + 2}-06-30` });
  await asked(node, "/v1/packs/register", { product, lot, serials: [serial] });
  const patient = await newPatient(node, family);
  await dispenseTo(await openConsole(t, browser, node, "pharmacist"), patient, code);
  const phone = await visit(browser, await linkFor(patient));
  await screen(phone, "medicines");
  assert.deepEqual(await looksOf(phone, "#given"), ["ok"]);
  await recall(node, product, lot);
  await phone.locator("#renew").click();
  await expect(phone.locator("#urgent > li")).toHaveText(/阿莫西林/, { useInnerText: true });
  await phone.context().close();
}

test("after leaving, going back or another way in nothing is left", { timeout: 60_000 }, async () => {
  const patient = await newPatient(node, "Hopper", { pack: `(01)${gtin}(21)NEVER-MADE` });
  const trace = new RegExp(`Hopper|${patient}|NEVER-MADE|medproof-my|stored:`);
  const phone = await visit(browser, `${node.url}/my`);
  assert.equal(phone.url(), `${node.url}/my/`, "as people type it");
  await expect.poll(() => phone.locator("h1").innerText()).toBe("Your medicines and records");
  const enter = async () => {
    // As somebody types it who reads it from the screen.
    await phone.locator("#code").fill((await invited(node, patient)).toUpperCase().replace(/(.{4})/g, "$1 "));
    await phone.locator('button[type="submit"]').click();
    await screen(phone, "medicines");
  };
  await enter();
  await phone.reload();
  await screen(phone, "medicines");
  // A phone drops a page that is hidden, without a word, and loads it anew.
  await phone.evaluate(() => addEventListener("pagehide", () => sessionStorage.removeItem("medproof-my-left")));
  await phone.reload();
  await screen(phone, "medicines");
  assert.match(await kept(phone), /Hopper/);
  await phone.locator("#way-accesses").click();
  await screen(phone, "accesses");
  await phone.locator("#leave").click();
  await screen(phone, "welcome");
  assert.doesNotMatch(await kept(phone), trace);
  await phone.goBack();
  await screen(phone, "welcome");
  assert.doesNotMatch(await kept(phone), trace);
  await enter();
  await phone.goto(`${node.url}/console/`);
  await phone.goBack();
  await screen(phone, "welcome");
  assert.doesNotMatch(await kept(phone), trace);
  await phone.context().close();
});

test("a code outlives a lost connection, and its time ends", { timeout: 60_000 }, async () => {
  const link = await linkFor(await newPatient(node, "Franklin"));
  const phone = await visit(browser, `${node.url}/my/`);
  await phone.clock.install();
  await phone.context().route(/my\/token/, (route) => route.abort(), { times: 1 });
  await phone.goto(link);
  await screen(phone, "failed");
  await phone.locator("#again").click();
  await screen(phone, "medicines");
  await phone.clock.fastForward("12:00:00");
  await screen(phone, "welcome");
  await expect.poll(() => phone.locator("h1").innerText()).toBe("Your session has ended");
  assert.doesNotMatch(await kept(phone), /Franklin|medproof-my/);
  await phone.context().close();
});

test("what could not be checked is no good news", { timeout: 60_000 }, async () => {
  const patient = await newPatient(node, "Curie", { pack: `(01)${neverRecalled}(21)NEVER-MADE` });
  const code = await invited(node, patient);
  const phone = await visit(browser, `${node.url}/my/`);
  await phone.context().route(/\/v1\/proofs/, (route) => route.abort());
  await phone.goto(`${node.url}/my/#code=${code}`);
  await screen(phone, "medicines");
  assert.match(await phone.locator("#summary h2").innerText(), /^1 of 1 could not be checked/);
  assert.deepEqual(await looksOf(phone, "#given"), ["cannot-tell"]);
  await picture(phone, "my-en-phone-unchecked");
  await phone.context().unroute(/\/v1\/proofs/);
  await phone.locator("#renew").click();
  // A pack that was never registered is told as such.
  await phone.locator("#urgent > li").waitFor();
  await phone.context().close();
});

test("warnings stay without a connection", { timeout: 60_000 }, async () => {
  const [pack] = await newLot(node, gtin, "OFFLINE", 1);
  const patient = await newPatient(node, "Meitner");
  await asked(node, "/v1/dispensings", { code: pack, patient }, node.demo.tokens.nurse);
  await recall(node, gtin, "OFFLINE");
  const phone = await visit(browser, `${node.url}/my/#code=${await invited(node, patient)}`);
  await phone.locator("#urgent > li.bad").waitFor();
  await phone.context().setOffline(true);
  for (const button of [phone.locator("#renew"), phone.getByRole("button", { name: "中文" })]) {
    const shown = await phone.locator("#urgent").elementHandle();
    await button.click();
    await shown.waitForElementState("hidden");
    await expect(phone.locator("#urgent > li.bad")).toHaveText(/Recalled\./);
  }
  await phone.context().close();
});

test("the list is checked again each time it is shown, and nothing is green meanwhile", { timeout: 120_000 }, async () => {
  const [[first], [second]] = [await newLot(node, gtin, "LOT-C", 1), await newLot(node, gtin, "LOT-D", 1)];
  const patient = await newPatient(node, "Meitner");
  await asked(node, "/v1/packs/dispense", [first, second], node.demo.tokens.nurse);
  for (const code of [first, second]) await enterPack(node, patient, `(01)${gtin}(21)${code.slice(21, 41)}`, new Date().toISOString());
  const phone = await visit(browser, await linkFor(patient));
  await screen(phone, "medicines");
  assert.deepEqual(await looksOf(phone, "#given"), ["ok", "ok"]);
  await phone.locator("#way-accesses").click();
  await screen(phone, "accesses");
  await recall(node, gtin, "LOT-C");
  await phone.goBack();
  await screen(phone, "medicines");
  assert.equal(await phone.locator("#urgent > li").count(), 1);

  // The tab comes back to the front.
  await recall(node, gtin, "LOT-D");
  const greenWhilePending = await phone.evaluate(() => {
    document.dispatchEvent(new Event("visibilitychange"));
    return document.querySelectorAll(".ok").length;
  });
  assert.equal(greenWhilePending, 0);
  await phone.locator("#urgent > li").nth(1).waitFor();
  await phone.context().close();
});

test("a record that is not completed is not shown as given", { timeout: 120_000 }, async () => {
  const patient = await newPatient(node, "Hodgkin");
  const id = await entered(node, { resourceType: "MedicationDispense", status: "on-hold", medicationCodeableConcept: { text: "Ibuprofen" }, subject: { reference: `Patient/${patient}` } });
  const headers = { accept: "application/vnd.medproof.disclosure", authorization: `Bearer ${node.demo.tokens.nurse}` };
  const buffer = Buffer.from(await (await fetch(`${node.url}/fhir/MedicationDispense/${id}/$disclose?fields=status`, { headers })).arrayBuffer());
  const page = await visit(browser, `${node.url}/my/`);
  await page.locator("#way-check").click();
  // The ledger learns of a record a moment after it was entered.
  do {
    await page.locator("#found").evaluate((found) => found.replaceChildren());
    await page.locator("#file").setInputFiles({ name: "medproof.mpdisc", mimeType: "application/octet-stream", buffer });
    await page.locator("#found h2").waitFor();
    await page.waitForTimeout(500);
  } while (await page.locator("#found .cannot-tell").count());
  assert.equal(await page.locator("#found .head").getAttribute("class"), "head warn");
  await page.context().close();
});

test("the node knows who asks about many packs, and is asked first about those that could not be checked", { timeout: 60_000 }, async () => {
  const patient = await newPatient(node, "Euler");
  for (let count = 1; count <= 51; count += 1) await enterPack(node, patient, `(01)${neverRecalled}(21)NEVER-MADE-${count}`, daysAgo(30));
  const phone = await visit(browser, `${node.url}/my/`);
  const calls = [];
  await phone.context().route(/\/v1\/proofs$/, (route) => {
    calls.push(route.request());
    return calls.length === 2 ? route.abort() : route.continue();
  });
  await phone.goto(await linkFor(patient));
  await phone.locator("#given > li.cannot-tell").waitFor();
  await phone.locator("#renew").click();
  await phone.locator("#urgent > li").nth(50).waitFor();
  const codes = calls.map((call) => call.postDataJSON().codes);
  assert.deepEqual([codes.map(({ length }) => length), codes[2][0]], [[50, 1, 50, 1], codes[1][0]]);
  assert.ok(calls.every((call) => call.headers().authorization?.startsWith("Bearer ")));
  await phone.context().close();
});

test("the worst news stands first, and what another patient was given is asked about", { timeout: 60_000 }, async () => {
  const { recalled, expired, dispensed, unknown_product: unknown } = node.demo.outcomes;
  const patient = await newPatient(node, "Goeppert", { pack: `(01)${gtin}(21)NEVER-MADE` });
  // The ledger has the last one on another day.
  const given = [[recalled, daysAgo(333)], [expired, daysAgo(305)], [unknown, daysAgo(274)], [dispensed, "1999-12-31"]];
  for (const [{ scan }, day] of given) await enterPack(node, patient, scan.replace(/^\]d201(\d{14})21([^\u001d]+).*/s, "(01)$1(21)$2"), day);
  const phone = await visit(browser, await linkFor(patient));
  await screen(phone, "medicines");
  const urgent = await phone.locator("#urgent > li").allInnerTexts();
  assert.equal(urgent.length, 2);
  assert.match(urgent[0], /Recalled/);
  assert.deepEqual(await looksOf(phone, "#given"), ["unknown", "bad", "note"]);
  await expect(phone.locator("#given > li").last()).toHaveText(/Did you get this around/, { useInnerText: true });
  await expect(phone.locator("#summary")).toHaveText(/^3 of 5 need attention[^]+Compare each dispensing date/, { useInnerText: true });
  await phone.context().close();
});

test("a vaccination is shown to somebody without the rest, and a changed file is found out", { timeout: 60_000 }, async () => {
  const patient = await newPatient(node, "Noether");
  const vaccine = { resourceType: "Immunization", status: "completed", occurrenceDateTime: "2026-12-01", patient: { reference: `Patient/${patient}` } };
  // A browser finds a date in this name.
  await entered(node, { ...vaccine, vaccineCode: { text: "MMR vaccine 9" }, lotNumber: "V-77" });
  const refused = await entered(node, { ...vaccine, vaccineCode: { text: "Polio" }, status: "not-done" });
  const phone = await visit(browser, await linkFor(patient));
  await screen(phone, "medicines");
  await expect(phone.locator("#vaccines > li")).toHaveText(/MMR[^]+1 December 2026[^]+V-77/, { useInnerText: true });
  await phone.locator("#way-choose").click();
  await phone.locator("#records button").click();
  await screen(phone, "show");
  await saved(phone, () => savedWhenCommitted(phone));
  // One proof lacks the record, and the next has it: so it is when the ledger learns of the record between two questions.
  const withoutRecord = (route) => route.continue({ url: route.request().url().replace(/record=\w+/, `record=${"ab".repeat(32)}`) });
  await phone.route(/\/v1\/proofs\?record=/, withoutRecord, { times: 1 });
  const file = await saved(phone, () => savedWhenCommitted(phone));
  assert.ok(file.includes("MMR") && !file.includes("V-77") && !file.includes("Noether") && !file.includes(patient));

  // Whoever gets the file has no code, and asks nobody.
  const other = await visit(browser, `${node.url}/my/`);
  await other.context().route(/\/(v1|fhir)\//, (route) => route.abort());
  await other.locator("#way-check").click();
  await screen(other, "check");
  const check = async (buffer) => {
    await other.locator("#file").setInputFiles({ name: "medproof.mpdisc", mimeType: "application/octet-stream", buffer });
    await other.locator("#found h2").waitFor();
    return other.locator("#found").innerText();
  };
  assert.match(await check(file), /A hospital or pharmacy recorded this[^]+1 December 2026[^]+MMR vaccine 9/);
  await picture(other, "my-en-phone-checked");
  const changed = Buffer.from(file);
  changed.write("MMX", changed.indexOf("MMR"));
  await other.locator("#found").evaluate((found) => found.replaceChildren());
  const told = await check(changed);
  assert.match(told, /This does not agree with what was recorded/);
  assert.doesNotMatch(told, /MMX/);

  // What was never given is not offered to be shown. Whoever gets a file about it all the same is told.
  await other.context().unroute(/\/(v1|fhir)\//);
  const headers = { accept: "application/vnd.medproof.disclosure", authorization: `Bearer ${node.demo.tokens.nurse}` };
  for (const [fields, expected] of [["vaccineCode,status", /^This was not given/], ["vaccineCode", /does not say whether it was actually given/]]) {
    const answer = await fetch(`${node.url}/fhir/Immunization/${refused}/$disclose?fields=${fields}`, { headers });
    await other.locator("#found").evaluate((found) => found.replaceChildren());
    assert.match(await check(Buffer.from(await answer.arrayBuffer())), expected);
  }
  await Promise.all([phone, other].map((page) => page.context().close()));
});

/** The link that the counter shows. */
const linkFor = async (patient) => `${node.url}/my/#code=${await invited(node, patient)}`;

/** What a page saves as a file. */
async function saved(page, press) {
  const [download] = await Promise.all([page.waitForEvent("download"), press()]);
  return readFileSync(await download.path());
}

/** The ledger learns of a record a moment after it was entered. */
async function savedWhenCommitted(page) {
  for (let attempt = 0; attempt < 30; attempt += 1) {
    await page.locator('button[type="submit"]').click();
    await page.locator(".told:not(:empty), #problem > *").first().waitFor();
    if (/saved/.test(await page.locator(".told").innerText())) return;
    await page.waitForTimeout(500);
  }
  assert.fail("the ledger did not learn of the record");
}

test("everything is kept as one file, and numbers in it stay as they were written", { timeout: 60_000 }, async () => {
  const patient = await newPatient(node, "Meitner", { pack: `(01)${gtin}(21)NEVER-MADE` });
  const dose = '{"resourceType":"MedicationDispense","status":"completed","medicationCodeableConcept":{"text":"Drops"},"quantity":{"value":1.10},'
    + `"subject":{"reference":"Patient/${patient}"}}`;
  const headers = { "content-type": "application/json", authorization: `Bearer ${node.demo.tokens.nurse}` };
  assert.ok((await fetch(`${node.url}/fhir/MedicationDispense`, { method: "POST", headers, body: dose })).ok);
  const phone = await visit(browser, await linkFor(patient));
  await screen(phone, "medicines");
  await phone.locator("#way-keep").click();
  const file = String(await saved(phone, () => phone.locator("#save").click()));
  const { resourceType, entry } = JSON.parse(file);
  assert.deepEqual([resourceType, ...entry.map(({ resource }) => resource.resourceType)], ["Bundle", "Patient", "MedicationDispense", "MedicationDispense"]);
  assert.match(file, /"value": 1\.10\b/);
  await phone.context().close();
});

test("every screen for everybody: axe, dark, 320 px with text of twice the size", { timeout: 240_000 }, () =>
  Promise.all(LANGUAGES.map(([language, locale]) => look(language, locale))));

async function look(language, locale) {
  const patient = await newPatient(node, "王", { pack: `(01)${gtin}(21)NEVER-MADE` });
  await entered(node, { resourceType: "Immunization", status: "completed", vaccineCode: { text: "MMR" }, occurrenceDateTime: "2026-12-01", patient: { reference: `Patient/${patient}` } });
  const page = await visit(browser, `${node.url}/my/`, { locale, more: { bypassCSP: true } });
  const submit = () => page.locator('button[type="submit"]').click();
  const at = (name) => inspect(page, language, name, { site: "my" });
  const next = async (press, name) => {
    await page.locator(press).first().click();
    await screen(page, name);
    await at(name);
  };
  const back = async () => {
    await page.goBack();
    await screen(page, "medicines");
  };
  await at("welcome");
  await submit();
  await page.locator(".summary").waitFor();
  await at("welcome-problem");
  await page.locator("#code").fill(await invited(node, patient));
  await submit();
  await screen(page, "medicines");
  await at("medicines");
  await next(".packs button", "medicine");
  await back();
  await next("#way-accesses", "accesses");
  await back();
  await next("#way-keep", "keep");
  await back();
  await next("#way-check", "check");
  await back();
  await next("#way-choose", "choose");
  await next("#records button", "show");
  const chosen = page.locator("input:checked");
  while ((await chosen.count()) > 0) await chosen.first().uncheck();
  await submit();
  await page.locator(".summary").waitFor();
  await at("show-problem");
  await page.locator("#leave").click();
  await screen(page, "welcome");
  await at("left");
  await page.context().close();
}
