// Lets overlapping checks share one lock, one client and one header check.

import { attempt } from "../error.js";
import { type Environment, exchange, type OpenClient, withClient } from "../flow/session.js";
import { type Attempt, Inquiry } from "../glue/medproof_wasm.js";
import { CheckQueue } from "./queue.js";

/** The result of asking all nodes for their newest header. */
export interface HeaderCheck {
  attempts: Attempt[];
  historyShown: boolean;
}

/** The sessions of one register. */
export class Sessions {
  readonly environment: Environment;
  readonly #queue = new CheckQueue();
  #current: SharedSession | undefined;

  constructor(environment: Environment) {
    this.environment = environment;
  }

  /** Runs `work` when its turn comes, in the open session or in a new one. */
  run<T>(work: (session: SharedSession) => Promise<T>, signal?: AbortSignal): Promise<T> {
    return this.#queue.run(() => {
      if (this.#current?.isOpen() !== true) this.#current = new SharedSession(this.environment);
      return this.#current.run(work);
    }, signal);
  }
}

/** A client that stays restored, under the storage's lock, until its last user is done. */
export class SharedSession {
  readonly client: Promise<OpenClient>;
  readonly environment: Environment;
  readonly #end = new AbortController();
  #users = 0;
  #openUntilMs = Infinity;
  #header: Promise<HeaderCheck> | undefined;
  #headerUntilMs = Infinity;

  constructor(environment: Environment) {
    this.environment = environment;
    const ended = new Promise((resolve) => {
      this.#end.signal.addEventListener("abort", resolve);
    });
    this.client = new Promise((resolve, reject) => {
      withClient(environment, async (open) => {
        this.#openUntilMs = performance.now() + MAX_OPEN_MS;
        resolve(open);
        await ended;
        // A cancelled check may have seen a newer header or a fork.
        await open.save();
      }).catch(reject);
    });
  }

  isOpen(): boolean {
    return !this.#end.signal.aborted && performance.now() < this.#openUntilMs;
  }

  async run<T>(work: (session: SharedSession) => Promise<T>): Promise<T> {
    this.#users += 1;
    try {
      return await work(this);
    } finally {
      this.#users -= 1;
      if (this.#users === 0) this.#end.abort();
    }
  }

  /** Moves the client to the newest header, unless that is under way or has just been done. */
  checkHeader(): Promise<HeaderCheck> {
    if (!this.#header || performance.now() > this.#headerUntilMs) {
      this.#headerUntilMs = Infinity;
      this.#header = this.#requestHeader();
    }
    return this.#header;
  }

  async #requestHeader(): Promise<HeaderCheck> {
    const inquiry = Inquiry.header();
    try {
      await exchange(this.environment, await this.client, inquiry, { signal: this.#end.signal });
      return attempt(() => ({ attempts: inquiry.details().attempts, historyShown: inquiry.finding().history_shown }));
    } finally {
      this.#headerUntilMs = performance.now() + HEADER_REUSE_MS;
      inquiry.free();
    }
  }
}

/** The time for which checks can join a session. Then other tabs get their turn at the lock. */
const MAX_OPEN_MS = 10_000;
const HEADER_REUSE_MS = 1_000;
