// A regulator admits, suspends and excludes members. Only the applicant and the validator use the command line.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent } from "../expect.js";
import { asked } from "../staff.js";
import { checkScreen, choose, click, fill, loaded, openConsole, openMenu, row, shows } from "./driver.js";

let node, browser;
withDemo((here) => ({ node, browser } = here));

const medproof = (data, ...words) =>
  execFileSync(process.env.MEDPROOF_NODE, ["--data", data, ...words], { encoding: "utf8", stdio: "pipe" });
const stateOf = async (number) =>
  (await asked(node, "/v1/members")).members.find(({ member }) => member === number).state;

test("a regulator admits a member, suspends it, and excludes it with the validators' approval", async (t) => {
  const applicant = join(node.place, "applicant");
  medproof(applicant, "init", "--genesis", join(node.data, "genesis.toml"));
  const page = await openConsole(t, browser, node, "regulator");
  await openMenu(page, "Members");
  await click(page, "Admit a member");
  await fill(page, {
    "Member number": 31,
    "Chinese name": "枫桥医院",
    "English name": "Maple Bridge Hospital",
    "Key and signature": medproof(applicant, "keys", "new", "--member", "31"),
  });
  await page.getByRole("checkbox", { name: "Hospital" }).check();
  await click(page, "Admit a member");
  await shows(page, "Recorded on the ledger");
  await checkScreen(page, "members");
  await fill(page, { "Filter the list": "枫桥" });
  await row(page, "Maple Bridge Hospital").getByRole("link").click();

  await click(page, "Suspend");
  await choose(page, "Reason", "Licence ended");
  await click(page, "Suspend");
  await page.getByRole("button", { name: "Reinstate" }).waitFor();
  await click(page, "Exclude");
  await choose(page, "Reason", "Licence ended");
  await click(page, "Exclude");
  await shows(page, "Nothing has changed yet");
  assert.equal(await stateOf(31), "suspended");
  await checkScreen(page, "member");
  const [request, other] = [join(node.place, "request.json"), join(node.place, "other.json")];
  const [download] = await Promise.all([page.waitForEvent("download"), click(page, "Download the request")]);
  await download.saveAs(request);

  await openMenu(page, "Members");
  await click(page, "Approvals");
  await click(page, "Submit signed requests");
  writeFileSync(other, "[]");
  await page.getByLabel("Signed request files").setInputFiles([request, other]);
  await click(page, "Submit");
  await shows(page, "other.json is not an approval request");
  medproof(node.data, "approval", "sign", request);
  await page.getByLabel("Signed request files").setInputFiles(request);
  await click(page, "Submit");
  await shows(page, "Recorded on the ledger");
  assert.equal(await stateOf(31), "excluded");
  await checkScreen(page, "approvals");
});

test("other staff see a member, but no way to change it", async (t) => {
  const page = await openConsole(t, browser, node, "pharmacist", { path: "/members/2" });
  await shows(page, "Public key");
  await loaded(page);
  await assertAbsent(page.locator("main").getByRole("button"));
});
