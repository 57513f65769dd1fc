import { copyFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "vite";
import { defineConfig } from "vite";
import { BUILD } from "./own_page.ts";
import { integrityOf, pinnedFiles } from "./pinned_files.ts";
import { pinnedModule } from "./pinned_module.ts";
import { plainImports } from "./plain_imports.ts";
import { widgetZip } from "./widget_zip.ts";

/** Writes down what the script's `integrity` attribute must say. */
function integrityFile(script: string): Plugin {
  return {
    name: "medproof-integrity-file",
    enforce: "post",
    generateBundle(_, bundle) {
      const chunk = bundle[script];
      if (chunk?.type !== "chunk") throw new Error(`the build has no ${script}`);
      this.emitFile({ type: "asset", fileName: "integrity.txt", source: `${integrityOf(chunk.code)}\n` });
    },
  };
}

/** Keeps the address of the former second wasm file working. The script does not load it. */
function fullWasmAlias(): Plugin {
  return {
    name: "medproof-full-wasm-alias",
    writeBundle: ({ dir = "" }) => copyFileSync(join(dir, "medproof_wasm_bg.wasm"), join(dir, "medproof_wasm_full_bg.wasm")),
  };
}

// One script, so that one hash pins it; it carries the hashes of the files that it loads.
export default defineConfig({
  base: "./",
  publicDir: false,
  plugins: [
    plainImports(), pinnedFiles(), pinnedModule("medproof:leaflet-reader", "medproof-leaflet.js", "node_modules/@medproof/verify/dist/ui/leaflet/dialog.js"),
    integrityFile("medproof-verify.js"), widgetZip(), fullWasmAlias(),
  ],
  build: {
    ...BUILD,
    modulePreload: { polyfill: false },
    rollupOptions: {
      input: { "medproof-verify": "src/widget/element.ts" },
      preserveEntrySignatures: "exports-only",
      output: { entryFileNames: "[name].js", assetFileNames: "[name][extname]", codeSplitting: false },
    },
  },
});
