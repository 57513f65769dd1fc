import type { AnchorInfo, Purpose, ScanInfo } from "@medproof/verify";
import type { Catalogue } from "@medproof/verify/explain";
import type { Answer, Lookup } from "@medproof/verify/flow";
import type { Check } from "./check/check.js";
import type { Answers } from "../shared/answer/purposes.js";
import type { Packs } from "./packs.js";
import type { Scanner } from "./scan/scanner.js";
import type { PageWords } from "./words/index.js";

/** What is known so far about the pack in hand. */
export interface Session {
  scan: string | null;
  read: ScanInfo | null;
  /** What stood in each field, where the code was typed: one wrong character is likely. */
  typed: Typed | null;
  /** Whether a person has compared the code with the pack. */
  isCompared: boolean;
  /** Whether a person says that the pack was given to somebody else. */
  isDenied: boolean;
  /** The dispensing day on which the user says they got the pack. */
  confirmedDay: number | null;
  /** Null until the user chooses one. It is never carried over to the next pack. */
  purpose: Purpose | null;
  /** A proof from a file, a link or a QR code. */
  carried: Uint8Array | null;
  answer: Answer | null;
  /** The answer for each purpose, and when this device verified them. */
  answers: Answers | null;
  checkedMs: number;
  /** What stands in the field for several codes. */
  codes: string;
  /** Whether the camera or a photo has just filled that field, so that the codes are checked at once. */
  hasScannedCodes: boolean;
  lookup: Lookup | null;
  /** The saved pack whose leaflet was opened without its answer. */
  savedId: string | null;
}

/** A code as it was typed. */
export type Typed = Record<"code" | "serial" | "lot", string>;

/** Before a pack is in hand. */
export const NO_PACK = { scan: null, read: null, typed: null, isCompared: false, isDenied: false, confirmedDay: null, purpose: null, answer: null, answers: null, carried: null, savedId: null };

/** What every screen has at hand. */
export interface App {
  readonly session: Session;
  readonly language: string;
  readonly text: PageWords;
  readonly check: Check;
  readonly packs: Packs;
  /** Says `renewed` when more may be known about the kept packs, and `saved` when one is added. */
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

export const SCREENS = ["start", "camera", "collect", "type", "reading", "confirm", "answer", "leaflet", "cabinet", "several", "pharmacist", "report", "about"] as const;
export type ScreenName = (typeof SCREENS)[number];
