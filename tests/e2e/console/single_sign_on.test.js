// Single sign-on, with a real node and an independent OpenID Connect provider.

import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { startDemoWith, withDemo } from "../demo.js";
import { asked } from "../staff.js";
import { click, openConsole, shows } from "./driver.js";
import { chooseFromMenu, confirm, heading } from "./people.js";

const SECRET = "only for this test: 100 %";
const secret = join(mkdtempSync(join(tmpdir(), "medproof-secret-")), "secret");

let answer;
const server = createServer((request, response) => answer(request, response));
after(() => server.close());

let node;
let browser;

withDemo(
  async (here) => {
    ({ node, browser } = here);
    const { Provider } = await import(
      pathToFileURL(createRequire(join(process.env.MEDPROOF_TOOLS_NODE, "x.js")).resolve("oidc-provider"))
    );
    // Whatever name is typed there, the provider knows. `anna/2` is another person who is also called anna.
    const known = (_, id) => ({ accountId: id, claims: () => ({ sub: id, preferred_username: id.split("/")[0] }) });
    const client = { client_id: "medproof", client_secret: SECRET, redirect_uris: [`${node.url}/console/`] };
    answer = new Provider(issuer(), {
      clients: [client],
      claims: { openid: ["sub"], staff: ["preferred_username"] },
      findAccount: known,
    }).callback();
    await asked(node, "/v1/accounts", { name: "Anna", staff: ["nurse"] }, node.demo.tokens.admin);
  },
  { begin },
);

const issuer = () => `http://127.0.0.1:${server.address().port}`;

async function begin() {
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  writeFileSync(secret, `${SECRET}\n`);
  return startDemoWith(
    `\n[login]\nopenid_issuer = "${issuer()}"\nopenid_secret = "${secret}"\nopenid_scopes = ["staff"]\n`,
  );
}

async function openProvider(t) {
  const page = await openConsole(t, browser, node, null);
  // The provider's sample pages would load a font from the internet.
  await page.route(
    (url) => url.hostname !== "127.0.0.1",
    (route) => route.abort(),
  );
  await click(page, "Log in with your organisation’s account");
  return page;
}

/** Logs in at the provider, and gives the consent that it asks for. */
async function enter(t, name) {
  return logInAtProvider(await openProvider(t), name);
}

async function logInAtProvider(page, name) {
  await page.locator('input[name="login"]').fill(name);
  await page.locator('input[name="password"]').fill("any");
  await page.locator('button[type="submit"]').click();
  await page.getByText("Continue").click();
  return page;
}

test("an account belongs to the first person of its name, until an administrator unlinks it", async (t) => {
  const owner = await enter(t, "anna");
  await owner.getByRole("button", { name: "Anna" }).waitFor();
  assert.equal(new URL(owner.url()).search, "");
  await shows(await enter(t, "anna/2"), "This account belongs to somebody else");
  const admin = await openConsole(t, browser, node, "admin", { path: "/settings" });
  await chooseFromMenu(admin, "More for Anna", "Unlink single sign-on");
  await confirm(admin, "Unlink single sign-on");
  await heading(await enter(t, "anna/2"), "Dashboard");
});

test("after a logout, the next person in the same browser must log in as themselves", async (t) => {
  for (const name of ["Early", "Late"])
    await asked(node, "/v1/accounts", { name, staff: ["nurse"] }, node.demo.tokens.admin);
  const page = await enter(t, "early");
  await chooseFromMenu(page, "Early", "Log out");
  await click(page, "Log in with your organisation’s account");
  await logInAtProvider(page, "late");
  await page.getByRole("button", { name: "Late" }).waitFor();
});

test("the login service's error is shown", async (t) => {
  const page = await openProvider(t);
  await page.getByText("Cancel").click();
  await shows(page, "access_denied: End-User aborted interaction");
  await heading(page, "Log in");
});

test("a person without an account is told so", async (t) => {
  const page = await enter(t, "bob");
  await shows(page, "calls you “bob”");
  await heading(page, "Log in");
});

test("a link that another person made logs nobody in", async (t) => {
  const page = await openConsole(t, browser, node, null);
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  await page.goto(`${node.url}/console/?code=stolen&state=guessed`);
  await heading(page, "Log in");
  assert.equal(new URL(page.url()).search, "");
  assert.ok(!requests.some((url) => url.endsWith("/v1/login")));
});
