// Splits the message catalogues into the verifier's messages and the node's, and declares their types.
//
//   node split_messages.mjs CATALOGUES OUTPUT

import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The codes that only a node or its command line reports. */
const NODE_CODE = /^(access|account|approval|audit|cli|epcis|list|node|proof|record|request|rules|store|token)\./;

const [source = "", output = ""] = process.argv.slice(2);
for (const [folder, isNode] of /** @type {const} */ ([
  [output, false],
  [join(output, "node"), true],
])) {
  mkdirSync(folder, { recursive: true });
  for (const name of readdirSync(source)) {
    /** @type {Record<string, unknown>} */
    const catalogue = JSON.parse(readFileSync(join(source, name), "utf8"));
    const messages = Object.entries(catalogue).filter(([code]) => NODE_CODE.test(code) === isNode);
    writeFileSync(join(folder, name), `${JSON.stringify(Object.fromEntries(messages), null, 2)}\n`);
    // All languages have the same codes. TypeScript would infer `string` for a severity in a JSON file.
    const codes = messages.map(([code]) => `\n  | ${JSON.stringify(code)}`).join("");
    const declaration = `declare const catalogue: Readonly<Record<${codes},\n  Message\n>>;\nexport default catalogue;\n`;
    writeFileSync(
      join(folder, "catalogue.d.ts"),
      `import type { Message } from "@medproof/verify/explain";\n\n${declaration}`,
    );
  }
}
