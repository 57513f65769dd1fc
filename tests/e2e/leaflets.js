// Publishes leaflets on a real node, and opens them on a page.

import { asked, newLot, newMedicine } from "./staff.js";

export const upload = (name, content) => ({ name, content: Buffer.from(content).toString("base64") });

/** A short leaflet with the given dose. */
export const textSource = (dose) =>
  upload("leaflet.txt", `Example leaflet\n【How to take it】\n${dose}\n【Storage】\nKeep it dry.`);

/** Previews and publishes a leaflet. Returns the preview. */
export async function publish(node, product, source, more = {}) {
  const leaflet = { product, source, language: "en", ...more };
  const preview = await asked(node, "/v1/leaflets/preview", leaflet);
  await asked(node, "/v1/leaflets", { ...leaflet, confirmation: preview.confirmation });
  return preview;
}

/** Registers a medicine with one pack of the batch `WARD7`. */
export async function newProduct(node) {
  const gtin = await newMedicine(node, { digits: `09504000051${String(++productCount).padStart(2, "0")}` });
  return { gtin, scan: (await newLot(node, gtin, "WARD7", 1))[0] };
}

let productCount = 0;

/** Presses `opener`, and returns the reader's status once it has loaded. */
export async function openLeaflet(page, opener = "#way-leaflet") {
  await page.locator(opener).click();
  return page.locator('.leaflet:not([data-status="loading"])').getAttribute("data-status");
}

/** Waits until the leaflet's text contains `words`. */
export const showsText = (page, words) => page.locator(".leaflet article").getByText(words).waitFor();
