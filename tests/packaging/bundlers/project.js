// A new project with the packed package, from a folder of `examples`.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { stripVTControlCharacters } from "node:util";

export const installed = join(import.meta.dirname, "node_modules");

/** Copies an example. It finds its other dependencies beside this file. */
export function project(name) {
  const root = mkdtempSync(join(import.meta.dirname, "scratch-"));
  process.on("exit", () => rmSync(root, { recursive: true, force: true }));
  cpSync(join(import.meta.dirname, "../../../examples", name), root, {
    recursive: true,
    filter: (path) => !path.endsWith("node_modules"),
  });
  mkdirSync(join(root, "node_modules"));
  cpSync(join(installed, "@medproof"), join(root, "node_modules/@medproof"), { recursive: true });
  return root;
}

/** Starts a server for one test, and returns its address once it has printed its port. */
export async function startServer(context, cwd, script, env) {
  const child = spawn(process.execPath, script, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  context.after(() => child.kill() && exited);
  for await (const line of createInterface(child.stdout)) {
    const [, port] = /(?:"port"|127\.0\.0\.1):(\d+)/.exec(stripVTControlCharacters(line)) ?? [];
    if (port) return `http://127.0.0.1:${port}`;
  }
  throw new Error(`${script} did not start`);
}
