// Reports with a note, a place and a photo: from the patient page through a real node to the console.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { checkScreen, click, goTo, openConsole, row, shows, staffToken } from "./console/driver.js";
import { withDemo } from "./demo.js";
import { PHONE } from "./demo_page.js";
import { expect } from "./expect.js";
import { inspect, LANGUAGES } from "./inspect.js";
import { check, picture, visit } from "./person.js";
import { press, told } from "./staff.js";

const NOTE = "The tablets crumble. <img src=x>\n药片一碰就碎";
const PLACE = "Riverside Pharmacy, Suzhou";
const CAMERA = "PhoneCam";
const SUBMIT = 'button[type="submit"]';

let node;
let browser;
let cameraPhoto;

withDemo(async (here) => {
  ({ node, browser } = here);
  cameraPhoto = withExif(await drawJpeg(3000, 2000));
});

async function drawJpeg(width, height) {
  const page = await browser.newPage();
  const url = await page.evaluate(
    (size) => {
      const canvas = Object.assign(document.createElement("canvas"), size);
      const context = canvas.getContext("2d");
      context.fillStyle = "#00f";
      context.fillRect(0, 0, size.width, size.height);
      context.fillStyle = "#f00";
      context.fillRect(0, 0, size.width / 2, size.height);
      return canvas.toDataURL("image/jpeg");
    },
    { width, height },
  );
  await page.close();
  return Buffer.from(url.split(",")[1], "base64");
}

/** Adds EXIF as a phone writes it: the camera's name, a quarter turn clockwise and the latitude 31° 14' N. */
function withExif(jpeg) {
  const tiff = Buffer.concat([
    Buffer.from(
      [
        "4d4d002a 00000008",
        "0003 010f00020000000900000068 011200030000000100060000 882500040000000100000032 00000000",
        "0002 00010002000000024e000000 000200050000000300000050 00000000",
        "0000001f00000001 0000000e00000001 0000000000000001",
      ]
        .join("")
        .replaceAll(" ", ""),
      "hex",
    ),
    Buffer.from(`${CAMERA}\0`),
  ]);
  return Buffer.concat([
    jpeg.subarray(0, 2),
    Buffer.from([0xff, 0xe1, 0, tiff.length + 8]),
    Buffer.from("Exif\0\0"),
    tiff,
    jpeg.subarray(2),
  ]);
}

const hasMetadata = (jpeg) => jpeg.includes("Exif") || jpeg.includes(CAMERA);
const choosePhoto = (page, buffer) =>
  page.locator("#report-photo").setInputFiles({ name: "IMG_1.jpg", mimeType: "image/jpeg", buffer });
const asQa = (path) => fetch(`${node.url}${path}`, { headers: { authorization: `Bearer ${node.demo.tokens.qa}` } });
const numberOn = async (page) => /[0-9a-f]{16}-[0-9a-f]{16}/.exec(await told(page))[0];

async function filledForm(options) {
  const page = await visit(browser, node.url, options);
  await check(page, node.demo.outcomes.recalled.scan, "holder");
  await press(page, "#way-report", "report");
  await page.locator("#signs-seal-broken").check();
  await page.locator("#report-note").fill(NOTE);
  await page.locator("#report-place").fill(PLACE);
  await choosePhoto(page, cameraPhoto);
  await page.locator("img.report-photo").waitFor();
  return page;
}

async function assertFormIsFilled(page) {
  assert.deepEqual(
    [await page.locator("#report-note").inputValue(), await page.locator("#report-place").inputValue()],
    [NOTE, PLACE],
  );
  assert.ok(
    (await page.locator("#signs-seal-broken").isChecked()) && (await page.locator("img.report-photo").isVisible()),
  );
}

async function openNewestReport(page) {
  await goTo(page, "/alerts?source=report");
  await row(page, "Pack reported by a patient").first().getByRole("link").click();
}

/** Returns the size of the shown photo, and whether its top right corner is red. */
const shownPhoto = (page) =>
  page.getByAltText("The reporter's photo").evaluate(async (image) => {
    await image.decode();
    const context = document.createElement("canvas").getContext("2d");
    context.drawImage(image, 0, 0, 10, 10);
    return [image.naturalWidth, image.naturalHeight, context.getImageData(9, 0, 1, 1).data[0] > 200];
  });

