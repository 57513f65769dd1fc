// The day of medical records staff: finding, registering, correcting, merging and erasing patients.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { assertAbsent, expect } from "../expect.js";
import { asked, entered, newLot, newMedicine, newPatient, newWearer, recall } from "../staff.js";
import { checkScreen, click, fill, goTo, loaded, openConsole, openMenu, row, scan, shows } from "./driver.js";
import { chooseFromMenu, confirm, heading, readQrCode } from "./people.js";

let node, browser, gtin;
withDemo(async (here) => {
  ({ node, browser } = here);
  gtin = await newMedicine(node);
});

const read = (path) => asked(node, `/fhir/${path}`, undefined, node.demo.tokens.records);
const find = async (query) => ((await read(`Patient?${query}`)).entry ?? []).map(({ resource }) => resource);
const search = (page, text) => fill(page, { "Find a patient": text });
const openTab = (page, name) => page.getByRole("tab", { name }).click();
const openPatient = (t, role, id) => openConsole(t, browser, node, role, { path: `/patients/${id}` });

async function dispense(patient, lot) {
  const [pack] = await newLot(node, gtin, lot, 1);
  await asked(node, "/v1/dispensings", { patient, code: pack }, node.demo.tokens.nurse);
}

test("a patient is registered once, and leaves no trace in the browser", async (t) => {
  const page = await openConsole(t, browser, node, "records");
  const requests = [];
  page.on("request", (request) => requests.push(decodeURIComponent(request.url())));
  await checkScreen(page, "dashboard-records");
  await openMenu(page, "Patients");
  await heading(page, "Patients");
  await scan(page, "W-1882");
  await shows(page, "Patient not found: wristband W-1882");
  await click(page, "Register a patient with this number");
  await fill(page, {
    "Family name": "Noether",
    "Given name": "Emmy",
    "Date of birth": `${new Date().getFullYear() + 2}0323`,
    Telephone: "0100 200300",
  });
  await page.getByText("Female").click();
  await click(page, "Register patient");
  await shows(page, "This date is in the future");
  await fill(page, { "Date of birth": "1882-02-30" });
  await click(page, "Register patient");
  await shows(page, "Enter a date such as");
  await fill(page, { "Date of birth": "1882/3/23" });
  await page.getByRole("button", { name: "Register patient", exact: true }).dblclick();
  await heading(page, "Emmy Noether");
  const [emmy, ...others] = await find("name=noether");
  assert.deepEqual(
    [emmy.birthDate, emmy.gender, emmy.identifier[0].value, emmy.telecom[0].value, others],
    ["1882-03-23", "female", "W-1882", "0100 200300", []],
  );

  await openMenu(page, "Patients");
  await row(page, "Emmy Noether").waitFor();
  await click(page, "New patient");
  await fill(page, { "Family name": "noether", "Given name": "Emmy", "Date of birth": "18820323" });
  await scan(page, "W-1882");
  await page.waitForFunction(() => [...document.querySelectorAll("input")].some(({ value }) => value === "W-1882"));
  await click(page, "Register patient");
  await shows(page, "Another patient already has this number");
  await page.getByRole("textbox", { name: "Patient number" }).fill("");
  await click(page, "Register patient");
  await shows(page, "may already be registered");
  await checkScreen(page, "patient-new");
  assert.equal((await find("name=noether")).length, 1);
  await page.getByLabel("This is a different person").check();
  await confirm(page, "Register patient");
  assert.equal((await find("name=noether")).length, 2);
  const kept = await page.evaluate(() =>
    JSON.stringify([document.title, location.href, { ...localStorage }, { ...sessionStorage }, history.state]),
  );
  assert.doesNotMatch(`${kept} ${requests.join(" ")}`, /noether|W-1882|1882-03/i);
  assert.deepEqual(
    requests.filter((url) => !url.startsWith(`${node.url}/`)),
    [],
  );
});

test("a typed number is found in any case, but a wristband only in its own", async (t) => {
  await newWearer(node, "Lower", "ab12");
  const page = await openConsole(t, browser, node, "records", { path: "/patients" });
  await search(page, "AB12");
  await row(page, "Lower").waitFor();
  await scan(page, "AB12");
  await shows(page, "Patient not found: wristband AB12");
  await click(page, "Register a patient with this number");
  await fill(page, { "Family name": "Upper" });
  await click(page, "Register patient");
  await page.getByLabel("This is a different person").check();
  await confirm(page, "Register patient");
  await heading(page, "Upper");
  await openMenu(page, "Patients");
  await heading(page, "Patients");
  // With Caps Lock on, a scanner types the wristband AB12 as ab12.
  await page.evaluate(() => {
    for (const key of ["a", "b", "1", "2", "Enter"])
      document.body.dispatchEvent(new KeyboardEvent("keydown", { key, modifierCapsLock: true, bubbles: true }));
  });
  await shows(page, "Caps Lock is on");
  await scan(page, "AB12");
  await heading(page, "Upper");
});

