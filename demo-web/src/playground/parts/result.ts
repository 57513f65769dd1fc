import { moment } from "@medproof/verify/explain";
import { element } from "@medproof/verify/ui/dom.js";
import { pairs } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App } from "../app.js";
import type { Attempt } from "../attempt.js";
import { CHECKS } from "../judge.js";
import type { Outcome } from "../outcome.js";

/** Says which answer the patient gets, and at what time if that is not now. */
export function caption({ text, language }: App, honest: Attempt, attempt: Attempt): HTMLElement {
  const { nowMs } = attempt.answer;
  const isLater = nowMs > honest.answer.nowMs + MINUTE_MS;
  return element(
    "p",
    { class: "hint" },
    attempt === honest ? text.resultHonest : text.resultChanged,
    isLater && ` ${filled(text.resultLater, { time: moment(language, BigInt(nowMs)) })}`,
  );
}

/** Lists the checks. The one that caught a lie shows what it expected and found. */
export function checkList({ text }: App, { refused }: Outcome): HTMLElement[] {
  const [expected, found] = refused?.compared ?? [];
  const details = pairs([text.expected, expected], [text.found, found], [text.code, refused?.reason]);
  const checks = CHECKS.map((check) =>
    check === refused?.check
      ? element("li", { class: "caught" }, text[check], element("strong", {}, text.refused), details)
      : element("li", {}, text[check]),
  );
  return [element("ol", { class: "checks" }, ...checks), element("p", { class: "hint" }, text.checkBox)];
}

const MINUTE_MS = 60_000;
