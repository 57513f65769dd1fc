/** How a request to a node ended. */
export type Reply = {
    result: "bytes";
    bytes: Uint8Array;
}
/** The node said no, by a status and perhaps a problem document. */
 | {
    result: "refused";
    status: number;
    code: string | null;
    bits: number | null;
} | {
    result: "no-answer";
    cause: "network" | "timeout" | "too-large";
};
/** A node that is asked and not believed. */
export declare class Node {
    readonly url: URL;
    constructor(url: string | URL, request: typeof fetch, timeoutMs: number);
    updates(from: bigint, size: bigint): Promise<Reply>;
    proof(scan: string, have: bigint): Promise<Reply>;
    proofs(scans: readonly string[], have: bigint): Promise<Reply>;
    bundle(scan: string, have: bigint): Promise<Reply>;
    notice(product: string, lot: string | null, have: bigint): Promise<Reply>;
    seller(domain: string, have: bigint): Promise<Reply>;
    /** `product` is scheme, colon, code. */
    bucket(bits: number, prefix: Uint8Array, product: string, have: bigint): Promise<Reply>;
}
