// The login without a password exists only for the own page of `medproof demo` on this machine.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { test } from "node:test";
import { launch } from "../packaging/npm/browser.js";
import { copyYear, start, startDemo, startWithSamples } from "./demo.js";
import { assertAbsent } from "./expect.js";
import { visit } from "./person.js";

const TIMEOUT = { timeout: 180_000 };

/** Asks the node for a token as its own page does, except for `changes` to the headers. A null value removes a header. */
function logIn(node, changes = {}, { role = "pharmacist", method = "POST" } = {}) {
  const headers = Object.fromEntries(
    Object.entries({ origin: node.url, "content-type": "application/json", ...changes }).filter(
      ([, value]) => value !== null,
    ),
  );
  return new Promise((resolve, reject) => {
    request(`${node.url}/demo/login`, { method, headers, agent: false }, (response) => {
      response.toArray().then((chunks) => {
        resolve({ status: response.statusCode, headers: response.headers, body: JSON.parse(chunks.join("")) });
      }, reject);
    })
      .on("error", reject)
      .end(method === "POST" ? JSON.stringify({ role }) : undefined);
  });
}

/** Asserts that the node issues no token, and that its page, with its service worker, requests nothing of the demonstration. */
async function assertOrdinary(context, node) {
  context.after(node.stop);
  assert.equal((await logIn(node)).status, 404);
  const browser = await launch();
  context.after(() => browser.close());
  const page = await visit(browser, node.url, { keepsPage: true });
  await page.evaluate(async () => {
    await navigator.serviceWorker.ready;
  });
  assert.deepEqual(
    page.requests.filter((url) => /demo|zxing_writer/.test(url)),
    [],
  );
  assert.deepEqual(page.complaints, []);
  await page.locator("#way-type").waitFor();
  await assertAbsent(page.locator(".sample, .role"));
}

test("only the node's own local page gets a token", TIMEOUT, async (context) => {
  const node = await startWithSamples();
  context.after(node.stop);
  const { port } = new URL(node.url);
  const { body, headers } = await logIn(node);
  const me = await (await fetch(`${node.url}/v1/me`, { headers: { authorization: `Bearer ${body.token}` } })).json();
  assert.deepEqual(me.roles, ["pharmacist"]);
  assert.deepEqual([headers["access-control-allow-origin"], headers["cache-control"]], [undefined, "no-store"]);
  assert.equal((await logIn(node, { host: `localhost:${port}`, origin: `http://localhost:${port}` })).status, 200);

  const refused = {
    "another site": { origin: "https://other.example" },
    "another local port": { origin: "http://127.0.0.1:1" },
    "a sandboxed page": { origin: "null" },
    "no origin": { origin: null },
    "DNS rebinding": { host: `other.example:${port}`, origin: `http://other.example:${port}` },
    "a name that starts like ours": {
      host: `localhost.other.example:${port}`,
      origin: `http://localhost.other.example:${port}`,
    },
    "a forwarded request": { "x-forwarded-for": "192.0.2.7" },
  };
  for (const [name, changes] of Object.entries(refused)) {
    const response = await logIn(node, changes);
    assert.deepEqual([response.status, response.body.token], [403, undefined], name);
  }
  assert.equal((await logIn(node, { "content-type": "text/plain" })).status, 415);
  for (const role of ["patient", "machine", ""]) assert.equal((await logIn(node, {}, { role })).status, 400, role);
  const preflight = await logIn(
    node,
    { origin: "https://other.example", "access-control-request-method": "POST" },
    { method: "OPTIONS" },
  );
  assert.deepEqual([preflight.status, preflight.headers["access-control-allow-origin"]], [405, undefined]);
});

test("a demonstration behind a proxy issues no token", TIMEOUT, async (context) => {
  const place = copyYear();
  const config = join(place, "data/config.toml");
  writeFileSync(config, readFileSync(config, "utf8").replace("behind_proxy = false", "behind_proxy = true"));
  const node = await startWithSamples(place);
  context.after(node.stop);
  assert.equal((await logIn(node)).status, 403);
});

test("`medproof demo --plain` is an ordinary node", TIMEOUT, async (context) => {
  await assertOrdinary(context, await startDemo());
});

test("`medproof run` on a demonstration's folder is an ordinary node", TIMEOUT, async (context) => {
  const place = copyYear();
  const config = join(place, "data/config.toml");
  const settings = readFileSync(config, "utf8")
    .replaceAll(/^listen = .*/gm, 'listen = "127.0.0.1:0"')
    .replace(/^web_dir = .*\n/m, "");
  writeFileSync(config, settings.replace("[api]\n", `[api]\nweb_dir = ${JSON.stringify(process.env.MEDPROOF_SITE)}\n`));
  await assertOrdinary(context, await start(place, ["run"]));
});
