import { problem, VerifyError } from "../error.js";
import { abortable } from "../flow/abortable.js";

/** Limits the checks that run at a time. The others wait in order, before any of their timeouts starts. */
export class CheckQueue {
  readonly #running = new Set<object>();
  readonly #waiting = new Set<{ start?: () => void }>();

  async run<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    if (this.#waiting.size >= MAX_WAITING) throw new VerifyError(problem("verifier.busy"));
    const ticket: { start?: () => void } = {};
    this.#waiting.add(ticket);
    this.#startWaiting();
    try {
      if (this.#waiting.has(ticket)) await abortable(new Promise<void>((start) => (ticket.start = start)), signal);
      return await work();
    } finally {
      this.#waiting.delete(ticket);
      this.#running.delete(ticket);
      this.#startWaiting();
    }
  }

  #startWaiting(): void {
    for (const ticket of this.#waiting) {
      if (this.#running.size >= MAX_RUNNING) return;
      this.#waiting.delete(ticket);
      this.#running.add(ticket);
      ticket.start?.();
    }
  }
}

const MAX_RUNNING = 32;
const MAX_WAITING = 10_000;
