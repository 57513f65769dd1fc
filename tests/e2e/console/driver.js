// Drives the console as a member of staff does, and checks what every screen must meet.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { tokenOf } from "../staff.js";

export { scan } from "../staff.js";

const PICTURES = process.env.MEDPROOF_PICTURES;
const AXE = readFileSync(
  createRequire(join(process.env.MEDPROOF_TOOLS_NODE, "x.js")).resolve("axe-core/axe.min.js"),
  "utf8",
);

/** Creates a token for staff of any member. */
export const staffToken = (node, { member, roles, subject = `staff-${member}` }) =>
  tokenOf(
    node,
    "--member",
    String(member),
    "--subject",
    subject,
    "--purpose",
    "TREAT",
    ...roles.flatMap((role) => ["--staff", role]),
  );

/**
 * Opens the console at `path`. `user` is a role of the demonstration, a token, or null for no login. The page closes when
 * the test `t` ends, and fails the test if a script threw or the Content-Security-Policy was violated.
 */
export async function openConsole(
  t,
  browser,
  node,
  user,
  { path = "/", width = 1440, height = 900, locale = "en-GB" } = {},
) {
  const context = await browser.newContext({ viewport: { width, height }, locale, serviceWorkers: "block" });
  const page = await context.newPage();
  const errors = [];
  page.on("pageerror", (error) => errors.push(String(error)));
  page.on(
    "console",
    (message) =>
      message.type() === "error" &&
      !message.text().startsWith("Failed to load resource") &&
      errors.push(message.text()),
  );
  t.after(async () => {
    await context.close();
    assert.deepEqual(errors, []);
  });
  await page.goto(`${node.url}/console/#${user === null ? path : `token=${node.demo?.tokens[user] ?? user}`}`);
  await page.locator("h1").waitFor();
  if (user !== null && path !== "/") await goTo(page, path);
  return page;
}

/** Opens an address inside the console, and waits until the previous page is gone. */
export async function goTo(page, path) {
  const previous = await page.locator("h1").elementHandle();
  const isOtherPage = await page.evaluate((target) => {
    const before = location.hash.split("?")[0] || "#/";
    location.hash = target;
    return location.hash.split("?")[0] !== before;
  }, path);
  if (isOtherPage) await previous.waitForElementState("hidden");
  await page.locator("h1").waitFor();
}

/** Clicks an entry of the sidebar. */
export const openMenu = (page, name) => page.getByRole("navigation").getByRole("link", { name }).first().click();

/** Clicks the button, or the link that looks like one, with exactly this name. Prefers an open dialog. */
export async function click(page, name) {
  // One locator, so that a dialog that is still opening is found on the next attempt.
  const scope = page.locator("main").or(page.getByRole("dialog")).last();
  await scope
    .getByRole("button", { name, exact: true })
    .or(scope.getByRole("link", { name, exact: true }))
    .first()
    .click();
}

/** Fills text fields by their labels. */
export async function fill(page, values) {
  for (const [label, value] of Object.entries(values))
    await page.getByLabel(label, { exact: true }).last().fill(String(value));
}

/** Chooses an option of the select with this label. `search` is typed first, for long lists. */
export async function choose(page, label, option, search) {
  const select = page.getByRole("combobox", { name: label }).last();
  await select.click();
  if (search) await select.fill(search);
  await page.locator(".ant-select-dropdown:visible .ant-select-item-option", { hasText: option }).first().click();
}

/** Waits until `text` is visible. */
export const shows = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();

/** Waits until no part of the screen is still loading. */
export const loaded = (page) => page.waitForFunction(() => !document.querySelector('[aria-busy="true"]'));

/** Locates the table rows that contain `text`. */
export const row = (page, text) => page.locator("tr.ant-table-row", { hasText: text });

/**
 * Checks the current screen: no axe violation, no raw placeholder, and no sideways scrolling at each width. With
 * `MEDPROOF_PICTURES`, also saves a picture at each width in both languages.
 */
export async function checkScreen(page, name, { widths = [1440, 1024] } = {}) {
  await loaded(page);
  // `evaluate` is exempt from the Content-Security-Policy, so the page keeps its own.
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(AXE);
  const { violations } = await page.evaluate(() => window.axe.run({ resultTypes: ["violations"], preload: false }));
  assert.deepEqual(
    violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`),
    [],
    name,
  );
  assert.doesNotMatch(
    await page.locator("body").innerText(),
    /\{\w+\}|\bundefined\b|\bNaN\b|\[object|Invalid Date/,
    name,
  );
  await checkWidths(page, name, widths);
  if (!PICTURES) return;
  await switchLanguage(page);
  await checkWidths(page, name, widths);
  await switchLanguage(page);
}

async function switchLanguage(page) {
  // An open dialog covers the button.
  await page.locator("header button[lang]").dispatchEvent("click");
  await page.waitForTimeout(500);
}

async function checkWidths(page, name, widths) {
  const size = page.viewportSize();
  const language = await page.locator("html").getAttribute("lang");
  for (const width of widths) {
    await page.setViewportSize({ width, height: size.height });
    await page
      .waitForFunction(() => document.documentElement.scrollWidth <= innerWidth, undefined, { timeout: 5_000 })
      .catch(() => assert.fail(`${name} is wider than ${width} px`));
    // Hiding the caret would add a style, which the Content-Security-Policy forbids.
    if (PICTURES)
      await page.screenshot({
        path: join(PICTURES, `console-${name}-${language}-${width}.png`),
        fullPage: true,
        caret: "initial",
      });
  }
  await page.setViewportSize(size);
}
