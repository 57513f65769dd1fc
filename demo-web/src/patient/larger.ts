import { button } from "@medproof/verify/ui/fields.js";
import type { App } from "./app.js";

/** A button for larger text, beyond what the browser is set to; it is remembered. */
export function largerText({ text }: App): HTMLElement {
  const made = button("A+", "larger", () => {
    set(!isLarger());
    made.setAttribute("aria-pressed", String(isLarger()));
  });
  made.setAttribute("aria-label", `A+ ${text.larger}`);
  made.setAttribute("aria-pressed", String(isLarger()));
  return made;
}

/** As a person chose before. */
export function asLargeAsBefore(): void {
  try {
    set(localStorage.getItem(SIZE) === LARGER);
  } catch {
    // Where a browser stores nothing for a page it is as the browser is set.
  }
}

const isLarger = () => document.documentElement.style.fontSize === LARGER;

function set(isLarger: boolean): void {
  document.documentElement.style.fontSize = isLarger ? LARGER : "";
  try {
    localStorage.setItem(SIZE, isLarger ? LARGER : "");
  } catch {
    // Then it lasts as long as the page.
  }
}

const SIZE = "size";
const LARGER = "140%";
