// The pages of packs, cases, batches and medicines, and the search, against a real node.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, checked, entered, newLot, newMedicine, newWearer } from "../staff.js";
import { recorded } from "./bedside.js";
import { checkScreen, choose, click, fill, goTo, loaded, openConsole, row, scan, shows, staffToken } from "./driver.js";

const [MAKER, WHOLESALER, HOSPITAL] = [2, 7, 13];
const CASE = checked("09504000000007770");
let node, browser, gtin, packs, maker, staff, curie;

withDemo(async (here) => {
  ({ node, browser } = here);
  maker = staffToken(node, { member: MAKER, roles: ["qa", "goods-in"] });
  staff = staffToken(node, { member: HOSPITAL, roles: ["pharmacist", "goods-in", "qa"] });
  const wholesaler = staffToken(node, { member: WHOLESALER, roles: ["goods-in"] });
  gtin = await newMedicine(node, { token: maker });
  packs = await newLot(node, gtin, "HB26/11x", 16, maker, 20);
  await asked(node, "/v1/units/pack", { sscc: CASE, items: packs }, maker);
  for (const [from, to, member] of [
    [maker, wholesaler, WHOLESALER],
    [wholesaler, staff, HOSPITAL],
  ]) {
    await asked(node, `/v1/packs/ship?consignee=${member}`, [`]C100${CASE}`], from);
    await asked(node, "/v1/packs/receive", [`]C100${CASE}`], to);
  }
  await asked(node, "/v1/wards", { name: "Cardiology" }, staff);
  curie = await newWearer(node, "Curie", "20001");
});

const pathOf = (code) => `/scan/${encodeURIComponent(code)}`;
const item = (code) => asked(node, `/v1/items?code=${encodeURIComponent(code)}`, undefined, staff);
const alerts = async () => (await asked(node, "/v1/alerts", undefined, staff)).alerts.length;
const hasState = (page, state) => page.locator("h1 .status", { hasText: state }).waitFor();
const verdict = (page, tone, text) => page.locator(`.item-verdict.ant-alert-${tone}`, { hasText: text }).waitFor();

/** Starts an action from its button or from the menu, fills in the dialog and confirms it. */
async function act(page, name, prepare = async () => {}) {
  const button = page.locator("main").getByRole("button", { name, exact: true });
  if (await button.isVisible()) await button.click();
  else await click(page, "More").then(() => page.getByRole("menuitem", { name, exact: true }).click());
  await page.getByRole("dialog").waitFor();
  await prepare();
  await click(page, name);
  await page.getByRole("dialog").waitFor({ state: "hidden" });
}

async function search(page, text) {
  await page.getByRole("searchbox").fill(text);
  await page.getByRole("searchbox").press("Enter");
  await shows(page, `Results for “${text}”`);
}

test("a nurse scans a pack, sees its verified journey, dispenses a part, undoes that and reports the pack", async (t) => {
  const page = await openConsole(t, browser, node, "nurse");
  const pack = packs.pop();
  await scan(page, pack);
  await verdict(page, "success", "OK to dispense");
  await expect
    .poll(() => page.locator(".journey strong").allInnerTexts())
    .toStrictEqual(["Registered", "Packed", "Shipped", "Received", "Shipped", "Received"]);
  await loaded(page);
  await assertAbsent(page.locator("main").getByRole("button", { name: /Destroy|Release|More/ }));
  const [download] = await Promise.all([page.waitForEvent("download"), click(page, "Save proof")]);
  assert.ok(readFileSync(await download.path()).length > 200);
  await act(page, "Dispense", async () => {
    await scan(page, "20001");
    await page.getByRole("heading", { name: "Curie" }).waitFor();
    await scan(page, "99999");
    await shows(page, "Patient not found");
    await click(page, "Dispense");
    await shows(page, "Choose a patient, or scan the wristband");
    assert.deepEqual(await recorded(node, pack), []);
    await scan(page, "20001");
    await page.getByRole("heading", { name: "Curie" }).waitFor();
    await fill(page, { "Units to dispense": 3 });
    await checkScreen(page, "pack-dispense");
  });
  await hasState(page, "Opened");
  assert.deepEqual(await recorded(node, pack), [[curie, 3]]);
  await verdict(page, "info", "Opened here: 17 units left");
  await checkScreen(page, "pack", { widths: [1440, 1024, 390] });
  await act(page, "Undo dispensing", () => shows(page, "Curie"));
  await hasState(page, "Active");
  assert.deepEqual(await recorded(node, pack), [[curie, 0]]);
  const before = await alerts();
  await click(page, "Report suspect pack");
  await page.getByRole("dialog").locator('button[type="submit"]').click();
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  assert.equal(await alerts(), before + 1);
  assert.equal((await item(pack)).state, "quarantined");
  await shows(
    await openConsole(t, browser, node, "qa", { path: pathOf(pack) }),
    "There is an open alert about this pack",
  );
});

