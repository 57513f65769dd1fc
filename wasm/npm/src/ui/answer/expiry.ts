import type { Assessment } from "../../answer/index.js";

/** Returns true if the answer must be checked again before it is shown. A clock that was set back counts too. */
export function hasExpired({ expiresAt, checkedAt }: Assessment): boolean {
  if (expiresAt === null) return false;
  return (
    Date.now() >= Date.parse(expiresAt) ||
    (checkedAt !== null && Date.now() < Date.parse(checkedAt) - MAX_CLOCK_SKEW_MS)
  );
}

/**
 * Calls `onExpiry` once, when one of the answers has expired and the page is visible. It polls, because timers stop while a
 * device sleeps.
 */
export function watchExpiry(answers: Assessment[], signal: AbortSignal, onExpiry: () => void): void {
  if (signal.aborted || answers.every(({ expiresAt }) => expiresAt === null)) return;
  const stop = () => {
    clearInterval(timer);
    document.removeEventListener("visibilitychange", poll);
  };
  const poll = () => {
    if (document.hidden || !answers.some(hasExpired)) return;
    stop();
    onExpiry();
  };
  const timer = setInterval(poll, POLL_MS);
  document.addEventListener("visibilitychange", poll);
  signal.addEventListener("abort", stop);
}

const POLL_MS = 5_000;
const MAX_CLOCK_SKEW_MS = 15 * 60_000;
