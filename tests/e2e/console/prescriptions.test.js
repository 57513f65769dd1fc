// The prescription check at the dispensing desk, and the second person for controlled medicines.

import assert from "node:assert/strict";
import { test } from "node:test";
import { daysAgo } from "../calendar.js";
import { asked, checked, entered } from "../staff.js";
import { answers, scanFor, wristband } from "./bedside.js";
import { checkScreen, choose, click, fill, goTo, row, scan, shows, staffToken } from "./driver.js";
import { gs1, withHospital } from "./hospital_setup.js";
import { checkPaper } from "./printing.js";

const hospital = withHospital();
const { call, open, stock } = hospital;

/** Receives four boxes of ten tablets. Returns the product and the boxes' codes. */
async function boxes(digits, name, strength) {
  const gtin = checked(digits);
  const codes = ["A", "B", "C", "D"].map((serial) => gs1(gtin, "P1", serial));
  const medicine = { name_en: name, strength, pack_size: "10 tablets" };
  await hospital.receive(...codes.map((code) => ({ code, medicine })));
  return { gtin, codes };
}

const prescribe = (patient, product, more) =>
  call("/v1/prescriptions", { patient, ...more, lines: [{ product, quantity: { value: 1, unit: "pack" } }] });

test("by scanner alone, only the prescribed box is green", async (t) => {
  const weak = await boxes("0690123400020", "Amlodipine", "5 mg");
  const strong = await boxes("0690123400021", "Amlodipine", "10 mg");
  const other = await boxes("0690123400022", "Warfarin", "3 mg");
  const patient = await hospital.patient("Curie");
  await prescribe(await hospital.patient("Hopper"), other.gtin);
  const page = await open(t, "/settings?tab=pharmacy");
  await page.getByLabel("Compare each dispensing").check();
  await checkScreen(page, "settings-validity");
  await click(page, "3 days");
  await click(page, "Save");
  await shows(page, "The settings are saved");
  await checkScreen(page, "settings-pharmacy");

  await goTo(page, `/patients/${patient}?tab=prescriptions`);
  await click(page, "Enter a prescription");
  await choose(page, "Medicine", "Amlodipine 5 mg", "Amlo");
  await fill(page, { Quantity: "２", Directions: "One in the morning <b>with water</b>", Prescriber: "Dr Example" });
  await page.getByRole("dialog").getByText("packs (10 tablets)").click();
  await checkScreen(page, "prescription-entry");
  await click(page, "Save");
  await row(page, /Amlodipine 5 mg.*2 packs.*2 packs.*Open/).waitFor();
  await click(page, "Correct details");
  await click(page, "Add another identifier");
  await fill(page, { Ward: "Cardiology", Bed: "12", "Other identifier 1": "CARD-77" });
  await checkScreen(page, "patient-ward");
  await click(page, "Save");
  await shows(page, "Cardiology · Bed 12");
  await checkScreen(page, "patient-prescriptions");

  await goTo(page, "/dispense");
  await wristband(page, "CARD-77", "Curie");
  await row(page, /Amlodipine 5 mg.*2 packs.*2 packs/).waitFor();
  await scanFor(page, strong.codes[0], "error", /Not prescribed.*Amlodipine 10 mg/);
  await checkScreen(page, "prescription-refused", { widths: [1440, 390] });
  await scanFor(page, other.codes[0], "error", /Not prescribed.*Warfarin/);
  await scanFor(page, weak.codes[0], "success", "It matches the prescription");
  await row(page, /Amlodipine 5 mg \(pack: 10 tablets\).*2 packs.*1 pack/).waitFor();
  await checkScreen(page, "prescription-matches");
  await scan(page, weak.codes[1]);
  await shows(page, "This patient has no open prescription");
  await scanFor(page, weak.codes[2], "error", "More than prescribed");
  const stocks = await Promise.all([weak, strong, other].map(({ gtin }) => stock(gtin)));
  assert.deepEqual(stocks.flat(), ["P1: 20 / 20", "P1: 40 / 40", "P1: 40 / 40"]);

  await click(page, "Dispense with a reason");
  await click(page, "Dispense anyway");
  await page.locator(".ant-form-item-explain-error").waitFor();
  await fill(page, { Reason: "The first box fell into the sink" });
  await checkScreen(page, "prescription-override");
  await click(page, "Dispense anyway");
  await answers(page, "warning", "Your reason is in the patient's record");
  const label = [
    "Curie",
    "Bed 12",
    "Amlodipine 5 mg · 10 tablets",
    "<b>with water</b>",
    "Batch P1",
    "Example Hospital",
  ];
  await click(page, "Label");
  assert.equal(await checkPaper(page, "label", label), 1);
  await goTo(page, `/patients/${patient}`);
  await shows(page, "Prescription check overridden: The first box fell into the sink");
  await click(page, "Label");
  await checkPaper(page, "label-again", label);
});

