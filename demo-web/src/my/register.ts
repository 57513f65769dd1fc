import type { Reading, Verdict } from "@medproof/verify";
import { Checker, IndexedStorage, VolatileStorage } from "@medproof/verify/flow";
import { anchor } from "../shared/hospital/trust.js";
import { verifier } from "../shared/verifier.js";
import { visit } from "./visit.js";

/** What the register says about a pack today, worked out on this device. */
export interface Today {
  verdict: Verdict;
  reading: Reading | undefined;
}

/**
 * Asks this hospital's node about packs, and believes none of it. No other node is asked: this one knows who has them. A pack
 * that is not in the answer could not be checked.
 */
export async function today(scans: string[]): Promise<Map<string, Today>> {
  const found = new Map<string, Today>();
  const different = [...new Set(scans)];
  if (different.length === 0) return found;
  const checker = await hospitalChecker();
  for (let from = 0; from < different.length; from += AT_ONCE) {
    const part = different.slice(from, from + AT_ONCE);
    const { verdicts, scans: read } = await checker.checkMany(part, "holder");
    part.forEach((scan, at) => {
      const verdict = verdicts?.[at];
      if (verdict) found.set(scan, { verdict, reading: read[at]?.readings[0] });
    });
  }
  return found;
}

/** Creates a checker that asks only this hospital's node, and stores nothing. */
export async function hospitalChecker(): Promise<Checker> {
  const [ready, trusted] = await Promise.all([verifier(), anchor()]);
  const client = ready.client(trusted);
  const { fingerprint } = client.anchor();
  client.free();
  return new Checker({ verifier: ready, anchor: trusted, nodes: [location.origin], storage: new Unwritten(fingerprint), fetch: asVisitor });
}

/** A node answers a patient about more packs than an unknown address, which others may share. No other server learns who asks. */
const asVisitor: typeof fetch = (input, init) => {
  const [request, here] = [new Request(input, init), visit()];
  if (here && new URL(request.url).origin === location.origin) request.headers.set("authorization", `Bearer ${here.token}`);
  return fetch(request);
};

/** Goes on from what this device knows of the register, and writes nothing there: it would name the patient's packs. */
class Unwritten extends VolatileStorage {
  readonly #kept: IndexedStorage;

  constructor(key: string) {
    super();
    this.#kept = new IndexedStorage(key);
  }

  override async load(): Promise<Uint8Array | null> {
    // A browser that stores nothing for a page has nothing to go on from.
    return (await super.load()) ?? this.#kept.load().catch(() => null);
  }
}

/** A node answers anybody about so many packs at a time whose serial numbers can be guessed. */
const AT_ONCE = 50;
