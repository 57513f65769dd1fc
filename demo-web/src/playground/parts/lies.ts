import { element, shape } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App } from "../app.js";
import type { Lie } from "../lies/index.js";
import type { Outcome } from "../outcome.js";

/** Ready-made lies. What came of each stays beside it. */
export function lies({ text }: App, all: Lie[], tell: (lie: Lie) => Outcome): HTMLElement {
  return element("ul", { class: "lies" }, ...all.map((lie) => {
    const told = element("div", { class: "came" });
    return element("li", {}, button(text[lie.name], "plain", () => told.replaceChildren(came(text, lie, tell(lie))), lie.name), told);
  }));
}

function came(text: App["text"], { name }: Lie, { refused }: Outcome): HTMLElement {
  const title = refused ? filled(text.caught, { number: refused.number }) : text.uncaught;
  return element("div", { class: `head ${refused ? "ok" : "warn"}` }, shape(refused ? "ok" : "warn"),
    element("div", {}, element("strong", {}, title), refused && element("p", { class: "hint" }, filled(text.caughtBy, { check: text[refused.check] })), element("p", {}, text[`${name}Why` as keyof App["text"]])));
}
