// The Contracts page: trying, switching on, changing, following, uploading and freezing contracts.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent } from "../expect.js";
import { newMedicine } from "../staff.js";
import { memberOf, newBatch, publish, refuser, ship, sign, switchOn } from "./contract_setup.js";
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
import { confirm, heading } from "./people.js";

let node, browser, maker, wholesaler, hospital, gtin;
withDemo(async (here) => {
  ({ node, browser } = here);
  [maker, wholesaler, hospital] = [6, 12, 19].map((member) => memberOf(node, member));
  gtin = await newMedicine(node, { token: maker.token, digits: "0950400007200" });
});

const MIN_DAYS = "Minimum remaining shelf life, in days";
const open = (t, { token }, path = "/contracts") => openConsole(t, browser, node, token, { path });
const card = (page, name) => page.getByRole("group", { name, exact: true });
const idOf = (page) => new URL(page.url()).hash.split("/").at(-1);
const inForce = async ({ call }, name) =>
  (await call("/v1/contracts")).contracts.filter(({ code, status }) => code.manifest.name === name && status !== "off");

async function shipOverLimit(contract, packs, reason) {
  const headers = {
    "content-type": "application/json",
    authorization: `Bearer ${maker.token}`,
    "medproof-override": new URLSearchParams({ contract, reason }).toString(),
  };
  const response = await fetch(`${node.url}/v1/packs/ship?consignee=${hospital.member}`, {
    method: "POST",
    headers,
    body: JSON.stringify(packs),
  });
  assert.ok(response.ok, await response.text());
}

test("an administrator tries a contract, switches it on, changes it and switches it off", async (t) => {
  const packs = await newBatch(maker, gtin, "PAST", 1, 40);
  await ship(maker, hospital, packs);
  await hospital.call("/v1/packs/receive", packs);
  const page = await open(t, hospital, "/");
  await openMenu(page, "Contracts");
  await card(page, "Minimum shelf life").getByRole("link", { name: "Set up" }).click();
  await fill(page, { [MIN_DAYS]: 0.5 });
  await click(page, "Switch on");
  await shows(page, "Enter a whole number from 1 to 3,650");
  await fill(page, { [MIN_DAYS]: 90 });
  await click(page, "Try on the last 30 days");
  await row(page, "Batch PAST of Ibuprofen").getByText("Refused").waitFor();
  assert.deepEqual(await inForce(hospital, "shelf-life"), []);
  await checkScreen(page, "contract-trial", { widths: [1440, 390] });
  await choose(page, "Exempt medicines", gtin, gtin);
  await page.keyboard.press("Escape");
  await page.getByRole("heading", { name: "What it would have done" }).waitFor({ state: "hidden" });
  await page.getByRole("button", { name: "Switch on" }).dblclick();
  await page.getByText("In force", { exact: true }).waitFor();
  await shows(page, "Ibuprofen 200 mg");
  const first = idOf(page);
  assert.deepEqual(
    (await inForce(hospital, "shelf-life")).map(({ parameters }) => parameters),
    [{ min_days: 90, quarantine: false, exempt: [`1:${gtin}`] }],
  );
  await click(page, "Ask");
  await page
    .getByRole("status")
    .filter({ hasText: /^\d{4}-\d\d-\d\d/ })
    .getByText("No proof")
    .waitFor();

  await click(page, "Change parameters");
  await fill(page, { [MIN_DAYS]: 120 });
  await click(page, "Save changes");
  await page.getByText("Replaces").waitFor();
  assert.deepEqual(
    (await inForce(hospital, "shelf-life")).map(({ predecessor, parameters }) => [predecessor, parameters]),
    [[first, { min_days: 120, quarantine: false, exempt: [`1:${gtin}`] }]],
  );
  await shows(page, `Earlier activity is with contract ${first}`);
  const second = idOf(page);
  await goTo(page, `/contracts/${first}`);
  await shows(page, `Replaced by contract ${second}`);
  await click(page, "Switch on");
  await shows(page, `Contract ${second} has the same name and is in force`);
  await confirm(page, "Cancel");
  await goTo(page, `/contracts/${second}`);
  await click(page, "Switch off");
  await confirm(page, "Switch off");
  await page.getByText("Off", { exact: true }).waitFor();
  assert.deepEqual(await inForce(hospital, "shelf-life"), []);
});

