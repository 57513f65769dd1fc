// The start page of `medproof demo`: sample boxes, the recall, and the console's roles.

import assert from "node:assert/strict";
import { test } from "node:test";
import { goTo } from "./console/driver.js";
import { startWithSamples, withDemo } from "./demo.js";
import { boxesDrawn, boxStatus, LAPTOP, openStart, PHONE, SAMPLES } from "./demo_page.js";
import { assertAbsent, expect } from "./expect.js";
import { inspect, LANGUAGES } from "./inspect.js";
import { choosePurpose, codeRead, headline, home, picture, reopen, visit } from "./person.js";
import { recall } from "./staff.js";

const TIMEOUT = { timeout: 240_000 };
const GOOD = ["ok", "Registered. No recall."];
const RECALLED = ["bad", "Recalled"];
const EXPECTED = {
  ok: GOOD,
  recalled: RECALLED,
  dispensed: ["bad", "Already dispensed"],
  expired: ["bad", "Expired"],
  quarantined: ["bad", "In quarantine"],
  absent: ["bad", "Not registered"],
  recallable: GOOD,
};

let here;
withDemo(
  (started) => {
    here = started;
  },
  { begin: () => startWithSamples() },
);

const scanOf = (id) => (here.node.demo.outcomes[id] ?? here.node.demo.recallable).scan;
const serialOf = (id) =>
  scanOf(id)
    .slice("]d201".length + 16)
    .split("\u001d")[0];

/** Asserts that the answer on the screen has this tone and starts with this caption, then returns to the start page. */
async function assertAnswer(page, [tone, caption]) {
  const shown = await headline(page);
  assert.ok(shown.startsWith(caption), `${shown} / ${caption}`);
  assert.equal(await page.locator("#answer .verdict").getAttribute("class"), `verdict ${tone}`);
  await home(page);
  await boxesDrawn(page);
}

/** Asserts a box's status, and that one press gives the same answer. */
async function assertBox(page, id, expected) {
  assert.deepEqual(await boxStatus(page, id), expected, id);
  await page.locator(`#sample-${id}`).click();
  await assertAnswer(page, expected);
}

async function pressRecall(page, label, message) {
  await page.getByRole("button", { name: label, disabled: false }).click();
  await page.locator("#recall-status").getByText(message).waitFor();
}

test("one press on a box gives the verdict that the box shows, in both languages", TIMEOUT, async () => {
  for (const [language, locale] of LANGUAGES) {
    const page = await openStart(here.browser, here.node.url, { locale });
    for (const id of SAMPLES)
      await assertBox(page, id, language === "en" ? EXPECTED[id] : [EXPECTED[id][0], (await boxStatus(page, id))[1]]);
    await page.context().close();
  }
});

test("the page's scanner reads a screenshot of each box", TIMEOUT, async () => {
  const page = await openStart(here.browser, here.node.url);
  for (const id of SAMPLES) {
    const buffer = await page.locator(`#sample-${id}`).screenshot();
    await page.locator("#photo").setInputFiles({ name: "box.png", mimeType: "image/png", buffer });
    await choosePurpose(page, "buyer");
    await expect.poll(() => codeRead(page), id).toContain(serialOf(id));
    await assertAnswer(page, EXPECTED[id]);
  }
  await page.context().close();
});

/** Waits until the console's page has loaded, and asserts that it shows no failure. */
async function assertLoaded(page, name) {
  await page.waitForFunction(() => document.querySelector("h1") && !document.querySelector('[aria-busy="true"]'));
  await assertAbsent(page.locator(".error-alert"), name);
  assert.doesNotMatch(
    await page.locator("main").innerText(),
    /could not be loaded|Something went wrong|Page not found/,
    name,
  );
}