test("search finds by pinyin, number and date of birth, and a failure is not an empty list", async (t) => {
  const identifier = [{ system: "urn:medproof:patient-number", value: "Z-77" }];
  await entered(node, {
    resourceType: "Patient",
    name: [{ family: "欧阳", given: ["小明"] }],
    birthDate: "1901-02-03",
    identifier,
  });
  const page = await openConsole(t, browser, node, "nurse", { path: "/patients" });
  for (const text of ["ouyang", "欧阳小明", "ｚ-77", "1901年2月3日"]) {
    await search(page, "nobody at all");
    await shows(page, "No patient found");
    await search(page, text);
    await row(page, "欧阳小明").waitFor();
  }
  await checkScreen(page, "patients", { widths: [1440, 1024, 390] });
  await page.route(/_search/, (route) => route.abort());
  await search(page, "ouy");
  await shows(page, "The node did not answer");
  await page.unrouteAll();
  // In a FHIR search a comma means "or".
  await scan(page, "X-1,Z-77");
  await shows(page, "Patient not found");
  await scan(page, "]C0Z-77");
  await heading(page, "欧阳小明");
  await page.getByRole("main").getByRole("link", { name: "Dispense", exact: true }).waitFor();
  await page.getByRole("tab", { name: "Vaccinations" }).waitFor();
  await loaded(page);
  await assertAbsent(page.getByRole("tab", { name: "Access log" }));
});

test("search finds a telephone number in any notation", async (t) => {
  await entered(node, {
    resourceType: "Patient",
    name: [{ family: "Bell" }],
    telecom: [{ system: "phone", value: "138 0000 4711" }],
  });
  const page = await openConsole(t, browser, node, "records");
  await search(page, "+86 138-0000-4711");
  await row(page, "Bell").waitFor();
});

test("the patient's page marks recalled medicines, corrects a record, and invites the patient", async (t) => {
  const id = await newWearer(node, "Curie", "20001");
  await dispense(id, "GOOD-1");
  await dispense(id, "BAD-1");
  await recall(node, gtin, "BAD-1");
  const page = await openConsole(t, browser, node, "records");
  await scan(page, "20001");
  await shows(page, "received a medicine that has been recalled");
  await expect(row(page, "BAD-1")).toHaveText(/Recalled/, { useInnerText: true });
  assert.doesNotMatch(await row(page, "GOOD-1").innerText(), /Recalled/);
  await assertAbsent(page.getByRole("link", { name: "Dispense", exact: true }));
  await checkScreen(page, "patient", { widths: [1440, 1024, 390] });

  await row(page, "GOOD-1").getByRole("button", { name: "Mark as error" }).click();
  await fill(page, { Reason: "Wrong patient" });
  await confirm(page, "Mark as error");
  await row(page, "GOOD-1").getByText("Entered in error").waitFor();
  assert.deepEqual(
    (await read(`MedicationDispense?patient=${id}`)).entry.map(({ resource }) => resource.status).toSorted(),
    ["completed", "entered-in-error"],
  );

  await page.clock.install();
  await click(page, "Invite to My medicines");
  const [address, code] = (await readQrCode(page)).split("#code=");
  assert.equal(address, `${node.url}/my/`);
  await asked(node, `/fhir/Patient/${id}`, undefined, (await asked(node, "/v1/my/token", { code })).token);
  await checkScreen(page, "patient-invite");
  await page.clock.fastForward("16:00");
  await shows(page, "The code has expired");
  await click(page, "Close");
  await openTab(page, "Access log");
  await row(page, "Invited to My medicines").waitFor();
  await row(page, "The patient").first().waitFor();
});

test("many records load in parts, the newest first", async (t) => {
  const id = await newPatient(node, "Franklin");
  for (let count = 1; count <= 51; count += 1) {
    const status = count === 1 ? "entered-in-error" : "completed";
    await entered(node, {
      resourceType: "Immunization",
      status,
      vaccineCode: { text: `Vaccine ${count}.` },
      occurrenceDateTime: "2026-12-01",
      patient: { reference: `Patient/${id}` },
    });
  }
  const page = await openPatient(t, "records", `${id}?tab=vaccinations`);
  await expect(row(page, "Vaccine").first()).toHaveText(/Vaccine 51\./, { useInnerText: true });
  await click(page, "Load older entries");
  await shows(page, "51 rows");
  await fill(page, { "Filter the list": "error" });
  await row(page, "Vaccine 1.").waitFor();
});

