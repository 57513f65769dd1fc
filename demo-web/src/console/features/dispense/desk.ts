// The dispensing desk. It handles scans strictly in the order in which they were made, however slow the node is, so
// each pack goes to the patient whose wristband came before it.

import { randomKey, Refusal, type Schema } from "../../api/client.js";
import { normaliseCode } from "../../scanner/codes.js";
import { playSound, type Sound } from "../../scanner/sounds.js";
import { CapsLockError, loadPatient, mergedInto, type Patient } from "../patients/api.js";
import { checkCode, dispense, type Dispensing, findMedicine, loadOutbox, parseQuantity } from "./api.js";
import { ask, classify, decideBatch, decidePack, decideShelf, identify, refused } from "./decide.js";
import {
  type Cause,
  checkObjection,
  dispensingOf,
  hasWarning,
  isCountedBox,
  isGiven,
  isPack,
  type Line,
  type Outcome,
  requestFor,
  type Round,
} from "./lines.js";
import { followQueued } from "./queued.js";
import type { Shelf } from "./shelves.js";

/** The quantity typed for the next pack. It is used once, and outlasts a refused pack. */
interface NextAmount {
  text: string;
  isUsed?: boolean;
}

/** Everything that the dispensing page shows. */
export interface DeskState {
  round: Round | undefined;
  /** All scans, newest first. */
  lines: Line[];
  /** The line that the banner is about. */
  latest: { id: number; isRepeat?: boolean } | undefined;
  /** The number of scans and answers that the node has not dealt with yet. */
  pending: number;
  nextAmount: NextAmount | undefined;
  /** True if the person at the scanner may have moved on to another patient. */
  needsConfirmation: boolean;
}

