import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import type { Plugin } from "vite";

/** The package as it was installed: what the pages load besides scripts. */
const PACKAGE = new URL("node_modules/@medproof/verify/", import.meta.url);

/** The form of a message catalogue. One array per field compresses 7 % better than one object per message. */
type Layout = "objects" | "columns";

/** The short name of a file, what it is called in the build, and its contents. */
type File = [string, string, (layout: Layout) => Buffer | string];

/** The files that every page loads, and the node's messages, which only the console loads. */
const MODULES: Record<string, File[]> = {
  "medproof:files": [
    ["wasm", "medproof_wasm_bg.wasm", () => wasm("medproof_wasm_bg.wasm")],
    ["fallback", "medproof_wasm_fallback_bg.wasm", () => wasm("medproof_wasm_fallback_bg.wasm")],
    ["en", "en.json", (layout) => catalogue("en", layout)],
    ["zh-Hans", "zh-Hans.json", (layout) => catalogue("zh-Hans", layout)],
  ],
  "medproof:node-messages": [
    ["en", "node-en.json", () => catalogue("node/en")],
    ["zh-Hans", "node-zh-Hans.json", () => catalogue("node/zh-Hans")],
  ],
};

/**
 * The modules `medproof:files` and `medproof:node-messages`: where the wasm and the message catalogues lie, with the hash that each
 * must have. A browser refuses what does not match, so whoever pins the script pins these as well.
 */
export function pinnedFiles(layout: Layout = "objects"): Plugin {
  return {
    name: "medproof-pinned-files",
    resolveId: (id) => (id in MODULES ? `\0${id}` : null),
    load(id) {
      const files = MODULES[id.slice(1)];
      if (!files || !id.startsWith("\0")) return null;
      const lines = files.map(([key, name, contents]) => {
        const source = contents(layout);
        const reference = this.emitFile({ type: "asset", name, source });
        return `${JSON.stringify(key)}: { url: import.meta.ROLLUP_FILE_URL_${reference}, integrity: "${integrityOf(source)}" }`;
      });
      return `export default { ${lines.join(", ")} };`;
    },
  };
}

/** As `integrity` attributes have it. */
export function integrityOf(source: Buffer | string | Uint8Array): string {
  return `sha384-${createHash("sha384").update(source).digest("base64")}`;
}

function wasm(name: string): Buffer {
  return readFileSync(new URL(`dist/${name}`, PACKAGE));
}

/** Returns the whole message catalogue of a language as compact JSON. */
function catalogue(language: string, layout: Layout = "objects"): string {
  const messages: Record<string, Record<string, string>> = JSON.parse(readFileSync(new URL(`messages/${language}.json`, PACKAGE), "utf8"));
  const column = (field: string) => Object.values(messages).map((message) => message[field]);
  return JSON.stringify(layout === "objects" ? messages : [Object.keys(messages), ...["title", "detail", "next", "severity"].map(column)]);
}
