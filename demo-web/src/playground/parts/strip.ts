import { element, shape } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App } from "../app.js";
import type { Outcome } from "../outcome.js";

/** In short what came of the last change, and the way back: always in sight, once something was changed. */
export function strip({ text }: App, place: HTMLElement, isHonest: boolean, { refused }: Outcome, undo: () => void, reset: () => void): void {
  if (isHonest && !place.hasChildNodes()) return;
  const said = isHonest ? text.shortHonest : refused ? filled(text.caught, { number: refused.number }) : text.uncaught;
  const [told = element("p", { role: "status" })] = [...place.querySelectorAll<HTMLElement>("p")];
  const look = isHonest ? "note" : refused ? "ok" : "warn";
  told.className = `head ${look}`;
  told.replaceChildren(shape(look), said);
  if (place.hasChildNodes()) return;
  place.append(element("div", { class: "bar" }, told, element("div", {}, button(text.undo, "plain", undo, "undo"), button(text.reset, "plain", reset, "reset"))));
}
