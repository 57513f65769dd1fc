// Recalls on the hospital console, with a real node.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { arriveForAxe, inspect, LANGUAGES } from "./inspect.js";
import { picture, screen } from "./person.js";
import { arrive, asked, checked, giveTo, newPacks, newPatient, press, scan, told } from "./staff.js";

let node;
let browser;
let packs;

withDemo(async (here) => {
  ({ node, browser } = here);
  packs = await newPacks(node, 3);
});

const submit = 'button[type="submit"]';

test("a recall says what is here, and its packs go into quarantine and back to the supplier", { timeout: 60_000 }, async () => {
  const { scan: code } = node.demo.outcomes.recalled;
  const [, lot] = /\u001d10(\w+)/.exec(code);
  const { stock } = await asked(node, "/v1/stock");
  const { packs: held } = stock.find((row) => row.lot === lot && row.standing === "held");
  const page = await arriveForAxe(browser, node, "pharmacist");
  await press(page, "#way-recalls", "recalls");
  assert.match(await told(page), new RegExp(`Here with you, or given out: 1\\s+.*batch ${lot}\\s+Recalled · packs here: ${held}`));
  await picture(page, "console-en-recalls-here");
  await press(page, ".found button", "recall");
  assert.match(await told(page), new RegExp(`Packs here\\s+${held}`));
  assert.equal(await page.locator("#end, table").count(), 0, "others' stock is not for them, and no recall of others");
  for (const [way, yes] of [["#aside", "In quarantine now: 1"], ["#return", "Sent back: 1"]]) {
    if (way === "#return") {
      await press(page, way, "return");
      await page.locator("input").first().check();
      await press(page, submit, "aside");
    } else await press(page, way, "aside");
    await scan(page, packs[0]);
    await page.getByText("Scanned: 1").waitFor();
    await page.locator("#next").click();
    await page.locator("#problem h2", { hasText: "All of these packs belong to a different medicine or batch" }).waitFor();
    await scan(page, code);
    await page.getByText("Scanned: 2").waitFor();
    await press(page, "#next", "ask");
    assert.match(await told(page), new RegExp(`Another medicine or batch, left out: 1\\s+Pack ${/21(\w+)\u001d/.exec(packs[0])[1]}`));
    await press(page, "#yes", "sorted");
    assert.equal(await page.locator("h1").innerText(), yes);
    if (way === "#aside") await inspect(page, "en", "sorted");
    await press(page, "#recalls", "recalls");
    await press(page, ".found button", "recall");
  }
  assert.match(await told(page), new RegExp(`Packs here\\s+${held - 1}`));
  await page.context().close();
});

test("quality assurance recalls its own medicine after it was told what that reaches, and the authority lifts it", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "qa", { size: "desktop" });
  await press(page, "#way-recalls", "recalls");
  await press(page, "#new", "recall-new");
  await page.locator(submit).click();
  assert.equal(await page.locator(".summary li").count(), 3);
  const fill = async (code) => {
    await scan(page, code);
    await page.waitForFunction((lot) => document.querySelector("#lot").value === lot, /\u001d10(\w+)/.exec(code)[1]);
    await page.locator("#measure-recall").check();
    await page.locator("#severity-1").check();
    await page.locator("#cause-2").check();
    await page.locator(submit).click();
  };
  await fill(node.demo.outcomes.ok.scan);
  await page.locator("#problem h2", { hasText: "You cannot recall this medicine" }).waitFor();
  await fill(packs[0]);
  await screen(page, "ask");
  assert.equal(await page.locator("h1").innerText(), "Recall Ibuprofen 200 mg, batch WARD7?");
  assert.match(await told(page), /reaches: 1\s+Packs in stock\s+3/);
  await picture(page, "console-en-ask-recall");
  await press(page, "#yes", "recalls");
  const own = page.locator(".found button", { hasText: "WARD7" });
  await own.click();
  await screen(page, "recall");
  assert.equal(await page.locator("#end").count(), 0, "only the authority lifts a recall");
  await page.context().close();
  const authority = await arrive(browser, node, "regulator");
  for (const [state, question] of [["In quarantine", /^Lift the recall of Ibuprofen/], [undefined, /^Release Ibuprofen/]]) {
    await press(authority, "#way-recalls", "recalls");
    await authority.locator(".found button", { hasText: "WARD7" }).click();
    await screen(authority, "recall");
    await press(authority, "#end", "ask");
    assert.match(await authority.locator("h1").innerText(), question);
    await press(authority, "#yes", "recalls");
    const line = authority.locator(".found li", { hasText: "WARD7" });
    if (state) assert.match(await line.innerText(), new RegExp(state));
    else assert.equal(await line.count(), 0);
    await press(authority, "button.home", "start");
  }
  await authority.context().close();
});

