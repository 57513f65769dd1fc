// Loads the leaflet reader on demand, pinned by the hash that this script was built with.

import type { Assessment } from "@medproof/verify/answer";
import readerFile from "medproof:leaflet-reader";
import { lotOf } from "@medproof/verify/ui/answer/leaflet_button.js";
import type * as Dialog from "@medproof/verify/ui/leaflet/dialog.js";
import type { ReaderOptions } from "@medproof/verify/ui/leaflet/reader.js";
import { once } from "../shared/once.js";
import type { Setting } from "./setting.js";

/** Loads the reader. `import()` takes no hash, so an element checks the file first. The import then gets that same module. */
export const loadReader = once(async () => {
  // A browser remembers a failed module by its URL.
  const url = `${readerFile.url}#${++attempts}`;
  const nonce = [...document.scripts].find(({ src }) => src === import.meta.url)?.nonce ?? "";
  const script = moduleLoader(url, nonce);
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

/** Creates the element that fetches a module and checks its hash. */
function moduleLoader(url: string, nonce: string): HTMLElement {
  const attributes = { integrity: readerFile.integrity, crossOrigin: "anonymous", nonce };
  try {
    return Object.assign(document.createElement("script"), attributes, { type: "module", src: url });
  } catch {
    // Trusted Types forbid setting a script's address. Older browsers lack this kind of link, but also lack Trusted Types.
    return Object.assign(document.createElement("link"), attributes, { rel: "modulepreload", href: url });
  }
}

/** Returns the reader's options for the product and lot of an answer. */
export function readerOptions({ language, catalogue, checker, assessor }: Setting, answer: Assessment): ReaderOptions {
  return {
    language,
    catalogue,
    medicine: answer.medicine?.label,
    load: (edition) => checker.leaflet(answer.scan, { ...edition, lot: lotOf(answer, assessor.evidence(answer)) }),
    picture: (hash) => checker.leafletPicture(hash),
  };
}
