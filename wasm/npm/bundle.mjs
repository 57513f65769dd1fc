// Bundles one script per entry point. They share chunks, and therefore the verifier and the error classes.
//
//   node bundle.mjs CHECKOUT

import { createRequire } from "node:module";
import { join } from "node:path";

const [checkout = ""] = process.argv.slice(2);
const { build } = createRequire(join(checkout, "tests/conformance/nodejs/"))("esbuild");

await build({
  entryPoints: [
    "src/index.ts",
    "src/full.ts",
    "src/node.js",
    "src/inline.ts",
    "src/flow/index.ts",
    "src/explain.ts",
    "src/workerd.js",
    "src/sample.ts",
    "src/testing.ts",
    "src/answer/index.ts",
    "src/texts/en.ts",
    "src/texts/zh-Hans.ts",
  ],
  bundle: true,
  splitting: true,
  minify: true,
  format: "esm",
  target: "es2022",
  external: ["node:*", "*.wasm"],
  charset: "utf8",
  chunkNames: "shared-[hash]",
  outdir: "dist",
});
