// Reading verified leaflets in the console.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { expect } from "../expect.js";
import { startLiar } from "../liar.js";
import { newLot, newMedicine, newWearer, recall } from "../staff.js";
import { scanFor, wristband } from "./bedside.js";
import { checkScreen, click, goTo, loaded, openConsole, row, scan, shows, staffToken } from "./driver.js";
import { startEmpty } from "./empty_node.js";
import { closeReader, nextMedicine, publish, readerText } from "./leaflet_setup.js";

const READ = "Read the leaflet";

let node, browser;
withDemo((here) => ({ node, browser } = here));

async function read(page, status) {
  await click(page, READ);
  const text = await readerText(page, status);
  await closeReader(page);
  return text;
}

test("a nurse reads the leaflet of a medicine, batch, pack and dispensing, below any recall", async (t) => {
  const { gtin, path } = await nextMedicine(node);
  const [pack, unused] = await newLot(node, gtin, "OWN1", 2);
  await newLot(node, gtin, "USUAL1", 1);
  await newWearer(node, "Reader", "77001");
  await publish(node, gtin, "Take 2 tablets.");
  await publish(node, gtin, "Take half a tablet.", { lots: ["OWN1"] });
  const page = await openConsole(t, browser, node, "nurse");
  const proofs = [];
  page.on("request", (request) => request.url().includes("/leaflets/proof") && proofs.push(request.url()));
  await goTo(page, path);
  await row(page, "All other batches").waitFor();
  assert.deepEqual(proofs, []);
  assert.match(await read(page), /Some batches have their own[^]*Published by[^]*Take 2 tablets/);
  await row(page, "OWN1").getByRole("button", { name: "Read" }).click();
  await expect.poll(() => readerText(page)).toMatch(/Take half a tablet/);
  await page.getByRole("button", { name: "Close" }).focus();
  await page.keyboard.press("Tab");
  await expect(page.locator(".leaflet #large:focus"), "Tab enters the reader").toHaveCount(1);
  await scan(page, pack);
  await shows(page, "OK to dispense");
  assert.match(await read(page), /Take half a tablet/);

  await goTo(page, "/dispense");
  await wristband(page, "77001", "Reader");
  await scanFor(page, pack, "success", "Dispensed");
  await checkScreen(page, "leaflet-dispensing");
  await recall(node, gtin, "OWN1");
  await click(page, "Leaflet");
  await expect.poll(() => readerText(page)).toMatch(/^Recalled: do not dispense[^]*Take half a tablet/);
  await checkScreen(page, "leaflet-recalled", { widths: [1440, 390] });
  await scan(page, unused);
  await closeReader(page);
  assert.equal(await row(page, "Ibuprofen").count(), 1, "a scan behind the leaflet is ignored");

  await goTo(page, path);
  assert.match(await read(page), /^1 batch is recalled or withdrawn\s+OWN1/);
  await goTo(page, `${path}/batches/OWN1`);
  assert.match(await read(page), /^Recalled[^]*Take half a tablet/);
  await goTo(page, `${path}/batches/USUAL1`);
  assert.match(await read(page), /^Ibuprofen[^]*Take 2 tablets/);
  await page.route("**/v1/lots/details?*", (route) => route.abort());
  assert.match(await read(page), /^Recalls could not be checked[^]*Take 2 tablets/);
});

test("a changed dose, an old version, another product's leaflet and a false absence are refused", async (t) => {
  const [{ gtin, path }, other] = [await nextMedicine(node), await nextMedicine(node)];
  const proofOf = async (product) =>
    Buffer.from(
      await (await fetch(`${node.url}/v1/leaflets/proof?product=1:${product}&language=en&have=0`)).arrayBuffer(),
    );
  const page = await openConsole(t, browser, node, "nurse", { path });
  assert.match(await read(page, "none"), /No electronic leaflet/);
  const none = await proofOf(gtin);
  await publish(node, gtin, "Take 2 tablets.");
  const old = await proofOf(gtin);
  await publish(node, gtin, "Take 1 tablet.");
  await publish(node, other.gtin, "Take 4 tablets.");
  const changed = async () =>
    Buffer.from((await proofOf(gtin)).toString("latin1").replace("Take 1", "Take 9"), "latin1");
  let respond;
  await page.route("**/v1/leaflets/proof?*", async (route) =>
    route.fulfill({ contentType: (await route.fetch()).headers()["content-type"], body: await respond() }),
  );
  for (const [name, lie] of Object.entries({
    changed,
    old: () => old,
    other: () => proofOf(other.gtin),
    none: () => none,
  })) {
    respond = lie;
    await click(page, READ);
    assert.doesNotMatch(await readerText(page, "not-proved"), /Take \d|No electronic leaflet/, name);
    respond = () => proofOf(gtin);
    await click(page, "Try again");
    await expect.poll(() => readerText(page), name).toMatch(/Take 1 tablet/);
    await closeReader(page);
  }
});

test("the lying node's cases with one node get their expected answers", async (t) => {
  const liar = await startLiar();
  t.after(() => liar.stop());
  const own = await startEmpty();
  t.after(() => own.stop());
  // The console asks only its own node. That node supplies the pages of the goods, and the lying node the anchor and proofs.
  const cases = liar.leaflets.filter(({ nodes }) => nodes.length === 1);
  assert.ok(cases.some(({ status }) => status === "not-proved"));
  const token = staffToken(own, { member: 1, roles: ["qa"] });
  for (const product of new Set(cases.map((one) => one.product))) {
    const gtin = await newMedicine(own, { token, digits: product.slice(2, -1) });
    for (const lot of new Set(cases.flatMap((one) => one.lot ?? []))) await newLot(own, gtin, lot, 1, token);
  }
  for (const locale of new Set(cases.map(({ language }) => language))) {
    const page = await openConsole(t, browser, own, token, { locale });
    await page.route("**/anchor.mpanchor", (route) => route.fulfill({ body: Buffer.from(liar.anchor, "base64") }));
    // A page reads its anchor only once.
    await page.reload();
    await loaded(page);
    for (const {
      nodes: [behaviour],
      product,
      lot,
      status,
      text,
    } of cases.filter(({ language }) => language === locale)) {
      await page.route(/\/v1\/(updates|leaflets\/)/, async (route) => {
        await route.fulfill({
          response: await route.fetch({ url: route.request().url().replace(`${own.url}/`, liar.nodes[behaviour]) }),
        });
      });
      await goTo(page, `/medicines/${encodeURIComponent(product)}${lot ? `/batches/${lot}` : ""}`);
      await click(page, /Read the leaflet|查看说明书/);
      await readerText(page, status);
      assert.equal((await page.locator("article p").allInnerTexts())[0] ?? null, text, behaviour);
      if (text) await page.locator("article canvas").waitFor();
      await closeReader(page);
    }
  }
});