/** The state and actions of dispensing, for one user in one tab. */
export class Desk {
  /** False once the user has logged out. Scans that are still waiting are then dropped. */
  isActive = true;
  #state: DeskState = {
    round: undefined,
    lines: [],
    latest: undefined,
    pending: 0,
    nextAmount: undefined,
    needsConfirmation: false,
  };
  readonly #listeners = new Set<() => void>();
  #queue: Promise<void> = Promise.resolve();
  #activeMs = 0;
  #ward: number | null | undefined;

  readonly state = (): DeskState => this.#state;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  /** Handles a wristband, a pack or any other code. */
  readonly scan = (scan: string): void => {
    const [timeMs, { nextAmount }] = [Date.now(), this.#state];
    this.#enqueue(async () => {
      this.#noteActivity(timeMs);
      const kind = await classify(scan, this.#state.round?.patient).catch((error: unknown) =>
        error instanceof CapsLockError ? "capsLock" : "patientUnchecked",
      );
      if (kind === "goods") await this.#takeGoods(scan, nextAmount?.isUsed ? undefined : nextAmount);
      else if (typeof kind === "object") this.#begin(kind);
      else this.#losePatient(scan, kind === "unknown-wristband" ? "patientNotFound" : kind);
    });
  };

  /** Takes a medicine without a barcode, and asks for its batch and quantity. */
  readonly pick = (product: string): void => {
    const timeMs = Date.now();
    const { nextAmount } = this.#state;
    this.#enqueue(async () => {
      this.#noteActivity(timeMs);
      const amount = nextAmount?.isUsed ? undefined : nextAmount;
      const id = this.#add("", { identity: product, quantity: partOf(amount) });
      await this.#process(id, undefined, this.#findObstacle([], amount));
      this.#useUp(amount, id);
    });
  };

  /** Starts dispensing to a patient, or to the patient with this ID. */
  readonly select = (patient: Patient | string): void => {
    this.#enqueue(async () => {
      const found = typeof patient === "string" ? await loadPatient(patient).catch(() => undefined) : patient;
      if (found) this.#begin(found);
      else this.#losePatient("", "patientUnchecked");
    });
  };

  /** Ends the round, after the scans that are still waiting. */
  readonly finish = (): void => this.#enqueue(() => this.#switchTo(undefined));

  /** Refuses later packs until the user confirms the patient. */
  doubtPatient(): void {
    this.#enqueue(() => this.#requireConfirmation());
  }

  /** Sets the quantity for the next pack. Without `text`, whole packs are dispensed. */
  setNextAmount(text: string | undefined): void {
    this.#set({ nextAmount: text === undefined ? undefined : { text } });
  }

  /** Dispenses a line with the user's answer to its question. */
  answer(
    id: number,
    answer: Pick<Line, "quantity" | "shelf" | "allowsShortfall" | "prescription" | "overrideReason">,
  ): void {
    if (this.#line(id).outcome.state !== "question") return;
    if (answer.shelf) this.#ward = answer.shelf.ward;
    this.#update(id, { ...answer, outcome: { state: "checking" } });
    this.#enqueue(async () => {
      const outcome =
        answer.shelf && (await decideShelf(this.#line(id), answer.shelf).catch((error: unknown) => refused({ error })));
      if (outcome) this.#settle(id, outcome);
      else await this.#send(id);
    });
  }

  /** Asks for the reason to dispense a line that the prescription check has refused. */
  override(id: number): void {
    this.#reconsider(id, ({ title }) => this.#update(id, { outcome: ask({ about: "override", objection: title }) }));
  }

  /** Dispenses what the prescription has left, from a pack that holds more. */
  dispenseRest(id: number): void {
    this.#reconsider(id, ({ availableUnits: value = 0 }) => {
      this.#update(id, { quantity: { value, unit: "unit" }, outcome: { state: "checking" } });
      return this.#send(id);
    });
  }

  /** Checks a line again, after the user has entered what its question lacked. */
  recheck(id: number): void {
    if (this.#line(id).outcome.state !== "question") return;
    this.#update(id, { outcome: { state: "checking" } });
    this.#enqueue(() => this.#process(id, undefined, undefined));
  }

  /** Leaves a line's question unanswered, so that nothing is dispensed. */
  cancel(id: number): void {
    if (this.#line(id).outcome.state === "question") this.#update(id, { outcome: refused({ refusal: "cancelled" }) });
  }

  /** Sends a dispensing again whose response was lost. */
  retry(id: number): void {
    this.#enqueue(async () => {
      if (this.#line(id).outcome.state === "unknown") await this.#send(id);
    });
  }

  /** Removes the pinned failures from the top of the page. */
  dismissPinned(): void {
    this.#set({ lines: this.#state.lines.map((line) => (line.isPinned ? { ...line, isPinned: false } : line)) });
  }

  /** Takes note that a dispensing was undone, or that the patient returned some of it. */
  noteReversal({ id, returned_quantity }: Dispensing, isReturned: boolean): void {
    for (const line of this.#state.lines) {
      const dispensing = dispensingOf(line);
      if (dispensing?.id === id)
        this.#update(line.id, {
          isReturned,
          outcome: { state: "dispensed", dispensing: { ...dispensing, returned_quantity } },
        });
    }
  }

  /** Finds out what became of the queued dispensings. */
  async refreshQueued(): Promise<void> {
    const queued = this.#state.lines.filter(({ outcome }) => outcome.state === "queued");
    const outbox = await loadOutbox();
    for (const line of queued) {
      const outcome = await followQueued(line, outbox);
      if (!outcome) continue;
      this.#update(line.id, { outcome, isPinned: outcome.state === "rejected" });
      if (outcome.state === "rejected") playSound("refusal");
    }
  }

  /** Acts on a line that the prescription check has refused, if its patient is still at the desk. */
  #reconsider(id: number, act: (objection: Refusal["told"]) => unknown): void {
    this.#enqueue(async () => {
      const line = this.#line(id);
      const objection = checkObjection(line);
      if (!objection || line.round !== this.#state.round || this.#state.needsConfirmation) return;
      // The typed quantity has outlasted the refusal, and now belongs to this line again.
      if (line.quantity) this.setNextAmount(undefined);
      this.#update(id, { isPinned: false });
      await act(objection);
    });
  }

  #requireConfirmation(): void {
    this.#set({ needsConfirmation: this.#state.round !== undefined, latest: undefined });
  }

  #begin(patient: Patient): void {
    if (patient.active === false || mergedInto(patient)) return this.#losePatient("", "patientInactive");
    this.#activeMs = Date.now();
    if (patient.id === this.#state.round?.patient.id) this.#set({ needsConfirmation: false, latest: undefined });
    else if (this.#switchTo({ patient })) return;
    playSound("success");
  }

  #losePatient(code: string, refusal: "patientNotFound" | "patientUnchecked" | "patientInactive" | "capsLock"): void {
    this.#switchTo(undefined);
    this.#settle(this.#add(code), refused({ refusal }));
  }

  #noteActivity(timeMs: number): void {
    if (timeMs - this.#activeMs > MAX_PAUSE_MS) this.#requireConfirmation();
    this.#activeMs = timeMs;
  }

  /** Changes the round. Returns true if that left questions unanswered, which the user is warned about. */
  #switchTo(round: Round | undefined): boolean {
    const open = this.#state.lines.filter(({ outcome }) => outcome.state === "question");
    for (const { id } of open) this.#update(id, { outcome: refused({ refusal: "unanswered" }), isPinned: true });
    if (open.length > 0) playSound("refusal");
    if (this.#state.nextAmount) this.#state.nextAmount.isUsed = true;
    this.#set({ round, latest: undefined, nextAmount: undefined, needsConfirmation: false });
    return open.length > 0;
  }

  async #takeGoods(scan: string, nextAmount: NextAmount | undefined): Promise<void> {
    const code = await normaliseCode(scan).catch(() => scan);
    const identity = await identify(code).catch(() => code);
    const earlier = this.#state.lines.filter((line) => line.identity === identity);
    const obstacle = this.#findObstacle(earlier, nextAmount);
    const lost = earlier.find(({ outcome }) => outcome.state === "unknown");
    if (lost && !obstacle) return this.#send(lost.id);
    if (!nextAmount && earlier.some(({ outcome }) => outcome.state === "question")) return playSound("warning");
    for (const { id } of earlier) this.cancel(id);
    const id = this.#add(code, { identity, quantity: partOf(nextAmount) });
    const given = earlier.find((line) => isGiven(line) && line.round?.patient.id === this.#state.round?.patient.id);
    await this.#process(id, given, obstacle);
    this.#useUp(nextAmount, id);
  }

  async #process(id: number, given: Line | undefined, obstacle: Cause | undefined): Promise<void> {
    const outcome = await this.#decide(id, given, obstacle).catch((error: unknown) => refused({ error }));
    if (outcome === "repeat") return this.#ignoreRepeat(id, given);
    if (outcome) this.#settle(id, outcome);
    else await this.#send(id);
  }

  #useUp(nextAmount: NextAmount | undefined, id: number): void {
    if (nextAmount && this.#line(id).outcome.state !== "refused") {
      nextAmount.isUsed = true;
      if (this.#state.nextAmount === nextAmount) this.setNextAmount(undefined);
    }
  }

  /** Returns the reason why no pack can be dispensed now, whatever the node says about it. */
  #findObstacle(earlier: Line[], nextAmount: NextAmount | undefined): Cause | undefined {
    const { round, needsConfirmation } = this.#state;
    if (!round) return { refusal: "noPatient" };
    if (needsConfirmation) return { refusal: "unconfirmed" };
    if (nextAmount && parseQuantity(nextAmount.text, MAX_AMOUNT) === undefined) return { refusal: "badQuantity" };
    const isLostForOther = earlier.some(
      (line) => line.outcome.state === "unknown" && line.round?.patient.id !== round.patient.id,
    );
    return isLostForOther ? { refusal: "unknownForOther" } : undefined;
  }

  /** Checks a line at the node. `given` is the same code's earlier dispensing to this patient. */
  async #decide(
    id: number,
    given: Line | undefined,
    obstacle: Cause | undefined,
  ): Promise<Outcome | "repeat" | undefined> {
    const { code, identity, quantity } = this.#line(id);
    // A double scan is no sign of a copied code, so it must not raise an alert.
    const check = code ? await checkCode(code, given !== undefined || obstacle !== undefined) : undefined;
    const product = check ? (check.counted_lots?.[0]?.product ?? check.reading?.products[0]) : identity;
    const line = this.#update(id, {
      ...(check && { check }),
      medicine: product === undefined ? undefined : await findMedicine(product),
    });
    if (obstacle) return refused(obstacle);
    if (check && isPack(line)) {
      // Somebody else may have undone the earlier dispensing.
      const isStillOut = isCountedBox(line) || check.waiting !== null || check.axes.states.effective !== "active";
      if (given && isStillOut && !quantity) return "repeat";
      if (!isCountedBox(line)) return decidePack(line, check);
    }
    const decided = await decideBatch(line, { isRepeat: given !== undefined, ward: this.#ward });
    // A code that only this hospital has linked has no name of its own.
    const shelf = "state" in decided ? firstShelf(decided) : decided;
    if (shelf && !line.medicine) this.#update(id, { medicine: await findMedicine(shelf.product) });
    if ("state" in decided) return decided;
    this.#update(id, { shelf: decided });
    return undefined;
  }

  #ignoreRepeat(id: number, given: Line | undefined): void {
    this.#set({
      lines: this.#state.lines.filter((line) => line.id !== id),
      latest: given && { id: given.id, isRepeat: true },
    });
    playSound("warning");
  }

  async #send(id: number): Promise<void> {
    const line = this.#line(id);
    const lost = line.outcome.state === "unknown" ? line.outcome : undefined;
    const { request, key } = lost ?? { request: requestFor(line), key: randomKey() };
    try {
      const dispensing = await dispense(request, key);
      if (dispensing.ledger) this.#update(id, { wasQueued: true });
      this.#settle(id, { state: dispensing.ledger ? "queued" : "dispensed", dispensing });
    } catch (error) {
      if (error instanceof Refusal && error.told.isConfirmable && line.shelf && !isPack(line))
        return this.#settle(id, ask({ about: "shortfall", shelf: line.shelf }));
      if (error instanceof Refusal && error.told.code === "prescription.several")
        return this.#settle(id, ask({ about: "prescription", ids: error.told.prescriptions ?? [] }));
      // A refused login says nothing about an earlier attempt.
      const isRefused = error instanceof Refusal && (error.isFinal || (!lost && [401, 403].includes(error.status)));
      this.#settle(id, isRefused ? refused({ error }) : { state: "unknown", error, request, key });
    }
  }

  #settle(id: number, outcome: Outcome): void {
    const isWarned = "dispensing" in outcome && hasWarning(outcome.dispensing);
    // The answer to the next scan would replace this refusal or warning before anybody has read it.
    this.#update(id, { outcome, isPinned: (isWarned || outcome.state === "refused") && this.#state.pending > 1 });
    this.#set({ latest: { id } });
    playSound(isWarned ? "warning" : (SOUNDS[outcome.state] ?? "warning"));
  }

  #enqueue(task: () => unknown): void {
    this.#set({ pending: this.#state.pending + 1 });
    this.#queue = this.#queue.then(async () => {
      try {
        if (this.isActive) await task();
      } catch (error) {
        this.#switchTo(undefined);
        this.#settle(this.#add(""), refused({ error }));
      }
      this.#set({ pending: this.#state.pending - 1 });
    });
  }

  #add(code: string, more: Partial<Line> = {}): number {
    const { lines, round } = this.#state;
    const id = (lines[0]?.id ?? 0) + 1;
    this.#set({
      lines: [
        { id, timeMs: Date.now(), code, identity: code, round, outcome: { state: "checking" }, ...more },
        ...lines,
      ],
    });
    return id;
  }

  #line(id: number): Line {
    const line = this.#state.lines.find((candidate) => candidate.id === id);
    if (!line) throw new Error(`no line ${id}`);
    return line;
  }

  #update(id: number, change: Partial<Line>): Line {
    this.#set({ lines: this.#state.lines.map((line) => (line.id === id ? { ...line, ...change } : line)) });
    return this.#line(id);
  }

  #set(change: Partial<DeskState>): void {
    this.#state = { ...this.#state, ...change };
    for (const listener of this.#listeners) listener();
  }
}

/** Converts the typed part of a pack, which always counts base units. */
function partOf(nextAmount: NextAmount | undefined): Schema<"RequestedQuantity"> | undefined {
  const value = parseQuantity(nextAmount?.text ?? "", MAX_AMOUNT);
  return value === undefined ? undefined : { value, unit: "unit" };
}

const firstShelf = (outcome: Outcome): Shelf | undefined =>
  outcome.state === "question" && outcome.question.about === "batch" ? outcome.question.shelves[0] : undefined;

const SOUNDS: Partial<Record<Outcome["state"], Sound>> = {
  dispensed: "success",
  refused: "refusal",
  unknown: "refusal",
};
/** After this time without a scan, the next pack may be for another patient. */
const MAX_PAUSE_MS = 300_000;
/** The largest quantity that the ledger can count. */
const MAX_AMOUNT = 65_535;