test("a member follows a shared contract, and reads its activity, state and answers", async (t) => {
  const id = await switchOn(t, maker, "controlled-limit", { products: [gtin], max_packs: 3 });
  t.after(() => wholesaler.call(`/v1/contracts/${id}/leave`, {}));
  await shipOverLimit(id, await newBatch(maker, gtin, "SHARED", 4), "<b>Flood</b>");
  const page = await open(t, wholesaler, `/contracts/${id}`);
  await shows(page, "In force for others");
  await goTo(page, "/contracts");
  const listed = page.locator("tr.ant-table-row").filter({ has: page.locator(`a[href="#/contracts/${id}"]`) });
  await listed.getByText("Ibuprofen 200 mg").waitFor();
  await listed.getByRole("button", { name: "Follow" }).click();
  await shows(page, "You share its parameters and state with Central Pharmaceuticals");
  await confirm(page, "Follow");
  await listed.getByText("In force").waitFor();
  await checkScreen(page, "contracts", { widths: [1440, 1024, 390] });
  await listed.getByRole("link").click();
  await shows(page, "Central Pharmaceuticals · Green Pine Wholesale");
  await row(page, "Overridden").getByText("Reason: <b>Flood</b>").waitFor();
  await row(page, `${hospital.member}/1:${gtin}`).getByText("Not public").waitFor();
  await click(page, "Ask");
  await shows(page, "Choose a member");
  await choose(page, "Consignee", "White Stone Hospital", "White Stone");
  await choose(page, "Medicine", gtin, gtin);
  await click(page, "Ask");
  await page
    .getByRole("status")
    .filter({ hasText: /Shipped\s*4/ })
    .filter({ hasText: /Remaining\s*0/ })
    .getByText("No proof")
    .waitFor();
  await checkScreen(page, "contract", { widths: [1440, 1024, 390] });
});

test("a public value is green only if its proof agrees with the value and the code on the page", async (t) => {
  // The vectors have a chain of their own, so the page gets its anchor, its time and its contract.
  const vector = JSON.parse(readFileSync("../vectors/contract.json", "utf8")).cases.find(
    ({ expect, have }) => expect.status === "present" && have === null,
  );
  const {
    contract,
    key,
    expect: { value, code_hash: hash, time_ms: time },
  } = vector;
  const own = await hospital.call(`/v1/contracts/${await switchOn(t, hospital, "shelf-life", { min_days: 5 })}`);
  const [proof, page] = [Buffer.from(vector.proof, "base64"), await open(t, hospital, "/")];
  const served = {};
  await page.clock.setFixedTime(Number(time) + 1_000);
  await page.route("**/anchor.mpanchor", (route) => route.fulfill({ body: Buffer.from(vector.anchor, "base64") }));
  await page.route(`**/v1/contracts/${contract}`, (route) =>
    route.fulfill({ json: { ...own, id: String(contract), code: { ...own.code, hash: served.hash } } }),
  );
  await page.route(`**/v1/contracts/${contract}/state?*`, (route) =>
    route.fulfill({ json: { values: [{ key, value: served.value, is_public: true }], has_more: false } }),
  );
  await page.route(`**/v1/contracts/${contract}/proof?key=${key}*`, (route) => route.fulfill({ body: served.proof }));
  const check = async (changes, outcome) => {
    Object.assign(served, { hash, value, proof }, changes);
    await goTo(page, `/contracts/${contract}`);
    await page.reload();
    await click(page, "Check on this device");
    await row(page, key).getByText(outcome).waitFor();
    return row(page, key).locator(".status-success").count();
  };
  assert.equal(await check({ proof: proof.subarray(0, -1) }, "Not proved"), 0);
  assert.equal(await check({ value: "another" }, `The proved value is “${value}”.`), 0);
  assert.equal(await check({ hash: own.code.hash }, "no such contract with this code"), 0);
  assert.equal(await check({}, "Proved on this device"), 1);
  await checkScreen(page, "contract-proof");
});

