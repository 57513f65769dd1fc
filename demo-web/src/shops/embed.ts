// The two lines that load the widget from a node, and the Shopify snippet that is made of them.

import SNIPPET from "../../plugins/shopify/medproof.liquid?raw";
import { inlineAnchor } from "../widget/anchor.js";
import { type Shop, attributes, markup } from "./tag.js";
import type { TrustFile } from "./trust_file.js";

/** The script hash and anchor that a shop's page pins, and the address of the node's page `/widget/`. */
export interface Source {
  page: URL;
  integrity: string;
  trust: TrustFile;
}

/** Returns the script tag and the element. `fallback` is shown until the check starts. */
export function twoLines(shop: Shop, source: Source, fallback: string): string {
  return `${remoteScript(source)}\n<medproof-verify ${attributeText(shop, source)}>${markup(fallback)}</medproof-verify>`;
}

export function shopifySnippet(shop: Shop, source: Source): string {
  const values: Record<string, string> = {
    SCRIPT: remoteScript(source),
    ATTRIBUTES: attributeText({ ...shop, product: "", code: "", purpose: "buyer" }, source),
    PAGE: markup(source.page.href),
    ENDS: source.trust.ends.toISOString().slice(0, 10),
    WARN_FROM: String(Math.floor(source.trust.warnFrom.getTime() / 1000)),
  };
  // A brace could start a Liquid tag.
  return SNIPPET.replaceAll(/__([A-Z_]+?)__/g, (whole, name: string) => values[name]?.replaceAll("{", "&#123;") ?? whole);
}

function remoteScript({ page, integrity }: Source): string {
  const address = new URL("v1/medproof-verify.js", page).href;
  return `<script type="module" src="${markup(address)}" integrity="${markup(integrity)}" crossorigin="anonymous"></script>`;
}

function attributeText(shop: Shop, { trust }: Source): string {
  return attributes(shop, inlineAnchor(trust.bytes)).map(([name, value]) => `${name}="${markup(value)}"`).join(" ");
}
