import * as argument from "../arguments.js";
import { VerifyError, problem } from "../error.js";
import { Inquiry } from "../glue/medproof_wasm.js";
import type { ProductInfo, Purpose, Recalled, ScanInfo } from "../records.js";
import type { Verifier } from "../verifier.js";
import type { Answer, ContractValueAnswer, LeafletAnswer, LeafletOptions, LookupPolicy, ManyAnswer, OpenedAnswer, SellerAnswer } from "./answer.js";
import { environmentOf } from "./environment.js";
import { checkSeller, fetchLeaflet, fetchPicture } from "./lookups.js";
import { asRead, common } from "./outcome.js";
import { type Environment, type Outcome, runInquiry } from "./session.js";
import type { Storage } from "./storage.js";

/** The settings of a checker. Its anchor is bytes, or their Base64 in `Options<string>`. */
export interface Options<Anchor = Uint8Array> {
  verifier: Verifier;
  /** No longer needed: there is only one verifier. */
  full?: () => Promise<Verifier>;
  /** The trust anchor. It comes with the page or app, never from a node. */
  anchor: Anchor;
  /** Addresses of nodes. They come with the page or app, never from a scan. */
  nodes: readonly (string | URL)[];
  /** API keys by node address, for a higher quota. Each is sent only to its node. Use them on servers only. */
  apiKeys?: Record<string, string> | undefined;
  /** The default is IndexedDB, where it exists. */
  storage?: Storage;
  lookup?: LookupPolicy;
  /** The timeout of one request. The default is 4,000 ms. A leaflet or picture may take 30 times as long while data arrives. */
  timeoutMs?: number;
  /** The clock of this device, in ms since 1970 UTC. */
  now?: () => number;
  fetch?: typeof fetch;
}

/** Answers scans by the steps of `docs/reference/client.md`. The verifier decides what to request and which response counts. */
export class Checker {
  readonly #environment: Environment;
  readonly #lookup: LookupPolicy;

  // Programs that name the constructor's type know only this form.
  constructor(options: Options);
  constructor(options: Options<Uint8Array | string>);
  constructor(options: Options<Uint8Array | string>) {
    this.#environment = environmentOf(options);
    this.#lookup = options.lookup ?? "bucket";
  }

  /** Checks one scan. `carried` is a saved proof, bucket or bundle, to use if no node answers. */
  check(scan: string, purpose: Purpose, carried?: Uint8Array | null): Promise<Answer> {
    return this.#check(scan, this.#environment.verifier.parseScan(scan), purpose, this.#lookup, carried);
  }

  /** Checks one scan against a proof from a file or QR code, without asking any node. */
  checkCarried(scan: string, purpose: Purpose, proof: Uint8Array): Promise<Answer> {
    return this.#check(scan, this.#environment.verifier.parseScan(scan), purpose, "carried", proof);
  }

