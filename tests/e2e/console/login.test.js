// Logging in and out: passwords, badges, links, other tabs, timeouts, and a computer that several people share.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent } from "../expect.js";
import { asked, newWearer } from "../staff.js";
import { checkScreen, click, fill, goTo, openConsole, openMenu, row, scan, shows } from "./driver.js";
import { changeAccount, chooseFromMenu, confirm, heading, logIn, statusFor } from "./people.js";

const PASSWORD = "seven quiet wards";

let node, browser, patient;
withDemo(async (here) => {
  ({ node, browser } = here);
  patient = await newWearer(node, "Curie", "20001");
});

const tokenIn = (page) => page.evaluate(() => sessionStorage.getItem("medproof-token"));
const addAccount = async (name) =>
  (await asked(node, "/v1/accounts", { name, staff: ["nurse"] }, node.demo.tokens.admin)).password;

/** Adds a nurse who has already chosen `PASSWORD`. */
async function addNurse(name) {
  const body = JSON.stringify({ name, password: await addAccount(name), new: PASSWORD });
  assert.ok(
    (
      await fetch(`${node.url}/v1/login/password`, {
        method: "POST",
        body,
        headers: { "content-type": "application/json" },
      })
    ).ok,
  );
}

/** Adds a nurse and logs her in. With `hasClock`, the test controls the page's time. */
async function openAsNurse(t, name, { hasClock = false } = {}) {
  await addNurse(name);
  const page = await openConsole(t, browser, node, null);
  if (hasClock) {
    await page.clock.install();
    await page.reload();
  }
  await logIn(page, name, PASSWORD);
  await heading(page, "Dashboard");
  return page;
}

async function openTab(page) {
  const tab = await page.context().newPage();
  await tab.goto(`${node.url}/console/`);
  return tab;
}

test("a user who keeps the first password is logged out", async (t) => {
  const first = await addAccount("Ward 8 nurse");
  const page = await openConsole(t, browser, node, null);
  await logIn(page, "Ward 8 nurse", first);
  await shows(page, "Somebody else knows your first password");
  await page.reload();
  await shows(page, "Somebody else knows your first password");
  await click(page, "Log out");
  await heading(page, "Log in");
  assert.equal(await tokenIn(page), null);
});

test("a nurse chooses her password, works in two tabs, and logs out of both", async (t) => {
  const first = await addAccount("Ward 7 nurse");
  const page = await openConsole(t, browser, node, null);
  await logIn(page, "Ward 7 nurse", "a guess");
  await shows(page, "The name or the password is wrong");
  await logIn(page, "ward 7 NURSE", first);
  await shows(page, "Somebody else knows your first password");
  const [old, second] = [await tokenIn(page), await openTab(page)];
  await heading(second, "Dashboard");
  await fill(page, { "Current password": first, "New password": "short", "Repeat the new password": "shirt" });
  await shows(page, "The two passwords differ");
  await fill(page, { "Repeat the new password": "short" });
  await click(page, "Change password");
  await shows(page, "Choose another password");
  await checkScreen(page, "first-password");
  await fill(page, { "New password": PASSWORD, "Repeat the new password": PASSWORD });
  await confirm(page, "Change password");
  await shows(page, "Password changed");
  const current = await tokenIn(page);
  assert.deepEqual([await statusFor(node, old), await statusFor(node, current)], [401, 200]);
  for (const tab of [page, second]) {
    await goTo(tab, `/patients/${patient}`);
    await heading(tab, "Curie");
  }
  await Promise.all([page.waitForResponse(/\/v1\/login\/renew$/), chooseFromMenu(page, "Ward 7 nurse", "Log out")]);
  for (const tab of [page, second]) {
    await heading(tab, "Log in");
    assert.deepEqual(
      await tab.evaluate(() => Object.keys(sessionStorage).filter((key) => key.startsWith("medproof"))),
      [],
    );
  }
  assert.equal(await statusFor(node, current), 401);
  await logIn(page, "Ward 7 nurse", PASSWORD);
  await heading(page, "Dashboard");
});

