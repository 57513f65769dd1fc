// A photograph of a pack, given to the patient page.

import { home } from "./person.js";

/** Whether the page finds the code with this serial number in a picture; it ends on the first screen. */
export async function isRead(page, buffer, serial) {
  await page.locator("#photo").setInputFiles({ name: "pack.png", mimeType: "image/png", buffer });
  await page.locator("#answer .verdict").or(page.getByText("No code was found")).waitFor({ timeout: 40_000 });
  const is = (await page.locator("dl.pairs").allInnerTexts()).some((pairs) => pairs.includes(serial));
  await home(page);
  return is;
}
