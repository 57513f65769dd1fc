import type { Contents, ContractValue, Leaflet, LeafletAlerts, Opened, ScanInfo, Seller, Verdict } from "../records.js";

/** What a node learnt: a bucket hides the pack and shows the product, `exact` shows the pack. */
export type Lookup = "bucket" | "exact" | "carried";

/** Which lookups are allowed: a bucket and else exact (`bucket`), only a bucket, or exact at once. */
export type LookupPolicy = "bucket" | "bucket-only" | "exact";

/** One question to one node, and what came of it. */
export interface Attempt {
  node: string;
  asked: "update" | "bucket" | "proof" | "bundle" | "seller";
  /** `taken`, `status` with a number, `timeout`, `network`, `too-large`, or core's code. */
  outcome: string;
}

/** The fields that all answers share. */
export interface Common {
  /** `answered`: a node's bytes were judged. `no-answer`: none came. `not-asked`: nothing to ask for. */
  network: "answered" | "no-answer" | "not-asked";
  /** The node whose bytes gave the verdict; null if they came from elsewhere. */
  node: string | null;
  /** The bytes that gave the verdict, to be kept and carried. */
  proof: Uint8Array | null;
  lookup: Lookup | null;
  /** Whether a node showed, since the last visit or now, that history was only added to. */
  historyShown: boolean;
  /** Whether what is trusted was stored before this answer. */
  stored: boolean;
  /** Whether what an earlier visit stored could be read; if not, this one began at the anchor. */
  resumed: boolean;
  /** Evidence of a fork, if one was seen. */
  fork: Uint8Array | null;
  attempts: Attempt[];
}

/** The answer about one scan. */
export interface Answer extends Common {
  /** How the scan was read. */
  scan: ScanInfo;
  /** A code with the reading that counts and no other; null where none counts. To confirm what was typed is to ask about this code. */
  code?: string | null;
  /** Where the ledger left it open how the scan is to be read: a code for each reading, among which a person can choose. */
  choices?: string[];
  /** Null if no node answered and nothing was carried: there is nothing to judge. */
  verdict: Verdict | null;
}

/** The answer about several scans. */
export interface ManyAnswer extends Common {
  scans: ScanInfo[];
  verdicts: Verdict[] | null;
  contents: Contents[];
}

/** What was proved about the seller at a domain. */
export interface SellerAnswer extends Common {
  /** Null if no node sent a bundle about a member. */
  seller: Seller | null;
}

/** The answer about a contract's public value. Read `status` first: a null `value` alone does not prove absence. */
export interface ContractValueAnswer extends Common, ContractValue {}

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
  /** Cancels the call, which then rejects with the signal's reason. */
  signal?: AbortSignal | undefined;
}

/** The answer about a leaflet. Read `status` and `is_current` first. `proof` is the copy to save. */
export interface LeafletAnswer extends Common, Leaflet {
  /** The product that the answer is about, as `scheme:code`. */
  product: string;
  /** The lot for which the text was chosen. */
  lot: string | null;
  /** Safety changes in other languages, and the publisher's status. Null if nothing was proved. */
  alerts?: LeafletAlerts | null;
}

/** What was proved beside the verdict about one scan. */
export interface OpenedAnswer extends Common {
  scan: ScanInfo;
  /** Null if no node sent a bundle. */
  opened: Opened | null;
}
