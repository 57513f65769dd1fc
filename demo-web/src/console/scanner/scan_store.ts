// The packs and cases that a user has scanned for one task.

import type { Purpose, Reading, Verdict } from "@medproof/verify";
import { api, body, type Schema, Silence } from "../api/client.js";
import { normaliseCode, parseCode } from "./codes.js";
import { playSound } from "./sounds.js";

/** The node's verdict on an item. `waiting` is set if the node has queued an event for it. */
export type CheckedVerdict = Verdict & {
  waiting: number | null;
  /** The batches in stock from which a box may be, if it was only counted on arrival. */
  counted_lots?: Schema<"BatchReference">[];
};

/** A pack or case in the list. Without `verdict` and `error`, its check is still running. */
export interface ScannedItem {
  /** The same for all codes of one pack. */
  key: string;
  /** The code to send to the node. */
  code: string;
  reading: Reading;
  verdict?: CheckedVerdict;
  error?: unknown;
}

/** The result of the latest scan. */
export type ScanNotice =
  | { kind: "added" | "duplicate"; item: ScannedItem }
  | { kind: "unreadable" | "ambiguous" | "noSerial" }
  | { kind: "failed"; error: unknown };

export interface ScanOptions {
  /** The purpose of the check; `receiver` by default. */
  purpose?: Purpose;
  /** True raises no alert for a suspect pack. Use it where recalled or dispensed packs are expected. */
  isLookup?: boolean;
  /** Takes codes that name only a product or batch. Without it, they are refused. */
  onUnserialised?: (reading: Reading, code: string) => void;
}

export interface ScanState {
  /** The items, newest first. */
  items: readonly ScannedItem[];
  notice?: ScanNotice | undefined;
}

/** Holds each item once. An item stays in the list if its check fails, so scanning needs no connection. */
export class ScanStore {
  #state: ScanState = { items: [] };
  #latestRefresh = 0;
  readonly #listeners = new Set<() => void>();

  readonly state = (): ScanState => this.#state;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  /** Adds a scanned or typed code and has the node check it. */
  async add(input: string, options: ScanOptions): Promise<void> {
    try {
      const code = await normaliseCode(input);
      const [reading, another] = (await parseCode(code)).readings;
      if (!reading) return this.#refuse({ kind: "unreadable" });
      if (another) return this.#refuse({ kind: "ambiguous" });
      if ((reading.sscc ?? reading.serial) === null) {
        if (!options.onUnserialised) return this.#refuse({ kind: "noSerial" });
        this.#set({ items: this.#state.items });
        return options.onUnserialised(reading, code);
      }
      const item = { key: reading.sscc ?? `${reading.products.join()} ${reading.serial ?? ""}`, code, reading };
      const known = this.#state.items.find(({ key }) => key === item.key);
      if (known) return this.#refuse({ kind: "duplicate", item: known });
      this.#set({ items: [item, ...this.#state.items], notice: { kind: "added", item } });
      await this.check(item, options);
    } catch (error) {
      this.#refuse({ kind: "failed", error });
    }
  }

  /** Asks the node for an item's verdict. */
  async check({ key, code, reading }: ScannedItem, options: ScanOptions): Promise<void> {
    const result = (await fetchResults([code], options))[0];
    const item: ScannedItem = { key, code, reading, ...result };
    this.#set({ ...this.#state, items: this.#state.items.map((known) => (known.key === key ? item : known)) });
    const overall = item.verdict?.waiting === null && !isPlainBox(item.verdict) ? item.verdict.overall : "warn";
    playSound(overall === "ok" ? "success" : overall === "warn" ? "warning" : "refusal");
  }

  /** Checks the items again, without sounds or alerts. Their packs may have been moved or dispensed since the scan. */
  async refresh(options: ScanOptions): Promise<void> {
    const checked = this.#state.items.filter(({ verdict }) => verdict !== undefined);
    if (checked.length === 0) return;
    const turn = ++this.#latestRefresh;
    const codes = checked.map(({ code }) => code);
    const results = await fetchResults(codes, { ...options, isLookup: true });
    if (turn !== this.#latestRefresh) return;
    const fresh = new Map(
      checked.map(({ key, code, reading }, index) => [key, { key, code, reading, ...results[index] }]),
    );
    this.#set({ ...this.#state, items: this.#state.items.map((item) => fresh.get(item.key) ?? item) });
  }

  /** Removes the items with these codes. */
  remove(codes: readonly string[]): void {
    this.#set({ items: this.#state.items.filter(({ code }) => !codes.includes(code)) });
  }

  clear(): void {
    this.#set({ items: [] });
  }

  #refuse(notice: ScanNotice): void {
    playSound(notice.kind === "duplicate" ? "warning" : "refusal");
    this.#set({ ...this.#state, notice });
  }

  #set(state: ScanState): void {
    this.#state = state;
    for (const listener of this.#listeners) listener();
  }
}

/** Returns true for a counted box whose only finding is that nobody has recorded its serial. */
export const isPlainBox = ({ counted_lots, overall }: CheckedVerdict): boolean =>
  counted_lots !== undefined && overall !== "do-not-use";

/** Returns a verdict or an error for each code. */
async function fetchResults(
  codes: string[],
  { purpose = "receiver", isLookup = false }: ScanOptions,
): Promise<Pick<ScannedItem, "verdict" | "error">[]> {
  try {
    const query = { purpose, ...(isLookup && { lookup: "true" }) };
    const { verdicts } = await body(api.POST("/v1/packs/verify", { params: { query }, body: codes }));
    return codes.map((_, index) => ({ verdict: toVerdict(verdicts[index]) }));
  } catch (error) {
    return codes.map(() => ({ error }));
  }
}

function toVerdict(json: unknown): CheckedVerdict {
  const verdict = json as CheckedVerdict | undefined;
  if (!verdict) throw new Silence("the response has no verdict", false);
  // JSON has plain numbers where the verifier's records have 64-bit integers.
  const big = (value: bigint | null): bigint | null => (value === null ? null : BigInt(value));
  const { axes } = verdict;
  return {
    ...verdict,
    axes: { ...axes, age_ms: big(axes.age_ms), height: big(axes.height), time_ms: big(axes.time_ms) },
  };
}
