import type { Assessment } from "../../answer/index.js";
import type { Warning } from "./view.js";

/** Returns the warning to show above a leaflet. A check that failed is a warning too. */
export function warningOf({ tone, headline, lines, next }: Assessment): Warning | null {
  if (tone === "ok" || tone === "note") return null;
  return {
    title: headline,
    lines: [...lines, ...(next && tone !== "cannot-tell" ? [next.title, next.text] : [])],
    tone: tone === "bad" ? "bad" : "warn",
  };
}

/** Returns the same warning for an answer that is already drawn. */
export function warningIn(answer: Element): Warning | null {
  if (answer.querySelector(".verdict:is(.ok, .note)")) return null;
  const [title, ...lines] = [
    ...answer.querySelectorAll("#headline, .cause, .verdict:not(.cannot-tell) ~ .next:not(.question) > :is(h2, p)"),
  ].map(({ textContent }) => textContent);
  return title === undefined ? null : { title, lines, tone: answer.querySelector(".verdict.bad") ? "bad" : "warn" };
}

/** Calls `onChange` now and whenever the answer changes, because the details of a recall arrive late. */
export function watchAnswer(answer: Element, signal: AbortSignal, onChange: () => void): void {
  if (signal.aborted) return;
  const observer = new MutationObserver(onChange);
  observer.observe(answer, { childList: true, subtree: true });
  signal.addEventListener("abort", () => {
    observer.disconnect();
  });
  onChange();
}
