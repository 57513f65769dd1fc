/**
 * The medicines that a person has saved, to be warned of later recalls.
 *
 * @module
 */

import type { Assessment, Assessor, Change, GivenReplies, RequestOptions } from "../answer/index.js";
import { isFromNode } from "../ui/answer/expiry.js";
import { updateAndAnnounce, watchRecords } from "../ui/tabs.js";
import { isWarning, type RecheckedRecord, recheckRecords } from "./recheck.js";
import { Renewal, type Watcher } from "./renewal.js";
import { indexedStore, type SavedRecord, type SavedStore } from "./stores.js";

export { type RecheckedRecord, recheckRecords };
export { type IndexedStore, indexedStore, MemoryStore, type SavedRecord, type SavedStore } from "./stores.js";

/** A saved medicine with its answer at the current time. */
export interface SavedMedicine {
  id: string;
  label: string;
  answer: Assessment;
  /** The change that this check found. Each is reported once, so notify the person then. */
  change: Change | null;
}

/** A list of saved medicines. It returns them with the most urgent first. */
export class SavedMedicines {
  readonly medproof: Assessor;
  readonly #store: SavedStore;
  readonly #listeners = new Set<() => void>();
  /** The running changes. A read waits for them, so that it sees a reply that was just given. */
  #writes = Promise.resolve();

  /** Each register needs its own `store`. The default is the IndexedDB database `medproof-saved`. */
  constructor(medproof: Assessor, store: SavedStore = indexedStore("medproof-saved")) {
    this.medproof = medproof;
    this.#store = store;
  }

  /** Saves an answer's medicine. Rejects if its code is unreadable or in doubt, or if the device cannot store it. */
  async add(answer: Assessment, label?: string): Promise<void> {
    const { item, scan, facts, replies, question } = answer;
    if (!item || question?.kind === "typing") throw new TypeError("Only an answer with a settled `item` can be saved.");
    // A pack that was on offer after its dispensing is not the one that was dispensed then.
    const denied = replies.denied || (answer.purpose === "buyer" && item.dispensedDate !== null);
    // Without this, a browser may evict the list when it needs room.
    void (globalThis as Partial<typeof globalThis>).navigator?.storage?.persist?.().catch(() => false);
    await this.#change(item.id, (record) => ({
      ...(record ? this.#merged(record, answer) : { id: item.id, scan, facts, replies: { ...replies, denied } }),
      label: label ?? record?.label ?? "",
    }));
  }

  /**
   * Stores a later answer or reply if its medicine is saved, and returns whether it is. A Yes ends a stored No only with
   * `isNewReply`, because an answer in another tab may still carry an earlier one.
   */
  async update(answer: Assessment, { isNewReply = false } = {}): Promise<boolean> {
    let isSaved = false;
    await this.#change(answer.item?.id ?? "", (record) => {
      isSaved = record !== null;
      return record && this.#merged(record, answer, isNewReply);
    });
    return isSaved;
  }

  async remove(id: string): Promise<void> {
    await this.#change(id, () => null);
    Renewal.renewShowing(({ item }) => item?.id === id);
  }

  /** Returns the medicines without any request. A recall that the device has verified since their last check shows too. */
  async list(): Promise<SavedMedicine[]> {
    const results = await this.#recheck({ mode: "offline" });
    return this.#sorted(
      results.map(({ record, answer, change }) => ({
        ...record,
        answer: (!isWarning(change) && this.#assess(record)) || answer,
        change: null,
      })),
    );
  }

  /** Checks all medicines without naming a pack to a node, and stores the results. */
  async recheck(options: RequestOptions = {}): Promise<SavedMedicine[]> {
    const results = await this.#recheck(options);
    const found = new Map<string, Change | null>();
    for (const { record, answer, change, replaces } of results) {
      await this.#store.update(record.id, (current) => {
        if (!current || !replaces(current)) return current;
        found.set(record.id, change);
        return { ...current, facts: answer.facts };
      });
    }
    for (const { record, answer } of results) if (found.get(record.id)) Renewal.announce(answer);
    return (await this.list()).map((medicine) => ({ ...medicine, change: found.get(medicine.id) ?? null }));
  }

  /** Passes the list to `callback`, and keeps it current as `watch` does an answer. `onError` receives failures of the store. */
  watch(callback: (medicines: SavedMedicine[]) => void, onError?: (error: unknown) => void): Watcher {
    let shown: SavedMedicine[] = [];
    const show = (medicines: SavedMedicine[]): void => {
      shown = medicines;
      if (!renewal.signal.aborted) callback(medicines);
    };
    const renewal = new Renewal({
      onError,
      shown: () => shown.map(({ answer }) => answer),
      check: async (signal) => {
        show(await this.list());
        show(await this.recheck({ signal }));
        return shown.every(({ answer }) => isFromNode(answer) && answer.tone !== "cannot-tell");
      },
      assess: () => {
        const now = shown.map((medicine) => ({
          ...medicine,
          answer: this.medproof.assess(medicine.answer),
          change: null,
        }));
        const hasChanged = now.some(({ answer }, index) => answer.tone !== shown[index]?.answer.tone);
        if (hasChanged) show(this.#sorted(now));
        return hasChanged;
      },
    });
    const listener = (): void => renewal.renew();
    this.#listeners.add(listener);
    watchRecords(listener, renewal.signal);
    renewal.signal.addEventListener("abort", () => this.#listeners.delete(listener));
    return { refresh: renewal.refresh, stop: renewal.stop };
  }

  async #recheck(options: RequestOptions): Promise<RecheckedRecord<SavedRecord>[]> {
    await this.#writes;
    return recheckRecords(this.medproof, await this.#store.all(), (record) => record, options);
  }

  async #change(id: string, change: (record: SavedRecord | null) => SavedRecord | null): Promise<void> {
    const written = updateAndAnnounce(this.#store, id, change);
    this.#writes = Promise.allSettled([this.#writes, written]).then(() => undefined);
    await written;
    for (const listener of this.#listeners) listener();
  }

  /** Returns null for damaged facts, which must not hide the other medicines. The next check replaces them. */
  #assess(record: SavedRecord): Assessment | null {
    try {
      return this.medproof.assess({ ...record, replies: { ...record.replies, saved: true } });
    } catch {
      return null;
    }
  }

  /** Takes an answer's facts only if they are newer and about the same code: a copy with that serial must not replace them. */
  #merged(record: SavedRecord, answer: Assessment, isNewReply = false): SavedRecord {
    const isNewer = answer.source === "node" && (answer.checkedAt ?? "") > (this.#assess(record)?.checkedAt ?? "");
    const facts = isNewer && answer.scan === record.scan ? answer.facts : record.facts;
    const reply = record.replies?.denied && !isNewReply ? {} : dateReply(answer);
    return { ...record, facts, replies: { ...record.replies, ...reply } };
  }

  #sorted(medicines: SavedMedicine[]): SavedMedicine[] {
    const { order } = this.medproof.assessMany(medicines.map(({ answer }) => answer));
    return order
      .flatMap((index) => medicines[index] ?? [])
      .map(({ id, label, answer, change }) => ({ id, label, answer, change }));
  }
}

/** Returns the reply about the dispensing date, if there is one. Only a Yes ends a No. */
function dateReply({ replies: { denied, confirmedDate }, item }: Assessment): GivenReplies {
  if (denied || (confirmedDate !== null && confirmedDate === item?.dispensedDate)) return { denied, confirmedDate };
  return confirmedDate === null ? {} : { confirmedDate };
}
