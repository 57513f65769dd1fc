// Boxes with serials that patients have brought back.

import assert from "node:assert/strict";
import { test } from "node:test";
import { checked } from "../staff.js";
import { choose, click, fill, loaded, row, scan, shows } from "./driver.js";
import { gs1, withHospital } from "./hospital_setup.js";

const hospital = withHospital();
const { call, open, receive } = hospital;
const GTIN = checked("0690123400081");
const medicine = { name_zh: "缬沙坦片", name_en: "Valsartan", pack_size: "10片/盒" };

test("a scanned box goes back to the supplier with all of its returns, and leaves the other box", async (t) => {
  const codes = ["BOX1", "BOX2"].map((serial) => gs1(GTIN, "V1", serial));
  await receive(...codes.map((code) => ({ code, medicine })));
  for (const [code, counts] of [
    [codes[0], [5]],
    [codes[1], [2, 3]],
  ]) {
    const { id } = await call("/v1/dispensings", {
      patient: await hospital.patient(`Returning${counts.length}`),
      code,
    });
    for (const value of counts)
      await call("/v1/dispensings/return", { dispensing: id, code, quantity: { value, unit: "unit" } });
  }
  await call("/v1/recalls/letters", { issuer: "Example Pharma", lines: [{ medicine: GTIN, text: "V1" }] });
  const page = await open(t, "/stock/return");
  await loaded(page);
  await choose(page, "Add a batch", "BOX2 · 3 tablets", "BOX2");
  await scan(page, codes[1]);
  await row(page, "Recalled by a notice").waitFor();
  await click(page, "Choose the supplier");
  await shows(page, "BOX2 · 3 tablets");
  await fill(page, { "Supplier's name": "County Supplies" });
  await choose(page, "Reason", "Wrong goods");
  await click(page, "Return");
  await shows(page, "· booked");
  const { holds } = await call("/v1/stock/quarantine");
  assert.deepEqual(
    holds.map(({ serial, quantity }) => [serial, quantity.value]),
    [["BOX1", 5]],
  );
});
