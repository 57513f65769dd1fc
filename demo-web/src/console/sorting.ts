import type { Verdict } from "@medproof/verify";
import type { Calls } from "../shared/hospital/node.js";
import { type Refused, toMany } from "./many.js";
import type { Member } from "./names.js";
import { medicineOf } from "./packs.js";
import type { Recalled } from "./recall.js";
import { type Scanned, Scans } from "./scans.js";

/** Packs and cases of a recall that are put in quarantine, or sent back to somebody. */
export class Sorting {
  readonly scans = new Scans();
  readonly recalled: Recalled;
  /** Who gets them; nobody while they stay here. */
  readonly receiver: Member | undefined;
  /** Packs of another medicine or batch: they are left out. */
  others: Scanned[] = [];
  refused: Refused[] = [];

  constructor(recalled: Recalled, receiver?: Member) {
    [this.recalled, this.receiver] = [recalled, receiver];
  }

  /** The codes of what is meant. */
  get codes(): string[] {
    return this.scans.codes.filter((code) => !this.others.some(({ scan }) => scan === code));
  }

  /** Cases: what is in them is not compared. */
  get cases(): Scanned[] {
    return this.scans.newest.filter(({ reading }) => reading.sscc !== null);
  }

  /** Finds out which packs are of another medicine or batch. The ledger knows the batch where the code does not say it. */
  async compare(node: Calls): Promise<void> {
    const { product, lot } = this.recalled;
    const packs = this.scans.newest.filter(({ reading }) => reading.sscc === null);
    const [medicine, { verdicts }] = await Promise.all([
      medicineOf(node, product),
      packs.length === 0 ? { verdicts: [] } : node.ask<{ verdicts: Pick<Verdict, "axes">[] }>("/v1/packs/verify", packs.map(({ scan }) => scan)),
    ]);
    const codes = [product, ...(medicine?.aliases ?? [])];
    this.others = packs.filter(({ reading: { products: [main = ""] } }, at) => {
      // A pack that is not in the register has no batch there: the node refuses it by itself.
      const known = verdicts[at]?.axes.lot_ledger ?? lot;
      return !codes.includes(main) || (lot !== undefined && known !== lot);
    });
  }

  async finish(node: Calls): Promise<void> {
    const path = this.receiver ? `/v1/packs/return?consignee=${this.receiver.member}&reason=${RECALL}` : `/v1/packs/quarantine?reason=${RECALL_EXPECTED}`;
    this.refused = await toMany(node, path, this.codes);
  }
}

/** Why, as docs/events.md numbers it for returns and for holds. */
const [RECALL, RECALL_EXPECTED] = [2, 5];
