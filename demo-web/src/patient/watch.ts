// Decides when the saved medicines are checked again.

import type { CheckMode } from "@medproof/verify/answer";
import { RENEW_MS, RETRY_MS, watchDevice } from "@medproof/verify/ui/device.js";
import type { App } from "./app.js";
import { checkDaily } from "./daily.js";
import type { RecheckCount } from "./kept.js";
import { refreshLeaflets } from "./leaflet/refresh.js";

/** Checks the saved medicines now, while the page stays open, when it comes back into view and when its connection changes. */
export function watch(app: App): void {
  const run = () => {
    if (!document.hidden) void recheck(app);
  };
  watchDevice({ onChange: run, onPoll: () => recheckIfDue(app) }, RETRY_MS);
  app.news.addEventListener("outdated", run);
  app.news.addEventListener("saved", () => refreshLeaflets(app));
  recheckIfDue(app);
  void checkDaily(app);
}

/** Checks the saved medicines, unless a check is running or a recent one covered them all. */
export function recheckIfDue(app: App): void {
  if (running === 0 && Math.abs(Date.now() - completedMs) >= RENEW_MS) void recheck(app);
}

/** Checks the saved medicines, after any check that is running. Returns null if the verifier failed. */
export function recheck(app: App, mode: CheckMode = "anonymous"): Promise<RecheckCount | null> {
  const announce = () => app.news.dispatchEvent(new Event("renewed"));
  // One check that has not started yet serves every automatic request.
  if (running > 1 && mode === "anonymous") return queue;
  running += 1;
  announce();
  queue = queue.then(async () => {
    const result = await app.check.recheckSaved(mode).catch(() => null);
    completedMs = result && result.done === result.count ? Date.now() : 0;
    running -= 1;
    announce();
    refreshLeaflets(app);
    return result;
  });
  return queue;
}

/** Returns true while a check of the saved medicines is running. */
export const isPending = (): boolean => running > 0;

let queue: Promise<RecheckCount | null> = Promise.resolve(null);
let running = 0;
let completedMs = 0;