test("a code is mapped once, and a person chooses among several lines", async (t) => {
  await call("/v1/settings", { checks_prescriptions: true });
  const { gtin, codes } = await boxes("0690123400023", "Metformin", "500 mg");
  const patient = await hospital.patient("Noether");
  await entered(
    { url: hospital.node.url, demo: { tokens: { nurse: hospital.token } } },
    {
      resourceType: "MedicationRequest",
      status: "active",
      intent: "order",
      subject: { reference: `Patient/${patient}` },
      medicationCodeableConcept: { coding: [{ system: "urn:example:his", code: "YP7" }], text: "Metformin 500 mg" },
      // An order of the same day would outrank the paper as its possible original.
      authoredOn: daysAgo(10),
      dispenseRequest: { quantity: { value: 30, unit: "TAB" }, validityPeriod: { end: daysAgo(-10) } },
    },
  );
  const page = await open(t, "/dispense");
  await wristband(page, "Noether", "Noether");
  await shows(page, "Code not mapped");
  await scanFor(page, codes[0], "error", "Not compared");
  await goTo(page, `/patients/${patient}?tab=prescriptions`);
  await click(page, "Map code");
  await choose(page, "Medicines", "Metformin", "Metf");
  await page.getByText("On the prescription").click();
  await checkScreen(page, "prescription-mapping");
  await click(page, "Save");
  await row(page, /30 TAB.*30 TAB/).waitFor();
  await prescribe(patient, gtin, { number: "RX-2" });
  await goTo(page, "/dispense");
  await wristband(page, "Noether", "Noether");
  await scan(page, codes[0]);
  await page.getByLabel(/RX-2/).check();
  await checkScreen(page, "prescription-choice");
  await click(page, "Dispense");
  await answers(page, "success", "It matches the prescription");
  await goTo(page, `/patients/${patient}?tab=prescriptions`);
  await row(page, /RX-2.*Filled/).waitFor();
  await click(page, "Stop");
  await fill(page, { Reason: "Changed" });
  await click(page, "Stop");
  await row(page, "Stopped").waitFor();
  await goTo(page, "/dispense");
  await wristband(page, "Noether", "Noether");
  await scanFor(page, codes[1], "error", "Stopped in the pharmacy: Changed");
  await goTo(page, `/patients/${patient}?tab=prescriptions`);
  await click(page, "Resume");
  await fill(page, { Reason: "The prescriber has confirmed it" });
  await checkScreen(page, "prescription-resume");
  await click(page, "Resume");
  await row(page, "Open").waitFor();
  await click(page, "Void");
  await fill(page, { Reason: "Mistyped" });
  await click(page, "Void");
  await row(page, /RX-2.*Voided/).waitFor();
});

