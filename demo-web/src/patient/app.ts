import type { AnchorInfo, Purpose, ScanInfo } from "@medproof/verify";
import type { Assessment, Choice, Replies } from "@medproof/verify/answer";
import type { Catalogue } from "@medproof/verify/explain";
import type { Answer, Lookup } from "@medproof/verify/flow";
import type { Scanner } from "@medproof/verify/ui/scan/scanner.js";
import type { Check } from "./check/check.js";
import type { Packs } from "./packs.js";
import type { Receipt } from "./report.js";
import type { PageWords } from "./words/index.js";

/** What is known so far about the pack in hand. */
export interface Session {
  /** Names this scan in the browser's history. */
  key: string | null;
  scan: string | null;
  read: ScanInfo | null;
  /** What stood in each field, where the code was typed: one wrong character is likely. */
  typed: Typed | null;
  /** The replies so far. They are never carried over to the next pack. */
  replies: Partial<Replies>;
  /** A reply that `answer` does not reflect yet. */
  choice: Choice | null;
  /** A proof from a file, a link or a QR code. */
  carried: Uint8Array | null;
  answer: Assessment | null;
  /** The verdict and the proof behind `answer`. */
  evidence: Answer | null;
  /** The receipt of the report about this pack. */
  receipt: Receipt | null;
  /** What stands in the field for several codes. */
  codes: string;
  /** Set once those codes are submitted or scanned. The screen then shows their results. */
  several: SeveralRequest | null;
  lookup: Lookup | null;
  /** The saved pack whose leaflet was opened without its answer. */
  savedId: string | null;
  /** Whether the person has opened a saved medicine, and not read its code. */
  isFromList: boolean;
}

/** A code as it was typed. */
export type Typed = Record<"code" | "serial" | "lot", string>;

/** Before a pack is in hand. */
export const NO_PACK = { key: null, scan: null, read: null, typed: null, replies: {}, choice: null, answer: null, evidence: null, receipt: null, carried: null, savedId: null, isFromList: false };

/** The replies about a list of codes. */
export interface SeveralRequest {
  /** Whether the codes came from the camera or a photo. */
  isScanned: boolean;
  purpose: Purpose | null;
  /** The indices of the typed codes that the person has compared with their packs. */
  compared: number[];
}

/** The request for codes that were just scanned. */
export const SCANNED: SeveralRequest = { isScanned: true, purpose: null, compared: [] };

/** What every screen has at hand. */
export interface App {
  readonly session: Session;
  readonly language: string;
  readonly text: PageWords;
  readonly check: Check;
  readonly packs: Packs;
  /** Says `renewed` when more may be known about the kept packs, `outdated` when they need a check, and `saved` when one is added. */
  readonly news: EventTarget;
  readonly scanner: Scanner;
  readonly nodes: readonly string[];
  readonly hotline: string;
  /** The trust file. */
  anchor(): Promise<Uint8Array>;
  catalogue(): Promise<Catalogue>;
  /** From now on the kept packs are checked by themselves. */
  watchKept(): Promise<void>;
  about(): Promise<AnchorInfo & { newest: bigint }>;
  /** Shows another screen; `isInstead`: the way back does not lead to the one that is left. */
  go(screen: ScreenName, isInstead?: boolean): void;
  /** Goes on with what was scanned or typed. */
  take(scan: string, typed?: Typed): Promise<void>;
  /** Shows the answer about a code that the page already has. */
  open(scan: string, replies?: Partial<Replies>, isFromList?: boolean): Promise<void>;
}

/** A screen: its heading and what stands below it. `leave` runs when another is shown. */
export interface Shown {
  title: string;
  content: (Node | null | false)[];
  leave?: () => void;
  /** Runs when the screen stands on the page. */
  enter?: () => void;
}

export type Screen = (app: App) => Shown | Promise<Shown>;

export const SCREENS = ["start", "camera", "collect", "type", "reading", "confirm", "answer", "leaflet", "cabinet", "several", "recalls", "pharmacist", "report", "about"] as const;
export type ScreenName = (typeof SCREENS)[number];
