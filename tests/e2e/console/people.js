// Steps that the tests of patients, accounts and logins share.

import { readQr } from "../../conformance/nodejs/qr.mjs";
import { asked } from "../staff.js";
import { click, fill, goTo, scan, shows } from "./driver.js";

/** Waits for the page with this heading. */
export const heading = (page, name) => page.getByRole("heading", { level: 1, name, exact: true }).waitFor();

/** Submits the open dialog with this button, and waits until the dialog has closed. */
export async function confirm(page, button) {
  const dialog = await page.getByRole("dialog").last().elementHandle();
  await click(page, button);
  await dialog.waitForElementState("hidden");
}

/** Chooses an entry of the menu that `button` opens. */
export async function chooseFromMenu(page, button, entry) {
  await page.getByRole("button", { name: button }).click();
  await page.getByRole("menuitem", { name: entry }).click();
}

/** Decodes the QR code in the open dialog. */
export async function readQrCode(page) {
  const box = await page.getByRole("dialog").locator(".ant-qrcode").boundingBox();
  // Hiding the caret would add a style, which the Content-Security-Policy refuses.
  return (await readQr(await page.screenshot({ clip: box, caret: "initial" }))).text;
}

/** Dispenses packs to a patient by scanning them. */
export async function dispenseTo(page, patient, ...packs) {
  await goTo(page, `/dispense?patient=${patient}`);
  await shows(page, "Ready to dispense to");
  for (const [index, pack] of packs.entries()) {
    await scan(page, pack);
    await shows(page, `${index + 1} dispensed`);
  }
}

/** Submits the login form. */
export async function logIn(page, name, password) {
  await fill(page, { "User name": name, Password: password });
  await click(page, "Log in");
}

/** Returns the status with which the node answers a token or API key. */
export const statusFor = async (node, token) =>
  (await fetch(`${node.url}/v1/me`, { headers: { authorization: `Bearer ${token}` } })).status;

/** Changes an account as the demonstration's administrator. */
export const changeAccount = (node, name, update) =>
  asked(node, `/v1/accounts/${encodeURIComponent(name)}`, update, node.demo.tokens.admin);
