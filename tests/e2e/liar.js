// The lying node, and the patient page on an origin of its own that was set up to ask it.

import { spawn } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before } from "node:test";
import { launch, serve } from "../packaging/npm/browser.js";
import { visit } from "./person.js";

/** Gives the tests of a file the lying node and a browser, which end after them, and what they do with the two. */
export function withLiar(browser = {}) {
  const here = { open, gtin: () => /01(\d{14})/.exec(here.liar.outcomes.ok.scan)[1], proofOf };
  const servers = [];
  before(async () => {
    [here.liar, here.browser] = await Promise.all([startLiar(), launch([], browser)]);
  }, { timeout: 60_000 });
  after(async () => {
    await here.browser?.close();
    await Promise.all(servers.map((server) => server.close()));
    here.liar?.stop();
  });
  return here;

  /** The page of a new visitor, which asks nodes of these behaviours. */
  async function open(behaviours, { path = "/", change, ...options } = {}) {
    const server = await servePage(here.liar, behaviours, change);
    servers.push(server);
    const page = await visit(here.browser, server.url + path, options);
    return Object.assign(page, { server });
  }

  /** What the honest node proves about a scan. */
  async function proofOf(scan) {
    const answer = await fetch(`${here.liar.nodes.honest}v1/proofs?code=${encodeURIComponent(scan)}&have=0`);
    return Buffer.from(await answer.arrayBuffer());
  }
}

/** Starts the lying node; the answer is what it says of itself, with `stop`. */
export async function startLiar() {
  const child = spawn(process.env.MEDPROOF_LIAR, { stdio: ["pipe", "pipe", "inherit"] });
  let text = "";
  for await (const chunk of child.stdout) {
    text += chunk;
    if (text.endsWith("\n")) break;
  }
  return { ...JSON.parse(text), stop: () => child.stdin.end() };
}

/** Serves the page, under the policy that a node sends, for visitors who ask nodes of these behaviours. */
export async function servePage(liar, behaviours, change = (bytes) => bytes) {
  const nodes = behaviours.map((behaviour) => liar.nodes[behaviour]);
  const place = mkdtempSync(join(tmpdir(), "medproof-anchor-"));
  writeFileSync(join(place, "anchor.mpanchor"), Buffer.from(liar.anchor, "base64"));
  const policy = `default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; img-src 'self' data: blob:; media-src 'self' blob:; ` +
    `connect-src 'self' ${liar.address}; worker-src 'self'; manifest-src 'self'; form-action 'self'; base-uri 'self'; frame-ancestors 'none'`;
  const named = (bytes) => String(bytes).replace("</title>", `</title><meta name="medproof-nodes" content="${nodes.join(" ")}">`);
  const site = process.env.MEDPROOF_SITE;
  return serve({ "/anchor.mpanchor": join(place, "anchor.mpanchor"), "/01/": site, "/": site }, (bytes, path) =>
    path.endsWith("index.html") ? named(bytes) : change(bytes, path), { policy, fallback: "index.html" });
}
