import type { Source } from "./index.js";
import type { Policy, Recalled, Seller } from "./records.js";
import { Client, Verifier } from "./verifier.js";
export * from "./exports.js";
/** The verifier that also reads recall notices, sellers' proofs and disclosed records. */
export declare class FullVerifier extends Verifier {
    client(anchor: Uint8Array | string, memory?: Uint8Array | null): FullClient;
}
/** A light client that also reads recall notices, sellers' proofs and disclosed records. */
export declare class FullClient extends Client {
    /**
     * Whether the seller at `domain` is a member that may give medicines to patients, from a bundle about one member.
     * `domain` is a host name in lower case, without port; a name in other letters as `xn--`.
     */
    verifySeller(domain: string, bundle: Uint8Array, nowMs: number | bigint, policy: Policy): Seller;
    /**
     * Who ordered the recall or withdrawal of a lot, or with null of a whole product, when and why. `product` is as readings have it.
     */
    verifyNotice(product: string, lot: string | null, notice: Uint8Array, nowMs: number | bigint): Recalled;
    /** Whether disclosed fields belong to the record on the ledger; null if no such record is there. */
    verifyRecord(disclosure: Uint8Array, proof: Uint8Array, nowMs: number | bigint): boolean | null;
}
/** Starts the verifier, once, as `load` of `@medproof/verify` does. Node hands in the bytes of `@medproof/verify/full.wasm`. */
export declare function load(source?: Source): Promise<FullVerifier>;
