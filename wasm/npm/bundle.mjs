// Writes the scripts and styles of `dist`.
//
//   node bundle.mjs CHECKOUT

import { copyFileSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

const [checkout = ""] = process.argv.slice(2);
const { build, transform } = createRequire(join(checkout, "tests/conformance/nodejs/"))("esbuild");

const common = { bundle: true, format: "esm", target: "es2022", charset: "utf8", outbase: "src", outdir: "dist" };
const WORKER = "src/ui/scan/scan_worker.ts";

// The entry points share chunks, and therefore the verifier and the error classes.
await build({
  ...common,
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
    "src/texts/leaflets.ts",
    "src/texts/en.ts",
    "src/texts/zh-Hans.ts",
  ],
  splitting: true,
  minify: true,
  external: ["node:*", "*.wasm"],
  chunkNames: "shared-[hash]",
});

/** @type {import("esbuild").Plugin} */
const inlineOnlyStyles = {
  name: "inline-only-styles",
  setup(bundler) {
    bundler.onResolve({ filter: /\.js$/ }, ({ path }) => ({ path, external: true }));
    bundler.onLoad({ filter: /\.css$/ }, async ({ path, suffix }) => {
      const { code } = await transform(readFileSync(path, "utf8"), { loader: "css", minify: true, charset: "utf8" });
      return { contents: code, loader: suffix ? "text" : "css" };
    });
  },
};

// These stay one module each, so that an application's bundler takes only the ones that it needs.
const modules = readdirSync("src", { recursive: true })
  .map((name) => `src/${name}`)
  .filter((path) => /^src\/(ui|app|elements|asset_url)\b.*(?<!\.d)\.(ts|css)$/.test(path) && path !== WORKER);
await build({ ...common, entryPoints: modules, plugins: [inlineOnlyStyles] });

await build({ ...common, entryPoints: [WORKER], minify: true });
copyFileSync("node_modules/zxing-wasm/dist/reader/zxing_reader.wasm", "dist/ui/scan/zxing_reader.wasm");
copyFileSync("node_modules/zxing-wasm/LICENSE", "dist/ui/scan/zxing-wasm.LICENSE");

// These types need React's, which only an application has.
copyFileSync("src/elements/jsx.d.ts", "dist/elements/jsx.d.ts");