test("a badge logs in with one scan, until the account is closed", async (t) => {
  await addAccount("Badge nurse");
  const { badge } = await changeAccount(node, "Badge nurse", { new_badge: true });
  const page = await openConsole(t, browser, node, null);
  await scan(page, badge);
  await page.getByRole("button", { name: "Badge nurse" }).waitFor();
  await assertAbsent(page.getByRole("dialog"));
  await changeAccount(node, "Badge nurse", { closed: true });
  await page.evaluate((id) => (location.hash = `/patients/${id}`), patient);
  await shows(page, "Your session has ended");
  await scan(page, badge);
  await shows(page, "The name or the password is wrong");
  assert.doesNotMatch(await page.locator("body").innerText(), /Curie/);
});

test("work renews the session, idleness ends it, and the same nurse continues where she was", async (t) => {
  const page = await openAsNurse(t, "Night nurse", { hasClock: true });
  await goTo(page, `/patients/${patient}`);
  await heading(page, "Curie");
  const renewal = page.waitForResponse(/\/v1\/login\/renew$/);
  await page.clock.fastForward("11:00");
  await (await renewal).finished();
  await page.keyboard.press("Shift");
  await page.clock.fastForward("09:00");
  await heading(page, "Curie");
  const token = await tokenIn(page);
  await page.clock.fastForward("07:00");
  await shows(page, "Your session has ended");
  assert.equal(await tokenIn(page), null);
  assert.doesNotMatch(await page.locator("body").innerText(), /Curie/);
  await heading(await openTab(page), "Log in");
  await logIn(page, "Night nurse", PASSWORD);
  await heading(page, "Curie");
  assert.notEqual(await tokenIn(page), token);
});

test("the key that wakes a computer from sleep does not extend the session", async (t) => {
  const page = await openAsNurse(t, "Sleepy nurse", { hasClock: true });
  await page.clock.pauseAt(Date.now() + 120_000);
  await page.clock.setSystemTime(Date.now() + 1_800_000);
  await page.keyboard.press("Shift");
  assert.equal(await tokenIn(page), null);
});

test("another user sees nothing of the previous one", async (t) => {
  await addNurse("Day nurse");
  const page = await openAsNurse(t, "Early nurse", { hasClock: true });
  await openMenu(page, "Patients");
  await fill(page, { "Find a patient": "Curie" });
  await row(page, "Curie").getByRole("link").click();
  await heading(page, "Curie");
  await openMenu(page, "Patients");
  await row(page, "Curie").getByRole("link").click();
  await page.getByRole("tab", { name: "Vaccinations" }).waitFor();
  await page.clock.fastForward("16:00");
  await shows(page, "Your session has ended");
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  await logIn(page, "Day nurse", PASSWORD);
  await heading(page, "Dashboard");
  // Two entries back is the earlier nurse's patient.
  await page.evaluate(() => new Promise((resolve) => (addEventListener("popstate", resolve), history.go(-2))));
  await page.waitForURL(/#\/$/);
  await openMenu(page, "Patients");
  await heading(page, "Patients");
  assert.equal(await page.getByLabel("Find a patient").inputValue(), "");
  assert.doesNotMatch(await page.locator("body").innerText(), /Curie|Early nurse/);
  assert.deepEqual(
    requests.filter((url) => url.includes(patient)),
    [],
  );
});

test("a link logs in, survives a reload, and does not survive a restored tab", async (t) => {
  const link = (role) => `${node.url}/console/#token=${node.demo.tokens[role]}`;
  const page = await openConsole(t, browser, node, null);
  const paste = async (text) => {
    await page.getByText("I have no account").click();
    await fill(page, { "Login link": text });
    await click(page, "Continue");
  };
  await paste(link("nurse").replace(/\.[^.]*$/, ".AAAA"));
  await shows(page, "Your session has ended");
  await paste(link("nurse"));
  await shows(page, "demo-nurse");
  await page.goto(link("records"));
  await shows(page, "demo-records");
  assert.doesNotMatch(page.url(), /token/);
  await page.reload();
  await shows(page, "demo-records");
  // After a crash the browser restores the tab, and nobody knows when it was left.
  await page.evaluate(() => addEventListener("pagehide", () => sessionStorage.removeItem("medproof-token-left")));
  await page.reload();
  await heading(page, "Log in");
});
