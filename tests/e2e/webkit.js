// Drives WebKitGTK's MiniBrowser over WebDriver (https://www.w3.org/TR/webdriver2/), on a virtual display of its own.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";

const isInstalled = (program) => process.env.PATH.split(delimiter).some((folder) => existsSync(join(folder, program)));

/** The reason why WebKit cannot run here, or false. */
export const WEBKIT_MISSING =
  !["WebKitWebDriver", "Xvfb"].every(isInstalled) && "WebKit's driver is missing: install webkit2gtk-driver and xvfb";

/** Starts WebKit, and returns the browser that `patient_suite.js` describes. */
export async function launchWebKit() {
  const driver = await startDriver();
  try {
    const { sessionId } = await driver.send("POST", "/session", { capabilities: {} });
    return browserOf((method, path, body) => driver.send(method, `/session/${sessionId}${path}`, body), driver.stop);
  } catch (cause) {
    await driver.stop();
    throw cause;
  }
}

function browserOf(send, stopDriver) {
  const evaluate = (script, ...args) =>
    send("POST", "/execute/sync", { script: `return (${script})(...arguments);`, args });
  return {
    evaluate,
    async goto(url) {
      await send("POST", "/url", { url });
      // WebDriver has no access to the console.
      await evaluate(() => {
        window.pageErrors = [];
        for (const type of ["error", "unhandledrejection", "securitypolicyviolation"]) {
          addEventListener(type, (event) =>
            window.pageErrors.push(`${type}: ${event.message ?? event.reason ?? event.violatedDirective}`),
          );
        }
      });
    },
    errors: () => evaluate(() => window.pageErrors),
    resize: ({ width, height }) => send("POST", "/window/rect", { width, height }),
    async upload(selector, path) {
      const [id] = Object.values(await send("POST", "/element", { using: "css selector", value: selector }));
      await send("POST", `/element/${id}/value`, { text: path });
    },
    async pressKeys(keys) {
      const actions = keys.flatMap((key) =>
        ["keyDown", "keyUp"].map((type) => ({ type, value: NAMED_KEYS[key] ?? key })),
      );
      await send("POST", "/actions", { actions: [{ type: "key", id: "keyboard", actions }] });
    },
    screenshot: async ({ path }) => writeFileSync(path, await send("GET", "/screenshot"), "base64"),
    close: () => send("DELETE", "").finally(stopDriver),
  };
}

async function startDriver() {
  const home = mkdtempSync(join(tmpdir(), "medproof-webkit-"));
  mkdirSync(join(home, "gtk-3.0"));
  writeFileSync(join(home, "gtk-3.0/gtk.css"), NARROW_TOOLBAR);
  const display = spawn("Xvfb", ["-displayfd", "1", "-screen", "0", "1400x1200x24", "-nolisten", "tcp"], {
    stdio: ["ignore", "pipe", "ignore"],
  });
  const [number] = await once(display.stdout, "data");
  const port = await freePort();
  const env = {
    ...process.env,
    DISPLAY: `:${String(number).trim()}`,
    GDK_BACKEND: "x11",
    XDG_CONFIG_HOME: home,
    XDG_CACHE_HOME: home,
    XDG_DATA_HOME: home,
    WEBKIT_DISABLE_COMPOSITING_MODE: "1",
  };
  const driver = spawn("WebKitWebDriver", ["--host=127.0.0.1", `--port=${port}`], { env, stdio: "ignore" });
  const exits = [driver, display].map((child) => once(child, "exit"));
  const stop = async () => {
    driver.kill();
    display.kill();
    await Promise.all(exits);
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  };
  const send = async (method, path, body) => {
    const request = { method, body: JSON.stringify(body), signal: AbortSignal.timeout(COMMAND_TIMEOUT_MS) };
    const response = await fetch(`http://127.0.0.1:${port}${path}`, request).catch((cause) => {
      throw new Error(`WebDriver ${method} ${path}: ${cause.message}`, { cause });
    });
    const { value } = await response.json();
    if (!response.ok) throw new Error(`WebDriver ${method} ${path}: ${value.error}: ${value.message}`);
    return value;
  };
  const isListening = () =>
    send("GET", "/status").then(
      () => true,
      () => false,
    );
  for (let tries = 0; tries < 300 && !(await isListening()); tries += 1) await pause(100);
  return { send, stop };
}

/** The driver cannot report a port that the system chose. */
async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}

/** With its usual toolbar the window is at least 447 px wide. */
const NARROW_TOOLBAR = "* { min-width: 0; padding: 0; margin: 0; border-width: 0; font-size: 1px; }";
const NAMED_KEYS = { Tab: "\ue004", Enter: "\ue007" };
const COMMAND_TIMEOUT_MS = 60_000;
