// The keyboard reaches every control of every page in the menu.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withDemo } from "../demo.js";
import { goTo, openConsole } from "./driver.js";

let node, browser;
withDemo((here) => ({ node, browser } = here));

const MAX_STOPS = 400;
const visited = new Set();

/** Runs in the page. Lists everything that looks clickable or takes text, and that the focus has not reached. */
function unreached() {
  const isPointer = (element) => element !== null && getComputedStyle(element).cursor === "pointer";
  const isControl = (element) =>
    element.matches("a[href], button, input, textarea") || (isPointer(element) && !isPointer(element.parentElement));
  // Arrow keys move within a group, and a label or a select belongs to its input.
  const unit = (element) =>
    element.closest('[role="tablist"], [role="radiogroup"]') ??
    element.closest(".ant-select, .ant-picker, .ant-input-number, .ant-pagination li, th, label") ??
    element;
  const controls = [...document.body.querySelectorAll("*")].filter(
    (element) => isControl(element) && element.checkVisibility({ visibilityProperty: true }),
  );
  const enabled = controls.filter(
    (element) => !element.closest(':disabled, [aria-disabled="true"], [aria-hidden="true"]'),
  );
  return enabled
    .filter((element) => ![...window.focused].some((stop) => unit(element).contains(stop)))
    .map(({ outerHTML }) => outerHTML.slice(0, 200));
}

async function tabThrough(page) {
  await page.evaluate(() => {
    [window.focused, window.isAround] = [new Set(), false];
    document.querySelector(".skip").focus();
    window.focused.add(document.activeElement);
    window.onkeyup = () => {
      window.isAround ||= document.activeElement.matches("body, .skip");
      window.focused.add(document.activeElement);
    };
  });
  for (let stops = 0; !(await page.evaluate(() => window.isAround)); stops += 10) {
    assert.ok(stops < MAX_STOPS, "the focus is trapped");
    for (let step = 0; step < 10; step += 1) await page.keyboard.press("Tab");
  }
}

for (const role of ["pharmacist", "qa", "admin", "auditor", "regulator"]) {
  test(`Tab reaches every control in the pages of the role ${role}`, async (t) => {
    const page = await openConsole(t, browser, node, role);
    const paths = await page
      .getByRole("navigation")
      .getByRole("link")
      .evaluateAll((links) => links.filter(({ hash }) => hash).map(({ hash }) => hash.slice(1)));
    for (const path of paths.filter((one) => one === "/" || !visited.has(one)).slice(1)) {
      visited.add(path);
      await goTo(page, path);
      await page.waitForLoadState("networkidle");
      await page.waitForFunction(() => !document.querySelector('[aria-busy="true"]'));
      // Only the controls that were there at the start count, because live pages add rows.
      await page.evaluate(() => (window.focused = new Set()));
      const before = await page.evaluate(unreached);
      assert.ok(before.length > 0, path);
      await tabThrough(page);
      assert.deepEqual(
        (await page.evaluate(unreached)).filter((control) => before.includes(control)),
        [],
        path,
      );
    }
  });
}
