// Turns a leaflet's tree into elements. The leaflet supplies only text and numbers, never a tag or an attribute's name.

import type { LeafletNode } from "../../index.js";
import { element } from "../dom.js";
import { filled } from "../language.js";
import { directionOf, type Locale } from "./locale.js";
import type { Pictures } from "./pictures.js";

interface Context {
  locale: Locale;
  pictures: Pictures;
  /** The levels of the enclosing sections. */
  levels: number[];
  tableCount: number;
}

/** Builds the text of a leaflet in `language`. Browsers must not translate it. */
export function buildArticle(locale: Locale, blocks: LeafletNode[], language: string, pictures: Pictures): HTMLElement {
  const article = element("article", {
    lang: language,
    dir: directionOf(language),
    translate: "no",
    class: "notranslate",
  });
  appendAll(article, blocks, { locale, pictures, levels: [], tableCount: 0 });
  for (const part of article.querySelectorAll(".heading, td"))
    if (part.textContent.length > LONG_TEXT_CHARS) part.classList.add("long");
  return article;
}

/** The selector of the elements that contain inline text. */
export const TEXT_BLOCKS = "p, .heading";

function appendAll(parent: HTMLElement, nodes: LeafletNode[], context: Context): HTMLElement {
  for (const node of nodes) parent.append(build(node, context));
  return parent;
}

function build(node: LeafletNode, context: Context): Node | string {
  const wrap = (tag: string, attributes: Record<string, string> = {}) =>
    appendAll(element(tag, attributes), node.children, context);
  const { kind, text } = node;
  // Right-to-left text needs direction marks, but an override could show "10 mg" as "01 mg".
  if (kind === "text") return text.replace(/[\u202d\u202e]/g, "\ufffd");
  if (kind === "picture") return context.pictures.placeholder(node.file ?? null, text);
  if (kind === "box") return wrap("div", { class: "box" });
  // Safari drops the role of a list without native markers.
  if (kind === "list") return wrap("ul", { role: "list" });
  if (kind === "item")
    return element(
      "li",
      {},
      text === "" ? element("span", { "aria-hidden": "true" }, "•") : element("span", { class: "marker" }, text),
      wrap("div"),
    );
  if (kind === "cell" || kind === "header-cell")
    return wrap(kind === "cell" ? "td" : "th", { colspan: String(node.columns), rowspan: String(node.rows) });
  if (kind === "heading") {
    // Sources skip levels, which confuses screen readers. The page around the leaflet has the `h1`.
    context.levels = [...context.levels.filter((level) => level < node.level), node.level];
    return wrap(`h${Math.min(context.levels.length + 1, 6)}`, { class: "heading", tabindex: "-1" });
  }
  if (kind === "table") {
    const label = filled(context.locale.text.table, { number: ++context.tableCount });
    return element(
      "div",
      { class: "table", role: "group", tabindex: "0", "aria-label": label },
      element("table", {}, wrap("tbody")),
    );
  }
  return wrap(TAGS[kind]);
}

/** The length above which a heading gets smaller type, and a cell more width. */
const LONG_TEXT_CHARS = 120;
const TAGS = {
  paragraph: "p",
  row: "tr",
  break: "br",
  bold: "strong",
  italic: "em",
  underline: "u",
  subscript: "sub",
  superscript: "sup",
};
