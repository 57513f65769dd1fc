import type { Catalogue } from "../explain.js";
import type { Options } from "../flow/checker.js";
import type {
  Assessment,
  Change,
  CheckMode,
  Contents,
  HospitalRecord,
  Overview,
  Replies,
} from "../glue/medproof_wasm.js";
import type { Overall } from "../records.js";
import type { Source } from "../start.js";
import type { Verifier } from "../verifier.js";

export type {
  Assessment,
  Change,
  CheckMode,
  Choice,
  ChoiceKind,
  HospitalRecord,
  ItemKind,
  ListedMedicine,
  Medicine,
  NextStep,
  OpenQuestion,
  Overview,
  ProofSource,
  QuestionKind,
  Recall,
  RecallCause,
  RecallGrounds,
  RecallKind,
  RecallRisk,
  RecallSearch,
  Replies,
  ScannedItem,
  Timestamp,
  Tone,
} from "../glue/medproof_wasm.js";

/** The register to ask, and how to reach it. `fetch` is the transport. */
export type ConnectionOptions = Omit<Options<Uint8Array | string>, "verifier" | "full" | "lookup">;

/** The settings of `MedProof.connect`. */
export interface ConnectOptions extends ConnectionOptions {
  /** A BCP 47 tag. Texts are Chinese for `zh` and otherwise English, and dates follow the tag. The default is `en`. */
  language?: string;
  /** Texts that replace built-in ones, such as a translation of `@medproof/verify/messages/en.json`. */
  messages?: Catalogue;
  /** The wasm module, if the application serves it itself. */
  wasm?: Source;
}

/** The settings of an application that loads the verifier and the texts itself. */
export interface AssessorOptions extends ConnectionOptions {
  verifier: Verifier;
  language: string;
  messages: Catalogue;
}

/** The person's replies, all optional. */
export interface GivenReplies extends Partial<Omit<Replies, "hospital">> {
  hospital?: Partial<HospitalRecord> | null;
}

/** The settings of any call that asks nodes. */
export interface RequestOptions {
  /** Cancels the call, which then rejects with the signal's reason. */
  signal?: AbortSignal | undefined;
  /** The requests that the call may send. */
  mode?: CheckMode | undefined;
}

/** The settings of a check. */
export interface CheckOptions extends GivenReplies, RequestOptions {
  /** The `facts` of an earlier answer. They count until something newer is proved, and are ignored for another item. */
  facts?: string | null | undefined;
  /** A proof from a file or QR code, to use if no node sends one. */
  proof?: Uint8Array | null | undefined;
  /** A proof that this device stored. Unlike `proof`, it is ignored if it does not cover the scan. */
  savedProof?: Uint8Array | null | undefined;
  /** Receives the answer early, if the medicine's name or a recall's details still need requests. */
  onVerdict?: ((answer: Assessment) => void) | undefined;
}

/** A search for recalls. Without a name and a batch, it lists all. */
export interface RecallQuery {
  /** The medicine's name, manufacturer or code, or a part of it. */
  name?: string | undefined;
  /** The batch number, as printed. */
  batch?: string | undefined;
  /** The maximum number of medicines to return. The default is 50. */
  limit?: number | undefined;
}

/** The part of an answer that an application stores. A whole `Assessment` will do. */
export interface Stored {
  scan: string;
  facts: string;
  replies?: GivenReplies | undefined;
  /** A node that already knows the pack, such as the hospital's. `recheck` may name the pack to it. */
  knownTo?: string | null | undefined;
}

/** A verdict of `Checker` that an application has saved. Days count from 1970-01-01. */
export interface SavedVerdict {
  scan: string;
  overall: Overall;
  reasons: readonly string[];
  lot?: string | null | undefined;
  expiryDay?: number | null | undefined;
  dispensedDay?: number | null | undefined;
  timeMs?: number | bigint | null | undefined;
}

/** The result of `checkMany`. */
export interface CheckedMany extends Overview {
  /** For each scanned case or pallet, how much of its contents was scanned too. */
  contents: Contents[];
}

/** The result of `recheck`. */
export interface Rechecked extends Overview {
  /** For each saved medicine, the change about which to notify the person. */
  changes: (Change | null)[];
}
