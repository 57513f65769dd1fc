// Tells the other tabs and elements that a stored No has begun or ended. They read the details from their own store.

import type { GivenReplies } from "../answer/index.js";
import type { SavedStore } from "../app/stores.js";

/** Replaces a record, and announces it if that begins or ends a No. */
export async function updateAndAnnounce<R extends { replies?: GivenReplies | undefined }>(
  store: SavedStore<R>,
  id: string,
  change: (record: R | null) => R | null,
): Promise<void> {
  const states = new Set<boolean>();
  await store.update(id, (before) => {
    const after = change(before);
    for (const record of [before, after]) states.add(record?.replies?.denied === true);
    return after;
  });
  const channel = states.size > 1 ? open() : null;
  channel?.postMessage(null);
  channel?.close();
}

/** Calls `listener` after each announcement, until `signal` aborts. */
export function watchDenials(listener: () => void, signal: AbortSignal): void {
  const channel = signal.aborted ? null : open();
  channel?.addEventListener("message", listener);
  signal.addEventListener("abort", () => channel?.close());
}

function open(): BroadcastChannel | null {
  const hasTabs = typeof document === "object" && typeof BroadcastChannel === "function";
  return hasTabs ? new BroadcastChannel("medproof-denials") : null;
}
