import { type Question, Reply } from "../glue/medproof_wasm.js";
/** Sends the verifier's requests over HTTP. It trusts no response, and limits the size and duration of each. */
export declare class Transport {
    constructor(request: typeof fetch, timeoutMs: number, reportsOffline?: boolean);
    /** Sends one request. The promise never rejects. */
    send({ node, url, body, most_bytes: maxBytes }: Question, stop?: AbortSignal): Promise<Reply>;
}
/** Starts to watch for timeouts. The returned function lists the nodes that have had one since. */
export declare function watchTimeouts(): () => string[];
/** Returns a node's base URL with a final slash. Throws unless it is HTTP or HTTPS. */
export declare function baseUrl(address: string | URL): string;
