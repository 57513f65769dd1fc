import { preferredEdition } from "@medproof/verify/ui/leaflet/edition.js";
import type { App } from "../app.js";
import { refreshCopies } from "./copies.js";

/** Refreshes the saved leaflets in the background, after any refresh that is running. */
export function refreshLeaflets(app: App): void {
  if (isQueued) return;
  isQueued = true;
  queue = queue.then(async () => {
    isQueued = false;
    if (!navigator.onLine || (await app.packs.kept()).length === 0) return;
    await Promise.allSettled([
      saveReader(),
      refreshCopies(app, preferredEdition(app.language), () => app.news.dispatchEvent(new Event("renewed"))),
    ]);
  });
}

/** Makes the reader available offline: in the service worker's cache, and in this page for browsers without one. */
async function saveReader(): Promise<void> {
  if ("serviceWorker" in navigator)
    void navigator.serviceWorker.ready.then(({ active }) => active?.postMessage("save-reader"));
  await Promise.all([import("../screens/leaflet.js"), import("./leaflet_saved.js")]);
}

let queue = Promise.resolve();
let isQueued = false;
