// The hospital console with a real node: from the link to the patient's record, by every hand that may.

import assert from "node:assert/strict";
import { test } from "node:test";
import { faults } from "./axe.js";
import { withDemo } from "./demo.js";
import { arriveForAxe, inspect, LANGUAGES } from "./inspect.js";
import { home, picture, says, screen, visit } from "./person.js";
import { arrive, enterPatient, entered, given, link, newPacks, newPatient, scan, scanPack, ship, staffTour } from "./staff.js";

let node;
let browser;
let packs;

withDemo(async (here) => {
  ({ node, browser } = here);
  packs = await newPacks(node, 20);
});

/** Nothing of a patient stands where it outlasts the page, and nobody else was asked. */
async function leavesNoTrace(page, words) {
  const kept = await page.evaluate(() => JSON.stringify([document.title, location.href, { ...localStorage }, { ...sessionStorage }, history.state]));
  for (const word of words) assert.ok(!`${kept} ${page.requests.map(decodeURIComponent)}`.includes(word), word);
  assert.deepEqual(page.requests.filter((url) => !url.startsWith(`${node.url}/`)), []);
}

test("a pack goes to a new patient, another to the same one, on a phone and on a desktop", { timeout: 60_000 }, () =>
  Promise.all(["phone", "desktop"].map(giveTwice)));

async function giveTwice(size) {
  const page = await arrive(browser, node, "pharmacist", { size });
  assert.equal(page.url(), `${node.url}/console/`, "the token does not stay in the address");
  const [first, second] = [packs.pop(), packs.pop()];
  const [number, born] = [`W-${size}`, size === "phone" ? "1950/3/1" : "1951/3/1"];
  assert.equal(await scanPack(page, first), says("overall.ok.dispenser"));
  await page.locator("#do-dispense-patient").click();
  await screen(page, "patients");
  await page.locator("#new").click();
  await enterPatient(page, { family: "Lovelace", given: "Ada", number, born });
  await screen(page, "give");
  assert.equal(await page.locator("h1").innerText(), "Give out to Ada Lovelace");
  await given(page);
  await page.locator("#finish").click();
  await screen(page, "start");
  await page.locator("#way-patients").click();
  await screen(page, "patients");
  await page.locator("#query").fill(number);
  await page.locator('button[type="submit"]').click();
  await page.locator("#found li button").click();
  await screen(page, "patient");
  assert.equal(await page.locator(".packs > li").count(), 1);
  await page.locator("#give").click();
  await screen(page, "give");
  await scan(page, second);
  await given(page);
  await page.locator("#records").click();
  await screen(page, "patient");
  assert.match(await page.locator(".packs > li").first().innerText(), /布洛芬 Ibuprofen 200 mg[\s\S]+WARD7/);
  assert.equal(await page.locator(".packs > li").count(), 2);
  assert.deepEqual(page.complaints, []);
  await leavesNoTrace(page, ["Lovelace", number, born, born.replaceAll("/3/1", "-03-01")]);
  await picture(page, `console-en-${size}-records`);
  await page.context().close();
}

test("by the keyboard alone", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "nurse");
  const press = async (selector) => {
    await tabTo(page, selector);
    await page.keyboard.press("Enter");
  };
  await page.keyboard.press("Tab");
  assert.equal(await page.evaluate(() => document.activeElement?.className), "skip");
  await tabTo(page, "#code");
  await page.keyboard.insertText(packs.pop().replace(/^\]d201(\d{14})21(\w+).*/s, "(01)$1(21)$2"));
  await page.keyboard.press("Enter");
  await screen(page, "pack");
  assert.equal(await page.evaluate(() => document.activeElement?.tagName), "H1", "a new screen is told by its heading");
  await press("#do-dispense-patient");
  await screen(page, "patients");
  await press("#new");
  await screen(page, "patient-new");
  await tabTo(page, "#family");
  await page.keyboard.insertText("张");
  await tabTo(page, "#given");
  await page.keyboard.insertText("伟");
  await page.keyboard.press("Enter");
  await screen(page, "give");
  await given(page);
  await press("#records");
  await screen(page, "patient");
  assert.equal(await page.locator(".packs > li").count(), 1);
  await page.goBack();
  await screen(page, "give");
  await page.goBack();
  await screen(page, "patients");
  await page.context().close();
});

/** Presses Tab until the focus is on what `selector` names. */
async function tabTo(page, selector) {
  for (let presses = 0; presses < 40; presses += 1) {
    if (await page.evaluate((wanted) => document.activeElement?.matches(wanted), selector)) return;
    await page.keyboard.press("Tab");
  }
  assert.fail(`${selector} is not reached by the keyboard`);
}

