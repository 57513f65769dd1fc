import * as argument from "../arguments.js";
import { attempt } from "../error.js";
import { type Finding, type Inquiry, type InquiryDetails, type Leaflet, Reply } from "../glue/medproof_wasm.js";
import type { Client, Verifier } from "../verifier.js";
import type { Storage } from "./storage.js";
import { type Transport, watchTimeouts } from "./transport.js";

/** The dependencies of an inquiry. */
export interface Environment {
  verifier: Verifier;
  anchor: Uint8Array | string;
  nodes: readonly string[];
  storage: Storage;
  transport: Transport;
  now: () => number;
}

interface InquiryResult extends Finding, InquiryDetails {
  leaflet: Leaflet | null;
}

/** The result of an inquiry, and the state of the client afterwards. */
export interface Outcome extends InquiryResult {
  stored: boolean;
  resumed: boolean;
  fork: Uint8Array | null;
}

/**
 * Restores the client, runs an inquiry and saves the client, all under the storage's lock. The result is returned only after
 * saving, so that a restart cannot bring back older trust.
 */
export function runInquiry(environment: Environment, create: () => Inquiry): Promise<Outcome> {
  const { storage } = environment;
  const timedOut = watchTimeouts();
  return storage.alone(async () => {
    // Skip the nodes that timed out while this inquiry was queued. Otherwise each seal of a page would wait for them in turn.
    const silent = timedOut();
    const memory = await storage.load().catch(() => undefined);
    const { client, resumed } = restore(environment, memory);
    try {
      const result = await exchange(environment, client, attempt(create), silent);
      // A state that could not be loaded may still exist, with a newer header or a fork. Never overwrite it.
      const stored =
        memory !== undefined &&
        (await storage.save(client.memory()).then(
          () => true,
          () => false,
        ));
      return { ...result, stored, resumed, fork: client.fork() };
    } finally {
      client.free();
    }
  });
}

/** Restores the saved client. Starts at the anchor if the state could not be loaded (`undefined`) or is damaged. */
function restore(
  { verifier, anchor }: Environment,
  memory: Uint8Array | null | undefined,
): { client: Client; resumed: boolean } {
  try {
    if (memory !== undefined) return { client: verifier.client(anchor, memory), resumed: true };
  } catch {
    // The answer reports this as `resumed: false`.
  }
  return { client: verifier.client(anchor), resumed: false };
}

/** Sends the inquiry's requests and passes the replies back, until it is finished. Frees the inquiry. */
async function exchange(
  environment: Environment,
  { inner }: Client,
  inquiry: Inquiry,
  silent: string[],
): Promise<InquiryResult> {
  const { nodes, transport, now } = environment;
  const nowMs = (): bigint => argument.milliseconds(now());
  try {
    let questions = attempt(() => inquiry.begin(inner, shuffled(nodes), nowMs()));
    while (questions.length > 0) {
      const replies = await Promise.all(
        questions.map(async (question) =>
          silent.includes(question.node) ? Reply.broken("timeout") : transport.send(question),
        ),
      );
      questions = attempt(() => inquiry.next(inner, replies, nowMs()));
    }
    return attempt(() => ({ ...inquiry.finding(), ...inquiry.details(), leaflet: inquiry.leafletResult() }));
  } finally {
    inquiry.free();
  }
}

/** Returns the items in random order, so that no node sees every scan. */
function shuffled<T>(items: readonly T[]): T[] {
  const keyed = items.map((item) => ({ item, key: crypto.getRandomValues(new Uint32Array(1))[0] ?? 0 }));
  return keyed.sort((left, right) => left.key - right.key).map(({ item }) => item);
}
