// Logging in at the hospital console, and who may, with a real node.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { arriveForAxe, inspect, LANGUAGES } from "./inspect.js";
import { picture, screen, visit } from "./person.js";
import { arrive, given, newPacks, newWearer, press, scan, told } from "./staff.js";

let node;
let browser;
let packs;

withDemo(async (here) => {
  ({ node, browser } = here);
  packs = await newPacks(node, 3);
  await newWearer(node, "Curie", "20001");
});

const console = () => `${node.url}/console/`;

/** Lets somebody log in, as an administrator does; the first password. */
async function account(name, ...roles) {
  const page = await arrive(browser, node, "admin");
  await press(page, "#way-accounts", "accounts");
  await press(page, "#new", "account-new");
  await page.locator("#name").fill(name);
  for (const role of roles) await page.locator(`#roles-${role}`).check();
  await press(page, 'button[type="submit"]', "account-made");
  const password = await page.locator("#first-password").innerText();
  await page.context().close();
  return password;
}

async function login(page, name, password) {
  await page.locator("#name").fill(name);
  await page.locator("#password").fill(password);
  await page.locator('main > form button[type="submit"]').click();
}

/** Logs in for the first time, and chooses a password. */
async function settled(page, name, first, password) {
  await login(page, name, first);
  await screen(page, "password");
  await page.locator("#old").fill(first);
  await page.locator("#new").fill(password);
  await press(page, 'button[type="submit"]', "start");
}

test("a nurse gets an account, chooses a password, and is in every tab until she leaves", { timeout: 90_000 }, async () => {
  const first = await account("Ward 7 nurse", "nurse");
  const page = await visit(browser, console(), { more: { bypassCSP: true } });
  await screen(page, "token");
  await login(page, "Ward 7 nurse", "a guess");
  await page.locator(".summary", { hasText: "The name or the password is wrong" }).waitFor();
  await login(page, "ward 7 NURSE", first);
  await screen(page, "password");
  await page.locator("#old").fill(first);
  await page.locator("#new").fill("short");
  await page.locator('button[type="submit"]').click();
  await page.locator(".summary", { hasText: "Choose another password" }).waitFor();
  await inspect(page, "en", "password");
  await page.locator("#new").fill("seven quiet wards");
  await press(page, 'button[type="submit"]', "start");
  assert.match(await told(page), /You are Ward 7 nurse\. Role: nurse\./);
  const second = await page.context().newPage();
  await second.goto(console());
  await screen(second, "start");
  await page.locator("#leave").click();
  await screen(page, "token");
  await screen(second, "token");
  assert.equal(await page.evaluate(() => sessionStorage.length), 0);
  await login(page, "Ward 7 nurse", "seven quiet wards");
  await screen(page, "start");
  await page.context().close();
});

test("whoever logs in again goes on where they were, and somebody else does not", { timeout: 90_000 }, async () => {
  const first = await account("Night nurse", "nurse");
  const other = await account("Day nurse", "nurse");
  const page = await visit(browser, console());
  await settled(page, "Night nurse", first, "seven quiet nights");
  await scan(page, "20001");
  await screen(page, "give");
  await scan(page, packs.pop());
  await given(page);
  // As after a break: the node takes the token no longer.
  const end = () => page.evaluate(() => sessionStorage.clear());
  await end();
  await page.locator("#records").click();
  await page.getByText("Your login has ended").waitFor();
  assert.doesNotMatch(await told(page), /Curie/);
  await picture(page, "console-en-login-ended");
  await login(page, "Night nurse", "seven quiet nights");
  await screen(page, "patient");
  assert.equal(await page.locator("h1").innerText(), "Curie");
  await page.goBack();
  await screen(page, "give");
  assert.equal(await page.locator("#round > li").count(), 1);
  // A pack that is scanned then is not lost either.
  await end();
  const pack = packs.pop();
  await scan(page, pack);
  await page.getByText("Your login has ended").waitFor();
  await login(page, "Night nurse", "seven quiet nights");
  await screen(page, "give");
  await page.locator('#round > [data-progress="failed"]').waitFor();
  await scan(page, pack);
  await given(page, 2);
  await end();
  await page.locator("#records").click();
  await screen(page, "token");
  await settled(page, "Day nurse", other, "seven loud days");
  assert.doesNotMatch(await told(page), /Curie/);
  await page.goBack().catch(() => undefined);
  assert.doesNotMatch(await told(page), /Curie/);
  await page.context().close();
});

