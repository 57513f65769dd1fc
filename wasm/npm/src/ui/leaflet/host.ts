import { element } from "../dom.js";
import STYLE from "./reader.css?inline";

/** Puts `content` into a shadow root with its own styles. */
export function styledHost(className: string, content: Node, rules = STYLE): HTMLElement {
  const host = element("div", { class: className });
  const root = host.attachShadow({ mode: "open" });
  root.adoptedStyleSheets = [styleSheet(rules)];
  root.append(content);
  return host;
}

/** Builds a style sheet that needs no `unsafe-inline` in the Content-Security-Policy. */
export function styleSheet(rules: string): CSSStyleSheet {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(rules);
  return sheet;
}
