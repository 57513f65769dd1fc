// The end of a recall: the holder declares its work complete, and the regulator closes it.

import { after, before, test } from "node:test";
import { launch } from "../../packaging/npm/browser.js";
import { startDemo } from "../demo.js";
import { asked, checked } from "../staff.js";
import { checkScreen, click, openConsole, row } from "./driver.js";
import { gs1 } from "./hospital_setup.js";

let node, browser;

before(async () => ([node, browser] = await Promise.all([startDemo(), launch()])), { timeout: 240_000 });

after(async () => {
  await browser?.close();
  await node?.stop();
});

test("the regulator sees counted stock and its completion, and closes the recall", async (t) => {
  const { pharmacist, regulator } = node.demo.tokens;
  const batch = { product: checked("0690123400038"), lot: "END1" };
  const line = { code: gs1(batch.product, "END1"), quantity: 20, medicine: { name_en: "Endol", pack_size: "1 bag" } };
  await asked(node, "/v1/goods-in", { lines: [line] }, pharmacist);
  await asked(node, "/v1/recalls", { ...batch, measure: "recall" }, regulator);
  const path = `/recalls/1%3A${batch.product}/END1`;
  const authority = await openConsole(t, browser, node, "regulator", { path });
  await row(authority, /In progress.*0 \/ 20/).waitFor();
  const submit = (page, name) => page.getByRole("dialog").getByRole("button", { name }).click();
  await click(authority, "Close the recall");
  await submit(authority, "Close the recall");
  await authority.getByLabel("End the work anyway").waitFor();

  await asked(node, "/v1/stock/holds", { reason: "recall", lines: [{ ...batch, quantity: 20 }] }, pharmacist);
  const holder = await openConsole(t, browser, node, "pharmacist", { path });
  await click(holder, "Declare complete");
  await submit(holder, "Declare complete");
  await holder.getByText(/declared its work complete/).waitFor();

  await submit(authority, "Close the recall");
  await authority.getByText(/^The regulator closed/).waitFor();
  await row(authority, /Complete.*20 \/ 20/).waitFor();
  await checkScreen(authority, "recall-closed");
});
