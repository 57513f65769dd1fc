import { problem, VerifyError } from "../error.js";
import type { Verifier } from "../verifier.js";
import type { Options } from "./checker.js";
import { Dispatcher } from "./dispatcher.js";
import type { Environment } from "./session.js";
import { IndexedStorage, type Storage, VolatileStorage } from "./storage.js";
import { baseUrl, Transport } from "./transport.js";

/** Fills in the defaults. With `reportsOffline`, a failed request says whether the browser has no network at all. */
export function environmentOf(options: Options<Uint8Array | string>, reportsOffline = false): Environment {
  const { verifier, anchor } = options;
  if (verifier instanceof Promise) throw new VerifyError(problem("argument.verifier"));
  const request: typeof fetch = (input, init) => (options.fetch ?? fetch)(input, init);
  const nodes = options.nodes.map(baseUrl);
  const transport = new Transport(
    request,
    options.timeoutMs ?? 4_000,
    reportsOffline,
    keysByNode(nodes, options.apiKeys),
  );
  return {
    verifier,
    anchor,
    nodes,
    storage: options.storage ?? defaultStorage(verifier, anchor),
    transport: new Dispatcher(transport),
    now: options.now ?? ((): number => Date.now()),
  };
}

/** Checks the keys. One under a misspelt address would be left out in silence. */
function keysByNode(nodes: string[], apiKeys: Options["apiKeys"] = {}): Map<string, string> {
  try {
    const keys = Object.entries(apiKeys).map(([node, key]) => [baseUrl(node), key.trim()] as const);
    if (keys.every(([node, key]) => nodes.includes(node) && /^[!-~]+$/.test(key))) return new Map(keys);
  } catch {
    // The address is no URL, or the key is no text.
  }
  throw new VerifyError(problem("argument.api-keys"));
}

function defaultStorage(verifier: Verifier, anchor: Uint8Array | string): Storage {
  if (!(globalThis as Partial<typeof globalThis>).indexedDB) return new VolatileStorage();
  const client = verifier.client(anchor);
  const storage = new IndexedStorage(client.anchor().fingerprint, client.chainKey());
  client.free();
  return storage;
}
