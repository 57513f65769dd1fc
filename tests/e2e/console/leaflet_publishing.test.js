// Publishing and withdrawing leaflets in the console.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { expect } from "../expect.js";
import { asked, newLot } from "../staff.js";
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
import { closeReader, nextMedicine, publish, readerText, sourceText } from "./leaflet_setup.js";

const SPL = `<document xmlns="urn:hl7-org:v3"><title>Ibuprofen 200 mg (example)</title><component><structuredBody><component><section>
<title>Directions</title><text><paragraph>Take 2 tablets. &lt;b&gt;Swallow&lt;/b&gt; them whole.</paragraph><renderMultiMedia referencedObject="MM1"/></text>
<component><observationMedia ID="MM1"><text>A tablet</text><value mediaType="image/jpeg"><reference value="tablet.jpg"/></value></observationMedia></component>
</section></component></structuredBody></component></document>`;

let node, browser;
withDemo((here) => ({ node, browser } = here));

const history = async (gtin) => (await asked(node, `/v1/leaflets?product=${gtin}`)).leaflets;
const statuses = async (gtin) => (await history(gtin)).map(({ status }) => status);

async function attach(page, label, name, content) {
  await page.getByLabel(label, { exact: true }).setInputFiles({
    name,
    mimeType: name.endsWith(".jpg") ? "image/jpeg" : "application/octet-stream",
    buffer: Buffer.from(content),
  });
  await page.getByTitle(name).waitFor();
}

async function drawJpeg(page, width, height) {
  const url = await page.evaluate(
    (size) => {
      const canvas = Object.assign(document.createElement("canvas"), size);
      Object.assign(canvas.getContext("2d"), { fillStyle: "#9cc" }).fillRect(0, 0, size.width, size.height);
      return canvas.toDataURL("image/jpeg");
    },
    { width, height },
  );
  return Buffer.from(url.split(",")[1], "base64");
}

async function confirm(page) {
  await page.getByLabel("I have compared").check();
  await click(page, "Publish");
}

test("an issuer publishes a file with a picture, a photo and the original", async (t) => {
  const { gtin, path } = await nextMedicine(node);
  const page = await openConsole(t, browser, node, "qa", { path });
  await click(page, "Publish a leaflet");
  await click(page, "Preview");
  await shows(page, "Choose the source file");
  await attach(page, "Source file", "label.xml", SPL);
  await attach(page, "Photo of the pack", "broken.jpg", "no picture");
  await click(page, "Preview");
  await shows(page, "broken.jpg could not be read as a photo");
  const photo = await drawJpeg(page, 4_000, 2_000);
  await attach(
    page,
    "Photo of the pack",
    "camera.jpg",
    Buffer.concat([photo.subarray(0, 2), Buffer.from("\xff\xfe\x00\x0aLOCATION", "latin1"), photo.subarray(2)]),
  );
  await attach(page, "Approved original", "huge.pdf", Buffer.alloc(8_000_001));
  await click(page, "Preview");
  await shows(page, "huge.pdf is larger than 8 MB");
  const original = Buffer.concat([Buffer.from("%PDF-1.7\n"), randomBytes(1_100_000)]);
  await attach(page, "Approved original", "说明书.pdf", original);
  await choose(page, "Market", "United States (US)", "(US)");
  await click(page, "Preview");
  await page.getByRole("alert").getByText("tablet.jpg").waitFor();
  await click(page, "Back");
  await attach(page, "Pictures", "tablet.jpg", await drawJpeg(page, 120, 60));
  await checkScreen(page, "leaflet-form", { widths: [1440, 1024, 390] });
  await click(page, "Preview");
  await expect.poll(() => readerText(page, "preview")).toMatch(/Take 2 tablets. <b>Swallow<\/b>/);
  await page.locator("article canvas").waitFor();
  assert.deepEqual(await history(gtin), []);

  const sent = [];
  page.on("request", (request) => request.url().endsWith("/v1/leaflets") && sent.push(request));
  await page.getByLabel("I have compared").check();
  await page.getByRole("button", { name: "Publish" }).evaluate((button) => [button.click(), button.click()]);
  await row(page, "English · United States").waitFor();
  assert.equal(sent.length, 1);
  const [{ photo: hash }] = await history(gtin);
  const stored = await fetch(`${node.url}/v1/leaflets/picture?hash=${hash}`);
  assert.ok(stored.ok && !(await stored.text()).includes("LOCATION"));
  for (const [name, content] of [
    ["label.xml", Buffer.from(SPL)],
    ["说明书.pdf", original],
  ]) {
    const [file] = await Promise.all([page.waitForEvent("download"), click(page, name)]);
    assert.ok(readFileSync(await file.path()).equals(content), name);
  }
  await click(page, "Read");
  await page.locator("article canvas").waitFor();
  await expect(page.locator("#photo canvas")).toHaveAttribute("width", "1600");
});

