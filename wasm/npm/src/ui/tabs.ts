// Tells the other tabs and elements to look again. They trust no message: they read their own store, or ask the nodes.

import type { Assessment, GivenReplies } from "../answer/index.js";
import type { SavedStore } from "../app/stores.js";

type Warning = [tone: Assessment["tone"], product: string | null | undefined];

/** Replaces a record, and announces it if that saves or removes a medicine, or begins or ends a No. */
export async function updateAndAnnounce<R extends { replies?: GivenReplies | undefined; isKept?: boolean }>(
  store: SavedStore<R>,
  id: string,
  change: (record: R | null) => R | null,
): Promise<void> {
  const states = new Set<string>();
  await store.update(id, (before) => {
    const after = change(before);
    for (const it of [before, after])
      states.add([it !== null && it.isKept !== false, it?.replies?.denied === true].join());
    return after;
  });
  if (states.size > 1) post(RECORDS, null);
}

/** Calls `listener` after each such change, until `signal` aborts. */
export const watchRecords = (listener: () => void, signal: AbortSignal): void => listen(RECORDS, listener, signal);

/** Announces an answer if it is a warning. */
export function announceWarning(answer: Assessment): void {
  if (answer.item && ["bad", "warn"].includes(answer.tone)) post(WARNINGS, [answer.tone, answer.item.product]);
}

/** Announces a newer list of recalls, which may be about any product. */
export const announceRecalls = (): void => post(WARNINGS, ["bad", "*"]);

/** Calls `listener` after a warning about a product that `shown` answers more calmly. */
export function watchWarnings(shown: () => Assessment[], listener: () => void, signal: AbortSignal): void {
  listen(WARNINGS, ({ data }) => shown().some((answer) => isCalmer(answer, data)) && listener(), signal);
}

/** Returns true if an answer is about the product of a warning, and may not know of it yet. */
export const isCalmer = (answer: Assessment, [tone, product]: Warning): boolean =>
  ["*", answer.item?.product].includes(product) && answer.tone !== "bad" && answer.tone !== tone;

function post(name: string, message: Warning | null): void {
  const channel = open(name);
  channel?.postMessage(message);
  channel?.close();
}

function listen(name: string, listener: (event: MessageEvent<Warning>) => unknown, signal: AbortSignal): void {
  const channel = signal.aborted ? null : open(name);
  channel?.addEventListener("message", listener);
  signal.addEventListener("abort", () => channel?.close());
}

function open(name: string): BroadcastChannel | null {
  const hasTabs = typeof document === "object" && typeof BroadcastChannel === "function";
  return hasTabs ? new BroadcastChannel(name) : null;
}

const RECORDS = "medproof-records";
const WARNINGS = "medproof-warnings";