test("each role enters a working console with one press", TIMEOUT, async () => {
  const page = await openStart(here.browser, here.node.url);
  const roles = await page.locator(".role").evaluateAll((buttons) => buttons.map(({ id }) => id.replace("role-", "")));
  assert.equal(roles.length, 10);
  for (const role of roles) {
    await page.locator(`#role-${role}`).click();
    await page.getByRole("button", { name: `demo-${role}` }).waitFor();
    await assertLoaded(page, role);
    const addresses = await page
      .getByRole("navigation")
      .getByRole("listitem")
      .getByRole("link")
      .evaluateAll((links) => links.map(({ hash }) => hash.slice(1)));
    assert.ok(addresses.length > 1, role);
    for (const address of addresses) {
      await goTo(page, address);
      await assertLoaded(page, `${role} ${address}`);
    }
    await page.goto(here.node.url);
  }
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

test("after logging out of the console, a link leads back to the roles", TIMEOUT, async () => {
  const page = await openStart(here.browser, here.node.url);
  await page.locator("#role-pharmacist").click();
  await page.getByRole("button", { name: "demo-pharmacist" }).click();
  await page.getByRole("menuitem", { name: "Log out" }).click();
  await page.getByRole("link", { name: "Back to the demonstration" }).click();
  await page.locator("#role-regulator").waitFor();
  // The node rightly refuses the dashboard's requests that the logout overtook.
  const earlier = page.complaints.splice(0).filter((text) => !text.includes("status of 401"));
  await page.locator("#role-regulator").click();
  await page.getByRole("button", { name: "demo-regulator" }).waitFor();
  assert.deepEqual([...earlier, ...page.complaints], []);
  await page.context().close();
});

test("the links lead to the manual, the widget and the playground", TIMEOUT, async () => {
  const page = await openStart(here.browser, here.node.url);
  for (const [name, path] of [
    ["Library and manual", "/manual/"],
    ["For shops", "/widget/"],
    ["Try to cheat it", "/manual/?node#playground"],
  ]) {
    await page.getByRole("link", { name }).click();
    await page.waitForURL(`${here.node.url}${path}`);
    await page.locator("h1").waitFor();
    await page.goBack();
  }
  await page.context().close();
});

test("the page is accessible on a laptop and a phone, in both languages", TIMEOUT, async () => {
  for (const [language, locale] of LANGUAGES) {
    for (const [name, viewport] of Object.entries({ laptop: LAPTOP, phone: PHONE })) {
      const page = await openStart(here.browser, here.node.url, { locale, viewport, bypassCSP: true });
      await inspect(page, language, name, { site: "demo", hasDarkPictures: true });
      await page.context().close();
    }
  }
});

test("boxes lose their colour when the node stops answering, and a failed press says so", TIMEOUT, async () => {
  const page = await openStart(here.browser, here.node.url);
  await page.context().route(/\/v1\/|\/demo\/login/, (route) => route.abort());
  await pressRecall(page, "Recall this batch", "That did not work");
  // A verified recall and a printed expiry date need no node.
  const red = { recalled: RECALLED, expired: ["bad", "Expired"] };
  for (const id of SAMPLES)
    assert.deepEqual(await boxStatus(page, id), red[id] ?? ["cannot-tell", "No server answered"], id);
  await page.locator("#role-nurse").click();
  await page.locator("#roles-status").getByText("The node did not answer").waitFor();
  await page.context().close();
});

test("under another host name, the page offers the boxes but neither recall nor console", TIMEOUT, async () => {
  // Chromium resolves this name to the loopback address by itself.
  const page = await openStart(here.browser, here.node.url.replace("127.0.0.1", "phone.localhost"), {
    viewport: PHONE,
  });
  await page.getByText("only on the computer that runs the demonstration").waitFor();
  await assertAbsent(page.locator("#recall-sample, .role"));
  await assertBox(page, "ok", GOOD);
  await page.context().close();
});

test("the ordinary screen works if the demonstration's part does not load", TIMEOUT, async () => {
  const page = await visit(here.browser, here.node.url);
  await page.route("**/demo.json", (route) => route.abort());
  await page.reload();
  await page.locator("#way-type").waitFor();
  await assertAbsent(page.locator(".sample"));
  await page.context().close();
});

test(
  "a box saved as a buyer's looks the same at home, in the list and opened, and follows the recall button",
  TIMEOUT,
  async () => {
    const page = await openStart(here.browser, here.node.url, { viewport: PHONE });
    const top = async (selector) => (await page.locator(selector).boundingBox()).y;
    await page.locator("#sample-recallable").click();
    await page.locator("#keep").click();
    await page.getByText("Saved to My medicines").waitFor();
    await reopen(page);
    await page.locator("#saved-medicines li.note").waitFor();
    assert.ok((await top("#saved-medicines")) < (await top("#sample-ok")));
    await page.locator("#way-cabinet").click();
    await expect(page.locator(".packs > li.note")).toHaveText(/Not yet recorded as sold/, { useInnerText: true });
    await picture(page, "demo-saved-list");
    await page.locator("button[aria-label^=Open]").click();
    await assertAnswer(page, ["note", "Registered. No recall."]);
    await pressRecall(page, "Recall this batch", /Recalled in block \d+/);
    await page.locator("#saved-medicines li.bad").waitFor();
    await pressRecall(page, "Put this batch back on sale", /Released in block \d+/);
    await page.locator("#saved-medicines li.note").waitFor();
    await page.context().close();
  },
);

test("a recall changes the answer, outlasts a restart, and can be lifted and repeated", TIMEOUT, async () => {
  const first = await openStart(here.browser, here.node.url);
  await pressRecall(first, "Recall this batch", /Recalled in block \d+/);
  await picture(first, "demo-recalled");
  await assertBox(first, "recallable", RECALLED);
  assert.deepEqual(await boxStatus(first, "ok"), GOOD);
  await first.context().close();

  await here.node.halt();
  here.node = await startWithSamples(here.node.place);
  const next = await openStart(here.browser, here.node.url);
  assert.deepEqual(await boxStatus(next, "recallable"), RECALLED);
  await pressRecall(next, "Put this batch back on sale", /Released in block \d+/);
  await assertBox(next, "recallable", GOOD);
  await pressRecall(next, "Recall this batch", /Recalled in block \d+/);
  await assertBox(next, "recallable", RECALLED);
  await next.context().close();
});

test("an open page follows a recall that was made elsewhere", TIMEOUT, async () => {
  const page = await openStart(here.browser, here.node.url);
  assert.deepEqual(await boxStatus(page, "ok"), GOOD);
  const { node } = here;
  await recall({ ...node, demo: { tokens: { qa: node.demo.tokens.regulator } } }, scanOf("ok").slice(5, 19), "D0003");
  await page.locator("#sample-ok.bad").waitFor();
  await assertBox(page, "ok", RECALLED);
  await page.context().close();
});
