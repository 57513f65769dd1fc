// A real node with a small region's year, on ports that the system gives.

import { spawn } from "node:child_process";
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { launch } from "../packaging/npm/browser.js";

/** Gives the tests of a file the node that `begin` starts and a browser, which end after them. What else they need, `prepare` makes with the two. */
export function withDemo(prepare, { begin = startDemo, timeout = 180_000 } = {}) {
  const here = {};
  before(async () => {
    [here.node, here.browser] = await Promise.all([begin(), launch()]);
    await prepare(here);
  }, { timeout });
  after(async () => {
    await here.browser?.close();
    await here.node?.stop();
  });
}

/** Starts `medproof demo`, with `more` arguments, over a copy of the year that was made for all tests; the answer has the node's address and data folder, what `demo.json` says, and `stop`. */
export const startDemo = (...more) => startDemoWith("", ...more);

/** The same with more settings in its `config.toml`. */
export const startDemoWith = (settings, ...more) => run(copyYear(settings), ["--lots", "8", "--products", "20", "--plain", ...more]);

/** Starts `medproof demo` with its own start page. The other functions serve the page of an ordinary node. */
export const startWithSamples = (place = copyYear()) => run(place, []);

/** Copies the year into the folder `data` of a new temporary folder, and returns the latter. */
export function copyYear(settings = "") {
  const place = mkdtempSync(join(tmpdir(), "medproof-demo-"));
  const data = join(place, "data");
  cpSync(process.env.MEDPROOF_DEMO, data, { recursive: true });
  // Left behind, it would be taken for the new node's.
  rmSync(join(data, "run.json"), { force: true });
  // A validator does not sign from a copy of its folder, unless it is told that the other one is gone.
  rmSync(join(data, "signing/place"));
  appendFileSync(join(data, "config.toml"), settings);
  return place;
}

/** Starts `medproof demo` on new data with at least this many thousand packs. The pharmacy's year replaces 90 lots. */
export const startLarge = (thousands) => run(mkdtempSync(join(tmpdir(), "medproof-demo-")), ["--lots", `${thousands + 90}`, "--plain"]);

/** Starts the demonstration on new data, with the arguments of `cargo xtask demo`. */
export const startAsTask = () => run(mkdtempSync(join(tmpdir(), "medproof-demo-")), [], process.env.MEDPROOF_DEMO_ARGUMENTS.split("\n"));

async function run(place, more, command = ["demo", "--web-dir", process.env.MEDPROOF_SITE]) {
  const node = await start(place, [...command, "--listen", "127.0.0.1:0", "--consensus", "127.0.0.1:0", ...more]);
  return { ...node, demo: JSON.parse(readFileSync(join(node.data, "demo.json"), "utf8")) };
}

/** Runs a command that serves the folder `data` in `place`; `stop` removes the place, and `halt` keeps it for another start. */
export async function start(place, command) {
  const data = join(place, "data");
  const child = spawn(process.env.MEDPROOF_NODE, ["--data", data, ...command], { stdio: "ignore" });
  const ended = new Promise((resolve) => child.once("exit", resolve));
  const halt = async () => {
    child.kill("SIGTERM");
    await ended;
    rmSync(join(data, "run.json"), { force: true });
  };
  const stop = async () => {
    await halt();
    await rm(place, { recursive: true, force: true });
  };
  try {
    return { ...(await ready(data, child)), data, place, halt, stop };
  } catch (cause) {
    await stop();
    throw cause;
  }
}

/** Waits for `run.json`, which the node writes when it serves. */
async function ready(data, child) {
  for (const deadline = Date.now() + 300_000; Date.now() < deadline; ) {
    if (child.exitCode !== null) throw new Error(`the demonstration ended with ${child.exitCode}`);
    try {
      const { api } = JSON.parse(readFileSync(join(data, "run.json"), "utf8"));
      if (api && (await fetch(`${api}/health/ready`)).ok) return { url: api };
    } catch {
      // Not there yet.
    }
    await pause(50);
  }
  throw new Error("the demonstration was not ready within five minutes");
}