test("a second time is refused in the node's words, and then not offered", { timeout: 60_000 }, async () => {
  const pack = packs.pop();
  const pages = await Promise.all(["en-GB", "zh-CN"].map((locale) => arrive(browser, node, "pharmacist", { locale })));
  for (const page of pages) {
    await scanPack(page, pack);
    await page.locator("#do-dispense").click();
    await screen(page, "confirm");
  }
  await pages[0].locator("#yes").click();
  await screen(pages[0], "done");
  await pages[1].locator("#yes").click();
  await pages[1].locator("#problem h2", { hasText: says("rules.state.dispensed-pack", "zh-Hans") }).waitFor();
  await picture(pages[1], "console-zh-Hans-refused");
  await scan(pages[0], pack);
  await pages[0].getByText("This code was scanned twice").waitFor();
  await home(pages[0]);
  assert.equal(await scanPack(pages[0], pack), says("overall.do-not-use.dispenser"));
  assert.deepEqual(await pages[0].locator("[id^=do-]").evaluateAll((buttons) => buttons.map(({ id }) => id)), ["do-undo"]);
  await pages[0].locator("#do-undo").click();
  await pages[0].getByText("The pack was taken back").waitFor();
  assert.equal(await scanPack(pages[0], pack), says("overall.ok.dispenser"));
  await Promise.all(pages.map((page) => page.context().close()));
});

test("a recalled pack can be put in quarantine and nothing else", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "pharmacist");
  const { recalled, expired, absent, unknown_product: unknown } = node.demo.outcomes;
  assert.equal(await scanPack(page, recalled.scan), says("overall.do-not-use.dispenser"));
  assert.deepEqual(await page.locator("[id^=do-]").evaluateAll((buttons) => buttons.map(({ id }) => id)), ["do-quarantine"]);
  for (const { scan } of [expired, absent, unknown]) {
    await home(page);
    await scanPack(page, scan);
    assert.equal(await page.locator("#do-dispense, #do-dispense-patient, #do-receive, #do-put-away").count(), 0, scan);
  }
  await page.context().close();
});

test("goods in: a pack is received, and then put away", { timeout: 60_000 }, async () => {
  const pack = packs.pop();
  await ship(node, pack);
  const page = await arrive(browser, node, "goods-in", { size: "desktop" });
  assert.equal(await scanPack(page, pack), says("overall.ok.receiver"));
  await page.locator("#do-receive").click();
  await screen(page, "done");
  assert.equal(await page.locator("h1").innerText(), "The pack was received");
  await scanPack(page, pack);
  assert.equal(await page.locator("#do-receive").count(), 0);
  await page.locator("#do-put-away").click();
  await screen(page, "done");
  await page.context().close();
});

test("each role sees its own tasks, and no address leads around that", { timeout: 120_000 }, async () => {
  const tasks = {
    nurse: ["patients", "ward", "recalls", "waiting", "medicines", "opened"],
    "goods-in": ["goods-in", "orders", "ward", "recalls", "alerts", "medicines", "stock", "opened"],
    pharmacist: ["patients", "goods-in", "orders", "ward", "recalls", "alerts", "waiting", "medicines", "stock", "opened"],
    qa: ["recalls", "alerts", "waiting", "medicines", "stock", "opened", "import"],
    records: ["patients", "recalls", "alerts", "medicines"],
    auditor: ["orders", "recalls", "alerts", "waiting", "medicines", "stock", "opened", "audit"],
    admin: ["recalls", "alerts", "medicines", "stock", "accounts", "audit", "node"],
    regulator: ["recalls", "alerts", "medicines"],
    patient: [],
  };
  for (const [role, expected] of Object.entries(tasks)) {
    const page = await arrive(browser, node, role);
    const seen = await page.locator(".links button").evaluateAll((links) => links.map(({ id, innerText }) => [id.slice(4), innerText]));
    assert.deepEqual(seen.map(([id]) => id), expected, role);
    console.log(`# ${role}: ${seen.map(([, label]) => label).join(", ")}`);
    if (role === "nurse") {
      await page.locator("#way-medicines").click();
      await screen(page, "medicines");
      assert.equal(await page.locator("#new").count(), 0);
    }
    const mayEnter = ["qa", "admin"].includes(role);
    await page.evaluate(() => (location.hash = "#/medicine-new"));
    await screen(page, mayEnter ? "medicine-new" : "start");
    await page.context().close();
  }
});

test("quality assurance enters a medicine, and it is found", { timeout: 60_000 }, async () => {
  const page = await arriveForAxe(browser, node, "qa");
  await page.locator("#way-medicines").click();
  await page.locator("#new").click();
  await screen(page, "medicine-new");
  assert.deepEqual(await faults(page), []);
  await page.locator('button[type="submit"]').click();
  assert.equal(await page.locator(".summary li").count(), 7);
  await picture(page, "console-en-medicine-new-problem");
  const said = { product: "09504000099992", name_zh: "维生素", name_en: "Vitamin C", holder: "Harbour", form: "tablet", strength: "100 mg", pack_size: "30" };
  for (const [name, value] of Object.entries(said)) await page.locator(`#${name}`).fill(value);
  await page.locator('button[type="submit"]').click();
  await page.locator("#found h3", { hasText: "Vitamin C 100 mg" }).waitFor();
  await page.getByText("The medicine was entered").waitFor();
  await page.context().close();
});

