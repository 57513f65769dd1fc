// Another node of the hospital, which makes blocks by itself, and a line between the two that can be cut.

import { execFileSync, spawn } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { HOSPITAL } from "./supplier.js";

const medproof = (data, ...args) => execFileSync(process.env.MEDPROOF_NODE, ["--data", data, ...args], { encoding: "utf8", stdio: "pipe" });

/**
 * Opens another node for the hospital of a demonstration. It has three quarters of the power: while the line between the two
 * is cut, the first one gets nothing onto the ledger, and the other one goes on.
 */
export async function openBranch(node) {
  const data = mkdtempSync(join(tmpdir(), "medproof-branch-"));
  medproof(data, "init", "--genesis", join(node.data, "genesis.toml"));
  handOver(node.data, data);
  const [api, port, ownPort] = await Promise.all([freePort(), freePort(), freePort()]);
  const branch = { data, demo: node.demo, url: `http://127.0.0.1:${api}` };
  const peers = [`${nameOf(node.data)}@127.0.0.1:${ownPort}`];
  const { pid } = JSON.parse(readFileSync(join(node.data, "run.json"), "utf8"));
  await ended(pid);
  const running = [await run(node, 0, ownPort, [`${nameOf(data)}@127.0.0.1:${port}`]), await run(branch, 1, port, peers)];
  await until(async () => (await height(branch)) >= (await height(node)));
  const meet = async (peers) => {
    await ended(running.pop());
    running.push(await run(branch, 1, port, peers));
  };
  const stop = async () => {
    await Promise.all(running.map(ended));
    await rm(data, { recursive: true, force: true });
  };
  return { ...branch, cut: () => meet([]), mend: () => meet(peers), stop };
}

/** Lets another folder's node act for the hospital, know its staff, and sign blocks. */
function handOver(from, to) {
  const member = `member-${HOSPITAL}-1.key`;
  cpSync(join(from, "demo-keys", member), join(to, "keys", member));
  cpSync(join(from, "keys", "token.key"), join(to, "keys", "token.key"));
  const request = join(to, "request.json");
  medproof(from, "validator", "change", "--add", `${keyOf(to)}=3`, "--for-approval", request);
  // The old one approves, and the new one says that it takes part. Whoever signs first hears that the other is missing.
  for (const data of [to, from]) {
    try {
      medproof(data, "approval", "sign", request);
    } catch (cause) {
      if (data === from) throw cause;
    }
  }
  medproof(from, "approval", "send", request);
}

const keyOf = (data) => medproof(data, "validator", "own").split("\n")[0];
const nameOf = (data) => medproof(data, "validator", "own").trim().split("\n").at(-1).split("@")[0];

/** Runs the node of a folder at its address, with these others; the number of its process. */
async function run({ data, url }, lane, port, peers) {
  const path = join(data, "config.toml");
  const settings = readFileSync(path, "utf8")
    .replace(/number = .*\nlane = .*/, `number = ${HOSPITAL}\nlane = ${lane}`)
    .replace(/(\[api\]\nlisten = ).*(\nweb_dir = .*)?/, `$1"${new URL(url).host}"\nweb_dir = ${JSON.stringify(process.env.MEDPROOF_SITE)}`)
    .replace(/(\[consensus\]\nlisten = ).*\npeers = .*/, `$1"127.0.0.1:${port}"\npeers = ${JSON.stringify(peers)}`);
  writeFileSync(path, settings);
  const { pid } = spawn(process.env.MEDPROOF_NODE, ["--data", data, "run"], { stdio: "ignore" });
  await until(() => fetch(`${url}/health/live`).then(({ ok }) => ok, () => false));
  return pid;
}

/** Ends a process, and waits until it is gone. */
async function ended(pid) {
  process.kill(pid, "SIGTERM");
  await until(() => {
    try {
      return !process.kill(pid, 0);
    } catch {
      return true;
    }
  });
}

const height = async ({ url }) => (await (await fetch(`${url}/health/ready`)).json()).height ?? 0;

/** Waits for something for a minute at most. */
export async function until(isSo) {
  for (let waited = 0; waited < 240; waited += 1) {
    if (await isSo()) return;
    await pause(250);
  }
  throw new Error(`in vain: ${isSo}`);
}

const freePort = () => new Promise((resolve) => {
  const server = createServer().listen(0, "127.0.0.1", () => {
    const { port } = server.address();
    server.close(() => resolve(port));
  });
});
