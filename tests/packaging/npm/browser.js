// Chromium and a static server, for tests in a browser.

import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { createServer } from "node:http";
import { homedir } from "node:os";
import { basename, delimiter, extname, join, normalize } from "node:path";
import { createRequire } from "node:module";

/** The strictest policy under which the package works. */
export const POLICY = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; connect-src 'self'";

const TYPES = { ".html": "text/html", ".js": "text/javascript", ".mjs": "text/javascript", ".css": "text/css", ".json": "application/json", ".wasm": "application/wasm", ".svg": "image/svg+xml" };

/** Serves folders by the beginning of the path; the answer has its address and `close`. */
export async function serve(folders, change = (bytes) => bytes, { policy = POLICY, fallback = "" } = {}) {
  const server = createServer((request, response) => {
    const path = normalize(decodeURIComponent(new URL(request.url, "http://x").pathname));
    const [start, folder] = Object.entries(folders).find(([start]) => path.startsWith(start)) ?? [];
    const rest = path.slice(start?.length);
    // A page answers for folders, and for the links of packs.
    const file = fallback && (rest === "" || start === "/01/") && start.endsWith("/") ? fallback : rest;
    try {
      const bytes = change(readFileSync(join(folder, file)), file || path);
      response.writeHead(200, { "content-type": TYPES[extname(join(folder, file))] ?? "application/octet-stream", "content-security-policy": policy });
      response.end(bytes);
    } catch {
      response.writeHead(404).end();
    }
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  return { url: `http://127.0.0.1:${server.address().port}`, close: () => new Promise((resolve) => server.close(resolve)) };
}

/**
 * Returns the path of Chromium or Chrome, or throws an error that says what to do. `cargo xtask setup` calls this too.
 * Unless `whole` is set it prefers the headless shell, in which a page takes about two thirds of the time.
 */
export function findChromium({ whole = true } = {}) {
  const chosen = process.env.MEDPROOF_CHROMIUM;
  const names = whole ? PROGRAMS : ["chromium-headless-shell", ...PROGRAMS];
  const found = (chosen ? [chosen] : [...names.flatMap(onPath), ...MAC_APPS]).filter(isFile);
  const usable = found.find((path) => !isSnap(path));
  if (usable) return usable;
  const advice = "install Google Chrome, or set MEDPROOF_CHROMIUM to the path of a Chromium or Chrome program";
  if (found.length > 0) throw new Error(`${found[0]} is a snap, whose private /tmp hides downloads from the tests: ${advice}`);
  throw new Error(chosen ? `MEDPROOF_CHROMIUM is \`${chosen}\`, which is not a file` : `found neither Chromium nor Chrome: ${advice}`);
}

const PROGRAMS = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"];

const MAC_APPS = ["Chromium", "Google Chrome"].flatMap((name) =>
  ["/", homedir()].map((root) => join(root, "Applications", `${name}.app`, "Contents/MacOS", name)));

const onPath = (name) => process.env.PATH.split(delimiter).map((folder) => join(folder, name));

const isFile = (path) => existsSync(path) && statSync(path).isFile();

/** Recognises a snap's link to the `snap` launcher, and Ubuntu's `chromium-browser` script, which runs that link. */
const isSnap = (path) =>
  basename(realpathSync(path)) === "snap" || (statSync(path).size < MAX_SCRIPT_BYTES && readFileSync(path).includes("/snap/bin/chromium"));

const MAX_SCRIPT_BYTES = 65_536;

/**
 * A headless Chromium that says nothing to anyone but the page's servers; `more` are further arguments. Only a `whole` one
 * refuses a camera and shows notifications.
 */
export async function launch(more = [], { whole = false } = {}) {
  const { chromium } = createRequire(join(process.env.MEDPROOF_TOOLS_NODE, "x.js"))("playwright-core");
  const args = ["--no-sandbox", "--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run", ...more];
  return chromium.launch({ executablePath: findChromium({ whole }), args });
}
