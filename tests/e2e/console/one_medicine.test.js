// One medicine stays one, whichever code it is ordered, received or imported by.

import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAbsent, expect } from "../expect.js";
import { checked } from "../staff.js";
import { checkScreen, choose, click, fill, goTo, row, scan, shows } from "./driver.js";
import { EXPIRY, gs1, withHospital } from "./hospital_setup.js";
import { confirm } from "./people.js";

const hospital = withHospital();
const { call, open, receive, stock } = hospital;

async function enterDetails(page, values) {
  await click(page, "Enter details");
  await fill(page, { Batch: "B2501", "Expiry date": EXPIRY, ...values });
}

async function answerSame(page, button) {
  await click(page, button);
  await page.getByRole("radio", { name: /^Yes, it is/ }).check();
  await checkScreen(page, "receive-same");
  await confirm(page, "Save");
}

test("goods-in asks about a look-alike code, counts from one box into a ward, and suggests the open order", async (t) => {
  const gtin = checked("0690123400003");
  await call("/v1/wards", { name: "ICU" });
  await receive({
    code: gs1(gtin, "B2501"),
    quantity: 5,
    medicine: { name_zh: "阿莫西林胶囊", strength: "0.25g", pack_size: "24粒/盒" },
  });
  await call("/v1/purchase-orders", {
    number: "PO-7",
    supplier: { name: "示例医药" },
    lines: [{ product: gtin, quantity: 60 }],
  });
  const page = await open(t, "/receive");
  await scan(page, "81234560000001001123");
  await enterDetails(page, { "Chinese name": "阿莫西林胶囊", Strength: "0.25g", "Pack size": "24粒/盒" });
  await page.getByLabel("Count the boxes of this batch").check();
  await fill(page, { Quantity: 50, "Quantity, loose units": 6 });
  await checkScreen(page, "receive-count", { widths: [1440, 390] });
  await confirm(page, "Save");
  await row(page, "Same medicine?").getByText("50 packs + 6 capsules").waitFor();
  assert.ok(await page.getByRole("button", { name: "Receive", exact: true }).isDisabled());
  await answerSame(page, "Compare");
  await click(page, "Use this order");
  await shows(page, "50 / 60");
  await click(page, "Receive");
  await shows(page, "Into stock: 50 packs + 6 capsules");
  await fill(page, { "Delivery note": "DN-7" });
  await choose(page, "Location", "ICU");
  await confirm(page, "Confirm receipt");
  await row(page, "ICU").getByText("50 packs + 6 capsules").waitFor();
  assert.deepEqual(await stock(gtin), ["B2501: 120 / 120", "B2501: 1206 / 1206"]);
  await click(page, "B2501");
  await row(page, "DN-7").getByText("示例医药").waitFor();
  await checkScreen(page, "batch-outside");

  await goTo(page, `/medicines/${gtin}`);
  await row(page, "ICU").waitFor();
  await checkScreen(page, "medicine-linked");
  await click(page, "Unlink");
  await confirm(page, "Unlink");
  assert.deepEqual(await stock(gtin), ["B2501: 120 / 120"]);
  await click(page, "Link another code");
  await shows(page, "Scan the other code");
  await scan(page, "81234560000001001123");
  await page.getByRole("dialog").getByText("8123456").first().waitFor();
  await confirm(page, "Save");
  await row(page, "ICU").waitFor();
});

test("an unsent order by barcode is filled by trace code", async (t) => {
  const gtin = checked("0690123400004");
  const page = await open(t, `/orders/new?product=1:${gtin}`);
  await shows(page, "The order is saved only here");
  const due = new Date(Date.now() + 5 * 86_400_000).toISOString().slice(0, 10);
  await fill(page, {
    Supplier: "Lakeside",
    "Order number": "PO-8",
    "Deliver by": due,
    "Name on the order": "Cefalexin",
    Packs: 1,
  });
  await checkScreen(page, "order-date");
  await click(page, "Save order");
  await shows(page, "saved, but not sent");
  await page.getByText("Send it yourself", { exact: true }).waitFor();
  await shows(page, due);
  await click(page, "Receive goods");
  await shows(page, "0 / 1");
  await scan(page, "81234580000001001123");
  await enterDetails(page, { "English name": "Cefalexin", "Pack size": "12 tablets" });
  await confirm(page, "Save");
  await answerSame(page, "Ordered under another code");
  await shows(page, "1 / 1");
  await click(page, "Receive");
  await confirm(page, "Confirm receipt");
  await page.getByText("Delivery received", { exact: true }).waitFor();
  const { status, lines } = await call("/v1/purchase-orders/PO-8");
  assert.deepEqual([status, lines.length], ["delivered", 1]);
});

test("a pack on hold is not green, and goes back to the supplier that delivered it", async (t) => {
  const gtin = checked("0690123400005");
  const code = gs1(gtin, "H1", "S1");
  await receive({ code, medicine: { name_en: "Metformin", pack_size: "20 tablets" } });
  await call("/v1/stock/holds", { reason: "quality", lines: [{ product: gtin, lot: "H1" }] });
  const page = await open(t, `/scan/${encodeURIComponent(code)}`);
  await page.locator(".item-verdict.ant-alert-error", { hasText: "This stock is on hold" }).waitFor();
  await assertAbsent(page.locator("main .status-success"));
  await checkScreen(page, "pack-held");
  await click(page, "Return to an outside supplier");
  await expect(page.getByLabel("Supplier", { exact: true })).toHaveValue("Example Wholesale");
  await choose(page, "Reason", "Quality concern");
  await confirm(page, "Return to an outside supplier");
  await row(page, "Returned to the supplier").getByText("Example Wholesale").waitFor();
});

test("an import asks whose goods it lists, and a wrong answer is given up", async (t) => {
  const [outside, own] = ["0690123400006", "0690123400007"].map(checked);
  const ownerOf = async (gtin) => (await call(`/v1/medicines/details?product=${gtin}`)).owner?.member;
  await call("/v1/wards", { name: "Ward 2" });
  const page = await open(t, "/import");
  for (const [gtin, answer] of [
    [outside, /^Other companies/],
    [own, /^We make them/],
  ]) {
    const list = `GTIN,Name,Pack size,Lot,Expiry,Quantity,Unit,Location\n${gtin},Drug ${gtin},10 tablets,I1,${EXPIRY},26,tablet,Ward 2\n`;
    await page
      .locator('input[type="file"]')
      .setInputFiles({ name: "stock.csv", mimeType: "text/csv", buffer: Buffer.from(list) });
    await row(page, "2 packs + 6 tablets").getByText("Ward 2").waitFor();
    assert.ok(await page.getByRole("button", { name: "Import", exact: true }).isDisabled());
    await checkScreen(page, "import-origin");
    await page.getByRole("radio", { name: answer }).check();
    await click(page, "Import");
    await shows(page, "Import finished");
  }
  assert.deepEqual([await ownerOf(outside), await ownerOf(own)], [undefined, 1]);
  await goTo(page, `/medicines/${own}?action=give-up`);
  await confirm(page, "Give up the registration");
  assert.deepEqual([await ownerOf(own), await stock(own)], [undefined, ["I1: 26 / 26"]]);
});
