// Orders and deliveries on the hospital console, with a real node and a wholesaler.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { withDemo } from "./demo.js";
import { arriveForAxe, inspect, LANGUAGES } from "./inspect.js";
import { screen, visit } from "./person.js";
import { arrive, asked, newPacks, press, scan, told } from "./staff.js";
import { HOSPITAL, send, supplierOf, supplies } from "./supplier.js";

let node;
let browser;
let supplier;
let packs;

withDemo(async (here) => {
  ({ node, browser } = here);
  supplier = supplierOf(node);
  packs = await supplies(node, supplier, 4);
});

const submit = 'button[type="submit"]';

/** Finds a medicine, and begins to order it. */
async function begin(page, name) {
  await press(page, "#way-orders", "orders");
  await press(page, "#new", "medicines");
  await page.locator("#query").fill(name);
  await page.locator(submit).click();
  await page.locator("#found li button").first().click();
  await screen(page, "order-new");
}

test("an order goes to a supplier, what it says can be saved, and the supplier's answers stand below it", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "pharmacist");
  await begin(page, "Ibuprofen");
  await page.locator("#packs").fill("2.5");
  await page.locator(submit).click();
  assert.equal(await page.locator(".summary li").count(), 2);
  await page.locator("#packs").fill("1200");
  const wholesaler = page.locator("#whom-7");
  const name = await page.locator('label[for="whom-7"]').innerText();
  await wholesaler.check();
  await press(page, submit, "ask");
  assert.equal(await page.locator("h1").innerText(), `Order 1,200 packs of Ibuprofen 200 mg from ${name}?`);
  await press(page, "#yes", "order");
  assert.match(await told(page), new RegExp(`${name} can see that you ordered[\\s\\S]+Packs\\s+1200`));
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByText("Save as a file").click()]);
  assert.match(readFileSync(await download.path(), "utf8"), new RegExp(`^Ordered\\n.+ → ${name}\\n.+\\nMedicine: Ibuprofen 200 mg\\nProduct code: \\d{14}\\nPacks: 1200$`));
  const { steps: [order] } = await asked(node, "/v1/orders", undefined, supplier);
  assert.deepEqual([order.step, order.member, order.documents[0].document.packs], ["order", HOSPITAL, 1200]);
  await asked(node, "/v1/orders", { step: "confirmation", counterparty: HOSPITAL, follows: order.trade, document: { note: "on Monday" } }, supplier);
  await press(page, "button.home", "start");
  await press(page, "#way-orders", "orders");
  const [line] = await page.locator(".found li").allInnerTexts();
  assert.match(line, new RegExp(`Ibuprofen 200 mg\\s+${name} · Order confirmed`));
  await press(page, ".found button >> nth=0", "order");
  await page.getByText("As it was written").click();
  assert.match(await told(page), /"note":"on Monday"/);
  await page.context().close();
});

test("an order that was sent and cannot be shown is not sent again", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "pharmacist");
  await begin(page, "Ibuprofen");
  await page.locator("#packs").fill("77");
  await page.locator("#whom-7").check();
  await press(page, submit, "ask");
  let isCut = false;
  await page.context().route(/orders\?most=/, (route) => {
    if (isCut || route.request().method() !== "GET") return route.continue();
    isCut = true;
    return route.abort();
  });
  await press(page, "#yes", "orders");
  assert.match(await told(page), /Your order was sent/);
  const { steps } = await asked(node, "/v1/orders", undefined, supplier);
  assert.equal(steps.filter(({ documents }) => documents[0]?.document?.packs === 77).length, 1);
  await page.context().close();
});

test("what is on its way here stands first, and is received from there", { timeout: 60_000 }, async () => {
  await send(node, supplier, [packs[0]]);
  const page = await arrive(browser, node, "goods-in", { size: "desktop" });
  await press(page, "#way-orders", "orders");
  assert.match(await told(page), /On the way here: 1\s+Delivery/);
  await press(page, ".found button >> nth=0", "order");
  await press(page, "#receive", "goods-in");
  await page.context().close();
});

