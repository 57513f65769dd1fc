// What stands around every screen.

import type { AnchorInfo } from "@medproof/verify";
import { type Catalogue, sentence } from "@medproof/verify/explain";
import { type Child, element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { icon } from "@medproof/verify/ui/icon.js";
import { catalogueOf, spoken } from "@medproof/verify/ui/language.js";
import { printable } from "@medproof/verify/ui/printable.js";
import { remember } from "./preferred.js";

/** A page that speaks a language. */
interface Spoken {
  readonly language: string;
  readonly text: Record<"skip" | "home" | "language", string>;
}

/** Draws a screen in place of whatever was there. The bar at its top begins with the way `home`, to the first screen. */
export function draw({ language, text }: Spoken, name: string, title: string, home: () => void, bar: Child[], content: Child[], ...below: HTMLElement[]): void {
  document.documentElement.lang = catalogueOf(language);
  document.title = `${printable(title)} – MedProof`;
  document.body.dataset["screen"] = name;
  const start = button("MedProof", "home", home);
  start.prepend(icon("shield"));
  start.setAttribute("aria-label", text.home);
  const main = element("main", { id: "main", tabindex: "-1" }, ...content);
  document.body.replaceChildren(button(text.skip, "skip", () => main.focus()), element("header", {}, element("div", { class: "bar" }, start, ...bar)),
    main, ...below, element("footer", { id: "demo" }));
}

/** A button for the other language, which is remembered. */
export function otherLanguage({ language, text }: Spoken, change: (language: string) => void): HTMLElement {
  const other = catalogueOf(language) === "en" ? "zh-Hans" : "en";
  const made = button(text.language, "language", () => {
    // The browser's own tag has the region, which decides how dates are written.
    const tag = catalogueOf(navigator.language) === other ? spoken(navigator.language) : other;
    remember(tag);
    change(tag);
  });
  made.lang = other;
  return made;
}

/** Whoever comes to a screen begins at its top. */
export function toTop(): void {
  scrollTo(0, 0);
  document.querySelector("h1")?.focus({ preventScroll: true });
}

/** On a demonstration's chain every screen says so. */
export async function tellDemo(...asked: [Promise<Catalogue>, trusted: Promise<AnchorInfo>]): Promise<void> {
  const [catalogue, trusted] = await Promise.all(asked).catch(() => []);
  if (trusted?.demo && catalogue) document.getElementById("demo")?.replaceChildren(element("p", {}, sentence(catalogue, "demo").title));
}
