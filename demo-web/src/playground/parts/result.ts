import { moment } from "@medproof/verify/explain";
import { element, shape } from "@medproof/verify/ui/dom.js";
import { pairs } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App } from "../app.js";
import type { Attempt } from "../attempt.js";
import { CHECKS } from "../judge.js";
import type { Outcome } from "../outcome.js";

/** What the device says, and how far it came with its checks. */
export function result({ text, language }: App, honest: Attempt, outcome: Outcome): HTMLElement[] {
  const { attempt, explanation: { overall, reasons }, refused } = outcome;
  const isLater = attempt.answer.nowMs > honest.answer.nowMs + A_MINUTE_MS;
  return [
    element("p", { class: "hint" }, attempt.changed.size > 0 ? text.resultChanged : text.resultHonest),
    isLater && element("p", {}, filled(text.resultLater, { time: moment(language, BigInt(attempt.answer.nowMs)) })),
    element("div", { class: `head ${overall.severity}` }, shape(overall.severity), element("div", {},
      element("h3", {}, overall.title), ...reasons.slice(0, 1).map(({ title }) => element("p", {}, title)))),
    element("h3", {}, text.checksTitle),
    element("ol", { class: "checks" }, ...CHECKS.map((check, at) => {
      const place = refused ? at + 1 - refused.number : -1;
      if (place === 0) return line(text.refused, "bad", text[check], ...why(text, outcome));
      return place < 0 ? line(text.passed, "ok", text[check]) : line(text.notReached, "note", text[check]);
    }), line("", "cannot-tell", text.checkBox, element("p", {}, text.checkBoxWhy))),
  ].filter((part) => part !== false);
}

/** One check: its outcome is a shape, and a word for those who do not see that. */
function line(outcome: string, severity: string, name: string, ...more: HTMLElement[]): HTMLElement {
  return element("li", { class: severity }, shape(severity),
    element("div", {}, outcome && element("span", { class: "away" }, `${outcome}: `), element("span", { class: "name" }, name), ...more));
}

/** Why a check refused: in words, with what it expected and found, and as the verifier's own code. */
function why(text: App["text"], { explanation: { reasons }, refused }: Outcome): HTMLElement[] {
  if (!refused) return [];
  const detail = reasons.find(({ code }) => code === refused.reason)?.detail;
  const [expected, found] = refused.compared ?? [];
  return [...(detail ? [element("p", {}, detail)] : []), pairs([text.expected, expected], [text.found, found], [text.code, refused.reason])];
}

const A_MINUTE_MS = 60_000;