  /**
   * Checks several scans against one proof. Nodes learn exactly which packs. A proof covers at most 10,000 codes; a typed code
   * counts up to four times, because its letter case is uncertain.
   */
  async checkMany(scans: readonly string[], purpose: Purpose): Promise<ManyAnswer> {
    const outcome = await runInquiry(this.#environment, () => Inquiry.settleMany(argument.texts(scans), argument.text(purpose)));
    const { many, readings } = outcome;
    return {
      ...common(outcome, many !== null),
      scans: scans.map((scan, index) => asRead(readings[index]) ?? this.#environment.verifier.parseScan(scan)),
      verdicts: many?.verdicts ?? null,
      contents: many?.contents ?? [],
    };
  }

  /**
   * Fetches the proved names and timeline of one scan. Nodes learn exactly which pack, so call it only when somebody wants to read
   * them. `carried` is a saved bundle, to use if no node answers.
   */
  async open(scan: string, purpose: Purpose, carried?: Uint8Array | null): Promise<OpenedAnswer> {
    const { verifier } = this.#environment;
    const read = verifier.parseScan(scan);
    // A bundle covers one reading. Without a code, the inquiry asks no node.
    const [code = ""] = read.result === "read" ? verifier.scanCodes(scan) : [];
    const outcome = await this.#inquire(code, purpose, "bundle", carried);
    const { verdict, node } = outcome;
    const unnamed = verdict && node !== null ? { verdict, product: null, issuer: null, timeline: null, refused: [] } : null;
    const opened = outcome.opened ?? unnamed;
    return { ...common(outcome, verdict !== null), ...(!opened && { proof: null, lookup: null }), scan: read, opened };
  }

  /** Fetches a product's proved names, or null if no node proves them. `code` names the product alone, so nodes learn no pack. */
  async product(code: string): Promise<ProductInfo | null> {
    return (await runInquiry(this.#environment, () => Inquiry.product(argument.text(code)))).product;
  }

  /**
   * Fetches who recalled a lot (null: the whole product), when and why. `product` is one of a reading's `products`, or a scan.
   * Null means that no node proves a recall, not that there is none: only a verdict says that. Nodes learn no pack.
   */
  async recalled(product: string, lot: string | null): Promise<Recalled | null> {
    const [scanned = product] = /^\d:/.test(product) ? [] : (this.#environment.verifier.parseScan(product).readings[0]?.products ?? []);
    return (await runInquiry(this.#environment, () => Inquiry.recalled(argument.text(scanned), argument.optional(lot, argument.text)))).recalled;
  }

  /** Checks the seller at `domain`, a lowercase host name. Nodes learn the domain, and no pack. */
  async seller(domain: string): Promise<SellerAnswer> {
    return checkSeller(this.#environment, domain);
  }

  /** Checks the public value that a ledger contract has under `key`, or its absence. Nodes learn the contract and the key. */
  async checkContractValue(contract: number | string, key: string): Promise<ContractValueAnswer> {
    const subject = argument.contractKey(contract, key);
    const outcome = await runInquiry(this.#environment, () => Inquiry.contractValue(...subject));
    const result = outcome.contract_value;
    if (result === null) throw new VerifyError(problem("verifier.failed"));
    return { ...common(outcome, result.reason !== "contract.no-answer"), ...result };
  }

  /**
   * Fetches the current leaflet, or the proof that there is none. `productOrScan` is one of a reading's `products`, or a scan.
   * Nodes learn the product, language and market, but neither the lot nor the pack.
   */
  async leaflet(productOrScan: string, options: LeafletOptions = {}): Promise<LeafletAnswer> {
    return fetchLeaflet(this.#environment, productOrScan, options);
  }

  /**
   * Fetches a PNG, JPEG, GIF or WebP file, or returns null if no node sends one with this hash. Fetch all of a leaflet's `pictures`,
   * or nodes can infer the lot.
   */
  async leafletPicture(hash: string): Promise<Uint8Array | null> {
    return fetchPicture(this.#environment, hash);
  }

  async #check(scan: string, read: ScanInfo, purpose: Purpose, lookup: string, carried: Uint8Array | null | undefined): Promise<Answer> {
    const outcome = await this.#inquire(scan, purpose, lookup, carried);
    const { verdict, reading, proof, choices } = outcome;
    const codes = this.#environment.verifier.scanCodes(scan);
    const isSettled = codes.length > 1 && proof !== null;
    const firstCode = read.result === "read" ? (codes[0] ?? null) : null;
    const chosen = isSettled ? { scan: asRead(reading) ?? read, code: outcome.code } : { scan: read, code: firstCode };
    return { ...common(outcome, verdict !== null), ...chosen, choices, verdict };
  }

  #inquire(scan: string, purpose: Purpose, lookup: string, carried: Uint8Array | null | undefined): Promise<Outcome> {
    return runInquiry(this.#environment, () => Inquiry.check(scan, argument.text(purpose), argument.text(lookup), argument.optional(carried, argument.bytes)));
  }
}
