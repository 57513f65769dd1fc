import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "vite";
import { examplePage } from "./src/shops/example.ts";
import { packed } from "./src/shops/packed.ts";

/** What the example is about until somebody says which register and which product. */
const UNSET = {
  product: "9504000000011",
  code: "",
  purpose: "buyer",
  look: "seal",
  seller: "",
  lang: "",
  nodes: ["https://node-a.example", "https://node-b.example"],
};

/** Writes the zip file for shops beside the folder of the build: all that was built, and an example page. */
export function widgetZip(): Plugin {
  return {
    name: "medproof-widget-zip",
    writeBundle({ dir = "" }, bundle) {
      const read = (name: string) => readFileSync(join(dir, name));
      const built = Object.keys(bundle).map((name) => [`medproof/v1/${name}`, read(name)] as const);
      const page = examplePage(UNSET, "en", read("integrity.txt").toString().trim(), (text) => text.unfinished);
      const style = readFileSync(new URL("src/shops/example.css", import.meta.url));
      const files = {
        ...Object.fromEntries(built),
        "medproof/index.html": Buffer.from(page),
        "medproof/example.css": style,
      };
      writeFileSync(join(dir, "../medproof-widget.zip"), packed(files));
    },
  };
}
