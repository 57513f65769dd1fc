/** Where the newest trusted header stays between visits. Only this application may write there. */
export interface Storage {
    load(): Promise<Uint8Array | null>;
    save(memory: Uint8Array): Promise<void>;
    /** Runs `work` while no other page of this application works on the same memory. */
    alone<T>(work: () => Promise<T>): Promise<T>;
}
/** Memory that ends with the page: for tests, and where nothing may be stored. */
export declare class VolatileStorage implements Storage {
    load(): Promise<Uint8Array | null>;
    save(memory: Uint8Array): Promise<void>;
    alone<T>(work: () => Promise<T>): Promise<T>;
}
/** Memory in IndexedDB, one entry for each anchor. */
export declare class IndexedStorage implements Storage {
    /** `key` tells chains apart: the anchor's fingerprint. */
    constructor(key: string);
    load(): Promise<Uint8Array | null>;
    save(memory: Uint8Array): Promise<void>;
    alone<T>(work: () => Promise<T>): Promise<T>;
}
