// A range of batches that the ledger has never seen reaches a barcode, a blister without a code, and an offline page.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { headline, home, picture, type, verdict, visit } from "./person.js";
import { asked, newMedicine } from "./staff.js";

const OPTIONS = { timeout: 180_000 };
let node, browser, gtin;

withDemo(async (here) => {
  ({ node, browser } = here);
  gtin = await newMedicine(node);
  await asked(node, "/v1/recalls/letters", {
    kind: "recall",
    severity: 1,
    lines: [{ medicine: gtin, text: "K10~K20" }],
  });
});

test("a barcode asks for the printed batch", OPTIONS, async () => {
  const page = await visit(browser, node.url);
  await type(page, `]E0${gtin.slice(1)}`);
  await verdict(page);
  for (const [batch, shown] of [
    ["", "#printed-batch[aria-invalid]"],
    ["K21", "#batch-result .note"],
    ["K-15", "#batch-result .warn"],
    ["lot k15", "#batch-result .bad"],
  ]) {
    await page.locator("#printed-batch").fill(batch);
    assert.equal(await page.locator("#batch-result").innerText(), "");
    await page.locator("#compare-batch").click();
    await page.locator(shown).waitFor();
  }
  await picture(page, "typed-batch");
  await page.context().close();
});

test("a caption in the form's batch field is that field's mistake", OPTIONS, async () => {
  const page = await visit(browser, node.url);
  await page.locator("#way-type").click();
  await page.locator("#code").fill(gtin);
  await page.locator("#lot").fill("批号K15");
  await page.keyboard.press("Enter");
  assert.match(await page.locator(".summary").innerText(), /This is no batch number/);
  assert.equal(await page.locator('[aria-invalid="true"]').getAttribute("id"), "lot");
  await page.context().close();
});

test("a search sends no query, and its list warns without a node", OPTIONS, async () => {
  const page = await visit(browser, node.url, { locale: "zh-CN" });
  const urls = [];
  page.context().on("request", (request) => urls.push(request.url()));
  await page.locator("#way-recalls").click();
  await page.locator(".listed", { hasText: "已召回：批号 K10 至 K20" }).waitFor();
  for (const [batch, tone] of [
    ["K21", "cannot-tell"],
    ["K15", "warn"],
  ]) {
    await page.locator("#recall-name").fill("代文");
    await page.locator("#recall-batch").fill(batch);
    await page.keyboard.press("Enter");
    await page.locator(`#recalls .verdict.${tone}`).waitFor();
  }
  await picture(page, "recall-search");
  const routes = urls.map((url) => new URL(url).pathname).filter((path) => path.startsWith("/v1/"));
  assert.deepEqual([...new Set(routes)].sort(), ["/v1/safety", "/v1/updates"]);

  await page.context().route("**/v1/**", (route) => route.abort());
  await home(page);
  await type(page, `]d201${gtin}10K17\u001d21NEVERSEEN`);
  assert.match(await headline(page), /召回/);
  assert.equal(await page.locator("#answer .verdict.bad").count(), 1);
  await page.context().close();
});
