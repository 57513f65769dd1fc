// What axe finds wrong on a page. Its script is the test's: a page of ours has to be opened without its own policy (`bypassCSP`).

import { createRequire } from "node:module";
import { join } from "node:path";

const axe = createRequire(join(process.env.MEDPROOF_TOOLS_NODE, "x.js")).resolve("axe-core/axe.min.js");

export async function faults(page, options = {}) {
  if (!(await page.evaluate(() => "axe" in window))) await page.addScriptTag({ path: axe });
  const { violations } = await page.evaluate((options) => window.axe.run({ resultTypes: ["violations"], ...options }), options);
  return violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`);
}
