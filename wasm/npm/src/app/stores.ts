import type { Stored } from "../answer/index.js";
import { finished, objectStore } from "../ui/database.js";

/** A saved medicine as it is stored. It is plain JSON. */
export interface SavedRecord extends Stored {
  /** The `id` of the answer's `item`. */
  id: string;
  /** The person's own name for it, or nothing. */
  label: string;
}

/** The storage of saved medicines. Their facts are trusted, so it must be on the device. */
export interface SavedStore<R = SavedRecord> {
  all(): Promise<R[]>;
  /** Replaces a record in one transaction. Null stands for no record. */
  update(id: string, change: (record: R | null) => R | null): Promise<void>;
}

/** A store that forgets everything when the program ends, for tests. */
export class MemoryStore implements SavedStore {
  readonly #records = new Map<string, SavedRecord>();

  async all(): Promise<SavedRecord[]> {
    return [...this.#records.values()];
  }

  async update(id: string, change: (record: SavedRecord | null) => SavedRecord | null): Promise<void> {
    const record = change(this.#records.get(id) ?? null);
    if (record) this.#records.set(id, record);
    else this.#records.delete(id);
  }
}

/** A store that can also read one record. */
export interface IndexedStore<R> extends SavedStore<R> {
  get(id: string): Promise<R | null>;
}

/** Returns the store in the IndexedDB database of this name. */
export function indexedStore<R extends { id: string } = SavedRecord>(
  name: string,
  storeName = "medicines",
): IndexedStore<R> {
  const transact = objectStore(name, storeName);
  const read = async (store: IDBObjectStore, id: string): Promise<R | null> =>
    (await finished<R | undefined>(store.get(id))) ?? null;
  return {
    all: () => transact("readonly", (store) => finished<R[]>(store.getAll())),
    get: (id) => transact("readonly", (store) => read(store, id)),
    update: (id, change) =>
      transact("readwrite", async (store) => {
        const record = change(await read(store, id));
        if (record) store.put(record);
        else store.delete(id);
      }),
  };
}
