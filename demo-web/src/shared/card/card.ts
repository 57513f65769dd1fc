import type { Check, Explanation, Sentence } from "@medproof/verify/explain";
import { element, shape } from "@medproof/verify/ui/dom.js";
import { RECALL_REPORTED } from "../answer/hospital_warnings.js";
import { saveButton } from "./save.js";
import type { CardWords } from "./words/en.js";

/** What the card shows besides the explanation. */
export interface Footnotes {
  /** The time of the record and its age, where a quorum vouches for one. */
  recordOf?: string | null;
  lookup: string | null;
  node: string | null;
  fingerprint: string | null;
  notes: string[];
  proof: Uint8Array | null;
}

/** Everything behind a verdict, unfolded, for a page that shows the verdict itself. */
export function answerDetails(words: CardWords, { reasons, asOf, checks, notProved }: Explanation, footnotes: Footnotes): HTMLElement {
  const section = (name: string, title: string, ...content: (HTMLElement | null)[]) => element("div", { class: name, part: name === "checks" ? "checked" : name }, element("h3", {}, title), ...content);
  return element("div", { class: "details" },
    asOf && element("p", { class: "quiet as-of" }, footnotes.recordOf ?? asOf.title),
    reasons.length > 0 && section("reasons", words.reasons, list(withoutAllClear(reasons))),
    section("checks", words.checked, table(checks)),
    section("not-proved", words.notProved, list(notProved)),
    ...how(words, footnotes));
}

/** Drops "No recall or block was found" where it would contradict a reported recall, or claim too much for a recorded pack. */
function withoutAllClear(reasons: Sentence[]): Sentence[] {
  const isQualified = reasons.some(({ code }) => code === RECALL_REPORTED || code === "issuer.recorded-by-hospital");
  return isQualified ? reasons.filter(({ code }) => code !== "state.active") : reasons;
}

function list(sentences: Sentence[]): HTMLElement {
  return element("ul", {}, ...sentences.map(({ title, detail, next }) =>
    element("li", {}, element("strong", {}, title), detail && element("p", {}, detail), next && element("p", { class: "quiet" }, next))));
}

/** Each check with its outcome, as a shape and in words. */
function table(checks: Check[]): HTMLElement {
  return element("dl", {}, ...checks.map(({ name, answer }) => {
    const outcome = element("dd", { part: "outcome" }, shape(answer.severity), element("span", {}, answer.title));
    outcome.style.setProperty("--tone", `var(--${answer.severity === "note" ? "cannot-tell" : answer.severity})`);
    return element("div", {}, element("dt", {}, name), outcome);
  }));
}

function how(words: CardWords, { lookup, node, fingerprint, notes, proof }: Footnotes): (HTMLElement | null)[] {
  const line = (name: string, value: string | null) => value && element("div", {}, element("dt", {}, name), element("dd", {}, value));
  return [
    lookup ? element("p", {}, lookup) : null,
    ...notes.map((note) => element("p", {}, note)),
    element("dl", {}, line(words.answeredBy, node), line(words.fingerprint, fingerprint)),
    proof && saveButton(words, proof),
  ];
}
