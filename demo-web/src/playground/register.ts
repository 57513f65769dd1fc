// The register whose answers are forged: the recorded sample, or the node that serves the manual.

import type { Purpose, Verifier } from "@medproof/verify";
import { TestRegister, codes } from "@medproof/verify/testing";
import type { Answer, Kind } from "./answer.js";

/** A pack to play with. */
export interface Pack {
  scan: string;
  purpose: Purpose;
}

/** A register, and the way to reach it. */
export interface Register {
  anchor: Uint8Array;
  node: string;
  fetch: typeof fetch;
  now: () => number;
  /** False for the recording, which answers about its own packs only. */
  isLive: boolean;
  examples: Partial<Record<Kind, Pack>>;
}

/** Returns the recorded sample register. */
export function sampleRegister(): Register {
  const { anchor, nodes, fetch: replay = fetch, now = Date.now } = new TestRegister().options;
  const pack = (scan: string): Pack => ({ scan, purpose: "buyer" });
  return {
    anchor: typeof anchor === "string" ? Uint8Array.from(atob(anchor), (letter) => letter.charCodeAt(0)) : anchor,
    node: String(nodes[0]),
    fetch: replay,
    now: () => Number(now()),
    isLive: false,
    examples: { recalled: pack(codes.recalled), fine: pack(codes.good), absent: pack(codes.unregistered) },
  };
}

/** Returns the register of this page's server. Only a demonstration has examples. */
export async function nodeRegister(verifier: Verifier): Promise<Register> {
  const node = { node: location.origin, fetch: fetch.bind(window), now: Date.now, isLive: true };
  const anchor = await download(node, "/anchor.mpanchor");
  const file = anchorInfo(verifier, anchor).demo ? await download(node, "/demo.json").catch(() => null) : null;
  if (!file) return { ...node, anchor, examples: {} };
  const { outcomes } = JSON.parse(new TextDecoder().decode(file)) as {
    outcomes: Record<"recalled" | "ok" | "absent", Pack>;
  };
  return { ...node, anchor, examples: { recalled: outcomes.recalled, fine: outcomes.ok, absent: outcomes.absent } };
}

/** Reads an anchor's name, fingerprint and height. */
export function anchorInfo(
  verifier: Verifier,
  anchor: Uint8Array,
): ReturnType<ReturnType<Verifier["client"]>["anchor"]> {
  const client = verifier.client(anchor);
  try {
    return client.anchor();
  } finally {
    client.free();
  }
}

/** Fetches the honest answer about a pack, for a device that knows only the anchor. */
export async function honest(verifier: Verifier, register: Register, { scan, purpose }: Pack): Promise<Answer> {
  const { anchor, now } = register;
  const query = `code=${encodeURIComponent(scan)}&have=${anchorInfo(verifier, anchor).height}`;
  return { scan, purpose, proof: await download(register, `/v1/proofs?${query}`), anchor, nowMs: now() };
}

async function download(register: Pick<Register, "node" | "fetch">, path: string): Promise<Uint8Array> {
  const response = await register.fetch(new URL(path, register.node), { credentials: "omit", cache: "no-store" });
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
  return new Uint8Array(await response.arrayBuffer());
}
