import type { FullVerifier } from "../full.js";
import type { ProductInfo, Purpose, Recalled } from "../records.js";
import type { Verifier } from "../verifier.js";
import type { Answer, LookupPolicy, ManyAnswer, OpenedAnswer, SellerAnswer } from "./answer.js";
import { type Storage } from "./storage.js";
/** What a checker is made of. Its anchor is bytes, or their Base64 in `Options<string>`. */
export interface Options<Anchor = Uint8Array> {
    verifier: Verifier;
    /** No longer needed: every verifier reads bundles. */
    full?: () => Promise<FullVerifier>;
    /** What is trusted. It comes with the page or app, never from a node. */
    anchor: Anchor;
    /** Addresses of nodes. They come with the page or app, never from a scan. */
    nodes: readonly (string | URL)[];
    /** Left out: IndexedDB where there is one. */
    storage?: Storage;
    lookup?: LookupPolicy;
    /** How long one request may take; left out: 4,000 ms. */
    timeoutMs?: number;
    /** The clock of this device, in ms since 1970 UTC. */
    now?: () => number;
    fetch?: typeof fetch;
}
/** Answers scans by the steps of `docs/CLIENT.md`. */
export declare class Checker {
    constructor(options: Options);
    constructor(options: Options<Uint8Array | string>);
    /** The answer about one scan; `carried` is a proof, bucket or bundle that was kept, for when no node answers. */
    check(scan: string, purpose: Purpose, carried?: Uint8Array | null): Promise<Answer>;
    /**
     * The answers about several scans, from one proof. Nodes learn exactly which packs. A proof is about 10,000 codes at most; a
     * typed one counts up to four times, for its letter case is open.
     */
    checkMany(scans: readonly string[], purpose: Purpose): Promise<ManyAnswer>;
    /** The verdict about one scan from what a file or QR code holds, without asking any node. */
    checkCarried(scan: string, purpose: Purpose, proof: Uint8Array): Promise<Answer>;
    /**
     * Names and timeline of one scan, proved. For when somebody wants to read them: nodes learn exactly which pack.
     * `carried` is a bundle that was kept, for when no node answers.
     */
    open(scan: string, purpose: Purpose, carried?: Uint8Array | null): Promise<OpenedAnswer>;
    /**
     * What a product is called, as the first node says that can prove it; null where none can. `code` is that of the product alone,
     * so that nodes learn no pack.
     */
    product(code: string): Promise<ProductInfo | null>;
    /**
     * Who recalled a lot, or with null a whole product, when and why, as the first node says that can prove it; null where none can.
     * Nodes learn no pack. The verifier must be that of `@medproof/verify/full`.
     */
    recalled(product: string, lot: string | null): Promise<Recalled | null>;
    /**
     * Who the seller at a domain is, proved. `domain` is a host name in lower case; nodes learn it, and no pack. The
     * verifier must be that of `@medproof/verify/full`.
     */
    seller(domain: string): Promise<SellerAnswer>;
}
