import type { Advanced, AnchorInfo, Many, ManySettled, Opened, ScanInfo, Verdict } from "./records.js";
/** The fields of a request, in their order. */
export declare class Request {
    number(value: bigint): this;
    byte(value: number): this;
    bytes(value: Uint8Array): this;
    text(value: string): this;
    texts(values: readonly string[]): this;
    optional(value: bigint | undefined): this;
    /** All fields as the wasm takes them. */
    whole(): Uint8Array;
}
/** What an answer holds. The problem, if it could not be given, is thrown. */
export declare function read<T>(answer: Uint8Array, value: Read<T>): T;
declare class Fields {
    constructor(answer: Uint8Array);
    byte(): number;
    length(): number;
    number(): bigint;
    bytes(): Uint8Array;
}
type Read<T> = (fields: Fields) => T;
export declare const number: Read<bigint>;
export declare const bytes: Read<Uint8Array>;
export declare const maybe: <T>(value: Read<T>) => Read<T | null>;
export declare const verdict: Read<Verdict>;
export declare const opened: Read<Opened>;
export declare const many: Read<Many>;
export declare const advanced: Read<Advanced>;
export declare const scanInfo: Read<ScanInfo>;
export declare const manySettled: Read<ManySettled>;
export declare const texts: Read<string[]>;
/** What a client trusts and how far it has come. */
export interface Info {
    anchor: AnchorInfo;
    height: bigint;
    history_size: bigint;
    fork: Uint8Array | null;
}
export declare const info: Read<Info>;
export {};
