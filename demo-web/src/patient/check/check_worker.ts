// The verifier and the network flow, away from the page's own thread: nothing that is computed can make the page stall.

import { load, supportsSimd } from "@medproof/verify";
import { type Assessment, Assessor, type CheckMode, type Choice, type RecallQuery, type Replies } from "@medproof/verify/answer";
import { Checker, IndexedStorage } from "@medproof/verify/flow";
import files from "medproof:files";
import { recheckSaved } from "../kept.js";
import { type Pack, Packs } from "../packs.js";
import { storedOf } from "../released_record.js";
import type { Asked, Given, Result, Start, Told, Wording } from "./calls.js";
import { GiveWay } from "./give_way.js";
import { checkList, type ListItem } from "./list.js";

const started = (async () => {
  const start = await new Promise<Start>((resolve) => addEventListener("message", ({ data }) => resolve(data as Start), { once: true }));
  const { url, integrity } = supportsSimd() ? files.wasm : files.fallback;
  const loading = load(fetch(url, { integrity, credentials: "omit" }));
  // The first date that is written takes Chromium some 70 ms, once for page and worker together: here nothing stalls.
  new Intl.DateTimeFormat().format();
  const verifier = await loading;
  const client = verifier.client(start.anchor);
  const storage = new IndexedStorage(client.anchor().fingerprint, client.chainKey());
  client.free();
  return { verifier, checker: new Checker({ verifier, ...start }), storage, ...start };
})();

const way = new GiveWay();
let current: { language: string; assessor: Assessor } | undefined;

/** The latest answers. Evidence is tied to these objects, and the page has only copies of them. */
let recent: Assessment[] = [];
const MAX_RECENT = 4;

async function assessorFor({ language, messages }: Wording): Promise<Assessor> {
  const { verifier, anchor, nodes } = await started;
  if (current?.language !== language) {
    current = { language, assessor: current?.assessor.withLanguage(language, messages) ?? new Assessor({ verifier, anchor, nodes, language, messages }) };
  }
  return current.assessor;
}

function withEvidence(assessor: Assessor, answer: Assessment): Result {
  recent = [answer, ...recent].slice(0, MAX_RECENT);
  return { answer, evidence: assessor.evidence(answer) };
}

const originalOf = (copy: Assessment): Assessment =>
  Object.assign(recent.find(({ facts }) => facts === copy.facts) ?? copy, copy);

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
  /** The message in the text of a QR code or of a link's end; null if it is neither. */
  async message(text: string) {
    return (await started).verifier.messageFromText(text);
  },
  /** Checks a scan. The facts and the proof of `stored` count if no node answers. */
  async check(wording: Wording, scan: string, options: Partial<Replies>, stored: Pack | Pick<Pack, "proof"> | null, onVerdict: (early: Assessment) => void) {
    const assessor = await assessorFor(wording);
    const known = stored && { facts: "id" in stored ? storedOf(assessor, stored).facts : null, savedProof: stored.proof };
    return withEvidence(assessor, await way.first(() => assessor.check(scan, { ...options, ...known, onVerdict })));
  },
  async reply(wording: Wording, answer: Assessment, choice: Choice) {
    const assessor = await assessorFor(wording);
    return withEvidence(assessor, await way.first(() => assessor.reply(originalOf(answer), choice)));
  },
  async assess(wording: Wording, answer: Assessment) {
    const assessor = await assessorFor(wording);
    return withEvidence(assessor, assessor.assess(originalOf(answer)));
  },
  async assessBatch(wording: Wording, answer: Assessment, batch: string) {
    return (await assessorFor(wording)).assessBatch(answer, batch);
  },
  /** Updates and searches the list of all recalls. Its download gives way to the check of a pack. */
  async searchRecalls(wording: Wording, query: RecallQuery) {
    const assessor = await assessorFor(wording);
    return way.last((_, signal) => assessor.searchRecalls(query, { signal }));
  },
  async several(wording: Wording, items: ListItem[]) {
    const assessor = await assessorFor(wording);
    return way.first(() => checkList(assessor, items));
  },
  async assessSaved(wording: Wording, saved: Pack[]) {
    const assessor = await assessorFor(wording);
    return assessor.assessMany(saved.map((pack) => storedOf(assessor, pack)));
  },
  /** Checks the saved medicines and stores the results. It gives way to the check of a pack in hand. */
  async recheckSaved(wording: Wording, mode: CheckMode) {
    const assessor = await assessorFor(wording);
    return way.last((_, signal) => recheckSaved(assessor, new Packs(), { mode, signal }));
  },
  /** Fetches a leaflet. A long download gives way to the check of a pack. */
  async leaflet(...values: Parameters<Checker["leaflet"]>) {
    const options = await started;
    return way.last((request) => new Checker({ ...options, fetch: request }).leaflet(...values));
  },
  async leafletPicture(hash: string) {
    return (await started).checker.leafletPicture(hash);
  },
};

export type Calls = typeof calls;

/** The first message starts the verifier; each later one is a call. */
addEventListener("message", async ({ data }: MessageEvent<Start | Asked>) => {
  if (!("call" in data)) return;
  const told: Told = { id: data.id, ...(await given(data)) };
  postMessage(told);
});

async function given({ id, call, values }: Asked): Promise<Given> {
  let isStarted = false;
  try {
    await started;
    isStarted = true;
    const work = calls[call] as (...values: unknown[]) => Promise<unknown>;
    const onVerdict = (early: Assessment) => postMessage({ id, early } satisfies Told);
    return { value: await work(...values, ...(call === "check" ? [onVerdict] : [])) };
  } catch (cause) {
    return { fault: cause instanceof Error ? cause.message : String(cause), isStarted };
  }
}
