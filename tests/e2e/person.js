// What a person does on the patient page, and what they see.

import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const SIZES = { phone: { width: 375, height: 812 }, desktop: { width: 1280, height: 900 }, narrow: { width: 320, height: 640 } };

const messages = (crate, language) => JSON.parse(readFileSync(join(import.meta.dirname, "../..", crate, "messages", `${language}.json`), "utf8"));
const CATALOGUES = Object.fromEntries(["en", "zh-Hans"].map((language) =>
  [language, { ...messages("core", language), ...messages("node-full", language) }]));

/** The title of a sentence of the catalogue. */
export const says = (code, language = "en") => CATALOGUES[language][code].title;

/** A page of its own visitor. It notes every request, and what the browser refused or complained about. */
export async function visit(browser, url, { size = "phone", locale = "en-GB", keepsPage = false, more = {} } = {}) {
  const context = await browser.newContext({ viewport: SIZES[size], locale, serviceWorkers: keepsPage ? "allow" : "block", ...more });
  const page = await context.newPage();
  Object.assign(page, { requests: [], complaints: [] });
  context.on("request", (request) => page.requests.push(request.url()));
  page.on("console", (message) => message.type() === "error" && page.complaints.push(message.text()));
  page.on("pageerror", (error) => page.complaints.push(String(error)));
  await page.goto(url);
  await drawn(page);
  return page;
}

/**
 * Waits until the page has its words and its first screen: a load event comes before that. That it is a demonstration is
 * told a moment later, below all else, and never where the check cannot start; pictures show it.
 */
async function drawn(page) {
  await page.locator("h1").waitFor();
  await page.locator("#demo p").waitFor({ timeout: 5_000 }).catch(() => undefined);
}

/** Opens the page anew at its start screen, and waits until it is drawn. A plain reload would keep the current screen. */
export async function reopen(page) {
  await page.evaluate(() => history.replaceState(null, ""));
  await page.reload();
  await drawn(page);
}

/** Waits until a screen is drawn: one that a press leads to is not there at once. */
export const screen = (page, name) => page.locator(`body[data-screen="${name}"]`).waitFor();

/** Goes to the first screen, from wherever the page is. */
export async function home(page) {
  await page.locator("button.home").click();
  await screen(page, "start");
}

/** Opens a saved answer, and waits until it is read: a code that is given before would be lost. */
export async function openSaved(page, buffer, name = "pack.mproof") {
  await page.locator("#saved").setInputFiles({ name, mimeType: "application/octet-stream", buffer });
  await page.getByText("A saved answer is open").waitFor({ timeout: 20_000 });
}

/** Types a code and submits it. */
export async function type(page, scan) {
  if ((await page.locator("body[data-screen]").getAttribute("data-screen")) !== "start") await home(page);
  await page.locator("#way-type").click();
  await page.locator("#code").fill(scan);
  await page.locator('button[type="submit"]').click();
}

/** Scans until the page takes it: a loaded machine may pause between two keys, as no scanner does. */
export async function untilTaken(shown, code, scan) {
  for (let attempt = 0; attempt < 4; attempt += 1) {
    await scan();
    if (await shown.waitFor({ timeout: 5_000 }).then(() => true, () => false)) return;
  }
  assert.fail(`no scan was taken: ${code}`);
}

/** As a scanner types, without the minutes that 10 kB of keys would take. */
export const scanned = (page, code, shown = 'body:is([data-screen="answer"], [data-screen="reading"])') => untilTaken(page.locator(shown).first(), code.slice(0, 80), () =>
  page.evaluate((text) => {
    const key = (name) => document.body.dispatchEvent(new KeyboardEvent("keydown", { key: name, bubbles: true, cancelable: true }));
    for (const letter of text) key(letter);
    key("Enter");
  }, code));

/** Waits for the verdict panel. */
export const verdict = (page) => page.locator("#answer .verdict").waitFor({ timeout: 30_000 });

/** The headline of the verdict panel, as it is shown. */
export async function headline(page) {
  await verdict(page);
  return page.locator("#headline").innerText();
}

