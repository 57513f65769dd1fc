import { problem, VerifyError } from "../error.js";
import type { Verifier } from "../verifier.js";
import type { Options } from "./checker.js";
import type { Environment } from "./session.js";
import { IndexedStorage, type Storage, VolatileStorage } from "./storage.js";
import { baseUrl, Transport } from "./transport.js";

/** Fills in the defaults. With `reportsOffline`, a failed request says whether the browser has no network at all. */
export function environmentOf(options: Options<Uint8Array | string>, reportsOffline = false): Environment {
  const { verifier, anchor } = options;
  if (verifier instanceof Promise) throw new VerifyError(problem("argument.verifier"));
  const request: typeof fetch = (input, init) => (options.fetch ?? fetch)(input, init);
  return {
    verifier,
    anchor,
    nodes: options.nodes.map(baseUrl),
    storage: options.storage ?? defaultStorage(verifier, anchor),
    transport: new Transport(request, options.timeoutMs ?? 4_000, reportsOffline),
    now: options.now ?? ((): number => Date.now()),
  };
}

function defaultStorage(verifier: Verifier, anchor: Uint8Array | string): Storage {
  if (!(globalThis as Partial<typeof globalThis>).indexedDB) return new VolatileStorage();
  const client = verifier.client(anchor);
  const storage = new IndexedStorage(client.anchor().fingerprint, client.chainKey());
  client.free();
  return storage;
}
