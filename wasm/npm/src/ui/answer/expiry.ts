import type { Assessment } from "../../answer/index.js";
import { watchDevice } from "../device.js";

/** Returns true if a node answered the latest check. */
export const isFromNode = ({ source }: Assessment): boolean => source === "node" || source === "batch";

/** Returns true if the answer must be checked again before it is shown. A clock that was set back counts too. */
export function hasExpired({ expiresAt, checkedAt }: Assessment): boolean {
  if (expiresAt === null) return false;
  return (
    Date.now() >= Date.parse(expiresAt) ||
    (checkedAt !== null && Date.now() < Date.parse(checkedAt) - MAX_CLOCK_SKEW_MS)
  );
}

/** Calls `onExpiry` once, when one of the answers has expired and the page is visible. */
export function watchExpiry(answers: Assessment[], signal: AbortSignal, onExpiry: () => void): void {
  if (signal.aborted || answers.every(({ expiresAt }) => expiresAt === null)) return;
  const watching = new AbortController();
  const poll = () => {
    if (!answers.some(hasExpired)) return;
    watching.abort();
    onExpiry();
  };
  watchDevice({ onChange: poll, onPoll: poll }, POLL_MS, watching.signal);
  signal.addEventListener("abort", () => watching.abort());
}

/** The time for which an expired answer can stay on the screen. */
export const POLL_MS = 5_000;
const MAX_CLOCK_SKEW_MS = 15 * 60_000;
