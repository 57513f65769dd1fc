import type { ProductInfo, Purpose, Recalled } from "../records.js";
import type { Verifier } from "../verifier.js";
import type { Answer, ContractValueAnswer, LeafletAnswer, LookupPolicy, ManyAnswer, OpenedAnswer, SellerAnswer } from "./answer.js";
import { type Storage } from "./storage.js";
/** The settings of a checker. Its anchor is bytes, or their Base64 in `Options<string>`. */
export interface Options<Anchor = Uint8Array> {
    verifier: Verifier;
    /** No longer needed: there is only one verifier. */
    full?: () => Promise<Verifier>;
    /** The trust anchor. It comes with the page or app, never from a node. */
    anchor: Anchor;
    /** Addresses of nodes. They come with the page or app, never from a scan. */
    nodes: readonly (string | URL)[];
    /** The default is IndexedDB, where it exists. */
    storage?: Storage;
    lookup?: LookupPolicy;
    /** The timeout of one request. The default is 4,000 ms. A leaflet or picture may take 30 times as long while data arrives. */
    timeoutMs?: number;
    /** The clock of this device, in ms since 1970 UTC. */
    now?: () => number;
    fetch?: typeof fetch;
}
/** The choice of a leaflet. */
export interface LeafletOptions {
    /** The pack's lot, preferably the verdict's `lot_ledger`. It is never sent. The default is the lot in the scan. */
    lot?: string | null | undefined;
    /** The reader's language, as a BCP 47 tag. The default is `en`. */
    language?: string | undefined;
    /** The reader's country, such as `CN`. */
    market?: string | undefined;
    /** The `proof` of an earlier answer. It is verified again and used if no node proves anything. */
    saved?: Uint8Array | null | undefined;
}
/** Answers scans by the steps of `docs/client.md`. The verifier decides what to request and which response counts. */
export declare class Checker {
    constructor(options: Options);
    constructor(options: Options<Uint8Array | string>);
    /** Checks one scan. `carried` is a saved proof, bucket or bundle, to use if no node answers. */
    check(scan: string, purpose: Purpose, carried?: Uint8Array | null): Promise<Answer>;
    /** Checks one scan against a proof from a file or QR code, without asking any node. */
    checkCarried(scan: string, purpose: Purpose, proof: Uint8Array): Promise<Answer>;
    /**
     * Checks several scans against one proof. Nodes learn exactly which packs. A proof covers at most 10,000 codes; a typed code
     * counts up to four times, because its letter case is uncertain.
     */
    checkMany(scans: readonly string[], purpose: Purpose): Promise<ManyAnswer>;
    /**
     * Fetches the proved names and timeline of one scan. Nodes learn exactly which pack, so call it only when somebody wants to read
     * them. `carried` is a saved bundle, to use if no node answers.
     */
    open(scan: string, purpose: Purpose, carried?: Uint8Array | null): Promise<OpenedAnswer>;
    /** Fetches a product's proved names, or null if no node proves them. `code` names the product alone, so nodes learn no pack. */
    product(code: string): Promise<ProductInfo | null>;
    /**
     * Fetches who recalled a lot (null: the whole product), when and why. `product` is one of a reading's `products`, or a scan.
     * Null means that no node proves a recall, not that there is none: only a verdict says that. Nodes learn no pack.
     */
    recalled(product: string, lot: string | null): Promise<Recalled | null>;
    /** Checks the seller at `domain`, a lowercase host name. Nodes learn the domain, and no pack. */
    seller(domain: string): Promise<SellerAnswer>;
    /** Checks the public value that a ledger contract has under `key`, or its absence. Nodes learn the contract and the key. */
    checkContractValue(contract: number | string, key: string): Promise<ContractValueAnswer>;
    /**
     * Fetches the current leaflet, or the proof that there is none. `productOrScan` is one of a reading's `products`, or a scan.
     * Nodes learn the product, language and market, but neither the lot nor the pack.
     */
    leaflet(productOrScan: string, options?: LeafletOptions): Promise<LeafletAnswer>;
    /**
     * Fetches a PNG, JPEG, GIF or WebP file, or returns null if no node sends one with this hash. Fetch all of a leaflet's `pictures`,
     * or nodes can infer the lot.
     */
    leafletPicture(hash: string): Promise<Uint8Array | null>;
}
