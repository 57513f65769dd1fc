// What the service worker loads to check kept packs while no page is open.

import { load, supportsSimd } from "@medproof/verify";
import { Assessor } from "@medproof/verify/answer";
import { Checker } from "@medproof/verify/flow";
import { preferredEdition } from "@medproof/verify/ui/leaflet/edition.js";
import { recheckSaved } from "../patient/kept.js";
import { refreshCopies } from "../patient/leaflet/copies.js";
import { isSafetyNews, leafletNews } from "../patient/leaflet/versions.js";
import { Packs } from "../patient/packs.js";
import { heard, type Told } from "./told.js";

declare const self: ServiceWorkerGlobalScope;
/** Set by the build: the verifier's wasm files. */
declare const MEDPROOF_WASM: Record<"simd" | "fallback", { url: string; integrity: string }>;

/** Asks about the kept packs as the page does, and says if one of them must no longer be used or has a safety change. */
export type CheckKept = (anchor: () => Promise<Response>) => Promise<void>;

const checkKept: CheckKept = async (anchor) => {
  const [packs, told] = [new Packs(), await heard()];
  if (!told) return;
  const before = await warned(packs);
  const { url, integrity } = MEDPROOF_WASM[supportsSimd() ? "simd" : "fallback"];
  const options = {
    nodes: told.nodes,
    verifier: await load(fetch(new URL(url, self.registration.scope), { integrity, credentials: "omit" })),
    anchor: new Uint8Array(await (await anchor()).arrayBuffer()),
  };
  // No answer is shown here, so no messages are needed.
  await recheckSaved(new Assessor({ ...options, language: told.language, messages: {} }), packs);
  if ((await warned(packs)).some((id) => !before.includes(id))) await notify(told, told.warning, "kept");
  const known = await safetyChanges(packs);
  await refreshCopies({ packs, check: new Checker(options) }, preferredEdition(told.language));
  const isChanged = (await safetyChanges(packs)).some((change) => !known.includes(change));
  if (isChanged && told.safetyChange !== undefined) await notify(told, told.safetyChange, "leaflet");
};

async function notify({ title, language }: Told, body: string, tag: string): Promise<void> {
  if (Notification.permission !== "granted") return;
  const icon = new URL("icon.svg", self.registration.scope).href;
  await self.registration.showNotification(title, { body, lang: language, icon, tag });
}

/** Lists the safety changes that the patient has not opened. */
async function safetyChanges(packs: Packs): Promise<string[]> {
  return (await packs.kept())
    .filter((pack) => isSafetyNews(leafletNews(pack)))
    .map(({ id, leafletLatest }) => `${id} ${leafletLatest?.safetyVersion} ${leafletLatest?.anySafetyVersion}`);
}

const hasKept = async (): Promise<boolean> => (await new Packs().kept()).length > 0;

/** The packs with a warning that nobody has seen yet. */
async function warned(packs: Packs): Promise<string[]> {
  return (await packs.kept()).filter(({ news }) => news === "recalled" || news === "bad").map(({ id }) => id);
}

Object.assign(self, { checkKept, hasKept, unusedWasm: MEDPROOF_WASM[supportsSimd() ? "fallback" : "simd"].url });
