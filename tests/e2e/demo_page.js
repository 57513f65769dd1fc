// Actions on the start page of `medproof demo`.

import { visit } from "./person.js";

/** The ids of the sample boxes, in the page's order. */
export const SAMPLES = ["ok", "recalled", "dispensed", "expired", "quarantined", "absent", "recallable"];

export const LAPTOP = { width: 1440, height: 900 };
export const PHONE = { width: 390, height: 844 };

/** Waits until every box has its name, its verified caption and its DataMatrix. */
export async function boxesDrawn(page) {
  await page
    .locator(".sample")
    .nth(SAMPLES.length - 1)
    .waitFor();
  const count = await page.locator(".sample").count();
  for (const part of ["strong span", ".caption svg", ".code svg"])
    await page
      .locator(`.sample ${part}`)
      .nth(count - 1)
      .waitFor();
}

/** Opens the start page, and waits for its boxes. */
export async function openStart(browser, url, { locale = "en-GB", viewport = LAPTOP, ...more } = {}) {
  const page = await visit(browser, url, { locale, more: { viewport, ...more } });
  await boxesDrawn(page);
  return page;
}

/** Returns the tone and the caption of a box. */
export const boxStatus = (page, id) =>
  page.locator(`#sample-${id}`).evaluate((box) => [box.classList[1], box.querySelector(".caption").textContent]);
