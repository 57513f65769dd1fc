// Verifies an item's state and history in the browser, against the page's trust anchor.

import type { Happening, Purpose, Reading, Verdict } from "@medproof/verify";
import { Checker, VolatileStorage } from "@medproof/verify/flow";
import { anchor } from "../../../shared/hospital/trust.js";
import { verifier } from "../../../shared/verifier.js";
import { type Schema, Silence } from "../../api/client.js";
import { tokenStore } from "../../auth/token.js";

/** The verifier's findings. */
export interface Proof {
  verdict: Verdict;
  reading: Reading | undefined;
  purpose: Purpose;
  /** The proved events. Null unless the proof is valid and fresh. */
  timeline: Happening[] | null;
  bundle: Uint8Array | null;
}

/** Creates a checker that asks this node, and trusts only the page's anchor. */
export async function createChecker(): Promise<Checker> {
  const [loaded, trusted] = await Promise.all([verifier(), anchor()]);
  // A shared computer must not keep a record of the packs that were checked.
  return new Checker({
    verifier: loaded,
    anchor: trusted,
    nodes: [location.origin],
    storage: new VolatileStorage(),
    fetch: fetchWithToken,
    timeoutMs: TIMEOUT_MS,
  });
}

/** Fetches the proof for `code` from this node and verifies it. */
export async function prove(code: string, purpose: Purpose): Promise<Proof> {
  const { opened, proof, scan } = await (await createChecker()).open(code, purpose);
  if (!opened) throw new Silence("the node sent no proof", false);
  const { verdict, timeline } = opened;
  const isValid = verdict.axes.trust === "quorum" && verdict.axes.freshness === "fresh";
  return { verdict, reading: scan.readings[0], purpose, timeline: isValid ? timeline : null, bundle: proof };
}

/** Returns true if `history` has exactly the proved events. A proof orders them only by day. */
export function isSameHistory(timeline: Happening[], history: Schema<"HistoryEntry">[]): boolean {
  const proved = timeline.map(({ kind, day, role }) => `${kind} ${day} ${role}`);
  const claimed = history.map(({ kind_number: kind, day, role }) => `${kind} ${Date.parse(day) / DAY_MS} ${role}`);
  return proved.toSorted().join() === claimed.toSorted().join();
}

/** Sends the user's token, because a hospital's computers share one address and its small quota for guessable serials. */
const fetchWithToken: typeof fetch = (input, init) => {
  const [request, token] = [new Request(input, init), tokenStore.get()];
  if (token !== null && new URL(request.url).origin === location.origin)
    request.headers.set("authorization", `Bearer ${token}`);
  return fetch(request);
};

const TIMEOUT_MS = 20_000;
const DAY_MS = 86_400_000;
