import type { Assessment } from "../answer/index.js";
import { POLL_MS } from "../ui/answer/expiry.js";
import { RENEW_MS, RETRY_MS, watchDevice } from "../ui/device.js";
import { announceWarning, isCalmer, watchWarnings } from "../ui/tabs.js";

/** A running watch. */
export interface Watcher {
  /** Checks again now. Resolves once the callback has the result. */
  refresh: () => Promise<void>;
  /** Ends the timers and requests. The callback does not run again. */
  stop: () => void;
}

/** The steps of a watch. */
export interface Renewable {
  /** Asks the nodes, and returns whether they proved everything. */
  check: (signal: AbortSignal) => Promise<boolean>;
  /** Decides the answers again without a request, and returns whether one has changed. */
  assess: () => boolean;
  /** Returns the answers on display. */
  shown: () => Assessment[];
  onError?: ((error: unknown) => void) | undefined;
}

const running = new Set<Renewal>();

/** Checks at once and whenever that is due. Checks run in order, so that an older result never replaces a newer one. */
export class Renewal {
  readonly #end = new AbortController();
  readonly #subject: Renewable;
  #queue: Promise<unknown> = Promise.resolve();
  /** The check that has not started yet. It serves every request until then. */
  #next: Promise<void> | undefined;
  #startedMs = Date.now();
  #intervalMs = RETRY_MS;

  constructor(subject: Renewable) {
    this.#subject = subject;
    const onChange = (): void => {
      subject.assess();
      this.renew();
    };
    const onPoll = (): void => {
      if (subject.assess() || Math.abs(Date.now() - this.#startedMs) >= this.#intervalMs) this.renew();
    };
    watchDevice({ onChange, onPoll }, POLL_MS, this.signal);
    watchWarnings(subject.shown, () => this.renew(), this.signal);
    running.add(this);
    this.signal.addEventListener("abort", () => running.delete(this));
    this.renew();
  }

  /** Renews the watches that show the product of a new warning more calmly. That includes other tabs. */
  static announce(answer: Assessment): void {
    const { tone, item } = answer;
    if (tone === "bad" || tone === "warn") Renewal.renewShowing((other) => isCalmer(other, [tone, item?.product]));
    announceWarning(answer);
  }

  /** Renews the watches that show a matching answer. */
  static renewShowing(matches: (answer: Assessment) => boolean): void {
    for (const renewal of running) if (renewal.#subject.shown().some(matches)) renewal.renew();
  }

  get signal(): AbortSignal {
    return this.#end.signal;
  }

  readonly stop = (): void => this.#end.abort();

  readonly refresh = (): Promise<void> =>
    (this.#next ??= this.enqueue(async () => {
      this.#next = undefined;
      this.#startedMs = Date.now();
      this.#intervalMs = RETRY_MS;
      if (await this.#subject.check(this.signal)) this.#intervalMs = RENEW_MS;
    }));

  /** Checks again in the background. Without `onError`, a failure is an unhandled rejection. */
  renew(): void {
    void this.refresh().catch(this.#subject.onError);
  }

  /** Runs `work` after all earlier work, unless the watch has ended. */
  enqueue(work: () => Promise<void>): Promise<void> {
    const result = this.#queue.then(() => (this.signal.aborted ? undefined : work()));
    this.#queue = result.catch(() => undefined);
    return result.catch((error: unknown) => {
      if (!this.signal.aborted) throw error;
    });
  }
}
