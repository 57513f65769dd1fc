// Logging in at a hospital's own login service, with a real node and a provider of OpenID Connect that nobody here wrote.

import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { startDemoWith, withDemo } from "./demo.js";
import { screen, visit } from "./person.js";
import { asked, told } from "./staff.js";

const SECRET = "only for this test: 100 %";
const secret = join(mkdtempSync(join(tmpdir(), "medproof-secret-")), "secret");

let answer;
const server = createServer((request, response) => answer(request, response));
after(() => server.close());

let node;
let browser;

withDemo(async (here) => {
  ({ node, browser } = here);
  const { Provider } = await import(pathToFileURL(createRequire(join(process.env.MEDPROOF_TOOLS_NODE, "x.js")).resolve("oidc-provider")));
  // Whatever name is typed there, the provider knows. `anna/2` is another person who is also called anna.
  const known = (_, id) => ({ accountId: id, claims: () => ({ sub: id, preferred_username: id.split("/")[0] }) });
  const client = { client_id: "medproof", client_secret: SECRET, redirect_uris: [`${node.url}/console/`] };
  answer = new Provider(issuer(), { clients: [client], claims: { openid: ["sub"], staff: ["preferred_username"] }, findAccount: known }).callback();
  await asked(node, "/v1/accounts", { name: "Anna", staff: ["nurse"] }, node.demo.tokens.admin);
}, { begin });

const issuer = () => `http://127.0.0.1:${server.address().port}`;

async function begin() {
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  writeFileSync(secret, `${SECRET}\n`);
  return startDemoWith(`\n[login]\nopenid_issuer = "${issuer()}"\nopenid_secret = "${secret}"\nopenid_scopes = ["staff"]\n`);
}

/** Logs in as somebody at the provider, which asks twice. */
async function enter(name) {
  const page = await visit(browser, `${node.url}/console/`);
  await page.locator("#service").click();
  await page.locator('input[name="login"]').fill(name);
  await page.locator('input[name="password"]').fill("any");
  await page.locator('button[type="submit"]').click();
  await page.getByText("Continue").click();
  return page;
}

test("whoever the login service knows works under the account of that name", { timeout: 60_000 }, async () => {
  const page = await enter("anna");
  await screen(page, "start");
  assert.match(await told(page), /You are Anna\. Role: nurse\./);
  assert.equal(page.url(), `${node.url}/console/`);
  await page.context().close();
});

test("another person with the same name does not get the account", { timeout: 60_000 }, async () => {
  const owner = await enter("anna");
  await screen(owner, "start");
  const other = await enter("anna/2");
  await other.getByText("This account belongs to somebody else").waitFor();
  await screen(other, "token");
  await Promise.all([owner, other].map((page) => page.context().close()));
});

test("the login service's error is shown", { timeout: 60_000 }, async () => {
  const page = await visit(browser, `${node.url}/console/`);
  await page.locator("#service").click();
  await page.getByText("Cancel").click();
  await page.locator(".summary", { hasText: "access_denied: End-User aborted interaction" }).waitFor();
  await screen(page, "token");
  await page.context().close();
});

test("whoever has no account here is told so", { timeout: 60_000 }, async () => {
  const page = await enter("bob");
  await page.getByText("calls you “bob”").waitFor();
  await screen(page, "token");
  await page.context().close();
});

test("nobody is logged in by a link that another person made", { timeout: 60_000 }, async () => {
  const page = await visit(browser, `${node.url}/console/?code=stolen&state=guessed`);
  await screen(page, "token");
  assert.equal(page.url(), `${node.url}/console/`);
  assert.ok(!page.requests.some((url) => url.endsWith("/v1/login")));
  await page.context().close();
});