test("each action changes the pack at the node, and a destruction needs a reason", async (t) => {
  const [pack, returned] = packs.splice(-2);
  const page = await openConsole(t, browser, node, staff, { path: pathOf(pack) });
  const step = async (name, expected, prepare) => {
    await page.locator(".item-proved").waitFor();
    const steps = await page.locator(".journey").innerText();
    await act(page, name, prepare);
    await page.waitForFunction((old) => (document.querySelector(".journey")?.innerText ?? old) !== old, steps);
    const { state, ward } = await item(decodeURIComponent(page.url().split("/").at(-1)));
    assert.equal(ward?.name ?? state, expected, name);
  };
  await step("Issue to a ward", "Cardiology", () => choose(page, "Ward", "Cardiology"));
  await step("Move to the store", "active");
  await step("Quarantine", "quarantined", () => choose(page, "Reason", "Damaged"));
  await row(page, "Damaged").waitFor();
  await checkScreen(page, "pack-quarantined");
  await step("Release", "active", () => fill(page, { "Reason for the release": "Seal intact" }));
  await row(page, "Seal intact").waitFor();
  await step("Take as a sample", "sample");
  await step("Undo the last step", "active");
  await step("Destroy", "destroyed", async () => {
    await shows(page, "This cannot be undone");
    await click(page, "Destroy");
    await page.locator(".ant-form-item-explain-error").waitFor();
    assert.equal((await item(pack)).state, "active");
    await choose(page, "Reason", "Damaged");
  });
  await shows(page, "There is nothing that your role can do");
  await goTo(page, pathOf(returned));
  await step("Return to supplier", "in-transit", () => choose(page, "Reason", "Surplus"));
  assert.equal((await item(returned)).holder.member, WHOLESALER);
  await step("Cancel the shipment", "active");
});

test("a case lists its contents, and the manufacturer can lock a pack that a hospital holds", async (t) => {
  const page = await openConsole(t, browser, node, maker, { path: pathOf(packs[0]) });
  await shows(page, "Verified in this browser");
  await act(page, "Lock", () => choose(page, "Reason", "Inspection"));
  await hasState(page, "Locked");
  await act(page, "Unlock", () => fill(page, { "Reason for the release": "Retest passed" }));
  await hasState(page, "Active");
  const hospital = await openConsole(t, browser, node, staff, { path: pathOf(packs[0]) });
  await click(hospital, CASE);
  await row(hospital, "HB26/11x").waitFor();
  await shows(hospital, "Verified in this browser");
  await checkScreen(hospital, "case");
});

