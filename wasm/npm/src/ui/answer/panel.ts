import type { Assessment, Tone } from "../../answer/index.js";
import { type Child, element, shape } from "../dom.js";
import { icon } from "../icon.js";
import { formatTime } from "../iso_date.js";
import { filled } from "../language.js";
import { unbroken } from "../unbroken.js";
import { expiryBadge, medicineName } from "./medicine.js";
import type { Locale } from "./words/en.js";

/** The part of an assessment or an overview that a panel shows. */
export type PanelContent = Pick<Assessment, "tone" | "headline" | "lines"> &
  Partial<Pick<Assessment, "code" | "question" | "purpose">>;

/** Builds the filled panel with the headline and its lines. */
export function panel(content: PanelContent, ...footer: Child[]): HTMLElement {
  const { tone, code, purpose, headline, lines } = content;
  return element(
    "section",
    {
      class: `verdict ${tone}`,
      part: "verdict",
      "aria-labelledby": "headline",
      ...(code && { "data-code": code }),
      ...(purpose && { "data-purpose": purpose }),
    },
    toneShape(content),
    element("h2", { id: "headline", part: "title" }, ...unbroken(headline)),
    ...lines.map((line) => element("p", { class: "cause" }, line)),
    ...footer,
  );
}

/** Builds an answer's panel, with the time at which this device verified a node's proof. */
export function answerPanel(locale: Locale, answer: Assessment): HTMLElement {
  const badge = answer.tone === "unknown" && expiryBadge(locale, answer);
  return panel(answer, badge, answer.source !== "saved" && proofLine(locale, answer.checkedAt));
}

/** Builds the same panel with the medicine's name first. */
export function namedPanel(locale: Locale, answer: Assessment, fallbackName: string | null = null): HTMLElement {
  const section = answerPanel(locale, answer);
  section.prepend(element("div", { class: "subject" }, section.firstChild, medicineName(locale, answer, fallbackName)));
  return section;
}

/** Builds the line with the time of a check, if there was one. */
export function proofLine({ text, language }: Locale, checkedAt: string | null): Child {
  return (
    checkedAt &&
    element(
      "p",
      { class: "proof", id: "proof-checked" },
      icon("shield"),
      filled(text.proofChecked, { time: formatTime(language, checkedAt) }),
    )
  );
}

/** Returns the sign of a tone. A calm answer has a question mark while it asks something, and otherwise a shield. */
export const toneShape = ({ tone, question }: { tone: Tone; question?: unknown }): SVGElement =>
  shape(tone === "note" ? (question ? "question" : "listed") : tone);
