// Loads the leaflet reader on demand, pinned by the hash that this script was built with.

import type { Answer } from "@medproof/verify/flow";
import readerFile from "medproof:leaflet-reader";
import { lotOf } from "../shared/answer/leaflet_button.js";
import type * as Dialog from "../shared/leaflet/dialog.js";
import type { ReaderOptions } from "../shared/leaflet/reader.js";
import { once } from "../shared/once.js";
import type { Setting } from "./check.js";

/** Loads the reader. `import()` takes no hash, so a script element checks the file first. The import then gets that same module. */
export const loadReader = once(async () => {
  // A browser remembers a failed module by its URL.
  const url = `${readerFile.url}#${++attempts}`;
  const nonce = [...document.scripts].find(({ src }) => src === import.meta.url)?.nonce ?? "";
  const script = Object.assign(document.createElement("script"), {
    type: "module",
    integrity: readerFile.integrity,
    crossOrigin: "anonymous",
    nonce,
    src: url,
  });
  await new Promise((resolve, reject) => {
    script.addEventListener("load", resolve);
    script.addEventListener("error", reject);
    document.head.append(script);
  }).finally(() => {
    script.remove();
  });
  return (await import(/* @vite-ignore */ url)) as typeof Dialog;
});

let attempts = 0;

/** Returns the reader's options for the product and lot of an answer. */
export function readerOptions({ language, catalogue, checker, scan }: Setting, answer: Answer): ReaderOptions {
  return {
    language,
    catalogue,
    load: (edition) => checker.leaflet(answer.code ?? scan, { ...edition, lot: lotOf(answer) }),
    picture: (hash) => checker.leafletPicture(hash),
  };
}