test(
  "note, place and photo reach the staff; the photo's GPS data never leaves the device; staff erase them",
  { timeout: 120_000 },
  async (t) => {
    const page = await filledForm();
    await page.evaluate(() => {
      const { fetch } = window;
      window.fetch = (url, options) => {
        if (options?.method === "PUT") window.uploaded = options.body;
        return fetch(url, options);
      };
    });
    await page.locator(SUBMIT).click();
    await page.getByText("Your photo was received.").waitFor();
    const uploaded = Buffer.from(
      await page.evaluate(async () => [...new Uint8Array(await window.uploaded.arrayBuffer())]),
    );
    assert.ok(hasMetadata(cameraPhoto) && !hasMetadata(uploaded) && uploaded.length > 1_000);
    await expect
      .poll(() => told(page))
      .toMatch(/Your written details were received[\s\S]+What happens next[\s\S]+erased after 180 days/);
    assert.ok(!(await page.locator(SUBMIT).isVisible()));
    const id = await numberOn(page);
    await page.context().close();

    const outsider = await openConsole(t, browser, node, staffToken(node, { member: 14, roles: ["qa"] }));
    await openNewestReport(outsider);
    await shows(outsider, "Only this node's own pharmacists");
    assert.doesNotMatch(await told(outsider), /crumble|Riverside/);

    const staff = await openConsole(t, browser, node, "qa");
    await openNewestReport(staff);
    assert.deepEqual(await shownPhoto(staff), [1067, 1600, true], "scaled, and turned upright");
    for (const text of [id, NOTE, PLACE]) await expect.poll(() => told(staff), text).toContain(text);
    await checkScreen(staff, "report");
    await click(staff, "Erase note, place and photo");
    await staff.getByRole("dialog").waitFor();
    await click(staff, "Erase note, place and photo");
    await shows(staff, "The note, place and photo have been erased");
    assert.doesNotMatch(await told(staff), /crumble|Riverside|no room/);
    assert.equal((await asQa(`/v1/reports/${id}/photo`)).status, 404);
    await openNewestReport(staff);
    await shows(staff, "No note, place or photo is stored");
  },
);

test(
  "the console's search opens a report by its number, and the report names the batch",
  { timeout: 60_000 },
  async (t) => {
    const { scan } = node.demo.outcomes.recalled;
    const [, gtin, serial] = /^\]d201(\d{14})21([!-~]+)/.exec(scan);
    const { lot } = (await (await asQa(`/v1/medicines?q=${gtin}`)).json()).medicines[0].lots.find((known) =>
      scan.includes(`10${known.lot}`),
    );
    const ids = [];
    // The second code has no batch number, so the register has to supply it.
    for (const code of [scan, `(01)${gtin}(21)${serial}`]) {
      const request = {
        method: "POST",
        body: JSON.stringify({ code }),
        headers: { "content-type": "application/json" },
      };
      ids.push((await (await fetch(`${node.url}/v1/reports`, request)).json()).id);
    }
    const staff = await openConsole(t, browser, node, "pharmacist");
    const search = async (words) => {
      await staff.getByRole("search").getByRole("searchbox").fill(words);
      await staff.getByRole("search").getByRole("searchbox").press("Enter");
    };
    const assertOpens = async (words, id) => {
      await search(words);
      await shows(staff, id);
      await row(staff, lot).waitFor();
      assert.equal(await numberOn(staff), id);
    };
    await assertOpens(ids[0], ids[0]);
    await search("ffffffffffffffff-ffffffffffffffff");
    await staff.waitForURL("**/search");
    await assertOpens(ids[1].toUpperCase().replace("-", "").replaceAll(/.{4}/g, "$& "), ids[1]);
  },
);

test(
  "after following a pack's link, no note denies it, and the form keeps each code on one line",
  { timeout: 60_000 },
  async () => {
    const [, gtin, serial] = /^\]d201(\d{14})21([!-~]+)/.exec(node.demo.outcomes.recalled.scan);
    const page = await visit(browser, `${node.url}/01/${gtin}/21/${serial}`, { more: { viewport: PHONE } });
    await page.locator("#way-report").waitFor();
    await expect.poll(() => told(page)).toContain(serial);
    assert.doesNotMatch(await told(page), /Nothing was opened/);
    await press(page, "#way-report", "report");
    assert.doesNotMatch(await told(page), /Nothing was opened/);
    for (const value of [gtin, serial]) {
      const lines = await page.locator("dd", { hasText: value }).evaluate((cell) => {
        const range = document.createRange();
        range.selectNodeContents(cell);
        return range.getClientRects().length;
      });
      assert.equal(lines, 1, value);
    }
    await picture(page, "report-code");
    await page.context().close();
  },
);

