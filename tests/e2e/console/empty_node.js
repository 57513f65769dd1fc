import { execFileSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { start } from "../demo.js";

/** Starts a node fresh from `medproof init`. Its only member has the number 1. */
export function startEmpty() {
  const place = mkdtempSync(join(tmpdir(), "medproof-empty-"));
  execFileSync(process.env.MEDPROOF_NODE, ["--data", join(place, "data"), "init", "--name", "Example Hospital"]);
  const listen = 'listen = "127.0.0.1:0"';
  writeFileSync(
    join(place, "data/config.toml"),
    `[api]\n${listen}\nweb_dir = ${JSON.stringify(process.env.MEDPROOF_SITE)}\n[consensus]\n${listen}\n`,
  );
  return start(place, ["run"]);
}