test("a wholesaler confirms an order and sends it, and the hospital knows what is on its way", { timeout: 60_000 }, async () => {
  const [foreign] = await newPacks(node, 1);
  const [, product] = /01(\d{14})/.exec(packs[2]);
  await asked(node, "/v1/orders", { step: "order", counterparty: 7, document: { product, packs: 2 } }, node.demo.tokens.pharmacist);
  const page = await visit(browser, `${node.url}/console/#token=${supplier}`);
  await press(page, "#todo-orders-all", "orders");
  const toSend = async () => Number(/For you to send: (\d+)\s+Ibuprofen 200 mg/.exec(await told(page))[1]);
  const before = await toSend();
  await press(page, ".found button >> nth=0", "order");
  await press(page, "#confirm", "order-confirm");
  assert.equal(await page.locator("#packs").inputValue(), "2");
  await press(page, submit, "order");
  assert.match(await told(page), /Order confirmed/);
  assert.equal(await page.locator("#confirm").count(), 0);
  await press(page, "#send", "order-send");
  for (const pack of [packs[2], foreign, packs[3]]) await scan(page, pack);
  await page.getByText("Scanned: 3").waitFor();
  await press(page, "#next", "ask");
  await press(page, "#yes", "collected");
  assert.match(await told(page), /On their way: 2\s+Could not be done: 1/);
  const { steps: [note] } = await asked(node, "/v1/orders?awaited=true", undefined, node.demo.tokens["goods-in"]);
  const report = await asked(node, `/v1/deliveries/check?advice=${note.trade}`, packs.slice(2), node.demo.tokens["goods-in"]);
  assert.deepEqual([note.member, report.advised, report.arrived], [7, 2, 2]);
  // What is scanned next is another delivery.
  await page.goBack();
  await screen(page, "order-send");
  await page.getByText("Scanned: 0").waitFor();
  await page.goForward();
  await screen(page, "collected");
  // What is on its way waits no longer for the wholesaler.
  await press(page, "#next", "orders");
  assert.equal(await toSend(), before - 1);
  await page.context().close();
});

test("what was received long ago is not said to be on its way", { timeout: 60_000 }, async () => {
  const page = await arrive(browser, node, "pharmacist");
  const { steps } = await asked(node, "/v1/orders", undefined, node.demo.tokens.pharmacist);
  const received = new Set(steps.filter(({ step }) => step === "delivery").map(({ follows }) => follows));
  const first = steps.findIndex(({ trade }) => received.has(trade));
  assert.ok(first > 0);
  // As if the node's answers had an end between a delivery note and the delivery.
  await page.route(/orders\?most=/, (route) => {
    const isOlder = route.request().url().includes("&before=");
    return route.fulfill({ json: isOlder ? { steps: steps.slice(first), next: null } : { steps: steps.slice(0, first), next: steps[first - 1].index } });
  });
  await press(page, "#way-orders", "orders");
  await page.locator("#older").click();
  await page.locator("#older").waitFor({ state: "detached" });
  assert.doesNotMatch(await told(page), /On the way here/);
  await page.context().close();
});

test("every screen about orders for everybody", { timeout: 120_000 }, async () => {
  await send(node, supplier, [packs[1]]);
  await Promise.all(LANGUAGES.map(async ([language, locale]) => {
    const page = await arriveForAxe(browser, node, "pharmacist", { locale });
    // Others' documents are on the one node of the demonstration; elsewhere they are not, and the answer says so.
    await page.route(/orders\?most=/, async (route) => {
      const { steps, next } = await (await route.fetch()).json();
      const here = (step) => (step.step === "sale" ? { ...step, documents: step.documents.map((written) => ({ ...written, document: null })) } : step);
      await route.fulfill({ json: { steps: steps.map(here), next } });
    });
    await press(page, "#way-orders", "orders");
    await inspect(page, language, "orders");
    await press(page, ".found button >> nth=-1", "order");
    await inspect(page, language, "order");
    await page.goBack();
    await press(page, ".found button >> nth=0", "order");
    await inspect(page, language, "order-coming");
    await press(page, "button.home", "start");
    await begin(page, "Ampicillin");
    await page.locator(submit).click();
    await inspect(page, language, "order-new");
    await page.locator("#packs").fill("50");
    await page.locator("#whom-7").check();
    await press(page, submit, "ask");
    await inspect(page, language, "ask-order");
    await page.context().close();
    const seller = await visit(browser, `${node.url}/console/#token=${supplier}`, { locale, more: { bypassCSP: true } });
    await press(seller, "#todo-orders-all", "orders");
    await inspect(seller, language, "orders-seller");
    await press(seller, ".found button >> nth=0", "order");
    await inspect(seller, language, "order-seller");
    await press(seller, "#confirm", "order-confirm");
    await seller.locator("#packs").fill("");
    await seller.locator(submit).click();
    await inspect(seller, language, "order-confirm");
    await seller.goBack();
    await press(seller, "#send", "order-send");
    await inspect(seller, language, "order-send");
    await seller.context().close();
  }));
});
