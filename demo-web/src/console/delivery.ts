import type { Answered, Calls } from "../shared/hospital/node.js";
import { type Refused, toMany } from "./many.js";
import { Scans } from "./scans.js";
import { type Step, coming, take } from "./trade.js";

/** A pack as the node names it. */
export interface Pack {
  product: string;
  serial: string;
  lot?: string;
  expiry?: string;
}

/** A code that does not agree with what was sent, and why. */
export interface Differing extends Partial<Pack>, Answered {
  /** Its place among the codes. */
  item: number;
  sscc?: string;
  lot_printed?: string;
  expiry_printed?: string;
}

/** What arrived against what was sent. */
interface Report {
  /** How many packs were sent, and how many of them are here. */
  advised: number;
  arrived: number;
  missing: Pack[];
  over: Differing[];
  misaligned: Differing[];
}

/** What belongs to one despatch, and how far it got. */
export interface Part extends Pick<Report, "advised" | "arrived" | "missing" | "misaligned"> {
  readonly advice: Step;
  readonly codes: string[];
  isReceived: boolean;
  /** The step that says what arrived. */
  delivery?: string;
  isTold: boolean;
}

/**
 * A delivery that is being received: scanned, compared, received, and the sender told what differs. Where something fails
 * it can be done again: what was done is not done twice. It is kept until it is finished, or the page is left.
 */
export class Delivery {
  readonly scans = new Scans();
  parts: Part[] = [];
  /** What no despatch names. */
  over: { code: string; why: Differing | undefined }[] = [];
  /** What could not be received. */
  refused: Refused[] = [];
  /** What was received, and could not be put in quarantine or put away. */
  failed: Refused[] = [];
  /** What was done after it was received. */
  readonly done = new Set<"put-away" | "quarantine" | "told">();
  /** How far it got: from the first that is received on, nothing more is scanned for it. */
  stage: "open" | "receiving" | "received" = "open";
  readonly #node: Calls;

  constructor(node: Calls) {
    this.#node = node;
  }

  get isBegun(): boolean {
    return this.scans.count > 0;
  }

  /** Codes of packs on which something else is printed than the ledger has. */
  get misaligned(): string[] {
    return this.parts.flatMap(({ codes, misaligned }) => misaligned.flatMap(({ item }) => codes[item] ?? []));
  }

  /** Codes of what was received. */
  get received(): string[] {
    const refused = new Set(this.refused.map(({ code }) => code));
    return [...this.parts.flatMap(({ codes }) => codes), ...this.over.map(({ code }) => code)].filter((code) => !refused.has(code));
  }

  /** Those of them that are in order. */
  get fit(): string[] {
    const { misaligned } = this;
    return this.received.filter((code) => !misaligned.includes(code));
  }

  get isAsSent(): boolean {
    return this.over.length === 0 && this.parts.every(({ missing, misaligned }) => missing.length + misaligned.length === 0);
  }

  /** Whether there is a sender to whom something could be told. */
  get isToTell(): boolean {
    return this.parts.some((part) => !part.isTold && this.#differs(part));
  }

  get isToQuarantine(): boolean {
    return this.misaligned.length > 0 && !this.done.has("quarantine");
  }

  /** Finds the despatches that the codes belong to, the newest first, and compares them. */
  async compare(): Promise<void> {
    const all = this.scans.codes;
    const parts: Part[] = [];
    let left = all.map((code) => ({ code, why: undefined as Differing | undefined }));
    for (const advice of (await coming(this.#node)).slice(0, MOST)) {
      if (left.length === 0) break;
      const codes = left.map(({ code }) => code);
      const report = await this.#node.ask<Report>(`/v1/deliveries/check?advice=${advice.trade}`, codes);
      const others = new Map(report.over.map((differing) => [differing.item, differing]));
      left = codes.flatMap((code, at) => {
        const why = others.get(at);
        // What was scanned with the case that it is in is counted.
        return why && why.type !== "node.item.twice" ? [{ code, why }] : [];
      });
      if (report.arrived === 0) continue;
      const own = codes.filter((_, at) => !others.has(at));
      const misaligned = report.misaligned.map((differing) => ({ ...differing, item: own.indexOf(codes[differing.item] ?? "") }));
      parts.push({ ...report, misaligned, advice, codes: own, isReceived: false, isTold: false });
    }
    [this.parts, this.over] = [parts, left];
  }

  /** Takes in what is here, and says so to whoever sent it. What no despatch names is tried, too: it may be on its way here. */
  async receive(): Promise<void> {
    this.stage = "receiving";
    for (const part of this.parts) {
      const { advice, codes, advised, arrived } = part;
      if (!part.isReceived) this.refused.push(...(await toMany(this.#node, `/v1/packs/receive?trade=${advice.trade}`, codes)));
      part.isReceived = true;
      part.delivery ??= await take(this.#node, "delivery", advice.member, { advised, arrived }, { follows: advice.trade });
    }
    const others = this.over.map(({ code }) => code);
    if (others.length > 0) this.refused.push(...(await toMany(this.#node, "/v1/packs/receive", others)));
    this.stage = "received";
  }

  /** Tells each sender what differs. */
  async tell(): Promise<void> {
    for (const part of this.parts) {
      const { advice, delivery, advised, arrived, missing, misaligned } = part;
      if (part.isTold || !this.#differs(part)) continue;
      const over = this.#isOnly(part) ? this.over.map(({ code, why }) => ({ ...why, code })) : [];
      await take(this.#node, "discrepancy", advice.member, { advised, arrived, missing, over, misaligned }, { ...(delivery !== undefined && { follows: delivery }) });
      part.isTold = true;
    }
    this.done.add("told");
  }

  #differs(part: Part): boolean {
    return part.missing.length + part.misaligned.length > 0 || (this.#isOnly(part) && this.over.length > 0);
  }

  /** Where several delivered at once, nobody knows whose it is that no despatch names: none of them is told of it. */
  #isOnly(part: Part): boolean {
    return this.parts.length === 1 && this.parts[0] === part;
  }

  /** Puts packs whose print does not agree aside. */
  async quarantine(): Promise<void> {
    this.failed.push(...(await toMany(this.#node, `/v1/packs/quarantine?reason=${DOCUMENTS}`, this.misaligned)));
    this.done.add("quarantine");
  }

  /** Puts into the store what was received and is in order. */
  async putAway(): Promise<void> {
    this.failed.push(...(await toMany(this.#node, "/v1/packs/put-away", this.fit)));
    this.done.add("put-away");
  }
}

/** The most despatches that are looked through. */
const MOST = 30;

/** Why they are put aside, as docs/events.md numbers it: what is written about them does not agree. */
const DOCUMENTS = 4;