test("what was given out is entered again until it is in, and once", { timeout: 60_000 }, async () => {
  const page = await arriveForAxe(browser, node, "pharmacist");
  const keys = [];
  let lost = 2;
  await page.context().route(/dispensings$/, async (route) => {
    keys.push(route.request().headers()["idempotency-key"]);
    // The node does it, and its answer is lost.
    const answer = await route.fetch();
    if (lost === 0) return route.fulfill({ response: answer });
    lost -= 1;
    return route.abort();
  });
  await scanPack(page, packs.pop());
  await page.locator("#do-dispense-patient").click();
  await page.locator("#new").click();
  await enterPatient(page, { family: "Hopper", given: "Grace", number: "G1", born: "" });
  await screen(page, "give");
  await page.locator('[data-progress="failed"]', { hasText: "The node did not answer" }).waitFor();
  await page.locator("button.home").click();
  await page.locator("#open-errands").click();
  await screen(page, "open");
  await inspect(page, "en", "open");
  await page.locator(".packs button.main").click();
  await page.locator("#problem h2").waitFor();
  await page.locator(".packs button.main").click();
  await screen(page, "done");
  assert.deepEqual([keys.length, new Set(keys).size], [3, 1], "it is sent again under the same key");
  await page.locator("#records").click();
  await screen(page, "patient");
  assert.equal(await page.locator(".packs > li").count(), 1);
  assert.equal(await page.locator("#open-errands").count(), 0);
  await page.context().close();
});

test("many records come in parts, the newest first", { timeout: 60_000 }, async () => {
  const id = await newPatient(node, "Curie");
  for (let count = 1; count <= 51; count += 1) {
    const said = { status: count === 1 ? "entered-in-error" : "completed", vaccineCode: { text: `Vaccine ${count}` }, occurrenceDateTime: "2026-12-01", patient: { reference: `Patient/${id}` } };
    await entered(node, { resourceType: "Immunization", ...said });
  }
  const page = await arrive(browser, node, "records");
  await page.locator("#way-patients").click();
  await page.locator("#query").fill("cur");
  await page.locator('button[type="submit"]').click();
  await page.locator("#found li button").click();
  await screen(page, "patient");
  assert.equal(await page.locator("#give").count(), 0, "who keeps the records gives nothing out");
  assert.match(await page.locator(".packs > li").first().innerText(), /Vaccine 51/);
  await page.getByText("Show more").click();
  await page.getByText("Vaccine 1", { exact: true }).waitFor();
  assert.equal(await page.locator(".packs > li").count(), 51);
  assert.match(await page.locator(".packs > li").last().innerText(), /Vaccine 1\s+Not given: entered by mistake/);
  await page.context().close();
});

test("without a token, and when it has ended, the page says how to get one", { timeout: 60_000 }, async () => {
  assert.equal((await fetch(`${node.url}/console`)).url, `${node.url}/console/`);
  const page = await visit(browser, `${node.url}/console/`);
  await page.locator("summary").click();
  await page.getByText("medproof token --link").waitFor();
  assert.equal(await page.locator(".notice").count(), 0);
  await page.locator("#link").fill(link(node, "nurse").replace(/\.[^.]*$/, ".AAAA"));
  await page.locator('details button[type="submit"]').click();
  await page.getByText("Your login has ended").waitFor();
  await picture(page, "console-en-token-ended");
  await page.locator("summary").click();
  await page.locator("#link").fill(link(node, "nurse"));
  await page.locator('details button[type="submit"]').click();
  await screen(page, "start");
  await page.locator("#leave").click();
  await screen(page, "token");
  assert.equal(await page.evaluate(() => sessionStorage.length), 0);
  // A link that is opened where the console is open already.
  await page.goto(link(node, "records"));
  await page.getByText("Role: records").waitFor();
  assert.equal(page.url(), `${node.url}/console/`);
  await page.reload();
  await page.getByText("Role: records").waitFor();
  // After a crash a browser brings the tab back, and nobody knows when it was left.
  await page.evaluate(() => addEventListener("pagehide", () => sessionStorage.removeItem("medproof-token-left")));
  await page.reload();
  await screen(page, "token");
  await page.context().close();
});

test("the patient page's service worker leaves the console alone", { timeout: 60_000 }, async () => {
  const page = await visit(browser, node.url, { keepsPage: true });
  await page.evaluate(() => navigator.serviceWorker.ready);
  await page.goto(link(node, "nurse"));
  await screen(page, "start");
  assert.equal(await page.locator("h1").innerText(), "Hospital console");
  await page.context().close();
});

test("every screen for everybody: axe, dark, 320 px with text of twice the size", { timeout: 240_000 }, () =>
  Promise.all(LANGUAGES.map(async ([language, locale]) => {
    const page = await arriveForAxe(browser, node, "pharmacist", { locale });
    await staffTour(page, node, packs, (name) => inspect(page, language, name, { hasDarkPictures: name === "pack" }));
    await page.context().close();
  })));