test("a pack that got too warm shows its curve, and a release whose response is lost is done once", async (t) => {
  const product = checked("0950400005002");
  const limits = { min_decicelsius: 20, max_decicelsius: 80, cumulative_minutes: 10 };
  await asked(node, "/v1/medicines", {
    product,
    name_zh: "乙肝疫苗",
    name_en: "Hepatitis B vaccine",
    holder: "North Shore",
    form: "injection",
    strength: "10 µg",
    pack_size: "1",
    limits,
  });
  const [pack] = await newLot(node, product, "COLD1", 1);
  const lines = [5, 6, 11, 12, 9, 6, 5].map(
    (celsius, index) => `${new Date(Date.now() - (8 - index) * 600_000).toISOString()},${celsius}`,
  );
  await asked(node, "/v1/readings/import", {
    items: [pack],
    file: btoa(["Time,Temperature (C)", ...lines].join("\n")),
  });
  const page = await openConsole(t, browser, node, "qa", { path: pathOf(pack) });
  await shows(page, "outside the range (10 allowed)");
  await shows(page, "Verified in this browser");
  await checkScreen(page, "pack-too-warm");
  await page.route("**/v1/packs/release?*", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await act(page, "Release", async () => {
    await fill(page, { "Reason for the release": "Stability data allow it" });
    await click(page, "Release");
    await shows(page, "may still have gone through");
  });
  await hasState(page, "Active");
  assert.equal((await item(pack)).history.filter(({ kind }) => kind === "release").length, 1);
});

test("a step that waits for the ledger is amber", async (t) => {
  const page = await openConsole(t, browser, node, "nurse", { path: pathOf(packs[1]) });
  await verdict(page, "success", "OK to dispense");
  const queued = { ...(await item(packs[1])), waiting: "quarantine", actions: [] };
  await page.route("**/v1/packs/quarantine?*", (route) =>
    route.fulfill({ status: 202, json: { ledger: "pending", items: [{ status: 202 }] } }),
  );
  await page.route("**/v1/items?*", (route) => route.fulfill({ json: queued }));
  await act(page, "Quarantine", () => choose(page, "Reason", "Damaged"));
  await verdict(page, "warning", "Waiting for the ledger: Quarantined");
  await assertAbsent(page.locator(".ant-alert-success, .ant-message-success, h1 .status-success"));
});

test("a node that invents a step, or sends no proof, gets no green mark", async (t) => {
  const page = await openConsole(t, browser, node, "nurse");
  await page.route("**/v1/items?*", async (route) => {
    const json = await (await route.fetch()).json();
    await route.fulfill({ json: { ...json, history: [...json.history, json.history.at(-1)] } });
  });
  await scan(page, packs[1]);
  await shows(page, "history differs from the proof");
  await assertAbsent(page.locator(".item-proved, .ant-alert-success"));
  await page.unroute("**/v1/items?*");
  await page.route("**/v1/bundles?*", (route) => route.abort());
  await scan(page, packs[1]);
  await shows(page, "This journey could not be verified");
  await assertAbsent(page.locator(".item-proved, .ant-alert-success"));
  await page.unroute("**/v1/bundles?*");
  await click(page, "Try again");
  await verdict(page, "success", "OK to dispense");
});

test("suspect packs are red and cannot be dispensed; a scan raises an alert and a link does not", async (t) => {
  const unknown = `]d201${gtin}21NEVERMADE`;
  const before = await alerts();
  const page = await openConsole(t, browser, node, "nurse", { path: pathOf(unknown) });
  await verdict(page, "error", "not registered");
  assert.equal(await alerts(), before);
  await checkScreen(page, "pack-unknown");
  for (const [code, text] of [
    [node.demo.outcomes.recalled.scan, "recalled"],
    [packs[1].replace("HB26/11x", "OTHER"), "differs from the ledger"],
    [unknown, "not registered"],
  ]) {
    await scan(page, code);
    await verdict(page, "error", text);
    await assertAbsent(page.locator("main").getByRole("button", { name: "Dispense", exact: true }), text);
  }
  assert.equal(await alerts(), before + 2);
});

test("the manufacturer corrects an expiry date and the details, and takes over a recorded medicine", async (t) => {
  const year = new Date().getUTCFullYear() + 2;
  const page = await openConsole(t, browser, node, maker, { path: `/medicines/${gtin}` });
  await click(page, "Correct the details");
  await fill(page, { "Dosage form": "film-coated tablet" });
  await click(page, "Save");
  await row(page, "Dosage form: tablet → film-coated tablet").waitFor();
  await checkScreen(page, "medicine");
  await click(page, "HB26/11x");
  await click(page, "Correct the expiry date");
  await fill(page, { "Correct expiry date": `${year}-07-31` });
  await shows(page, "you can only set an earlier date");
  await choose(page, "Reason", "Entered by mistake");
  await click(page, "Save");
  await page.getByRole("dialog").locator(".error-alert").waitFor();
  const lot = "UNMOVED";
  await newLot(node, gtin, lot, 12, maker);
  await click(page, "Cancel");
  await goTo(page, `/medicines/${gtin}/batches/${lot}`);
  await click(page, "Correct the expiry date");
  await fill(page, { "Correct expiry date": `${year}-07-31` });
  await choose(page, "Reason", "Entered by mistake");
  await click(page, "Save");
  await row(page, `${year}-06-30 → ${year}-07-31`).waitFor();
  await checkScreen(page, "batch");
  await page.locator(".ant-pagination-next button").click();
  await page.waitForFunction(() => document.querySelectorAll('a[href*="/scan/"]').length === 2);

  const product = checked("0950400005001");
  const details = {
    name_zh: "对乙酰氨基酚",
    name_en: "Paracetamol",
    holder: "Outside Pharma",
    form: "tablet",
    strength: "500 mg",
    pack_size: "20",
  };
  await asked(
    node,
    "/v1/goods-in",
    {
      supplier: "Outside Supply",
      lines: [{ code: `]E0${product.slice(1)}`, lot: "P1", expiry: `${year}-06-30`, quantity: 2, medicine: details }],
    },
    staff,
  );
  await goTo(page, `/medicines/${product}`);
  await shows(page, "Recorded on arrival");
  const regulator = await openConsole(t, browser, node, "regulator", { path: `/medicines/${product}?action=consent` });
  const { name_en: name } = (await asked(node, "/v1/members")).members.find(({ member }) => member === MAKER);
  await choose(regulator, "Manufacturer", name, name);
  await click(regulator, "Approve");
  await shows(regulator, "Recorded on the ledger");
  await act(page, "Take over");
  await row(page, "Taken over").waitFor();
  assert.equal((await asked(node, `/v1/medicines/details?product=${product}`, undefined, maker)).owner.member, MAKER);
});

test("the search finds a mass in another unit, part of a batch, a serial, an order, a member and a telephone number", async (t) => {
  await entered(node, {
    resourceType: "Patient",
    name: [{ family: "Hopper" }],
    telecom: [{ system: "phone", value: "+86 138 0013 8000" }],
  });
  await asked(
    node,
    "/v1/purchase-orders",
    { number: "PO-77-0409", supplier: { member: WHOLESALER }, lines: [{ product: gtin, quantity: 2 }] },
    staff,
  );
  const { members } = await asked(node, "/v1/members", undefined, staff);
  const wholesaler = members.find(({ member }) => member === WHOLESALER);
  const page = await openConsole(t, browser, node, staff);
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  // This serial alone is also a well-formed Chinese trace code.
  const serial = "1871E6BB6381B83C9206";
  await asked(node, "/v1/packs/register", { product: gtin, lot: "HB26/11x", serials: [serial] }, maker);
  await asked(node, `/v1/packs/ship?consignee=${HOSPITAL}`, [`]d201${gtin}21${serial}`], maker);
  const cases = [
    ["13800138000", "Hopper"],
    ["77-04", "PO-77-0409"],
    [wholesaler.name_zh, wholesaler.name_en],
    ["b26/11X", "HB26/11x"],
    ["布洛芬 0.2g", "Ibuprofen 200 mg"],
  ];
  for (const [text, found] of cases) {
    await search(page, text);
    await row(page, found).first().waitFor();
  }
  await checkScreen(page, "search");
  assert.doesNotMatch(requests.join(), /13800138000/);
  await search(page, `x${serial}`);
  await shows(page, "No medicine, batch, pack, order or organisation matches");
  await search(page, serial.toLowerCase());
  await click(page, serial);
  await hasState(page, "In transit");
  await act(page, "Receive");
  await verdict(page, "success", "OK to dispense");
  await scan(page, `]E0${gtin.slice(1)}`);
  await page.getByRole("heading", { name: "Batches" }).waitFor();
});

test("a manufacturer ships a pack to a company that is no member, and its receiver sees the gap", async (t) => {
  const [pack] = await newLot(node, gtin, "OUT1", 1, maker, 20);
  const page = await openConsole(t, browser, node, maker, { path: pathOf(pack) });
  await hasState(page, /./);
  await loaded(page);
  await act(page, "Ship to a non-member", () => fill(page, { Consignee: "Example Wholesale" }));
  await shows(page, "Shipped out of the network");
  const receipt = await asked(node, "/v1/goods-in", { lines: [{ code: pack }] }, staff);
  assert.deepEqual(receipt.warnings, ["custody-gap"]);
  const receiver = await openConsole(t, browser, node, staff, { path: pathOf(pack) });
  await shows(receiver, "no record until the next receipt");
  await checkScreen(receiver, "custody-gap");
});
