// A pharmacy's data from commit 6fa3dd4, with a batch under two codes and a medicine that an import made its own.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { launch } from "../../packaging/npm/browser.js";
import { start } from "../demo.js";
import { asked, invited } from "../staff.js";
import { checkScreen, click, goTo, openConsole, row, shows, staffToken } from "./driver.js";
import { confirm } from "./people.js";

const SUITES = process.env.MEDPROOF_SUITES ?? join(import.meta.dirname, "../../../../shared/suites");
const ARCHIVE = join(SUITES, "../released-pharmacy/6fa3dd4/node.tar.xz");
const skip = !existsSync(ARCHIVE) && "no outside data: released-pharmacy";

// The recorded batch expires on 30 June 2031. An expired batch needs no public warning, so none is pending after that.
const RECALL_TEXT =
  Date.now() < Date.parse("2031-07-01")
    ? /reports that this medicine is recalled.*not yet published/
    : /reports that this medicine is recalled.*has expired/;

const command = (data, ...words) =>
  execFileSync(process.env.MEDPROOF_NODE, ["--data", data, ...words], { stdio: "pipe" });

function startReleased() {
  const place = mkdtempSync(join(tmpdir(), "medproof-released-"));
  const data = join(place, "data");
  mkdirSync(data, { mode: 0o700 });
  execFileSync("tar", ["-xf", ARCHIVE, "--strip-components=1", "-C", data]);
  rmSync(join(data, "run.json"));
  const config = readFileSync(join(data, "config.toml"), "utf8")
    .replaceAll(/:792[01]/g, ":0")
    .replace(/^\[api]$/m, `[api]\nweb_dir = ${JSON.stringify(process.env.MEDPROOF_SITE)}`);
  writeFileSync(join(data, "config.toml"), config);
  return start(place, ["run"]);
}

function approveRules({ place, data }) {
  const request = join(place, "rules.json");
  command(data, "parameters", "change", "--rules-version", "4", "--for-approval", request);
  command(data, "approval", "sign", request, "--yes");
  command(data, "approval", "send", request);
}

test(
  "after the upgrade a pharmacist repairs both mistakes, and the earlier notice reaches the patient",
  { skip },
  async (t) => {
    const node = await startReleased();
    t.after(node.stop);
    const browser = await launch();
    t.after(() => browser.close());
    const token = staffToken(node, { member: 13, roles: ["pharmacist"] });
    const page = await openConsole(t, browser, node, token, { path: "/stock?tab=tasks" });
    await row(page, "Two codes").waitFor({ timeout: 120_000 });
    await checkScreen(page, "upgrade-tasks");
    await click(page, "Same medicine");
    await confirm(page, "Confirm");

    const { entry } = await asked(node, "/fhir/Patient?identifier=W-90017", undefined, token);
    const code = await invited({ ...node, demo: { tokens: { nurse: token } } }, entry[0].resource.id);
    const patient = await browser.newPage({ locale: "en-GB", serviceWorkers: "block" });
    await patient.goto(`${node.url}/my/#code=${code}`);
    await patient.locator(".packs > li.bad", { hasText: RECALL_TEXT }).nth(1).waitFor();

    approveRules(node);
    const regulator = await openConsole(t, browser, node, staffToken(node, { member: 1, roles: ["regulator"] }), {
      path: "/medicines/09504000059101?action=consent",
    });
    await shows(regulator, "may then give up");
    await confirm(regulator, "Approve");
    await click(page, "Give it up");
    await page.getByRole("dialog").waitFor();
    await confirm(page, "Give up the registration");
    await shows(page, "Recorded on arrival; the manufacturer is not a member");
    const { tasks } = await asked(node, "/v1/stock/tasks", undefined, token);
    assert.deepEqual(
      tasks.filter(({ kind }) => ["duplicate", "owned-by-mistake"].includes(kind)),
      [],
    );
    const { notices } = await asked(node, "/v1/recalls/notices", undefined, token);
    await goTo(page, `/recalls/${notices.find(({ lot }) => lot === "B2501").product}/B2501`);
    await shows(page, "Public scans of these goods show a warning.");
  },
);