test("roles that cannot change contracts see no buttons for it", async (t) => {
  const id = await switchOn(t, hospital, "shelf-life", { min_days: 7 });
  const controls = (page) => page.locator("main .ant-btn").allInnerTexts();
  const auditor = await open(t, { token: staffToken(node, { member: hospital.member, roles: ["auditor"] }) });
  await card(auditor, "Minimum shelf life").waitFor();
  await loaded(auditor);
  assert.deepEqual(await controls(auditor), []);
  await goTo(auditor, `/contracts/${id}`);
  await shows(auditor, "In force");
  await loaded(auditor);
  assert.deepEqual(await controls(auditor), ["Download", "Ask"]);
  const qa = await open(t, { token: staffToken(node, { member: hospital.member, roles: ["qa"] }) });
  await card(qa, "Minimum shelf life").getByRole("link").click();
  await shows(qa, "Only an administrator can switch it on");
  await loaded(qa);
  assert.deepEqual(await controls(qa), ["Try on the last 30 days"]);
});

async function submitSigned(page, name) {
  const file = join(node.place, name);
  const [download] = await Promise.all([page.waitForEvent("download"), click(page, "Download the request")]);
  await download.saveAs(file);
  sign(node, file);
  await click(page, "Approvals");
  await click(page, "Submit signed requests");
  await page.getByLabel("Signed request files").setInputFiles(file);
}

test("an uploaded ledger contract is available once the validators have approved it", async (t) => {
  const wasm = refuser("house-rule", ["confirmation"]);
  const page = await open(t, hospital);
  const upload = async (buffer) => {
    await page
      .getByLabel("WebAssembly module")
      .setInputFiles({ name: "contract.wasm", mimeType: "application/wasm", buffer });
    await click(page, "Upload");
  };
  await click(page, "Upload a contract");
  await upload(Buffer.alloc(65_537));
  await shows(page, "at most 64 KiB");
  await upload(Buffer.from("not a module"));
  await shows(page, "This is not a valid contract");
  await upload(wasm);
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  await shows(page, "Nothing has changed yet");
  await loaded(page);
  await assertAbsent(card(page, "house-rule"));
  await submitSigned(page, "publish.json");
  for (const text of ["Publish a contract’s code", "house-rule", createHash("sha256").update(wasm).digest("hex")])
    await shows(page, text);
  await checkScreen(page, "contract-approval");
  await confirm(page, "Submit");
  await goTo(page, "/ledger");
  await shows(page, "Published a contract’s code");
  await goTo(page, "/contracts");
  await card(page, "house-rule").getByRole("link", { name: "Set up" }).click();
  await heading(page, "house-rule");
});

test("a regulator freezes code at once, and unfreezes it with the validators' approval", async (t) => {
  const hash = await publish(node, hospital, refuser("faulty-rule", ["confirmation"]));
  const id = await switchOn(t, hospital, hash);
  const page = await open(t, { token: "regulator" });
  await card(page, "faulty-rule").getByRole("button", { name: "Freeze" }).click();
  await confirm(page, "Freeze");
  await card(page, "faulty-rule").getByText("Frozen").waitFor();
  const owner = await open(t, hospital, `/contracts/${id}`);
  await shows(owner, "This contract is frozen");
  await card(page, "faulty-rule").getByRole("button", { name: "Unfreeze" }).click();
  await confirm(page, "Create the request");
  await submitSigned(page, "unfreeze.json");
  for (const text of ["Unfreeze a contract’s code", "faulty-rule", hash]) await shows(page, text);
  assert.equal((await hospital.call(`/v1/contracts/${id}`)).status, "frozen");
  await confirm(page, "Submit");
  assert.equal((await hospital.call(`/v1/contracts/${id}`)).status, "in-force");
});