test("a medicine that was given out to the last pack is recalled, and a nurse finds who got it", { timeout: 60_000 }, async () => {
  const [pack] = await newPacks(node, 1, { digits: "0950400005100", lot: "GONE1" });
  await newPatient(node, "Curie");
  const page = await arrive(browser, node, "pharmacist");
  await giveTo(page, pack, "Curie");
  await asked(node, "/v1/recalls", { measure: "recall", product: pack.slice(5, 19), severity: 1, depth: 3 });
  await press(page, "button.home", "start");
  await press(page, "#way-recalls", "recalls");
  const all = /200 mg\s*Recalled/;
  assert.match(await page.locator("ul:first-of-type > li", { hasText: all }).innerText(), /packs here: 0 · given out: 1/);
  await page.context().close();
  const nurse = await arriveForAxe(browser, node, "nurse");
  await press(nurse, "#way-recalls", "recalls");
  await nurse.locator(".found li", { hasText: all }).locator("button").click();
  await screen(nurse, "recall");
  await press(nurse, "#reached", "reached");
  assert.match(await told(nurse), /Still to be reached: 1[\s\S]+Curie\s+Quantity\s+1\s+Not called yet/);
  await inspect(nurse, "en", "reached");
  for (const [button, says] of [["Not reached", "Still to be reached: 1"], ["Reached", "Still to be reached: 0"]]) {
    await nurse.getByRole("button", { name: button, exact: true }).click();
    await nurse.getByText(says).waitFor();
    await nurse.locator(".found .told", { hasText: `${button} on` }).waitFor();
  }
  await press(nurse, ".found button.link", "patient");
  assert.match(await told(nurse), /A medicine that was given to this patient is recalled[\s\S]+Recalled\s+布洛芬/);
  await nurse.context().close();
});

test("every screen about recalls for everybody", { timeout: 120_000 }, () => Promise.all(LANGUAGES.map(async ([language, locale]) => {
  const page = await arriveForAxe(browser, node, "pharmacist", { locale });
  await press(page, "#way-recalls", "recalls");
  await inspect(page, language, "recalls");
  const recalled = `.found button:has-text("${/\u001d10(\w+)/.exec(node.demo.outcomes.recalled.scan)[1]}")`;
  await press(page, recalled, "recall");
  await inspect(page, language, "recall");
  await press(page, "#return", "return");
  await page.locator(submit).click();
  await inspect(page, language, "return");
  await page.goBack();
  await screen(page, "recall");
  await press(page, "#aside", "aside");
  for (const code of [packs[0], node.demo.outcomes.recalled.scan, `]C100${checked("09504000000000001")}`]) await scan(page, code);
  await page.locator(".scanned").nth(2).waitFor();
  await inspect(page, language, "aside");
  await press(page, "#next", "ask");
  await inspect(page, language, "ask-aside");
  await page.context().close();
  const authority = await arriveForAxe(browser, node, "regulator", { locale });
  await press(authority, "#way-recalls", "recalls");
  await press(authority, recalled, "recall");
  await inspect(authority, language, "recall-authority");
  await press(authority, "button.home", "start");
  await press(authority, "#way-recalls", "recalls");
  await press(authority, "#new", "recall-new");
  await inspect(authority, language, "recall-new");
  await authority.context().close();
})));
