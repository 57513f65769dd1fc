import { type Plugin, build } from "vite";
import { BUILD } from "./own_page.ts";
import { integrityOf } from "./pinned_files.ts";

/**
 * Bundles `source` into one script without modules, under the name `file`: a service worker can load it when it needs it. The
 * verifier's wasm is the page's; `MEDPROOF_WASM` says where it lies and which hash it has.
 */
export function classicScript(file: string, source: string): Plugin {
  return {
    name: "medproof-classic-script",
    async generateBundle(_, bundle) {
      const pinned = (name: string): { url: string; integrity: string } => {
        const wasm = Object.values(bundle).find((output) => output.type === "asset" && output.names.includes(name));
        if (wasm?.type !== "asset") throw new Error(`the build has no ${name}`);
        return { url: wasm.fileName, integrity: integrityOf(wasm.source) };
      };
      const define = {
        MEDPROOF_WASM: JSON.stringify({
          simd: pinned("medproof_wasm_bg.wasm"),
          fallback: pinned("medproof_wasm_fallback_bg.wasm"),
        }),
        // Only modules know where they lie.
        "import.meta.url": "undefined",
      };
      const output = { format: "iife", entryFileNames: file } as const;
      const built = await build({
        configFile: false,
        publicDir: false,
        logLevel: "warn",
        define,
        build: { ...BUILD, write: false, rolldownOptions: { input: source, output } },
      });
      const [script] = "output" in built ? built.output : [];
      if (!script) throw new Error(`${source} was not built`);
      this.emitFile({ type: "asset", fileName: file, source: script.code });
    },
  };
}
