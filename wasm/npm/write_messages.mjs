// Copies the verifier's and the node's catalogues into the package, declares their types, and writes the texts that
// `MedProof.connect` loads.
//
//   node write_messages.mjs CHECKOUT PACKAGE

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** The codes that an answer can use. */
const ANSWER_CODE =
  /^((age|agreement|answer|expiry|freshness|identifier|issuer|overall|recall|role|state|trust)\.|event-kind\.(40|50))/;

/** The further codes that the leaflet reader uses. */
const LEAFLET_CODE = /^(answer\.)?leaflet\./;

/** The failures whose `detail` only the reader shows. An answer has their title and next step. */
const FAILURE_CODE = /^(trust|identifier\.scan)\./;

/** The texts that no answer shows, as `code field`. */
const UNUSED = new RegExp(`${FAILURE_CODE.source}.* detail|^(age|role|recall)\\..* (detail|next)`);

const MESSAGE_TYPE = `interface Message {
  title: string;
  detail: string;
  next: string;
  severity: "ok" | "note" | "warn" | "bad" | "unknown" | "cannot-tell";
}`;

const [checkout = "", output = ""] = process.argv.slice(2);
/** @type {Record<string, unknown>} */
const leaflets = {};
for (const language of ["en", "zh-Hans"]) {
  copy("node-full/messages", "messages/node", language);
  const all = Object.entries(copy("core/messages", "messages", language));
  leaflets[language] = Object.fromEntries(all.filter(([code]) => LEAFLET_CODE.test(code) || FAILURE_CODE.test(code)));
  const texts = all.filter(([code]) => ANSWER_CODE.test(code) && !LEAFLET_CODE.test(code));
  // Columns compress best, and spare the field names: WeChat limits the uncompressed size.
  const columns = ["title", "detail", "next", "severity"].map((field) =>
    texts.map(([code, message]) => (UNUSED.test(`${code} ${field}`) ? "" : message[field])),
  );
  write(
    `src/texts/${language}.ts`,
    `import type { Catalogue } from "../explain.js";

const codes: string[] = ${JSON.stringify(texts.map(([code]) => code))};
const columns: string[][] = ${JSON.stringify(columns)};
export const texts = Object.fromEntries(
  codes.map((code, row) => {
    const [title, detail, next, severity] = columns.map((column) => column[row]);
    return [code, { title, detail, next, severity }];
  }),
) as Catalogue;
`,
  );
}
write(
  "src/texts/leaflets.ts",
  `import type { Catalogue } from "../explain.js";

export const texts: Record<"en" | "zh-Hans", Catalogue> = ${JSON.stringify(leaflets)};
`,
);

/**
 * Copies one catalogue and returns it.
 *
 * @param {string} source
 * @param {string} folder
 * @param {string} language
 */
function copy(source, folder, language) {
  const json = readFileSync(join(checkout, source, `${language}.json`), "utf8");
  write(`${folder}/${language}.json`, json);
  /** @type {Record<string, Record<string, string>>} */
  const catalogue = JSON.parse(json);
  // All languages have the same codes. TypeScript would infer `string` for a severity in a JSON file.
  const codes = Object.keys(catalogue).map((code) => `\n  | ${JSON.stringify(code)}`);
  const declaration = `declare const catalogue: Readonly<Record<${codes.join("")},\n  Message\n>>;\nexport = catalogue;\n`;
  // TypeScript treats a JSON file as CommonJS.
  write(`${folder}/catalogue.d.cts`, `${MESSAGE_TYPE}\n\n${declaration}`);
  return catalogue;
}

/**
 * @param {string} name
 * @param {string} text
 */
function write(name, text) {
  mkdirSync(dirname(join(output, name)), { recursive: true });
  writeFileSync(join(output, name), text);
}
