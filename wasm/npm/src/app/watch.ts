/**
 * Keeps the answer about one code current.
 *
 * @module
 */

import type { Assessment, Assessor, CheckOptions, Choice, ChoiceKind } from "../answer/index.js";
import { isFromNode } from "../ui/answer/expiry.js";
import { Renewal, type Watcher } from "./renewal.js";

export type { Watcher };

/** The options of `check`. Call `stop` instead of passing a signal. */
export interface WatchOptions extends Omit<CheckOptions, "signal" | "onVerdict"> {
  /** Receives the errors of automatic checks, such as a wrong option. A network failure is an answer. */
  onError?: (error: unknown) => void;
}

/** The watch of one code. */
export interface AnswerWatcher extends Watcher {
  /** Applies a choice of the latest answer. Later checks keep the reply. */
  reply: (choice: Choice | ChoiceKind) => Promise<void>;
}

/**
 * Passes the answer about `scan` to `callback`, and each later one. It checks every five minutes, when the answer expires,
 * when the page comes back into view and when its connection changes.
 */
export function watch(
  medproof: Assessor,
  scan: string,
  callback: (answer: Assessment) => void,
  { onError, ...options }: WatchOptions = {},
): AnswerWatcher {
  let latest: Assessment | undefined;
  const show = (answer: Assessment): void => {
    const isNew = answer.tone !== latest?.tone;
    latest = answer;
    if (isNew) Renewal.announce(answer);
    if (!renewal.signal.aborted) callback(answer);
  };
  const renewal = new Renewal({
    onError,
    shown: () => (latest ? [latest] : []),
    async check(signal) {
      const earlier = latest && { ...latest.replies, facts: latest.facts };
      const answer = await medproof.check(latest?.scan ?? scan, { ...options, ...earlier, signal });
      show(answer);
      return isFromNode(answer) && answer.tone !== "cannot-tell";
    },
    assess() {
      const answer = latest && medproof.assess(latest);
      if (!answer || (answer.tone === latest?.tone && answer.code === latest.code)) return false;
      show(answer);
      return true;
    },
  });
  const reply = (choice: Choice | ChoiceKind): Promise<void> => {
    // A running check may change the question. The reply is to the one that the person saw.
    const asked = latest;
    return renewal.enqueue(async () => {
      const { signal } = renewal;
      if (!asked || !latest) throw new TypeError("There is no answer to reply to yet.");
      const replied = await medproof.reply(asked, choice, { signal });
      if (latest.facts === asked.facts || replied.scan !== latest.scan) return show(replied);
      show(await medproof.check(latest.scan, { ...options, ...replied.replies, facts: latest.facts, signal }));
    });
  };
  return { reply, refresh: renewal.refresh, stop: renewal.stop };
}
