// A real node whose chain began some time ago.

import { execFileSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { start } from "./demo.js";

export const DAY_MS = 86_400_000;

/** The node of a chain that began so many days ago, with its command line. */
export async function aged(days) {
  const place = mkdtempSync(join(tmpdir(), "medproof-old-"));
  const typed = (...words) =>
    execFileSync(process.env.MEDPROOF_NODE, ["--data", "data", ...words], { cwd: place, encoding: "utf8" });
  const json = (...words) => JSON.parse(typed("--json", ...words));
  const entry = typed(
    "entry",
    "1",
    ...["regulator", "manufacturer", "hospital"].flatMap((role) => ["--role", role]),
    "--name-zh",
    "医院",
    "--name-en",
    "Hospital",
  );
  writeFileSync(
    join(place, "genesis.toml"),
    `name = "Old"\ntime = "${new Date(Date.now() - days * DAY_MS).toISOString()}"\n${entry}`,
  );
  const first = json("init", "--genesis", "genesis.toml").fingerprint;
  const listen = 'listen = "127.0.0.1:0"';
  writeFileSync(
    join(place, "data/config.toml"),
    `[api]\n${listen}\nweb_dir = ${JSON.stringify(process.env.MEDPROOF_SITE)}\n[consensus]\n${listen}\n`,
  );
  const token = (staff) => json("token", "--subject", staff, "--staff", staff, "--purpose", "TREAT").token;
  const tokens = Object.fromEntries(["qa", "nurse", "pharmacist"].map((staff) => [staff, token(staff)]));
  return { ...(await start(place, ["run"])), demo: { tokens }, place, first, json };
}
