import { element } from "@medproof/verify/ui/dom.js";
import STYLE from "@medproof/verify/ui/base.css?inline";

/** A card in a page of ours: it looks as the widget's, under the same style. */
export function under(card: HTMLElement): HTMLElement {
  const host = element("div", { class: "card-host" });
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(STYLE);
  const root = host.attachShadow({ mode: "open" });
  root.adoptedStyleSheets = [sheet];
  root.append(card);
  return host;
}
