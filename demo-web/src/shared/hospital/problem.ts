import { element } from "@medproof/verify/ui/dom.js";
import { Refusal, Silence } from "./node.js";

type Words = Record<"silence" | "silenceNext" | "silenceChange" | "silenceOnce" | "fault" | "faultNext", string>;

/** Tells above everything what went wrong and what to do, in the node's own sentences where it gave some. */
export function tellProblem(text: Words, cause: unknown): void {
  const { title, lines } = told(text, cause);
  const box = element("div", { class: "summary", role: "alert", tabindex: "-1" }, element("h2", {}, title), ...lines);
  document.getElementById("problem")?.replaceChildren(box);
  box.focus();
}

/** The same in place of a screen that could not be shown, with a way that leads on. */
export function instead(text: Words, cause: unknown, way: HTMLElement): { title: string; content: HTMLElement[] } {
  const { title, lines } = told(text, cause);
  return { title, content: [...lines, element("div", { class: "ways" }, way)] };
}

function told(text: Words, cause: unknown): { title: string; lines: HTMLElement[] } {
  const { title, detail, next } = sentences(text, cause);
  return { title, lines: [detail, next].filter(Boolean).map((line) => element("p", {}, line)) };
}

/** What went wrong and what to do, in the node's own sentences where it gave some. */
export function sentences(text: Words, cause: unknown): Record<"title" | "detail" | "next", string> {
  if (cause instanceof Refusal && cause.told.title) return cause.told;
  if (cause instanceof Silence && cause.isChange) return { title: text.silence, detail: text.silenceChange, next: text.silenceOnce };
  if (cause instanceof Refusal || cause instanceof Silence) return { title: text.silence, detail: "", next: text.silenceNext };
  return { title: text.fault, detail: "", next: text.faultNext };
}
