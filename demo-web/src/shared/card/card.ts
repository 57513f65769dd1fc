import type { Check, Explanation, Sentence, Severity } from "@medproof/verify/explain";
import { element, folded, shape } from "../dom.js";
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

/** The card of an answer. `more` stands between the answer and what is folded. */
export function answerCard(words: CardWords, explanation: Explanation, more: (HTMLElement | Sentence)[], footnotes: Footnotes): HTMLElement {
  const { overall, reasons, question, asOf, checks, notProved } = explanation;
  const made: HTMLElement = card(
    overall.severity,
    overall,
    words,
    question && questionOf(question, words, () => notYours(made, words)),
    reasons.length > 0 && element("h3", {}, words.reasons),
    reasons.length > 0 && list(reasons),
    asOf && element("p", { class: "quiet" }, asOf.title),
    ...more.map((part) => (part instanceof HTMLElement ? part : element("p", { class: "quiet" }, part.title))),
    folded(words.checked, "checked",
      footnotes.recordOf ? element("p", { class: "quiet" }, footnotes.recordOf) : null, table(checks)),
    folded(words.notProved, "not-proved", list(notProved)),
    folded(words.how, "how", ...how(words, footnotes)),
  );
  return made;
}

/** Everything behind a verdict, unfolded, for a page that shows the verdict itself. */
export function answerDetails(words: CardWords, { reasons, asOf, checks, notProved }: Explanation, footnotes: Footnotes): HTMLElement {
  const section = (name: string, title: string, ...content: (HTMLElement | null)[]) => element("div", { class: name }, element("h3", {}, title), ...content);
  return element("div", { class: "details" },
    asOf && element("p", { class: "quiet as-of" }, asOf.title),
    reasons.length > 0 && section("reasons", words.reasons, list(reasons)),
    section("checks", words.checked, table(checks)),
    section("not-proved", words.notProved, list(notProved)),
    ...how(words, footnotes));
}

/** The card for when there is no verdict. */
export function plainCard(words: CardWords, title: string, detail: string, next: string, severity: Severity = "cannot-tell", ...more: HTMLElement[]): HTMLElement {
  return card(severity, { title, detail, next }, words, ...more);
}

/** Takes the place of an answer that is about somebody else's pack, as the person says who holds it. */
function notYours(answer: HTMLElement, words: CardWords): void {
  const button = (label: string, act: () => void) => {
    const made = element("button", { type: "button" }, label);
    made.addEventListener("click", act);
    return made;
  };
  const back = () => {
    told.replaceWith(answer);
    answer.focus();
  };
  const told = plainCard(words, words.notYours, words.notYoursDetail, words.notYoursNext, "bad",
    element("div", {}, button(words.notYoursBack, back)));
  answer.replaceWith(told);
  told.focus();
}

function card(severity: Severity, text: Pick<Sentence, "title" | "detail" | "next">, words: CardWords, ...more: (Node | null | false)[]): HTMLElement {
  const made = element(
    "section",
    { class: "card", part: `card ${severity}`, "aria-labelledby": "title", tabindex: "-1" },
    element("div", { class: "head" }, shape(severity), element("div", {},
      element("h2", { id: "title", part: "title" }, text.title),
      text.detail && element("p", {}, text.detail))),
    text.next && element("h3", {}, words.next),
    text.next && element("p", { part: "next" }, text.next),
    ...more,
  );
  made.style.setProperty("--tone", `var(--${severity === "note" ? "cannot-tell" : severity})`);
  return made;
}

function questionOf(question: Sentence, words: CardWords, deny: () => void): HTMLElement {
  const advice = element("p", { role: "status" });
  const answer = (label: string, act: () => void) => {
    const button = element("button", { type: "button" }, label);
    button.addEventListener("click", act);
    return button;
  };
  return element("div", { class: "question" }, element("h3", {}, question.title), question.detail && element("p", {}, question.detail),
    answer(words.yes, () => (advice.textContent = words.yesNext)), answer(words.no, deny), advice);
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
    proof && saveButton(words.save, proof),
  ];
}
