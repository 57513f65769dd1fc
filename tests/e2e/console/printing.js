// Prints the paper in the open preview, as the browser would.

import assert from "node:assert/strict";
import { join } from "node:path";
import { assertAbsent, expect } from "../expect.js";
import { checkScreen, click } from "./driver.js";

const PICTURES = process.env.MEDPROOF_PICTURES;

/**
 * Waits until the paper has all `texts`, renders it to PDF, and closes the preview. Returns the number of pages. With
 * `MEDPROOF_PICTURES`, also saves the PDF in both languages.
 */
export async function checkPaper(page, name, texts) {
  const paper = page.locator(".printout .sheet");
  for (const text of texts)
    await paper
      .filter({ hasText: text })
      .waitFor({ state: "attached" })
      .catch(async () => assert.fail(`${name} lacks ${text}: ${await page.locator(".printout").textContent()}`));
  await page.evaluate(() => (window.print = () => (window.printed = true)));
  await click(page, "Print");
  await expect.poll(() => page.evaluate(() => window.printed)).toBe(true);
  await assertAbsent(paper.locator("img, b"), "users' text became markup");
  await checkScreen(page, `print-${name}`, { widths: [1440] });
  const render = (language) =>
    page.pdf({ format: "A4", preferCSSPageSize: true, path: PICTURES && join(PICTURES, `${name}-${language}.pdf`) });
  await page.emulateMedia({ media: "print" });
  const visible = await page.evaluate(() => document.body.innerText.trim());
  assert.equal(visible, (await paper.innerText()).trim(), "the console is printed too");
  const pdf = await render("en");
  for (const language of PICTURES ? ["zh", "en"] : []) {
    await page.locator("header button[lang]").dispatchEvent("click");
    await page.waitForTimeout(800);
    await render(language);
  }
  await page.emulateMedia({ media: null });
  await page.locator(".ant-modal-footer").getByRole("button", { name: "Close" }).click();
  await paper.waitFor({ state: "detached" });
  return String(pdf).match(/\/Type\s*\/Page\b/g).length;
}
