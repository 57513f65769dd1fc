// Stock for the tests of the stock pages, and ways to read it back from the node.

import { asked, newLot, newMedicine } from "../staff.js";
import { openMenu } from "./driver.js";

/** Calls the node as a pharmacist. */
export const asPharmacist = (node, path, body) => asked(node, path, body, node.demo.tokens.pharmacist);

/** Adds a ward and returns its site number. */
export const addWard = async (node, name) =>
  (await asPharmacist(node, "/v1/wards", { name })).wards.find((ward) => ward.name === name).site;

/** Registers a medicine with a batch of `count` packs in the hospital's store. */
export async function addPacks(node, digits, lot, count) {
  const gtin = await newMedicine(node, { digits });
  return { gtin, packs: await newLot(node, gtin, lot, count) };
}

/** Receives a batch without serials into the store, or into the ward `location`. */
export async function addCounted(node, gtin, lot, quantity, { days = 700, location } = {}) {
  await asked(node, "/v1/lots", {
    product: gtin,
    lot,
    expiry: new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10),
  });
  await asPharmacist(node, "/v1/stock/receive", { location, lines: [{ product: gtin, lot, quantity }] });
}

/** Returns a batch's packs on hand, by site number or `store`. */
export async function onHand(node, lot) {
  const { stock } = await asked(node, "/v1/stock?wards=true");
  return Object.fromEntries(
    stock
      .filter((row) => row.lot === lot && row.standing === "held")
      .map(({ ward, packs }) => [ward ?? "store", packs]),
  );
}

/** Returns the serial number in a pack's code. */
export const serialOf = (code) => /^\]d201\d{14}21(\w+)/.exec(code)[1];

/** Lets the next request to `pattern` reach the node, and drops its response. */
export const loseResponse = (page, pattern) =>
  page.route(pattern, (route) => route.fetch().then(() => route.abort()), { times: 1 });

/** Tries to leave the page, and answers the question with "Stay". */
export async function leaveAndStay(page) {
  await openMenu(page, "Dashboard");
  await page.getByRole("button", { name: "Stay" }).click();
  await page.getByRole("dialog").waitFor({ state: "hidden" });
}
