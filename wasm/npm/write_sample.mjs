// Turns the sample register of the vectors into modules. Only tests load its later phases.
//
//   node write_sample.mjs CHECKOUT PACKAGE

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const [checkout = "", output = ""] = process.argv.slice(2);
/** @type {{ phases: unknown[] }} */
const { phases, ...register } = JSON.parse(readFileSync(join(checkout, "tests/vectors/answers/sample.json"), "utf8"));
const [first, recalled, lifted] = phases.map((phase) => `import("./replay.js").Phase = ${JSON.stringify(phase)};`);
writeFileSync(
  join(output, "src/sample-recording.ts"),
  `export const REGISTER = ${JSON.stringify(register)};\nexport const FIRST: ${first}\n`,
);
writeFileSync(
  join(output, "src/sample-phases.ts"),
  `export const RECALLED: ${recalled}\nexport const LIFTED: ${lifted}\n`,
);
