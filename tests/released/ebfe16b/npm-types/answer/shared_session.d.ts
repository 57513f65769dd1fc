import { type Environment, type OpenClient } from "../flow/session.js";
import { type Attempt } from "../glue/medproof_wasm.js";
/** The result of asking all nodes for their newest header. */
export interface HeaderCheck {
    attempts: Attempt[];
    historyShown: boolean;
}
/** The sessions of one register. */
export declare class Sessions {
    readonly environment: Environment;
    constructor(environment: Environment);
    /** Runs `work` in the open session, or in a new one. */
    run<T>(work: (session: SharedSession) => Promise<T>): Promise<T>;
}
/** A client that stays restored, under the storage's lock, until its last user is done. */
export declare class SharedSession {
    readonly client: Promise<OpenClient>;
    constructor(environment: Environment);
    isOpen(): boolean;
    run<T>(work: (session: SharedSession) => Promise<T>): Promise<T>;
    /** Moves the client to the newest header, unless that is under way or has just been done. */
    checkHeader(): Promise<HeaderCheck>;
}
