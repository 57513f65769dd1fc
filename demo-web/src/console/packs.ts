// Packs as the node sees them, and what may be done to them.

import type { Purpose, Reading, Verdict } from "@medproof/verify";
import type { App } from "./app.js";
import { codeOf } from "./names.js";
import { given, read } from "./reader.js";
import type { Rights } from "./rights.js";

export interface Medicine {
  product: string;
  aliases: string[];
  state: string;
  info: Record<"name_zh" | "name_en" | "strength" | "form" | "pack_size" | "holder", string> | null;
  lots: { lot: string; expiry: string; state: string }[];
}

/** A pack that was scanned, with the node's answer. */
export interface Seen {
  scan: string;
  reading: Reading | undefined;
  verdict: Verdict;
  purpose: Purpose;
  /** By which kind of event it was given out or set aside at this node, which the ledger does not know yet. */
  waits: number | null;
  /** By which kind of event it left the stock, if this organisation may take that back now. */
  undoable: number | null;
  medicine: Medicine | undefined;
}

export const DEEDS = ["receive", "dispense", "put-away", "ward-issue", "undo", "release", "quarantine"] as const;
export type Deed = (typeof DEEDS)[number];

/** Asks the node about a code. */
export async function look({ node, rights }: Pick<App, "node" | "rights">, code: string): Promise<Seen> {
  const scan = await given(code);
  const { readings } = await read(scan);
  const reading = readings.length === 1 ? readings[0] : undefined;
  // A case is received, never given out.
  const purpose = rights.may("post /v1/packs/dispense") && reading?.level !== "unit" ? "dispenser" : "receiver";
  const { verdicts: [answer] } = await node.ask<{ verdicts: Answered[] }>(`/v1/packs/verify?purpose=${purpose}`, [scan]);
  if (!answer) throw new TypeError("an answer for each code");
  const [product] = reading?.products ?? [];
  const medicine = product === undefined ? undefined : await medicineOf(node, product);
  return { scan, reading, verdict: withBigInts(answer), purpose, waits: answer.waiting, undoable: answer.undoable, medicine };
}

/** The medicine with this code, or with this one beside its own. */
export async function medicineOf(node: App["node"], product: string): Promise<Medicine | undefined> {
  const { medicines } = await node.get<{ medicines: Medicine[] }>(`/v1/medicines?q=${encodeURIComponent(codeOf(product))}`);
  return medicines.find((medicine) => medicine.product === product || medicine.aliases.includes(product));
}

/** What may be done next with a pack: what its state allows, and the role. A refusal of the node may still come. */
export const deedsFor = (rights: Rights, seen: Seen): Deed[] => fitting(seen).filter((deed) => rights.may(`post /v1/packs/${deed}`));

/** What fits the pack but is for others to do, and the roles that may. */
export const deedsOfOthers = (rights: Rights, seen: Seen): [Deed, string[]][] =>
  fitting(seen).filter((deed) => !rights.may(`post /v1/packs/${deed}`)).map((deed): [Deed, string[]] => [deed, rights.who(`post /v1/packs/${deed}`)])
    .filter(([, roles]) => roles.length > 0);

/** What its state allows. */
function fitting({ verdict: { overall, axes }, waits, undoable }: Seen): Deed[] {
  const isUnit = axes.level === "unit";
  const state = isUnit ? axes.states.unit : axes.states.pack;
  // What happens to a case happens to the packs in it.
  if (axes.identifier !== "registered" || state === null || waits !== null || isInCase(axes)) return [];
  const isFit = overall === "ok" || overall === "warn";
  const fits: Record<Deed, boolean> = {
    receive: isFit && state === IN_TRANSIT,
    "put-away": isFit && HERE.includes(state),
    "ward-issue": isFit && HERE.includes(state),
    dispense: isFit && HERE.includes(state) && !isUnit,
    // An opened box has dispensings that can come back, even where its last event cannot be undone.
    undo: undoable !== null || (!isUnit && state === OPENED),
    release: state === QUARANTINED,
    quarantine: [...HERE, IN_TRANSIT, LOCKED].includes(state) && axes.states.effective !== "quarantined",
  };
  return DEEDS.filter((deed) => fits[deed]);
}

/** A case on its way is received as a whole. Of one that is here a verdict does not say whether it was unpacked: the node knows. */
export const isInCase = ({ level, states }: Verdict["axes"]): boolean => level === "pack" && states.unit === IN_TRANSIT;

/** States by their numbers: docs/format.md. Active and partly given out lie at their holder's. */
const HERE = [1, 3];
const [IN_TRANSIT, OPENED, LOCKED, QUARANTINED] = [2, 3, 7, 8];

type Answered = Verdict & { waiting: number | null; undoable: number | null };

/** JSON has no numbers of 64 bits: the verifier's records have. */
function withBigInts({ overall, reasons, axes }: Answered): Verdict {
  const big = (value: unknown) => (value === null || value === undefined ? null : BigInt(value as number | string));
  const { problem } = axes;
  return {
    overall,
    reasons,
    axes: {
      ...axes,
      age_ms: big(axes.age_ms),
      height: big(axes.height),
      time_ms: big(axes.time_ms),
      problem: problem && { code: problem.code, expected: big(problem.expected), found: big(problem.found) },
    },
  };
}

/** Kinds of event that keep a pack from patients: lock and quarantine. */
export const isSetAside = (kind: number | undefined): boolean => kind === 1100 || kind === 1102;
