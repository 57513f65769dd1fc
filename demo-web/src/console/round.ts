import type { Patient } from "../shared/hospital/fhir.js";
import { isEnd, Refusal } from "../shared/hospital/node.js";
import type { App } from "./app.js";
import { undo } from "./dispensings.js";
import type { Errand } from "./errands.js";
import { deedsFor, look, type Seen } from "./packs.js";
import { given } from "./reader.js";

/**
 * How far one pack has come: the node is being asked, somebody has to say how much of it or that it is meant, it was given out,
 * the node said no, it could not be asked, or it was taken back.
 */
export type Progress = "asked" | "amount" | "doubt" | "pause" | "given" | "refused" | "failed" | "back";

/** One pack of a round. */
export interface Line {
  /** It stays the same, wherever the line stands. */
  readonly number: number;
  readonly scan: string;
  /** How many units of it, if not all. */
  amount: number | undefined;
  progress: Progress;
  seen?: Seen;
  errand?: Errand;
  /** Why something failed. */
  cause?: unknown;
}

/** What was done last, for whoever listens rather than looks. */
export interface Told {
  is: "twice" | "changed";
  line: Line;
}

/** Packs that go to one patient, one scan after the other, until somebody says that this is all. */
export class Round {
  readonly patient: Patient;
  readonly lines: Line[] = [];
  /** Called when something changed. */
  draw: (told?: Told) => void = () => undefined;
  readonly #app: Pick<App, "node" | "rights" | "errands" | "work">;
  /** Scans wait for one another: none is lost while the node works. */
  #turn: Promise<unknown> = Promise.resolve();
  #lastMs = Date.now();
  #count = 0;

  constructor(app: Pick<App, "node" | "rights" | "errands" | "work">, patient: Patient) {
    [this.#app, this.patient] = [app, patient];
  }

  /** Packs about which somebody still has to say something. */
  get open(): Line[] {
    return this.lines.filter(({ progress }) => !["given", "refused", "back"].includes(progress));
  }

  /** Gives out the pack with this code, or `amount` units of it. */
  take(code: string, amount?: number): void {
    const isLate = Date.now() - this.#lastMs > LONGEST_PAUSE_MS;
    this.#lastMs = Date.now();
    this.#after(async () => {
      const scan = await given(code);
      const known = this.lines.find((line) => line.scan === scan && line.progress !== "back");
      // Another part of the same box is meant where somebody says how much.
      if (known?.progress === "given" && amount === undefined) return this.draw({ is: "twice", line: known });
      if (known?.errand && known.progress === "failed") return this.#trying(known, () => this.#finish(known));
      // What was asked or said about this pack before is asked anew.
      if (known && known.progress !== "given") this.lines.splice(this.lines.indexOf(known), 1);
      const line: Line = { number: ++this.#count, scan, amount, progress: "asked" };
      this.lines.unshift(line);
      this.draw();
      await this.#trying(line, () => (isLate ? this.#wonder(line) : this.#give(line, false)));
    });
  }

  /** Goes on with a pack about which something was asked: somebody said how much, or that it is meant. */
  goOn(line: Line, amount?: number): void {
    this.#lastMs = Date.now();
    if (amount !== undefined) line.amount = amount;
    const isMeant = line.progress === "doubt";
    this.#after(() => this.#trying(line, () => (line.errand ? this.#finish(line) : this.#give(line, isMeant))));
  }

  /** Takes back what was given out. */
  takeBack(line: Line): void {
    const { dispensing } = line.errand ?? {};
    if (!dispensing) return;
    this.#after(async () => {
      if (line.progress === "back") return;
      line.cause = undefined;
      try {
        await undo(this.#app.node, line.scan, dispensing);
        line.progress = "back";
      } catch (cause) {
        line.cause = cause;
        this.#ended(cause);
      }
      this.draw({ is: "changed", line });
    });
  }

  #after(task: () => Promise<void>): void {
    // Whatever happens to one, the next one has its turn.
    this.#turn = this.#turn.then(task).catch(() => undefined);
  }

  async #trying(line: Line, task: () => Promise<void>): Promise<void> {
    [line.progress, line.cause] = ["asked", undefined];
    await task().catch((cause: unknown) => {
      const isRefused = cause instanceof Refusal && cause.isFinal && !isEnd(cause);
      [line.progress, line.cause] = [isRefused ? "refused" : "failed", cause];
      this.#ended(cause);
    });
    this.draw({ is: "changed", line });
  }

  /** Where the login has ended, the page asks for it, and comes back to the round. */
  #ended(cause: unknown): void {
    if (isEnd(cause)) this.#app.work(() => Promise.reject(cause));
  }

  /** Nobody scanned for long: it may be another patient's pack by now. */
  async #wonder(line: Line): Promise<void> {
    line.seen = await look(this.#app, line.scan);
    line.progress = "pause";
  }

  async #give(line: Line, isMeant: boolean): Promise<void> {
    const seen = await look(this.#app, line.scan);
    const { overall, axes: { states, quantity_left: left } } = seen.verdict;
    line.seen = seen;
    if (!deedsFor(this.#app.rights, seen).includes("dispense")) return void (line.progress = "refused");
    const isOpened = states.pack === OPENED;
    const isTooMuch = left !== null && (line.amount ?? 0) > left;
    if (isTooMuch || (isOpened && line.amount === undefined)) return void (line.progress = "amount");
    // That it was opened is what a warning is about; whoever says how much knows it.
    if (overall === "warn" && !isOpened && !isMeant) return void (line.progress = "doubt");
    line.errand = this.#app.errands.begin(seen, this.patient, line.amount);
    await this.#finish(line);
  }

  async #finish(line: Line): Promise<void> {
    if (line.errand) await this.#app.errands.finish(line.errand);
    line.progress = "given";
  }
}

/** The state of a pack of which a part was given out. */
const OPENED = 3;

/** After so long without a scan it is asked whether the next pack is for the same patient. */
const LONGEST_PAUSE_MS = 300_000;
