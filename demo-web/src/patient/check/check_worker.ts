// The verifier and the network flow, away from the page's own thread: nothing that is computed can make the page stall.

import { load, type Purpose, supportsSimd } from "@medproof/verify";
import { Checker, IndexedStorage } from "@medproof/verify/flow";
import files from "medproof:files";
import { findRecalledLots } from "../../shared/recalled_lots.js";
import type { Asked, Given, Start, Told } from "./calls.js";
import { GiveWay } from "./give_way.js";
import { forEveryPurpose } from "../../shared/answer/purposes.js";
import { checkSaved } from "./saved_check.js";

const started = (async () => {
  const start = await new Promise<Start>((resolve) => addEventListener("message", ({ data }) => resolve(data as Start), { once: true }));
  const { url, integrity } = supportsSimd() ? files.wasm : files.fallback;
  const loading = load(fetch(url, { integrity, credentials: "omit" }));
  // The first date that is written takes Chromium some 70 ms, once for page and worker together: here nothing stalls.
  new Intl.DateTimeFormat().format();
  const verifier = await loading;
  const client = verifier.client(start.anchor);
  const { fingerprint } = client.anchor();
  client.free();
  return { verifier, checker: new Checker({ verifier, ...start }), storage: new IndexedStorage(fingerprint), ...start };
})();

const way = new GiveWay();

/** What the page may ask for. */
const calls = {
  /** What is trusted, and the newest state that is known. */
  async about() {
    const { verifier, storage, anchor } = await started;
    const memory = await storage.load().catch(() => null);
    const client = verifier.client(anchor);
    const info = client.anchor();
    client.free();
    if (!memory) return { ...info, newest: info.height };
    const resumed = verifier.client(anchor, memory);
    const newest = resumed.height();
    resumed.free();
    return { ...info, newest };
  },
  async read(scan: string) {
    return (await started).verifier.parseScan(scan);
  },
  /** Returns one code for each way to read the scan. */
  async codes(scan: string) {
    return (await started).verifier.scanCodes(scan);
  },
  /** The message in the text of a QR code or of a link's end; null if it is neither. */
  async message(text: string) {
    return (await started).verifier.messageFromText(text);
  },
  async check(...[scan, purpose, carried]: Parameters<Checker["check"]>) {
    const { checker } = await started;
    return way.first(() => checker.check(scan, purpose, carried));
  },
  /** As `check`, for a pack about which nobody asked just now: no node may learn which one it is, and nobody waits for it. */
  async quietly(scan: string, purpose: Purpose, isFromHospital: boolean) {
    const { verifier, storage, anchor, nodes } = await started;
    return way.last((request) => checkSaved({ verifier, storage, anchor, nodes, fetch: request }, scan, purpose, isFromHospital));
  },
  async answers(scan: string, carried: Uint8Array | null, isOffline: boolean) {
    const { verifier, checker, storage, anchor } = await started;
    const ask = (purpose: Purpose) => (isOffline && carried ? checker.checkCarried(scan, purpose, carried) : checker.check(scan, purpose, carried));
    return way.first(async () => {
      const holder = await ask("holder");
      const client = verifier.client(anchor, holder.stored ? await storage.load().catch(() => null) : null);
      return forEveryPurpose(client, scan, holder, ask).finally(() => client.free());
    });
  },
  /** What the product with this code is called, as far as a node proves it. */
  async product(code: string) {
    const { checker } = await started;
    return way.first(() => checker.product(code));
  },
  async recalledLots(product: string) {
    const { checker, nodes } = await started;
    return way.first(() => findRecalledLots(checker, nodes, product));
  },
  /** Fetches a leaflet. A long download gives way to the check of a pack. */
  async leaflet(...values: Parameters<Checker["leaflet"]>) {
    const options = await started;
    return way.last((request) => new Checker({ ...options, fetch: request }).leaflet(...values));
  },
  async leafletPicture(hash: string) {
    return (await started).checker.leafletPicture(hash);
  },
  async several(...[scans, purpose]: Parameters<Checker["checkMany"]>) {
    const { checker } = await started;
    return way.first(() => checker.checkMany(scans, purpose));
  },
};

export type Calls = typeof calls;

/** The first message starts the verifier; each later one is a call. */
addEventListener("message", async ({ data }: MessageEvent<Start | Asked>) => {
  if (!("call" in data)) return;
  const told: Told = { id: data.id, ...(await given(data)) };
  postMessage(told);
});

async function given({ call, values }: Asked): Promise<Given> {
  let isStarted = false;
  try {
    await started;
    isStarted = true;
    const work = calls[call] as (...values: unknown[]) => Promise<unknown>;
    return { value: await work(...values) };
  } catch (cause) {
    return { fault: cause instanceof Error ? cause.message : String(cause), isStarted };
  }
}
