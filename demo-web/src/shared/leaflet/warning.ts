import type { Warning } from "./view.js";

/** Returns the warning in a drawn answer, in the answer's own words. A check that failed is a warning too. */
export function warningIn(answer: Element): Warning | null {
  const texts = (selector: string) =>
    [...answer.querySelectorAll(selector)].map(({ textContent }) => textContent).filter((line) => line !== "");
  const isCalm = answer.querySelector(".verdict:is(.ok, .note)") !== null;
  const [title, ...lines] = texts(isCalm ? RECALLED_LOTS : `${VERDICT}, ${RECALLED_LOTS}`);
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

const VERDICT = "#headline, .cause, #recall > *, .lot-order, #unchecked, .verdict.bad ~ .next > :is(h2, p)";
const RECALLED_LOTS = "#recalled-lots > .notice";
