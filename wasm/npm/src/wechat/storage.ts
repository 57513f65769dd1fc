import { type Storage, VolatileStorage } from "../flow/storage.js";
import type { Verifier } from "../verifier.js";
import { read, write } from "./chunks.js";

const storages = new Map<string, Storage>();

/** Returns the storage of an anchor's chain. All connections share it, and so its lock. */
export function storageFor(verifier: Verifier, anchor: Uint8Array | string): Storage {
  const client = verifier.client(anchor);
  const key = `medproof chain ${client.chainKey()}`;
  const anchorKey = `medproof ${client.anchor().fingerprint}`;
  client.free();
  const storage = storages.get(key) ?? new WeChatStorage(key, () => read(anchorKey) ?? inherit(verifier, anchor));
  storages.set(key, storage);
  return storage;
}

/** The client's state. If the storage is full, it lasts until exit. */
class WeChatStorage extends VolatileStorage {
  readonly #key: string;
  readonly #loadLegacy: () => Uint8Array | null;

  constructor(key: string, loadLegacy: () => Uint8Array | null) {
    super();
    this.#key = key;
    this.#loadLegacy = loadLegacy;
  }

  override async load(): Promise<Uint8Array | null> {
    return (await super.load()) ?? read(this.#key) ?? this.#loadLegacy();
  }

  override async save(memory: Uint8Array): Promise<void> {
    await super.save(memory);
    write(this.#key, memory);
  }
}

/** Of the states that earlier releases stored per anchor, returns the one from which `anchor` keeps the most. */
function inherit(verifier: Verifier, anchor: Uint8Array | string): Uint8Array | null {
  let largest: Uint8Array | null = null;
  for (const key of wx.getStorageInfoSync().keys.filter((name) => /^medproof [0-9a-f]{20}$/.test(name))) {
    const stored = read(key);
    try {
      const client = verifier.client(anchor, stored);
      const memory = client.memory();
      client.free();
      if (!largest || memory.length > largest.length) largest = memory;
    } catch {
      // The state is damaged, and may belong to another chain.
    }
  }
  return largest;
}
