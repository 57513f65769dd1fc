import type { Advanced, AnchorInfo, Many, ManySettled, Opened, Policy, ScanInfo, Settled, Verdict } from "./records.js";
/** The verifier, once its wasm has started. */
export declare class Verifier {
    /** A light client that trusts `anchor`, which may be text in Base64, and goes on from what an earlier one stored. */
    client(anchor: Uint8Array | string, memory?: Uint8Array | null): Client;
    /** Reads the text of a scan. What a scanner damaged is repaired, unless `strict`. */
    parseScan(scan: string, strict?: boolean): ScanInfo;
    /**
     * The codes to ask a node for, each with one reading of the scan: the scan itself where it has only one, none if it is
     * unreadable. One proof about all of them goes to `Client.settle`.
     */
    scanCodes(scan: string): string[];
    /** The height of a fork, if its two headers were both signed by the quorum that it names. */
    checkFork(fork: Uint8Array): bigint;
    /** The message in the text of a QR code or in a URL fragment; null if it is neither. */
    messageFromText(carried: string): Uint8Array | null;
}
/** A light client. It holds what it trusts; bytes from nodes are checked against that. */
export declare class Client {
    /** What is to be stored before an answer is shown. */
    memory(): Uint8Array;
    /** What this client trusts. */
    anchor(): AnchorInfo;
    /** The newest trusted height. */
    height(): bigint;
    /** The log size from which an update should prove that history was only added to. */
    historySize(): bigint;
    /** Evidence of a fork, if one was seen: anyone can check it with `Verifier.checkFork`. */
    fork(): Uint8Array | null;
    /** What to ask a node for, so that it does not learn which pack it is; null unless the scan names one pack. */
    bucketPrefix(scan: string, bits: number): Uint8Array | null;
    /** Goes forward to the update's header. */
    advance(update: Uint8Array, nowMs: number | bigint): Advanced;
    /** The verdict about the text of a scan. */
    verify(scan: string, proof: Uint8Array, nowMs: number | bigint, policy: Policy): Verdict;
    /** The answer about a scan that may have several readings, from one proof about all its codes. */
    settle(scan: string, proof: Uint8Array, nowMs: number | bigint, policy: Policy): Settled;
    /** The answers about several scans, from one proof about the codes of all. */
    settleMany(scans: string[], proof: Uint8Array, nowMs: number | bigint, policy: Policy): ManySettled;
    /** The verdict about one scanned pack, from a bucket of its product. */
    verifyBucket(scan: string, bucket: Uint8Array, nowMs: number | bigint, policy: Policy): Verdict;
    /** The verdict about the text of a scan from a bundle, with what the bundle proves beside it. */
    verifyBundle(scan: string, bundle: Uint8Array, nowMs: number | bigint, policy: Policy): Opened;
    /** The verdicts about several scans from one proof, which must answer exactly these. */
    verifyMany(scans: string[], proof: Uint8Array, nowMs: number | bigint, policy: Policy): Many;
    /** Gives the memory of the wasm back. Without it, the garbage collector does so later. */
    free(): void;
}