test(
  "the node strips a photo that a client sent as it was, and the picture still opens",
  { timeout: 60_000 },
  async (t) => {
    const body = JSON.stringify({ code: node.demo.outcomes.recalled.scan, with_photo: true });
    const receipt = await (
      await fetch(`${node.url}/v1/reports`, { method: "POST", body, headers: { "content-type": "application/json" } })
    ).json();
    const path = `/v1/reports/${receipt.id}/photo`;
    const upload = {
      method: "PUT",
      body: withExif(await drawJpeg(300, 200)),
      headers: { "content-type": "image/jpeg" },
    };
    assert.equal((await fetch(`${node.url}${path}?ticket=${receipt.photo_ticket}`, upload)).status, 200);
    assert.ok(!hasMetadata(Buffer.from(await (await asQa(path)).arrayBuffer())));
    const regulator = await openConsole(t, browser, node, "regulator");
    await openNewestReport(regulator);
    assert.deepEqual(await shownPhoto(regulator), [300, 200, false]);
  },
);

test(
  "nothing is lost when sending fails, and a failed photo can be sent again alone",
  { timeout: 60_000 },
  async () => {
    const page = await filledForm();
    await page.route("**/v1/reports", (route) => route.abort(), { times: 1 });
    await page.locator(SUBMIT).click();
    await page.getByText("could not be sent").waitFor();
    await assertFormIsFilled(page);
    await press(page, "button.back", "answer");
    await press(page, "#way-report", "report");
    await assertFormIsFilled(page);
    const saving = page.waitForEvent("download");
    await page.locator("#save-report").click();
    const saved = JSON.parse(readFileSync(await (await saving).path(), "utf8"));
    assert.deepEqual([saved.note, saved.place, saved.photo.split(",")[0]], [NOTE, PLACE, "data:image/jpeg;base64"]);
    await page.route("**/photo?*", (route) => route.abort(), { times: 1 });
    await page.locator(SUBMIT).click();
    await page.getByText("Your photo was not received.").waitFor();
    const id = await numberOn(page);
    await page.locator("#retry-photo").click();
    await page.getByText("Your photo was received.").waitFor();
    assert.equal((await (await asQa(`/v1/reports/${id}`)).json()).has_photo, true);
    await page.context().close();
  },
);

test(
  "a node that refuses or drops the new fields never yields a claim that they arrived",
  { timeout: 60_000 },
  async () => {
    for (const refuses of [true, false]) {
      const page = await filledForm();
      await page.route("**/v1/reports", (route) => {
        const isKnown = Object.keys(route.request().postDataJSON()).every((name) =>
          ["code", "signs", "overall", "reasons", "proof"].includes(name),
        );
        return route.fulfill(
          refuses && !isKnown ? { status: 400, json: { type: "request.body" } } : { status: 202, json: { id: "1" } },
        );
      });
      await page.locator(SUBMIT).click();
      if (refuses) {
        await page.getByText("Nothing was sent").waitFor();
        await assertFormIsFilled(page);
        await page.locator("#send-plain").click();
      }
      await page.getByText("The report was sent").waitFor();
      await expect.poll(() => told(page)).toMatch(/could not store what you wrote[\s\S]+Your photo was not received/);
      assert.doesNotMatch(await told(page), /(was|were) received|erased after/);
      await page.context().close();
    }
  },
);

test(
  "a long note and a file that is no picture are explained; hidden characters do not block a report",
  { timeout: 60_000 },
  async () => {
    const page = await filledForm();
    await page.locator("#remove-photo").click();
    await choosePhoto(page, Buffer.from("not a picture"));
    await page.getByText("could not be read as a photo").waitFor();
    await page.locator("#report-note").fill("药".repeat(1_001));
    await page.locator(SUBMIT).click();
    await expect(page.locator(".summary")).toHaveText(/at most 1,?000 characters/, { useInnerText: true });
    await page.locator("#report-note").fill("5\u202emg");
    await page.locator(SUBMIT).click();
    await page.getByText("The report was sent").waitFor();
    assert.doesNotMatch(await told(page), /photo/);
    const { note, has_photo: hasPhoto } = await (await asQa(`/v1/reports/${await numberOn(page)}`)).json();
    assert.deepEqual([note, hasPhoto], ["5 mg", false]);
    await page.context().close();
  },
);

test("form and receipt are accessible in both languages", { timeout: 120_000 }, async () => {
  for (const [language, locale] of LANGUAGES) {
    const page = await filledForm({ locale, more: { bypassCSP: true } });
    await inspect(page, language, "report-form", { site: "patient" });
    await page.locator(SUBMIT).click();
    await page.locator("#sent .tile").first().waitFor();
    await inspect(page, language, "report-sent", { site: "patient" });
    await page.context().close();
  }
});
