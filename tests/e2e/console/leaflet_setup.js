// Medicines with leaflets, for the console's tests.

import { asked, newMedicine } from "../staff.js";

let count = 0;

/** Registers another medicine of the hospital. Returns its GTIN and the path of its page. */
export async function nextMedicine(node) {
  count += 1;
  const gtin = await newMedicine(node, { digits: `09504000071${String(count).padStart(2, "0")}` });
  return { gtin, path: `/medicines/1%3A${gtin}` };
}

/** Returns a short English source with this dose. */
export const sourceText = (dose) =>
  `Ibuprofen 200 mg (example)\n【What it is for】Pain and fever.\n【How to take it】${dose}\n`;

/** Publishes a leaflet over the API. `fields` are added to the request. */
export async function publish(node, product, dose, fields = {}) {
  const request = {
    product,
    language: "en",
    source: { name: "example.txt", content: Buffer.from(sourceText(dose)).toString("base64") },
    ...fields,
  };
  const { confirmation } = await asked(node, "/v1/leaflets/preview", request);
  return asked(node, "/v1/leaflets", { ...request, confirmation });
}

/** Waits for the reader to reach `status`, and returns its text. */
export const readerText = (page, status = "published") =>
  page.locator(`.leaflet[data-status="${status}"] .reader`).innerText();

/** Closes the reader's dialog. */
export async function closeReader(page) {
  await page
    .getByRole("dialog")
    .getByRole("button", { name: /Close|关闭/ })
    .click();
  await page.getByRole("dialog").waitFor({ state: "hidden" });
}
