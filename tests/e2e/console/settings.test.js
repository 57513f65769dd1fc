// The administrator's day: staff accounts, API keys, wards and the node's health.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent } from "../expect.js";
import { asked, newPacks } from "../staff.js";
import { checkScreen, click, fill, openConsole, openMenu, row, scan, shows, staffToken } from "./driver.js";
import { startEmpty } from "./empty_node.js";
import { changeAccount, chooseFromMenu, confirm, heading, readQrCode, statusFor } from "./people.js";

let node, browser;
withDemo((here) => ({ node, browser } = here));

const secretOn = (page) => page.locator(".secret .code").innerText();
const login = (server, credentials) => asked(server, "/v1/login", credentials, "").catch(() => undefined);

test("on a new node, an administrator adds a nurse, changes her account and closes it", async (t) => {
  const empty = await startEmpty();
  const page = await openConsole(t, browser, empty, staffToken(empty, { member: 1, roles: ["admin"] }));
  t.after(empty.stop);
  await click(page, "Add accounts for your staff");
  await shows(page, "Nobody has an account yet");
  await click(page, "Add account");
  await fill(page, { "User name": "李 Anna" });
  await click(page, "Add account");
  await shows(page, "Choose at least one role");
  await page.getByRole("checkbox", { name: "Nurse" }).check();
  await checkScreen(page, "account-new");
  await confirm(page, "Add account");
  const first = { name: "李 Anna", password: await secretOn(page) };
  await checkScreen(page, "account-password");
  await confirm(page, "Done");
  const { token } = await login(empty, first);

  await click(page, "Change roles");
  await page.getByRole("checkbox", { name: "Goods-in" }).check();
  await confirm(page, "Save");
  await row(page, "Nurse, Goods-in").waitFor();
  assert.equal(await statusFor(empty, token), 401);

  await chooseFromMenu(page, "More for 李 Anna", "Reset password");
  await confirm(page, "Reset password");
  const second = { ...first, password: await secretOn(page) };
  await confirm(page, "Done");
  assert.deepEqual([Boolean(await login(empty, first)), Boolean(await login(empty, second))], [false, true]);

  await chooseFromMenu(page, "More for 李 Anna", "Issue badge");
  await confirm(page, "Issue badge");
  const badge = await readQrCode(page);
  await checkScreen(page, "account-badge");
  // A confirmation of an earlier step may still be on the screen. It must not be printed either.
  await page.emulateMedia({ media: "print" });
  assert.equal((await page.locator("body").innerText()).replace(/\s+/g, " ").trim(), "Example Hospital 李 Anna");
  await page.emulateMedia({ media: "screen" });
  await confirm(page, "Done");
  assert.ok(await login(empty, { badge }));

  await chooseFromMenu(page, "More for 李 Anna", "Close account");
  await confirm(page, "Close account");
  await row(page, "Closed").waitFor();
  assert.equal(await login(empty, { badge }), undefined);
  await click(page, "Reopen account");
  await confirm(page, "Reopen account");
  await row(page, "Active").waitFor();
  assert.ok(await login(empty, { badge }));
  await checkScreen(page, "accounts");
});

test("administrators cannot lock themselves out, and keep their own new badge", async (t) => {
  const { password } = await asked(node, "/v1/accounts", { name: "Root", staff: ["admin"] }, node.demo.tokens.admin);
  const { badge } = await changeAccount(node, "Root", { new_badge: true });
  const page = await openConsole(t, browser, node, null, { path: "/settings" });
  await scan(page, badge);
  await row(page, "Root").getByRole("button", { name: "Change roles" }).click();
  assert.ok(await page.getByRole("checkbox", { name: "Administrator" }).isDisabled());
  await click(page, "Cancel");
  await page.getByRole("button", { name: "More for Root" }).click();
  await page.getByRole("menuitem").waitFor();
  assert.deepEqual(await page.getByRole("menuitem").allInnerTexts(), ["Issue badge"]);
  await page.getByRole("menuitem").click();
  await click(page, "Issue badge");
  await heading(page, "Log in");
  await fill(page, { "User name": "Root", Password: password });
  await click(page, "Log in");
  await page.getByRole("img", { name: "Badge" }).waitFor();
});

test("an API key is created and revoked", async (t) => {
  const page = await openConsole(t, browser, node, "admin", { path: "/settings?tab=keys" });
  await click(page, "Create API key");
  await fill(page, { "Program name": "HIS" });
  await page.getByRole("radio", { name: "Dispenses and keeps records" }).check();
  await checkScreen(page, "api-key-new");
  await confirm(page, "Create API key");
  const secret = await secretOn(page);
  const { roles, purpose } = await asked(node, "/v1/me", undefined, secret);
  assert.deepEqual([roles, purpose], [["machine"], "TREAT"]);
  await confirm(page, "Done");
  await click(page, "Revoke");
  await confirm(page, "Revoke");
  await row(page, "Revoked").waitFor();
  assert.equal(await statusFor(node, secret), 401);
  await checkScreen(page, "api-keys");
});

test("a pharmacist adds, renames and removes wards, but not one with stock", async (t) => {
  const wards = async () => (await asked(node, "/v1/wards")).wards;
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/settings" });
  assert.deepEqual(await page.getByRole("tab").allInnerTexts(), ["Wards", "Pharmacy", "Prescription codes"]);
  for (const name of ["Ward 70", "Ward 80"]) {
    await click(page, "Add ward");
    await fill(page, { "Ward name": name });
    await confirm(page, "Save");
  }
  await row(page, "Ward 80").getByRole("button", { name: "Rename" }).click();
  await fill(page, { "Ward name": "Ward 70" });
  await shows(page, "There is already a ward with this name");
  await fill(page, { "Ward name": "Ward 90" });
  await confirm(page, "Save");
  const { site } = (await wards()).find(({ name }) => name === "Ward 90");
  await asked(node, `/v1/packs/ward-issue?site=${site}`, await newPacks(node, 1), node.demo.tokens.pharmacist);
  await row(page, "Ward 90").getByRole("button", { name: "Remove" }).click();
  await click(page, "Remove");
  await shows(page, "The ward still has stock");
  await click(page, "Cancel");
  await row(page, "Ward 70").getByRole("button", { name: "Remove" }).click();
  await confirm(page, "Remove");
  assert.deepEqual(
    (await wards()).map(({ name }) => name).filter((name) => /^Ward \d0$/.test(name)),
    ["Ward 90"],
  );
  await checkScreen(page, "wards");
});

test("the dashboard leads to a missing backup, and old health is not shown as current", async (t) => {
  const page = await openConsole(t, browser, node, "admin");
  await shows(page, "Active accounts");
  await checkScreen(page, "dashboard-admin");
  await page.getByRole("link", { name: "A backup is due" }).click();
  await shows(page, /No backup for \d+ days/);
  await shows(page, "Last backup");
  await row(page, "(this node)").waitFor();
  await checkScreen(page, "node-health");
  await page.route(/\/v1\/node$/, (route) => route.abort());
  await openMenu(page, "Settings");
  await page.getByRole("tab", { name: "Node health" }).click();
  await shows(page, "The node did not answer");
  await assertAbsent(page.getByText("Last backup"));
});
