import * as argument from "../arguments.js";
import { attempt } from "../error.js";
import {
  type Finding,
  type Inquiry,
  type InquiryDetails,
  type Leaflet,
  type LeafletAlerts,
  Reply,
} from "../glue/medproof_wasm.js";
import type { Client, Verifier } from "../verifier.js";
import { abortable } from "./abortable.js";
import type { Dispatcher } from "./dispatcher.js";
import type { Storage } from "./storage.js";
import { watchTimeouts } from "./transport.js";

/** The dependencies of an inquiry. */
export interface Environment {
  verifier: Verifier;
  anchor: Uint8Array | string;
  nodes: readonly string[];
  storage: Storage;
  transport: Dispatcher;
  now: () => number;
  /** The latest state of the client, for calls that cannot wait for the storage. */
  memory?: Uint8Array;
}

/** The result of an inquiry, and the state of the client afterwards. */
export interface Outcome extends Finding, InquiryDetails {
  leaflet: Leaflet | null;
  alerts: LeafletAlerts | null;
  stored: boolean;
  resumed: boolean;
  fork: Uint8Array | null;
}

/** A restored client, under the storage's lock. */
export interface OpenClient {
  client: Client;
  resumed: boolean;
  /** The nodes that timed out during the wait for the lock. Otherwise each queued call would wait for them in turn. */
  silent: string[];
  /** Saves the client's state, and returns whether that worked. */
  save: () => Promise<boolean>;
}

/** Runs an inquiry. The result is returned only after saving, so that a restart cannot bring back older trust. */
export function runInquiry(environment: Environment, create: () => Inquiry, signal?: AbortSignal): Promise<Outcome> {
  const outcome = withClient(environment, async (open) => {
    const inquiry = attempt(create);
    try {
      await exchange(environment, open, inquiry, { signal }).catch(async (reason: unknown) => {
        // A cancelled inquiry may have seen a newer header or a fork.
        await open.save();
        throw reason;
      });
      const result = attempt(() => ({
        ...inquiry.finding(),
        ...inquiry.details(),
        leaflet: inquiry.leafletResult(),
        alerts: inquiry.leafletAlerts(),
      }));
      return { ...result, stored: await open.save(), resumed: open.resumed, fork: open.client.fork() };
    } finally {
      inquiry.free();
    }
  });
  return abortable(outcome, signal);
}

/** Restores the client and runs `work`, both under the storage's lock. */
export function withClient<T>(environment: Environment, work: (open: OpenClient) => Promise<T>): Promise<T> {
  const { storage } = environment;
  const timedOut = watchTimeouts();
  return storage.alone(async () => {
    const silent = timedOut();
    const memory = await storage.load().catch(() => undefined);
    const { client, resumed } = restore(environment, memory);
    // A state that could not be loaded may still exist, with a newer header or a fork. Never overwrite it.
    const save = saver(environment, client, memory !== undefined);
    try {
      return await work({ client, resumed, silent, save });
    } finally {
      client.free();
    }
  });
}

/** Sends a state machine's requests and passes the replies back, until it is finished or `signal` aborts. */
export async function exchange(
  { nodes, transport, now }: Environment,
  { client, silent }: OpenClient,
  machine: Pick<Inquiry, "begin" | "next">,
  { signal, beforeRequests }: { signal?: AbortSignal | undefined; beforeRequests?: () => Promise<void> } = {},
): Promise<void> {
  const nowMs = (): bigint => argument.milliseconds(now());
  signal?.throwIfAborted();
  let questions = attempt(() => machine.begin(client.inner, shuffled(nodes), nowMs()));
  while (questions.length > 0) {
    await beforeRequests?.();
    signal?.throwIfAborted();
    const sent = questions.map(async (question) =>
      silent.includes(question.node) ? Reply.broken("timeout") : transport.send(question, signal),
    );
    const replies = await abortable(Promise.all(sent), signal).catch((reason: unknown) => {
      // Without a `FinalizationRegistry`, as in WeChat, nothing else frees them.
      for (const reply of sent) void reply.then((unused) => unused.free());
      throw reason;
    });
    questions = attempt(() => machine.next(client.inner, replies, nowMs()));
  }
}

/** Returns a function that writes the client's state in order, and skips a write that would change nothing. */
function saver(environment: Environment, client: Client, mayWrite: boolean): () => Promise<boolean> {
  let queue = Promise.resolve(false);
  let written: Uint8Array = new Uint8Array();
  const write = async (isStored: boolean): Promise<boolean> => {
    const memory = client.memory();
    environment.memory = memory;
    if (!mayWrite) return false;
    if (!isStored || !isSame(memory, written)) await environment.storage.save(memory);
    written = memory;
    return true;
  };
  return () => (queue = queue.then(write).catch(() => false));
}

/** Compares in a plain loop, because a state with the whole safety list has megabytes. */
function isSame(left: Uint8Array, right: Uint8Array): boolean {
  let index = 0;
  while (index < left.length && left[index] === right[index]) index += 1;
  return index === left.length && index === right.length;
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

/** Returns the items in random order, so that no node sees every scan. */
function shuffled<T>(items: readonly T[]): T[] {
  const keyed = items.map((item) => ({ item, key: Math.random() }));
  return keyed.sort((left, right) => left.key - right.key).map(({ item }) => item);
}
