/** The callbacks of `watchDevice`. Neither runs while the page is hidden. */
export interface DeviceListener {
  /** Runs when the page comes back into view, and when its connection changes. */
  onChange: () => void;
  /** Runs at each interval. One long timer would stop while the device sleeps. */
  onPoll: () => void;
}

/** Reports the occasions for checking again, until `signal` aborts. On a server there is only the interval. */
export function watchDevice({ onChange, onPoll }: DeviceListener, intervalMs: number, signal?: AbortSignal): void {
  const { document, window } = globalThis as Partial<typeof globalThis>;
  const ifVisible = (callback: () => void) => (): void => {
    if (document?.visibilityState !== "hidden") callback();
  };
  const changed = ifVisible(onChange);
  const events: [EventTarget | undefined, string][] = [
    [document, "visibilitychange"],
    [window, "online"],
    [window, "offline"],
  ];
  for (const [target, name] of events) target?.addEventListener(name, changed);
  const timer = setInterval(ifVisible(onPoll), intervalMs);
  signal?.addEventListener("abort", () => {
    clearInterval(timer);
    for (const [target, name] of events) target?.removeEventListener(name, changed);
  });
}

/** The time after which an open app checks again. */
export const RENEW_MS = 5 * 60_000;
/** The same after a failed check. */
export const RETRY_MS = 60_000;
