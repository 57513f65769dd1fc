import type { Policy, Purpose, Reading, ScanInfo, Verdict } from "../records.js";
import type { Client } from "../verifier.js";
import type { Attempt, Lookup, LookupPolicy } from "./answer.js";
import type { Node, Reply } from "./node.js";
/** A verdict with the bytes that it came from. */
export interface Found {
    verdict: Verdict;
    node: string | null;
    proof: Uint8Array;
    lookup: Lookup;
    settled?: Resolved;
}
/** How a scan with several readings was read. */
export interface Resolved {
    /** The reading that counts, and a code with this reading alone; null where none counts. */
    reading: Reading | null;
    code: string | null;
    /** Where none counts: a code for each reading that is left, those that are registered before all. */
    choices: string[];
}
/** Asks nodes about one scan, each in its turn, until one shows a fresh record that a quorum signed. */
export declare class Search {
    readonly attempts: Attempt[];
    /** Whether any node sent bytes. */
    isAnswered: boolean;
    /** `codes`: one for each reading of the scan. */
    constructor(client: Client, scan: string, codes: readonly string[], read: ScanInfo, purpose: Purpose, now: () => number);
    run(nodes: readonly Node[], policy: LookupPolicy): Promise<Found | null>;
}
/** The answer about a scan with several readings, from a proof about the `codes` of all. */
export declare function settle(client: Client, scan: string, codes: readonly string[], proof: Uint8Array, now: number, policy: Policy): Resolved & {
    verdict: Verdict;
};
/** What a reply without bytes was, in one word. */
export declare function failure(reply: Exclude<Reply, {
    result: "bytes";
}>): string;
/** Whether a quorum signed what the verdict rests on. */
export declare function isTrusted(verdict: Verdict): boolean;
/** A fresh answer before a stale one, and any that a quorum signed before one that was refused. */
export declare function rank(verdict: Verdict): number;
/** Fresh, and signed by a quorum; or a fork, which no other answer outweighs. */
export declare const BEST = 3;
