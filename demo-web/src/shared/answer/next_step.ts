// The tile below the verdict panel: an open question, or else the next step.

import type { Purpose } from "@medproof/verify";
import { day } from "@medproof/verify/explain";
import { element } from "../dom.js";
import { button } from "../fields.js";
import { filled } from "../language.js";
import { type Assessment, type DayReply, PATIENT_PURPOSES } from "./assess.js";
import type { Locale, Summary } from "./summary.js";
import type { AnswerWords } from "./words/en.js";

/** The callbacks for the user's replies. */
export interface ReplyHandlers {
  onPurpose: (purpose: Purpose) => void;
  onDay: (reply: DayReply) => void;
}

export function nextStepTile({ next }: Summary): HTMLElement | null {
  return (
    next &&
    element("section", { class: "tile next" }, element("h2", {}, next.title), element("p", { part: "next" }, next.text))
  );
}

export function questionTile(
  locale: Locale,
  question: Assessment["question"],
  confirmedDay: number | null,
  handlers: ReplyHandlers,
): HTMLElement | null {
  if (!question) return null;
  if (question.kind === "day") return dayQuestion(locale, question.dispensedDay, confirmedDay, handlers.onDay);
  return element(
    "section",
    { class: "tile next", id: "purpose", part: "question" },
    element("h2", {}, locale.text.purposeTitle),
    purposeButtons(locale.text, PATIENT_PURPOSES, handlers.onPurpose),
  );
}

export function purposeButtons(
  text: AnswerWords,
  purposes: Purpose[],
  onPurpose: ReplyHandlers["onPurpose"],
): HTMLElement {
  const hints: Partial<Record<Purpose, string>> = { holder: text.holderHint, buyer: text.buyerHint };
  return element(
    "div",
    { class: "options stacked" },
    ...purposes.map((purpose) => {
      const option = button(
        text[purpose],
        "plain",
        () => {
          onPurpose(purpose);
        },
        `purpose-${purpose}`,
      );
      option.append(element("span", {}, hints[purpose] ?? ""));
      return option;
    }),
  );
}

/** Asks a holder whether they got the pack on the day when it was dispensed. A copied code fails only this check. */
function dayQuestion(
  { text, language }: Locale,
  dispensedDay: number,
  confirmedDay: number | null,
  onDay: ReplyHandlers["onDay"],
): HTMLElement {
  const isConfirmed = confirmedDay === dispensedDay;
  const yes = button(
    text.yes,
    "plain",
    () => {
      onDay({ isDenied: false, confirmedDay: dispensedDay });
    },
    "got-it-yes",
  );
  yes.setAttribute("aria-pressed", String(isConfirmed));
  return element(
    "section",
    { class: "tile question next", part: "question" },
    element("h2", {}, filled(text.gotItThen, { day: day(language, dispensedDay) })),
    element("p", { part: "next" }, isConfirmed ? text.gotItConfirmed : text.gotItThenWhy),
    !isConfirmed && element("p", { class: "hint" }, text.gotItThenZone),
    element(
      "div",
      { class: "options" },
      yes,
      button(
        text.no,
        "plain",
        () => {
          onDay({ isDenied: true, confirmedDay: null });
        },
        "got-it-no",
      ),
    ),
  );
}
