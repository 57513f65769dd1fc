import type { Overall, Purpose, Reading, Recalled, ScanInfo } from "@medproof/verify";
import { RECALL_REPORTED } from "../shared/answer/hospital_warnings.js";
import { idOf, packId } from "../shared/pack.js";
import { gtinOfPzn } from "../shared/product.js";
import { finished, objectStore } from "./database.js";
import type { HospitalRecord } from "./hospital_record.js";
import type { News } from "./kept.js";
import type { LeafletState } from "./leaflet/versions.js";

export { daysLeft, dispensedDayOf, packId } from "../shared/pack.js";

/** A pack that was checked: what it was, what came out, and the proof, to be judged again without a connection. */
export interface Pack extends LeafletState {
  id: string;
  scan: string;
  /** A code with the reading that counts and no other, where an answer said which. */
  code?: string | null;
  purpose: Purpose;
  /** Whether a person chose to keep it. Others are forgotten after a day. */
  isKept: boolean;
  product: string | null;
  serial: string | null;
  lot: string | null;
  overall: Overall;
  reasons: string[];
  expiryDay: number | null;
  /** When it was checked (0 if never), and the moment that the answer is about, in ms since 1970. */
  checkedMs: number;
  timeMs: number | null;
  proof: Uint8Array | null;
  /** The dispensing day that its holder must confirm before the pack is shown as good. */
  dispensedDay?: number | null;
  /** The dispensing day that its holder confirmed. */
  confirmedDay?: number | null;
  /** Whether its holder did not get it on that day. Only the holder clears this; no check does. */
  isDenied?: boolean;
  /** The hospital's record, if the patient added the pack from there. */
  hospital?: HospitalRecord;
  /** Whose it is, or what it is for, in a person's own words. */
  label?: string;
  /** When the page last asked about it by itself, in ms since 1970. */
  askedMs?: number;
  /** True if no node answered the latest check. */
  isUnchecked?: boolean;
  /** What became of it since a person last looked. */
  news?: News | null;
  /** Names and events, proved, once a person has asked for them. */
  bundle?: Uint8Array | undefined;
  /** Who recalled its batch or medicine, when and why, as it was proved. */
  recall?: Recalled;
  /** What the product is called, in English and in Chinese, as it was proved. */
  names?: [string, string];
  /** Its strength and pack size. */
  size?: [string, string];
}

/** Packs on this device. Only this page's origin can read them. */
export class Packs {
  async all(): Promise<Pack[]> {
    const packs: Pack[] = await inStore("readonly", (store) => finished(store.getAll()));
    return packs.sort((left, right) => right.checkedMs - left.checkedMs);
  }

  /** Those that a person keeps; none where a browser stores nothing. */
  async kept(): Promise<Pack[]> {
    return (await this.all().catch(() => [])).filter((pack) => pack.isKept);
  }

  async find(id: string): Promise<Pack | null> {
    return inStore("readonly", async (store) => (await finished<Pack | undefined>(store.get(id))) ?? null);
  }

  /** Finds the saved pack that `reading` names by any of its product codes. */
  async findSaved(reading: Reading): Promise<Pack | null> {
    return (await this.kept()).find(({ id }) => namesPack(reading, id)) ?? null;
  }

  /** The pack that a scan may mean: most people mistype the case of a letter. */
  async like(scan: string, read: ScanInfo): Promise<Pack | null> {
    const ids = [packId(scan, read), ...read.readings.map(idOf)];
    const known = await this.all();
    const same = (change: (id: string) => string) => known.find(({ id }) => ids.some((wanted) => change(wanted) === change(id)));
    return same((id) => id) ?? same((id) => id.toLowerCase()) ?? null;
  }

  /**
   * Stores what is new about a pack, beside what is known of it by now; `pack` counts where nothing is. Where there is
   * no room it goes without what proves it; whether all was stored.
   */
  change(pack: Pack, news: Partial<Pack>): Promise<boolean> {
    return this.#write(pack.id, pack, news);
  }

  /** As `change`, for a pack that nobody has in hand: one that was forgotten meanwhile stays so. */
  renew(id: string, news: Partial<Pack>): Promise<boolean> {
    return this.#write(id, null, news);
  }

  async #write(id: string, first: Pack | null, news: Partial<Pack>): Promise<boolean> {
    const write = (less: Partial<Pack>) => inStore("readwrite", async (store) => {
      const known = (await finished<Pack | undefined>(store.get(id))) ?? first;
      if (known) await finished(store.put({ ...first, ...known, ...news, ...less }));
    });
    return write({}).then(() => true, () => write({ bundle: undefined, ..."proof" in news && { proof: null } }).then(() => false));
  }

  async remove(id: string): Promise<void> {
    await inStore("readwrite", (store) => finished(store.delete(id)));
  }

  /** Forgets what nobody kept and is older than a saved answer may be. */
  async forgetOld(nowMs: number): Promise<void> {
    for (const { id, isKept, checkedMs } of await this.all()) {
      if (!isKept && nowMs - checkedMs > DAY_MS) await this.remove(id);
    }
  }
}

/** Returns true if one of the reading's product codes gives the pack `id`. A PZN and the GTIN that embeds it are one code. */
export function namesPack(reading: Reading, id: string): boolean {
  const asGtin = (text: string) => text.replace(/^2:(\d{8})(?= )/, (_, pzn: string) => `1:${gtinOfPzn(pzn)}`);
  return reading.products.some((product) => asGtin(idOf({ ...reading, products: [product] })) === asGtin(id));
}

/** Returns true if the last verdict or the holder's own answer forbids using the pack. */
export const isUnusable = ({ overall, isDenied }: Pack) => overall === "do-not-use" || isDenied === true;

export const isRecalled = ({ reasons }: Pack) => reasons.some((code) => /^state\.(recalled|withdrawn)/.test(code));

/** Returns true if a hospital has reported a recall of the pack's batch. */
export const isRecallReported = ({ reasons }: Pack) => reasons.includes(RECALL_REPORTED);

/** Forgets everything that this origin stored: packs, what is trusted, the saved page. */
export async function forgetAll(): Promise<void> {
  const known = await indexedDB.databases();
  await Promise.all(known.map(({ name = "" }) => finished(indexedDB.deleteDatabase(name))));
}

const DAY_MS = 86_400_000;
const inStore = objectStore("medproof-page", "packs");