/** Waits for the answer, and chooses the purpose. Returns false if the page does not offer it. */
export async function choosePurpose(page, purpose) {
  await verdict(page);
  const option = page.locator(`#purpose-${purpose}`);
  if ((await option.count()) === 0) return false;
  if (!(await option.isVisible())) await page.locator("#answer details[part=purpose] summary").click();
  await option.click();
  await option.waitFor({ state: "detached" });
  await verdict(page);
  return true;
}

/** Chooses the purpose, confirms the dispensing day if the page asks for it, and returns what `answer` returns. */
export async function choose(page, purpose) {
  const isOffered = await choosePurpose(page, purpose);
  if (await page.locator("#got-it-yes").count()) {
    await page.locator("#got-it-yes").click();
    await page.locator("#got-it-yes").waitFor({ state: "detached" });
  }
  return answer(page, isOffered ? undefined : purpose);
}

/** Types a code, and goes on as `choose`. */
export async function check(page, scan, purpose) {
  await type(page, scan);
  return choose(page, purpose);
}

/**
 * Names the panel's colour and purpose by the catalogue's `overall.*` title. Returns the headline of a calm panel, or of one
 * without a verdict. A page that offers no choice claims that its answer holds for `purpose` too.
 * `outcomes.test.js` checks the headlines themselves.
 */
export async function answer(page, purpose) {
  await verdict(page);
  const { code, tone, title, language, shownPurpose } = await page.locator("#answer .verdict").evaluate((panel) =>
    ({ code: panel.dataset.code, shownPurpose: panel.dataset.purpose, tone: panel.classList[1], title: panel.querySelector("h2").innerText, language: document.documentElement.lang }));
  if (!code || code.startsWith("answer.failed.") || tone === "note") return title;
  return says(overallCode(tone, shownPurpose === "holder" ? (purpose ?? shownPurpose) : shownPurpose), language);
}

/** Returns the catalogue's code for a tone and a purpose. */
export const overallCode = (tone, purpose) => `overall.${tone === "bad" ? "do-not-use" : tone}.${purpose}`;

/** Returns the text of the verdict panel. */
export const panelText = (page) => page.locator("#answer .verdict").innerText();

/** Moves the clock of the page and of its workers forward. */
export async function advanceClock(page, ms) {
  const advance = (ms) => {
    const now = Date.now;
    Date.now = () => now() + ms;
  };
  for (const scope of [...page.workers(), page]) await scope.evaluate(advance, ms);
}

/** Presses one of the actions behind "More" on a saved medicine's card: `share`, `label` or `remove`. */
export async function cardAction(card, action) {
  if (!(await card.locator(`button.${action}`).isVisible())) await card.locator("button.more").click();
  await card.locator(`button.${action}`).click();
}

/** The medicine's name or code and the values that were read, once they are shown. */
export async function codeRead(page) {
  await verdict(page);
  return `${(await page.locator("#answer :is(#medicine, .medicine)").allInnerTexts()).join("\n")}\n`;
}

/** The titles of reasons as a page lists them: those that weigh as the whole answer does stand first. */
export function listed(codes, overall, purpose, language = "en") {
  const { severity } = CATALOGUES[language][`overall.${overall}.${purpose}`];
  const weighs = (code) => CATALOGUES[language][code].severity === severity;
  return [...codes.filter(weighs), ...codes.filter((code) => !weighs(code))].map((code) => says(code, language));
}

/** The titles of the reasons. */
export const reasons = (page) => page.locator("#answer .reasons strong").allTextContents();

/** A picture of the whole page or of the screen, for people to look at; only where they asked for it. */
export async function picture(page, name, fullPage = true) {
  const folder = process.env.MEDPROOF_PICTURES;
  if (!folder) return;
  mkdirSync(folder, { recursive: true });
  await page.screenshot({ path: join(folder, `${name}.png`), fullPage, style: fullPage ? "#demo, #strip, #result { position: static !important; }" : "" });
}
