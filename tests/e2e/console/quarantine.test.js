// Quality assurance in the console: quarantine, release and temperature records.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent } from "../expect.js";
import { asked, checked, newLot, newPacks } from "../staff.js";
import { packed } from "../supplier.js";
import { checkScreen, choose, click, fill, goTo, loaded, openConsole, openMenu, row, scan, shows } from "./driver.js";

let node, browser, packs, vaccines;

withDemo(async (here) => {
  ({ node, browser } = here);
  packs = await newPacks(node, 7);
  const gtin = checked("0950400005200");
  const limits = { min_decicelsius: 20, max_decicelsius: 80, cumulative_minutes: 30 };
  await asked(node, "/v1/medicines", {
    product: gtin,
    name_zh: "乙型肝炎疫苗",
    name_en: "Hepatitis B vaccine",
    holder: "North Shore",
    form: "injection",
    strength: "10 µg",
    pack_size: "1",
    limits,
  });
  vaccines = await newLot(node, gtin, "COLD1", 2);
});

const serialOf = (code) => /^\]d201\d{14}21(\w+)/.exec(code)[1];
const held = async (lot) => (await asked(node, "/v1/stock/quarantine")).packs.filter((pack) => pack.lot === lot);

async function confirmRelease(page) {
  await fill(page, { "Reason for the release": "Only the outer box was dented" });
  await page.getByRole("checkbox", { name: /I have examined/ }).check();
  await click(page, "Release");
}

/** Builds a logger's file: a day at about 5 °C, with an hour too warm, a sensor error and a gap. */
function loggerFile() {
  const start = Date.now() - 25 * 3_600_000;
  const rows = Array.from({ length: 144 }, (_, index) => {
    const degrees = index >= 60 && index < 66 ? 11.4 : 5 + Math.sin(index / 5);
    return `${new Date(start + index * 600_000).toISOString().slice(0, 16).replace("T", " ")},${index === 20 ? "Err" : degrees.toFixed(1)}`;
  });
  return Buffer.from(["Time,Temperature (°C)", ...rows.toSpliced(100, 9)].join("\n"));
}

test("a pharmacist quarantines packs with a reason, and cannot release them", async (t) => {
  const box = await packed(node, node.demo.tokens["goods-in"], packs.slice(2, 5));
  const page = await openConsole(t, browser, node, "pharmacist");
  await openMenu(page, "Quarantine");
  await click(page, "Quarantine stock");
  await page.getByRole("heading", { name: "Quarantine stock" }).waitFor();
  for (const code of [packs[0], packs[1], box]) await scan(page, code);
  await shows(page, "3 scanned");
  await click(page, "Give the reason");
  await choose(page, "Reason", "Damaged");
  await click(page, "Quarantine");
  await shows(page, "3 done");
  await checkScreen(page, "quarantine-new");
  await goTo(page, "/quarantine?reason=damaged");
  await row(page, "Case of 3 packs").getByText("Release, return or destroy").waitFor();
  await loaded(page);
  await assertAbsent(page.getByRole("button", { name: "Release" }));
  assert.deepEqual(
    (await held("WARD7")).map(({ holds }) => holds[0].reason),
    Array(5).fill("damaged"),
  );
});

test("quality assurance releases packs, cases and locks, and sees each refusal", async (t) => {
  await asked(node, "/v1/packs/lock?reason=7", [packs[0], packs[5]]);
  const page = await openConsole(t, browser, node, "qa");
  await page.getByRole("link", { name: /^Items in quarantine/ }).waitFor();
  // Tasks move down while more urgent ones arrive.
  await page.waitForFunction(() => !document.querySelector('[aria-busy="true"]'));
  await page.getByRole("link", { name: /Release, return or destroy \d+ items/ }).click();
  await row(page, "Case of 3 packs").waitFor();
  await checkScreen(page, "quarantine");
  for (const text of [serialOf(packs[0]), serialOf(packs[1]), serialOf(packs[5]), "Case of 3 packs"])
    await row(page, text).getByRole("checkbox").check();
  await click(page, "Release selected (4)");
  await shows(page, /Held for: .*Damaged/);
  await click(page, "Release");
  await shows(page, "Confirm that you have examined the packs");
  await checkScreen(page, "quarantine-release");
  // A colleague is faster with one of them.
  await asked(node, "/v1/packs/release", [packs[1]]);
  await confirmRelease(page);
  await shows(page, "1 item was not released");
  await page.getByRole("alert").getByText(serialOf(packs[1])).waitFor();
  assert.deepEqual(await held("WARD7"), []);
  const noteFor = async (token) =>
    (await asked(node, `/v1/items?code=${encodeURIComponent(packs[0])}`, undefined, token)).history.findLast(
      ({ kind }) => kind === "release",
    ).note;
  assert.deepEqual(
    [await noteFor(node.demo.tokens.qa), await noteFor(node.demo.tokens.regulator)],
    ["Only the outer box was dented", undefined],
  );
});

test("a logger's file draws the curve and quarantines the packs, and quality assurance accepts the excursion", async (t) => {
  const page = await openConsole(t, browser, node, "qa", { path: "/temperature" });
  await scan(page, vaccines[0]);
  await shows(page, "No temperature has been recorded");
  await shows(page, "2.0 to 8.0 °C");
  await click(page, "Import a logger's file");
  await page.getByRole("dialog").waitFor();
  await scan(page, vaccines[1]);
  await shows(page, serialOf(vaccines[1]));
  const upload = (buffer) =>
    page.getByLabel("File (CSV, text or Excel)").setInputFiles({ name: "fridge.csv", mimeType: "text/csv", buffer });
  await upload(Buffer.from("not a logger's file"));
  await fill(page, { "Time zone of the logger": "+00:00" });
  await shows(page, "No table of times and temperatures was found");
  await upload(loggerFile());
  await shows(page, "Stock will be quarantined");
  await page.getByRole("img", { name: /Temperature from .* to 11\.4 °C/ }).waitFor();
  assert.deepEqual(await held("COLD1"), []);
  await click(page, "Import");
  await page.getByRole("dialog").waitFor({ state: "detached" });
  for (const text of [
    "Stock is now in quarantine",
    "unknown for 100 minutes in 1 gap",
    "Row 22 has no valid temperature",
    "The record has 1 gap",
  ])
    await shows(page, text);
  await page.getByRole("img", { name: /Temperature from .* to 11\.4 °C/ }).waitFor();
  await row(page, "11.4 °C").getByText("70", { exact: true }).waitFor();
  await checkScreen(page, "temperature");
  await click(page, "Release");
  await fill(page, { "Further minutes allowed outside the limits": 15 });
  await confirmRelease(page);
  await shows(page, "1 item released");
  assert.deepEqual(
    (await held("COLD1")).map(({ serial }) => serial),
    [serialOf(vaccines[1])],
  );
  await openMenu(page, "Dashboard");
  await shows(page, "D0000: collect");
  await page.getByRole("link", { name: "Hepatitis B vaccine 10 µg: assess the temperature of 1 item" }).click();
  await row(page, "COLD1").getByRole("link", { name: "Assess the temperature record" }).click();
  await shows(page, "In quarantine because of a temperature excursion");
  await openMenu(page, "Temperature");
  await row(page, "COLD1").waitFor();
});

test("a list that fails to load does not look empty", async (t) => {
  const page = await openConsole(t, browser, node, "qa");
  await page.route("**/v1/stock/quarantine?*", (route) => route.abort());
  await goTo(page, "/quarantine");
  await shows(page, "The node did not answer");
  await assertAbsent(page.getByText("Nothing is in quarantine"));
});
