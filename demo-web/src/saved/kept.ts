// What the service worker loads to check kept packs while no page is open.

import { load, supportsSimd } from "@medproof/verify";
import { checkSaved } from "../patient/check/saved_check.js";
import { renewAll } from "../patient/kept.js";
import { Packs } from "../patient/packs.js";
import { once } from "../shared/once.js";
import { heard } from "./told.js";

declare const self: ServiceWorkerGlobalScope;
/** Set by the build: the verifier's wasm files. */
declare const MEDPROOF_WASM: Record<"simd" | "fallback", { url: string; integrity: string }>;

/** Asks about the kept packs as the page does, and says if one of them must no longer be used. */
export type CheckKept = (anchor: () => Promise<Response>) => Promise<void>;

const checkKept: CheckKept = async (anchor) => {
  const [packs, told] = [new Packs(), await heard()];
  if (!told) return;
  const before = await warned(packs);
  const { url, integrity } = MEDPROOF_WASM[supportsSimd() ? "simd" : "fallback"];
  const started = once(async () => ({
    verifier: await load(fetch(new URL(url, self.registration.scope), { integrity, credentials: "omit" })),
    anchor: new Uint8Array(await (await anchor()).arrayBuffer()),
  }));
  await renewAll(packs, async (...request) => checkSaved({ ...(await started()), nodes: told.nodes }, ...request));
  const isNew = (await warned(packs)).some((id) => !before.includes(id));
  if (!isNew || Notification.permission !== "granted") return;
  const icon = new URL("icon.svg", self.registration.scope).href;
  await self.registration.showNotification(told.title, { body: told.warning, lang: told.language, icon, tag: "kept" });
};

/** The packs with a warning that nobody has seen yet. */
async function warned(packs: Packs): Promise<string[]> {
  return (await packs.kept()).filter(({ news }) => news === "recalled" || news === "bad").map(({ id }) => id);
}

Object.assign(self, { checkKept, unusedWasm: MEDPROOF_WASM[supportsSimd() ? "fallback" : "simd"].url });
