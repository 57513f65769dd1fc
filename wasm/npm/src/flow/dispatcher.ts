// Keeps many checks from flooding a node: equal requests are sent once, and `Retry-After` is respected.

import { type Question, Reply } from "../glue/medproof_wasm.js";
import { abortable } from "./abortable.js";
import type { Received, Transport } from "./transport.js";

interface SharedRequest {
  received: Promise<Received>;
  controller: AbortController;
  users: number;
}

/** Decides when the transport sends a request. */
export class Dispatcher {
  readonly #transport: Transport;
  readonly #running = new Map<unknown, SharedRequest>();
  /** The latest refusal with `Retry-After` for each node and kind of request. Packs and batches have separate quotas. */
  readonly #paused = new Map<string, Received>();

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** Sends a request, or joins an equal one. It is cancelled when its last caller is. The promise never rejects. */
  async send(question: Question, signal?: AbortSignal): Promise<Reply> {
    const key = question.body ?? question.url;
    let request = this.#running.get(key);
    if (!request) {
      const controller = new AbortController();
      request = { received: this.#sendWithRetries(question, controller.signal), controller, users: 0 };
      this.#running.set(key, request);
    }
    request.users += 1;
    const received = await abortable(request.received, signal).catch(() => null);
    request.users -= 1;
    if (request.users === 0) {
      this.#running.delete(key);
      if (!received) request.controller.abort();
    }
    return received?.toReply() ?? Reply.broken("timeout");
  }

  async #sendWithRetries(question: Question, signal: AbortSignal): Promise<Received> {
    const kind = question.url.replace(/(v1\/buckets|=).*/, "$1");
    const endMs = performance.now() + this.#transport.timeoutMs;
    for (;;) {
      const pause = this.#paused.get(kind);
      if (pause?.retryAtMs !== undefined && pause.retryAtMs > performance.now()) {
        if (pause.retryAtMs > endMs) return pause;
        const waitMs = pause.retryAtMs - performance.now();
        await abortable(new Promise((resolve) => setTimeout(resolve, waitMs)), signal);
      } else {
        const received = await this.#transport.send(question, signal);
        if (received.retryAtMs === undefined) return received;
        this.#paused.set(kind, received);
      }
    }
  }
}
