import { type Plugin, build } from "vite";
import { BUILD } from "./own_page.ts";
import { integrityOf } from "./pinned_files.ts";

/** Bundles `source` into the self-contained module `file`. The virtual module `id` exports its URL and hash. */
export function pinnedModule(id: string, file: string, source: string): Plugin {
  return {
    name: "medproof-pinned-module",
    resolveId: (requested) => (requested === id ? `\0${id}` : null),
    async load(requested) {
      if (requested !== `\0${id}`) return null;
      const rolldownOptions = {
        input: source,
        preserveEntrySignatures: "strict",
        output: { codeSplitting: false },
      } as const;
      const built = await build({
        configFile: false,
        publicDir: false,
        logLevel: "warn",
        build: { ...BUILD, write: false, rolldownOptions },
      });
      const [script] = "output" in built ? built.output : [];
      if (!script) throw new Error(`${source} was not built`);
      const reference = this.emitFile({ type: "asset", fileName: file, source: script.code });
      return `export default { url: import.meta.ROLLUP_FILE_URL_${reference}, integrity: "${integrityOf(script.code)}" };`;
    },
  };
}