test("a replacement survives a refusal, an outdated preview and a lost response", async (t) => {
  const { gtin, path } = await nextMedicine(node);
  await publish(node, gtin, "Take 2 tablets.");
  const page = await openConsole(t, browser, node, "pharmacist", { path: `${path}/leaflets/new` });
  await attach(page, "Source file", "abandoned.xml", SPL);
  await page.getByText("Paste the text").click();
  await fill(page, { Text: sourceText("Take 1 tablet.") });
  await page.getByLabel("Safety change").check();
  await click(page, "Preview");
  await page.locator(".error-alert", { hasText: "language" }).waitFor();
  await checkScreen(page, "leaflet-pasted");
  await openMenu(page, "Ledger");
  await click(page, "Stay");
  await choose(page, "Language", "English (en)");
  await click(page, "Preview");
  await shows(page, "Version 1 · English · All markets · All batches");
  await publish(node, gtin, "Take 3 tablets.");
  await confirm(page);
  await click(page, "Preview again");
  await shows(page, "Version 2 · English");
  assert.ok(await page.getByRole("button", { name: "Publish" }).isDisabled());

  await page.route("**/v1/leaflets*", async (route) => {
    await route.fetch();
    await route.abort();
  });
  await Promise.all([
    page.waitForEvent("requestfailed", (request) => request.url().includes("/v1/leaflets?")),
    confirm(page),
  ]);
  await page.locator(".error-alert").waitFor();
  await page.unrouteAll({ behavior: "wait" });
  await click(page, "Publish");
  await row(page, "Current").getByText("Safety change").waitFor();
  assert.deepEqual(await statuses(gtin), ["current", "replaced", "replaced"]);
  await click(page, "Read");
  await expect.poll(() => readerText(page)).toMatch(/Take 1 tablet/);
});

test("a regulator publishes Chinese text for some batches, and withdraws it", async (t) => {
  const { gtin, path } = await nextMedicine(node);
  await newLot(node, gtin, "OWN1", 1);
  await publish(node, gtin, "一次 2 片。", { language: "zh" });
  const page = await openConsole(t, browser, node, "regulator", { path: `${path}/leaflets/new` });
  await page.getByText("Paste the text").click();
  await fill(page, { Text: "布洛芬片说明书（示例）\n【适应症】用于缓解疼痛。\n【用法用量】一次半片。" });
  await page.getByLabel("Some batches").check();
  await click(page, "Preview");
  await shows(page, "Enter at least one batch number");
  await fill(page, { "Batch numbers": "OWN1， TYPO9," });
  await click(page, "Preview");
  await page.getByRole("alert").getByText("TYPO9").waitFor();
  await checkScreen(page, "leaflet-preview", { widths: [1440, 1024, 390] });
  await page.getByLabel("I have compared").check();
  assert.ok(await page.getByRole("button", { name: "Publish" }).isDisabled());
  await page.getByLabel("I have checked each warning").check();
  await click(page, "Publish");
  const own = row(page, "OWN1, TYPO9");
  await own.getByRole("button", { name: "Read" }).click();
  await expect.poll(() => readerText(page)).toMatch(/一次半片/);
  await closeReader(page);

  await own.getByRole("button", { name: "Withdraw" }).click();
  await shows(page, "These batches will get version 1");
  assert.deepEqual(await statuses(gtin), ["current", "current"]);
  await checkScreen(page, "leaflet-withdraw");
  await click(page, "Withdraw");
  await own.getByText("Withdrawn").waitFor();
  assert.match((await row(page, "All markets").allInnerTexts()).join(), /^1\s+Current[^]*2\s+Withdrawn/);
  await checkScreen(page, "leaflet-list", { widths: [1440, 1024, 390] });
  await goTo(page, `${path}/batches/OWN1`);
  await click(page, "Read the leaflet");
  await expect.poll(() => readerText(page)).toMatch(/一次 2 片/);
  await goTo(page, "/ledger?tab=events&own=1");
  for (const label of ["Stored a leaflet’s file", "Published a leaflet", "Withdrew a leaflet"])
    await row(page, `${label}: Ibuprofen`).waitFor();
});

test("other roles and members cannot publish, and the audit log names the attempt", async (t) => {
  const { gtin, path } = await nextMedicine(node);
  await publish(node, gtin, "Take 2 tablets.");
  await assert.rejects(asked(node, "/v1/leaflets/withdraw", { product: gtin, version: 1 }, node.demo.tokens.nurse));
  const visit = async (user) => {
    const page = await openConsole(t, browser, node, user, { path });
    await row(page, "Current").waitFor();
    await loaded(page);
    assert.doesNotMatch(await page.locator("main").innerText(), /Publish a leaflet|Withdraw/);
    return page;
  };
  const stranger = await visit(staffToken(node, { member: 3, roles: ["qa"] }));
  await goTo(stranger, `${path}/leaflets/new`);
  await shows(stranger, "Only the organisation that registered this medicine");
  const auditor = await visit("auditor");
  await openMenu(auditor, "Audit log");
  await row(auditor, "Tried to withdraw a leaflet").waitFor();
  await row(auditor, "Published a leaflet: Ibuprofen").first().waitFor();
});