test("a brand is confirmed once, a fill takes part of a box, and its label has the whole dosage", async (t) => {
  await call("/v1/settings", { checks_prescriptions: true });
  const { gtin, codes } = await boxes("0690123400025", "Examplex", "2.5 mg");
  const patient = await hospital.patient("Franklin");
  const order = (more) =>
    entered(
      { url: hospital.node.url, demo: { tokens: { nurse: hospital.token } } },
      {
        resourceType: "MedicationRequest",
        status: "active",
        intent: "order",
        subject: { reference: `Patient/${patient}` },
        medicationCodeableConcept: { coding: [{ code: "YP8" }], text: "Methotrexate 2.5 mg" },
        ...more,
      },
    );
  await order({
    dosageInstruction: [
      {
        text: "after food",
        timing: { code: { text: "qw" } },
        doseAndRate: [{ doseQuantity: { value: 3, unit: "TAB" } }],
      },
    ],
    dispenseRequest: { quantity: { value: 6, unit: "TAB" }, numberOfRepeatsAllowed: 2 },
  });
  const page = await open(t, `/patients/${patient}?tab=prescriptions`);
  await click(page, "Map code");
  await choose(page, "Medicines", "Examplex", "Examplex");
  await page.getByText("On the prescription").click();
  await click(page, "Save");
  await page.getByLabel("I have compared them").check();
  await checkScreen(page, "prescription-difference");
  await click(page, "Save");
  await row(page, /Examplex.*18 TAB.*This fill: 6 TAB/).waitFor();
  await goTo(page, "/dispense");
  await wristband(page, "Franklin", "Franklin");
  await scanFor(page, codes[0], "error", "More than prescribed");
  await checkScreen(page, "prescription-rest", { widths: [1440, 390] });
  await click(page, "Dispense only 6 tablets");
  await answers(page, "success", "It matches the prescription");
  assert.deepEqual(await stock(gtin), ["P1: 34 / 34"]);
  await order({ doNotPerform: true });
  await scanFor(page, codes[1], "error", "the prescriber has forbidden");
  await checkScreen(page, "prescription-forbidden");
  await click(page, "Label");
  await checkPaper(page, "label-structured", [/3 tablets each time, once a\s+week\s+\(after\s+food\)/]);
});

test("a controlled medicine needs a second person, who is in its register", async (t) => {
  await call("/v1/settings", { checks_prescriptions: false, requires_countersigner: true });
  const admin = staffToken(hospital.node, { member: 1, roles: ["admin"] });
  const account = await asked(hospital.node, "/v1/accounts", { name: "Bo", staff: ["nurse"] }, admin);
  const password = "three quiet words";
  const body = JSON.stringify({ name: "Bo", password: account.password, new: password });
  await fetch(`${hospital.node.url}/v1/login/password`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body,
  });
  const { gtin, codes } = await boxes("0690123400024", "Morphine", "10 mg");
  await hospital.patient("Meitner");
  const page = await open(t, "/stock?tab=controlled");
  await click(page, "Mark as controlled");
  await choose(page, "Medicine", "Morphine", "Morph");
  await click(page, "Save");
  await row(page, "Morphine").waitFor();
  await checkScreen(page, "controlled");
  await goTo(page, "/dispense");
  await wristband(page, "Meitner", "Meitner");
  await scan(page, codes[0]);
  await shows(page, "Morphine 10 mg · batch P1 · 1 pack · Meitner");
  await click(page, "Cancel");
  await answers(page, "error", "A second person must confirm");
  await scan(page, codes[0]);
  await fill(page, { "Second person's user name": "Bo", "Second person's password": "a wrong guess" });
  await click(page, "Confirm");
  await shows(page, "The confirmation is not valid");
  assert.deepEqual(await stock(gtin), ["P1: 40 / 40"]);
  await fill(page, { "Second person's user name": "Bo", "Second person's password": password });
  await checkScreen(page, "countersigner");
  await click(page, "Confirm");
  await answers(page, "success", "Dispensed to Meitner");
  await click(page, "Discard rest");
  await fill(page, { "Discarded amount, with its unit": "5 mg" });
  await click(page, "Record a discarded rest");
  await shows(page, "Discarded rest · Morphine 10 mg · batch P1 · 5 mg");
  await fill(page, { "Second person's user name": "Bo", "Second person's password": password });
  await click(page, "Confirm");
  await shows(page, "The rest is in the register");
  await goTo(page, "/stock?tab=controlled");
  await click(page, "With patients");
  await checkPaper(page, "register", [
    "Morphine 10 mg",
    "Meitner",
    "5 mg discarded",
    /40 tablets.*30 tablets\s*staff-1\s*Bo/,
  ]);
});
