// The parts of an answer that take a reply or say what to do.

import type { Assessment, Choice, NextStep } from "../../answer/index.js";
import { type Child, element } from "../dom.js";
import { button } from "../fields.js";
import { icon } from "../icon.js";
import { unbroken } from "../unbroken.js";
import { row } from "./row.js";
import type { AnswerWords } from "./words/en.js";

/** The callback for a reply. */
export type OnChoice = (choice: Choice) => void;

/** Builds the tile with the next step. */
export function nextStepTile(next: NextStep | null, ...below: Child[]): HTMLElement | null {
  return (
    next &&
    element(
      "section",
      { class: "tile next" },
      element("h2", {}, ...unbroken(next.title)),
      element("p", { part: "next" }, next.text),
      ...below,
    )
  );
}

/** Builds the tile with the open question, if there is one. */
export function questionTile({ question }: Assessment, onChoice: OnChoice): HTMLElement | null {
  if (!question) return null;
  const { kind, text, hints, choices } = question;
  return element(
    "section",
    { class: "tile next question", id: kind, part: "question" },
    element("h2", {}, ...unbroken(text)),
    ...hints.map((hint, index) => element("p", index === 0 ? { part: "next" } : { class: "hint" }, hint)),
    options("options", choices.filter(isYesOrNo), onChoice),
    options(
      "options stacked",
      choices.filter((choice) => !isYesOrNo(choice)),
      onChoice,
      kind === "date",
    ),
  );
}

/** Builds the rows that change an earlier reply: the dispensing date, and the purpose. */
export function alternativeRows(text: AnswerWords, alternatives: Choice[], onChoice: OnChoice): Child[] {
  const dates = alternatives.filter(isYesOrNo).map((choice) => {
    const control = button(
      choice.label,
      "row",
      () => onChoice(choice),
      choice.kind === "yes" ? "got-it-undo" : "got-it-no",
    );
    control.prepend(icon("calendar"));
    return control;
  });
  const purposes = options(
    "options stacked",
    alternatives.filter((choice) => !isYesOrNo(choice)),
    onChoice,
  );
  return [...dates, purposes && row("person", text.otherPurpose, "purpose", purposes)];
}

/** Builds the link to the official lookup, for an item that is not in this register. Only an HTTPS address is linked. */
export function officialLookup(text: AnswerWords, { tone }: Assessment, address: string | null): HTMLElement | null {
  if (tone !== "unknown" || address === null || !/^https:\/\//i.test(address)) return null;
  const attributes = {
    href: address,
    class: "plain",
    id: "official-lookup",
    part: "official-lookup",
    target: "_blank",
    rel: "noopener noreferrer",
  };
  return element("div", { class: "options" }, element("a", attributes, text.officialLookup));
}

/** Returns true for a reply that is neither a purpose nor a reading. */
export const isYesOrNo = ({ kind }: Choice): boolean => kind === "yes" || kind === "no";

function options(className: string, choices: Choice[], onChoice: OnChoice, isDate = false): HTMLElement | null {
  const buttons = choices.map((choice) => {
    const id = choice.kind === "reading" ? undefined : `${isYesOrNo(choice) ? "got-it" : "purpose"}-${choice.kind}`;
    const option = button(choice.label, "plain", () => onChoice(choice), id);
    if (isDate && choice.kind === "holder") option.id = "got-it-forgotten";
    if (choice.hint) option.append(element("span", {}, choice.hint));
    return option;
  });
  return buttons.length > 0 ? element("div", { class: className }, ...buttons) : null;
}

/** Finds the choice that denies getting the pack on its dispensing day, unless the person already has. */
export const denialOf = ({ question, alternatives, replies }: Assessment): Choice | undefined =>
  [...(question?.choices ?? []), ...alternatives].find(
    (it) => it.kind === "no" && it.replies.denied && !replies.denied,
  );
