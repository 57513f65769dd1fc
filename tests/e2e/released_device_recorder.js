// Records what the npm package and the patient page store on a device, as described in `tests/released/README.md`.

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { start, startDemo } from "./demo.js";
import { publish, textSource } from "./leaflets.js";
import { cardAction, check, home, visit } from "./person.js";
import { exportDatabases, rowsOf } from "./released_device.js";
import { asked, invited, newLot, newMedicine, newPatient, press, recall } from "./staff.js";

const PACKAGE = "../../demo-web/node_modules/@medproof/verify/dist";

const base64 = (bytes) => Buffer.from(bytes).toString("base64");

/** Writes `device.json` and `patient-page.json` into `folder`. */
export async function recordDevices(browser, folder) {
  // Only an ordinary node takes a paper key, so run the demonstration's data as one.
  const demonstration = await startDemo();
  await demonstration.halt();
  const config = `[api]\nlisten = "127.0.0.1:0"\nweb_dir = ${JSON.stringify(process.env.MEDPROOF_SITE)}
[consensus]\nlisten = "127.0.0.1:0"\n[member]\nnumber = 13`;
  writeFileSync(join(demonstration.data, "config.toml"), config);
  const node = { ...demonstration, ...(await start(demonstration.place, ["run"])) };
  await record(node, browser, folder).finally(node.stop);
}

async function record(node, browser, folder) {
  // With a paper key, a device's memory also holds the pinned recovery key.
  execFileSync(process.env.MEDPROOF_NODE, ["--data", node.data, "--json", "paper-key", "new"]);
  const anchor = base64(await (await fetch(`${node.url}/anchor.mpanchor`)).arrayBuffer());
  const write = (name, stored) =>
    writeFileSync(join(folder, name), `${JSON.stringify({ anchor, nowMs: Date.now(), ...stored }, null, 2)}\n`);
  write("device.json", await useLibrary(node, anchor));
  write("patient-page.json", await usePage(node, browser));
}

/** Dispenses one pack of a new lot to a new patient. */
async function dispense(node, gtin, lot) {
  const [code] = await newLot(node, gtin, lot, 1);
  const patient = await newPatient(node, "Example");
  await asked(node, "/v1/dispensings", { code, patient }, node.demo.tokens.nurse);
  return { code, patient };
}

/** Saves three medicines as an app does, and learns of a recall of one. */
async function useLibrary(node, anchor) {
  const { MedProof, load } = await import(`${PACKAGE}/node.js`);
  const { VolatileStorage } = await import(`${PACKAGE}/flow/index.js`);
  const storage = new VolatileStorage();
  const medproof = await MedProof.connect({ anchor, nodes: [node.url], storage, timeoutMs: 60_000 });
  const gtin = await newMedicine(node, { digits: "0950400005001" });
  const saved = [];
  for (const lot of ["GOOD", "DENIED", "RECALLED"]) {
    const answer = await medproof.check((await dispense(node, gtin, lot)).code, { purpose: "holder" });
    saved.push(await medproof.reply(answer, lot === "DENIED" ? "no" : "yes"));
  }
  const proofOf = (answer) => base64(medproof.evidence(answer).proof);
  const proofBeforeRecall = proofOf(saved[2]);
  await recall(node, gtin, "RECALLED");
  const { answers } = await medproof.recheck(saved);
  const memory = await storage.load();
  const client = (await load()).client(anchor, memory);
  const trusted = { height: Number(client.height()), historySize: Number(client.historySize()) };
  return { memory: base64(memory), trusted, answers, proofs: answers.map(proofOf), proofBeforeRecall };
}

/** Saves four labelled medicines with their leaflet as a patient does, and learns of a recall of one. */
async function usePage(node, browser) {
  const gtin = await newMedicine(node);
  await publish(node, gtin, textSource("One a day."));
  const page = await visit(browser, node.url);
  for (const lot of ["HOSPITAL", "GOOD", "DENIED", "RECALLED"]) {
    const { code, patient } = await dispense(node, gtin, lot);
    if (lot === "HOSPITAL") await addFromHospital(page, node, patient);
    else await scanAndSave(page, code, lot === "DENIED");
    await openList(page);
    await cardAction(page.locator(`.packs > li[data-id*="${code.slice(21, 41)}"]`), "label");
    await page.locator("#label").fill(lot);
    await page.keyboard.press("Enter");
    await page.locator(".packs h2", { hasText: lot }).waitFor();
  }
  await recall(node, gtin, "RECALLED");
  await openList(page);
  await page.locator(".packs > li.bad .status", { hasText: "Recalled" }).waitFor();
  while (rowsOf(await exportDatabases(page), "medproof-leaflets").length === 0) await pause(50);
  const databases = await exportDatabases(page);
  await page.context().close();
  return { databases };
}

async function addFromHospital(page, node, patient) {
  await page.goto(`${node.url}/my/#code=${await invited(node, patient)}`);
  await press(page, "#way-add", "add");
  await page.locator('button[type="submit"]').click();
  await page.locator("#open-list").waitFor();
  await page.goto(node.url);
}

async function scanAndSave(page, code, isDenied) {
  await check(page, code, "holder");
  if (isDenied) {
    await page.locator("#got-it-no").click();
    await page.locator(".verdict.bad").waitFor();
  }
  await page.locator("#keep").click();
  await page.locator("#keep").waitFor({ state: "detached" });
}

async function openList(page) {
  await home(page);
  await press(page, "#way-cabinet", "cabinet");
}
