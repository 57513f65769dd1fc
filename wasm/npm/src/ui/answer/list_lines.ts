import type { Assessment } from "../../answer/index.js";
import { element } from "../dom.js";

/** Builds an answer's lines for a card in a list, with the open question or, unless the answer is calm, the next step. */
export function listLines({ tone, lines, question, next }: Assessment): HTMLElement[] {
  const step = tone === "ok" || tone === "note" ? null : next;
  const heading = question?.text ?? step?.title;
  return [
    ...lines.map((line) => element("p", { class: "reason" }, line)),
    ...(heading ? [element("p", { class: "reason advice" }, heading)] : []),
    ...(step ? [element("p", { class: "reason step" }, step.text)] : []),
  ];
}