test("a correction keeps other details, and never overwrites a colleague's", async (t) => {
  const details = {
    name: [{ text: "Sofia Kovalevska" }],
    address: [{ city: "Stockholm" }],
    identifier: [
      { system: "urn:his", value: "K-1" },
      { system: "urn:card", value: "K-2" },
    ],
  };
  const id = await entered(node, { resourceType: "Patient", ...details });
  const [page, colleague] = await Promise.all([openPatient(t, "records", id), openPatient(t, "nurse", id)]);
  for (const each of [page, colleague]) await click(each, "Correct details");
  await fill(page, { "Family name": "Kovalevskaya", "Given name": "Sofia", "Date of birth": "1850-01-15" });
  await checkScreen(page, "patient-edit");
  await confirm(page, "Save");
  await heading(page, "Sofia Kovalevskaya");
  await fill(colleague, { Telephone: "12345" });
  for (let attempt = 0; attempt < 2; attempt += 1) {
    const [response] = await Promise.all([
      colleague.waitForResponse((each) => each.request().method() === "PUT"),
      click(colleague, "Save"),
    ]);
    assert.equal(response.status(), 412);
    await heading(colleague, "Sofia Kovalevskaya");
  }
  const { name, address, identifier, birthDate, telecom } = await read(`Patient/${id}`);
  assert.deepEqual(
    [name, address, identifier, birthDate, telecom],
    [[{ family: "Kovalevskaya", given: ["Sofia"] }], details.address, details.identifier, "1850-01-15", undefined],
  );
});

test("a duplicate is merged, and the merge is logged and undone", async (t) => {
  const [kept, duplicate] = [await newWearer(node, "Meitner", "M-1"), await newWearer(node, "Meitnerr", "M-2")];
  await dispense(duplicate, "MERGED-1");
  const page = await openPatient(t, "records", kept);
  await chooseFromMenu(page, "More", "Merge a duplicate");
  await scan(page, "M-1");
  await shows(page, "That is the record that you have open");
  await search(page, "meitner");
  await click(page, "Meitnerr");
  await click(page, "Merge");
  await shows(page, "Tick the box to confirm");
  await page.getByLabel("both records are the same person").check();
  await checkScreen(page, "patient-merge");
  await confirm(page, "Merge");
  await row(page, "MERGED-1").waitFor();
  assert.deepEqual(
    (await find("identifier=M-2")).map(({ id }) => id),
    [kept],
  );
  await openTab(page, "Access log");
  await row(page, /demo-records\s*Merged/)
    .first()
    .waitFor();
  await expect(row(page, "Created").first()).toHaveText(/demo-nurse[^]+Treatment/, { useInnerText: true });
  await checkScreen(page, "patient-access-log");
  await openTab(page, "Merged duplicates");
  await click(page, "Meitnerr");
  await shows(page, "This record was merged into another one");
  await click(page, "Undo merge");
  await confirm(page, "Undo merge");
  await row(page, "MERGED-1").waitFor();
  assert.deepEqual(
    (await find("identifier=M-2")).map(({ id }) => id),
    [duplicate],
  );

  const auditor = await openPatient(t, "auditor", kept);
  await row(auditor, "Undid a merge").waitFor();
  await loaded(auditor);
  assert.doesNotMatch(await auditor.locator("body").innerText(), /Meitner/);
});

test("an erasure that the backup lacks is not reported as complete", async (t) => {
  const page = await openPatient(t, "records", await newPatient(node, "Somerville"));
  await page.route(/erase$/, (route) =>
    route.fulfill({ status: 202, headers: { "medproof-warning": "not-backed-up" } }),
  );
  await chooseFromMenu(page, "More", "Erase patient");
  await page.getByLabel("To confirm").fill("Somerville");
  await click(page, "Erase patient");
  await heading(page, "Patients");
  await shows(page, "not in the backup yet");
  await assertAbsent(page.getByText("Patient erased"));
});

test("erasing needs the name, and is refused during the retention period", async (t) => {
  const [id, treated] = [await newPatient(node, "Germain"), await newPatient(node, "Hopper")];
  await dispense(treated, "KEPT-1");
  const page = await openPatient(t, "records", treated);
  await chooseFromMenu(page, "More", "Erase patient");
  await page.getByLabel("To confirm").fill("Hopper");
  await click(page, "Erase patient");
  await page.getByRole("dialog").locator(".error-alert").waitFor();
  await checkScreen(page, "patient-erase");
  await click(page, "Cancel");
  await goTo(page, `/patients/${id}`);
  await chooseFromMenu(page, "More", "Erase patient");
  await click(page, "Erase patient");
  await shows(page, "The text does not match");
  await page.getByLabel("To confirm").fill("Germain");
  await click(page, "Erase patient");
  await heading(page, "Patients");
  assert.doesNotMatch(await page.locator("main").innerText(), /Germain/);
  assert.deepEqual([(await find("name=Germain")).length, (await find("name=Hopper")).length], [0, 1]);
  await goTo(page, `/patients/${id}`);
  await shows(page, "has been erased");
  assert.doesNotMatch(await page.locator("main").innerText(), /Germain/);
});
