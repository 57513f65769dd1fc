import type { Reading, Recalled, ScanInfo } from "@medproof/verify";
import type { Assessment, Replies, ScannedItem } from "@medproof/verify/answer";
import type { Answer } from "@medproof/verify/flow";
import { indexedStore } from "@medproof/verify/saved";
import { idOf, packId } from "@medproof/verify/ui/pack.js";
import { gtinOfPzn } from "@medproof/verify/ui/product.js";
import { finished } from "@medproof/verify/ui/database.js";
import { updateAndAnnounce } from "@medproof/verify/ui/tabs.js";
import type { LeafletState } from "./leaflet/versions.js";
import type { ReleasedFields } from "./released_record.js";

export { isFromNode } from "@medproof/verify/ui/answer/expiry.js";
export { packId } from "@medproof/verify/ui/pack.js";

/** A checked item, with what is needed to assess it again without a connection. */
export interface Pack extends LeafletState, ReleasedFields {
  id: string;
  scan: string;
  /** A code with the reading that counts and no other, where an answer said which. */
  code?: string | null;
  /** Whether a person chose to keep it. Others are forgotten after a day. */
  isKept: boolean;
  product: string | null;
  serial: string | null;
  lot: string | null;
  /** Records of released versions lack these two. Read them with `storedOf` and `repliesOf`. */
  facts?: string;
  replies?: Partial<Replies>;
  /** When it was checked (0 if never), in ms since 1970. */
  checkedMs: number;
  proof: Uint8Array | null;
  /** Set if the patient added it from a hospital's records. Only released versions wrote `day` and `isSplit`. */
  hospital?: {
    name: string;
    /** Whether the register showed the hospital's recall notice on this pack when `/my/` was last opened. */
    isNoticeProved?: boolean;
    /** The ends of its records' IDs, by which it follows a correction of the batch or the pack. */
    records?: string[];
    day?: number | null;
    isSplit?: boolean;
  };
  /** Whether somebody has scanned or typed its code, so that it does not depend on a hospital's record. */
  isScanned?: boolean;
  /** Whose it is, or what it is for, in a person's own words. */
  label?: string;
  news?: News | null;
  /** Names and events, proved, once a person has asked for them. */
  bundle?: Uint8Array | undefined;
  /** The proved recall order, for the pack's journey. */
  recall?: Recalled;
}

/** A change that the person has not seen yet. */
export type News = "recalled" | "bad" | "ended";

/** Creates the record of an item that is not stored yet. */
export const newPack = ({ id, product, sscc, serial, batch }: ScannedItem, scan: string): Pack =>
  ({ id, scan, code: scan, isKept: false, product: product?.replace(/^\d+:/, "") ?? sscc, serial, lot: batch, checkedMs: 0, proof: null });

/** Returns the fields that a check changes. A proof of only the batch does not replace the pack's own. */
export function checkedFields({ facts, checkedAt, item, source }: Assessment, evidence: Answer | null): Partial<Pack> {
  const isProved = source !== "batch" && evidence?.verdict && evidence.verdict.overall !== "cannot-tell";
  return {
    facts,
    ...(checkedAt && { checkedMs: Date.parse(checkedAt) }),
    ...(isProved && { lot: evidence.verdict?.axes.lot_ledger ?? item?.batch ?? null }),
    ...(isProved && evidence.proof && { proof: evidence.proof }),
  };
}

/** Returns true if the register shows a hospital's recall notice on the pack itself. */
export const provesNotice = ({ reasons }: Assessment): boolean => reasons.includes("state.recalled-pack");

/** Packs on this device. Only this page's origin can read them. */
export class Packs {
  async all(): Promise<Pack[]> {
    return (await store.all()).sort((left, right) => right.checkedMs - left.checkedMs);
  }

  /** Those that a person keeps; none where a browser stores nothing. */
  async kept(): Promise<Pack[]> {
    return (await this.all().catch(() => [])).filter((pack) => pack.isKept);
  }

  async find(id: string): Promise<Pack | null> {
    return store.get(id);
  }

  /** Finds the record that `reading` names by any of its product codes. A saved one comes first. */
  async findByReading(reading: Reading): Promise<Pack | null> {
    const same = (await this.all().catch(() => [])).filter(({ id }) => id === idOf(reading) || namesPack(reading, id));
    return same.find(({ isKept }) => isKept) ?? same[0] ?? null;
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
    return this.#write(pack.id, pack, () => news);
  }

  /** As `change`, for a pack that nobody has in hand: one that was forgotten meanwhile stays so. */
  renew(id: string, news: Partial<Pack>): Promise<boolean> {
    return this.#write(id, null, () => news);
  }

  /** As `renew`, with fields that depend on the stored record. Reading and writing are one transaction. */
  update(id: string, fieldsFor: (stored: Pack) => Partial<Pack>): Promise<boolean> {
    return this.#write(id, null, fieldsFor);
  }

  async #write(id: string, first: Pack | null, fieldsFor: (stored: Pack) => Partial<Pack>): Promise<boolean> {
    const write = (isBare: boolean) => updateAndAnnounce(store, id, (stored) => {
      const known = stored ?? first;
      if (!known) return null;
      const news = fieldsFor(known);
      const less = isBare && { bundle: undefined, ..."proof" in news && { proof: null } };
      return { ...first, ...known, ...news, ...less };
    });
    return write(false).then(() => true, () => write(true).then(() => false));
  }

  async remove(id: string): Promise<void> {
    await updateAndAnnounce(store, id, () => null);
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

/** Forgets everything that this origin stored: packs, what is trusted, the saved page. */
export async function forgetAll(): Promise<void> {
  const known = await indexedDB.databases();
  await Promise.all(known.map(({ name = "" }) => finished(indexedDB.deleteDatabase(name))));
}

const DAY_MS = 86_400_000;
const store = indexedStore<Pack>("medproof-page", "packs");
