import type { Catalogue, Severity } from "@medproof/verify/explain";
import type { Patient } from "../shared/hospital/fhir.js";
import type { Calls, Told } from "../shared/hospital/node.js";
import type { Account, CreatedApiKey, Made } from "./account.js";
import type { Alert } from "./alert.js";
import type { Delivery } from "./delivery.js";
import type { Despatch } from "./despatch.js";
import type { Errands } from "./errands.js";
import type { Ward } from "./house.js";
import type { Refused } from "./many.js";
import type { Deed, Medicine, Seen } from "./packs.js";
import type { Recalled } from "./recall.js";
import type { Call, Rights } from "./rights.js";
import type { Scans } from "./scans.js";
import type { Sorting } from "./sorting.js";
import type { Round } from "./round.js";
import type { Step } from "./trade.js";
import type { ConsoleWords } from "./words/en.js";

/** What a screen is about. It stands in memory alone: in no address, no title and no storage. */
export interface About {
  /** The code of a pack, as it was given. */
  scan?: string;
  /** The pack, once the node answered about it. */
  seen?: Seen;
  /** To whom it goes. */
  patient?: Patient;
  deed?: Deed;
  /** Whether the node keeps what was done until the ledger has it. */
  waits?: boolean;
  /** What was searched for. */
  query?: string;
  /** Somebody who may log in, and what was made for them just now. */
  account?: Account;
  made?: Made;
  /** An API key that was just created. */
  apiKey?: CreatedApiKey;
  /** Whether somebody else chose the password. */
  isInitial?: boolean;
  /** Which part of a list is shown first. */
  view?: string;
  /** Whether what is shown was entered just now. */
  isEntered?: boolean;
  /** How much of a list was entered just now. */
  count?: string;
  /** What of it the node did not take. */
  left?: Told[];
  /** A delivery that was compared with what was sent. */
  delivery?: Delivery;
  /** A batch or medicine that is recalled or held back. */
  recalled?: Recalled;
  /** Packs of it that are set aside or sent back. */
  batch?: Sorting;
  /** Steps of one trade, the first one first. */
  trade?: Step[];
  /** What is being sent to whoever ordered it. */
  despatch?: Despatch;
  /** To which ward packs go, and which. */
  ward?: Ward;
  scans?: Scans;
  /** What became of packs that were scanned for one purpose. */
  collected?: Collected;
  /** What is ordered. */
  medicine?: Medicine;
  /** Something to look at. */
  alert?: Alert;
  /** What was written into a form, for whoever comes back to it. */
  written?: Record<string, string>;
  /** Where a list of older ones begins. */
  before?: string;
  /** What is asked before it is done. */
  question?: (app: App) => Question;
}

/** Packs and cases that were scanned for one purpose. */
export interface Collected {
  scans: Scans;
  /** With which of them it was not done, and why. */
  refused: Refused[];
  /** What was done, with a place for the count. */
  done: keyof ConsoleWords;
  /** Where it goes on. */
  next: ScreenName;
}

/** What is asked once more, because it cannot be taken back here. */
export interface Question {
  title: string;
  /** The heading, if it is another. */
  heading?: string;
  content: (Node | null | false)[];
  /** What is done, as the button says it. */
  yes: string;
  act: () => Promise<void>;
}

/** What every screen has at hand. */
export interface App {
  readonly language: string;
  readonly text: ConsoleWords;
  readonly node: Calls;
  readonly rights: Rights;
  readonly errands: Errands;
  /** The delivery that is being received. */
  readonly delivery: Delivery;
  readonly catalogue: () => Promise<Catalogue>;
  /** Whether whoever is here may do what a screen is for. */
  readonly opens: (screen: ScreenName) => boolean;
  /** Shows another screen. */
  readonly go: (screen: ScreenName, about?: About) => void;
  /** The same, in place of the one that is shown: Back does not lead to a question that was answered. */
  readonly replace: (screen: ScreenName, about?: About) => void;
  /** Does something that takes a while, one at a time; what the node refuses is shown above everything. */
  readonly work: (task: () => Promise<void>) => void;
  /** Whether whoever is here logged in with an account. */
  readonly hasAccount: boolean;
  /** Changes the password. The node then ends the account's sessions, so this logs in again. */
  readonly changePassword: (old: string, chosen: string) => Promise<void>;
  /** Forgets who is here. */
  readonly leave: () => void;
  /** Ends the delivery that was being received. */
  readonly endDelivery: () => void;
  /** The packs that somebody is being given. */
  readonly round: Round | undefined;
  /** Goes on giving packs to a patient, or begins. */
  readonly roundOf: (patient: Patient) => Round;
  readonly endRound: () => void;
  /** Leads to what a code is about: a pack or case, or the patient who wears this wristband. */
  readonly open: (scan: string) => void;
}

/** A screen: its heading and what stands below it. */
export interface Shown {
  /** Names of patients do not stand here: it becomes the title of the browser's tab. */
  title: string;
  /** The heading, if it is another. */
  heading?: string;
  /** How good or bad the news in the heading is. */
  severity?: Severity;
  content: (Node | null | false)[];
  /** Takes what a scanner reads, which otherwise is a pack. */
  take?: (scan: string) => void;
}

export interface Screen {
  draw(app: App, about: About): Shown | Promise<Shown>;
  /** Who may not do this is led to the start. */
  call?: Call;
  /** Without this there is nothing to show: after the page was loaded anew, `instead` is. */
  needs?: keyof About;
  instead?: ScreenName;
}

export const SCREENS = ["start", "pack", "confirm", "done", "returns", "patients", "patient-new", "patient", "invite", "give", "open", "medicines", "medicine-new", "import", "stock", "opened", "search",
  "ask", "goods-in", "delivery", "delivered", "recalls", "recall", "recall-new", "reached", "aside", "return", "sorted", "alerts", "alert", "waiting", "orders", "order", "order-new", "order-confirm", "order-send", "collected", "ward", "ward-scan", "wards", "levels", "level", "charts",
  "audit", "node", "accesses", "password", "accounts", "account", "account-new", "account-made", "api-keys", "api-key-new", "api-key-created"] as const;
export type ScreenName = (typeof SCREENS)[number];