test("a badge logs in by one scan, until the account is closed", { timeout: 90_000 }, async () => {
  await account("Goods in 1", "goods-in");
  const admin = await arrive(browser, node, "admin");
  await press(admin, "#way-accounts", "accounts");
  await press(admin, '.found button:has-text("Goods in 1")', "account");
  await press(admin, "#new-badge", "account-made");
  const badge = await admin.locator("#badge").innerText();
  await picture(admin, "console-en-account-made");
  const page = await visit(browser, console());
  await scan(page, badge);
  await screen(page, "start");
  assert.match(await told(page), /You are Goods in 1/);
  await page.locator("#leave").click();
  await screen(page, "token");
  await press(admin, "#accounts", "accounts");
  await press(admin, '.found button:has-text("Goods in 1")', "account");
  await press(admin, "#close", "accounts");
  assert.match(await told(admin), /goods in · closed/);
  await scan(page, badge);
  await page.locator(".summary", { hasText: "The name or the password is wrong" }).waitFor();
  await Promise.all([admin, page].map((one) => one.context().close()));
});

/** Returns the status with which the node answers a token or API key. */
const statusFor = async (token) => (await fetch(`${node.url}/v1/me`, { headers: { authorization: `Bearer ${token}` } })).status;

/** Runs `action`, and returns the token in the page's next login. */
async function tokenOf(page, action) {
  const [response] = await Promise.all([page.waitForResponse((response) => response.url().endsWith("/v1/login")), action()]);
  return (await response.json()).token;
}

test("a password change keeps every tab working, and signing out ends the session on the node", { timeout: 90_000 }, async () => {
  const first = await account("Second admin", "admin");
  const page = await visit(browser, console());
  const old = await tokenOf(page, () => login(page, "Second admin", first));
  await screen(page, "password");
  const second = await page.context().newPage();
  await second.goto(console());
  await screen(second, "start");
  await page.locator("#old").fill(first);
  await page.locator("#new").fill("seven quiet wards");
  const current = await tokenOf(page, () => press(page, 'button[type="submit"]', "start"));
  assert.deepEqual([await statusFor(old), await statusFor(current)], [401, 200]);
  for (const tab of [page, second]) await press(tab, "#way-accounts", "accounts");
  await press(page, "button.home", "start");
  await Promise.all([page.waitForResponse((response) => response.url().endsWith("/v1/login/renew")), page.locator("#leave").click()]);
  assert.equal(await statusFor(current), 401);
  await page.context().close();
});

test("an administrator creates an API key and revokes it", { timeout: 120_000 }, () => Promise.all(LANGUAGES.map(async ([language, locale]) => {
  const page = await arriveForAxe(browser, node, "admin", { locale });
  await press(page, "#way-accounts", "accounts");
  await press(page, "#api-keys", "api-keys");
  await press(page, "#new", "api-key-new");
  await inspect(page, language, "api-key-new");
  await page.locator("#name").fill(`his-${language}`);
  await press(page, 'button[type="submit"]', "api-key-created");
  await inspect(page, language, "api-key-created");
  const secret = await page.locator("#secret").innerText();
  assert.equal(await statusFor(secret), 200);
  await press(page, "#api-keys", "api-keys");
  await inspect(page, language, "api-keys");
  await press(page, `.found button:has-text("his-${language}")`, "ask");
  await press(page, "#yes", "api-keys");
  assert.equal(await statusFor(secret), 401);
  await page.context().close();
})));

test("every screen about accounts for everybody", { timeout: 120_000 }, () => Promise.all(LANGUAGES.map(async ([language, locale]) => {
  await account(`Auditor ${language}`, "auditor", "admin");
  const page = await arriveForAxe(browser, node, "admin", { locale });
  await press(page, "#way-accounts", "accounts");
  await inspect(page, language, "accounts");
  await press(page, "#new", "account-new");
  await page.locator('button[type="submit"]').click();
  await page.locator(".summary").waitFor();
  await inspect(page, language, "account-new");
  await page.goBack();
  await screen(page, "accounts");
  await press(page, `.found button:has-text("Auditor ${language}")`, "account");
  await inspect(page, language, "account");
  await press(page, "#new-badge", "account-made");
  await inspect(page, language, "account-made");
  await press(page, "button.home", "start");
  await page.locator("#leave").click();
  await screen(page, "token");
  await page.locator("main > details > summary").click();
  await inspect(page, language, "login");
  await page.context().close();
})));
