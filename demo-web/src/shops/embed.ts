// The two lines that load the widget from a node, and the Shopify snippet that is made of them.

import SNIPPET from "../../plugins/shopify/medproof.liquid?raw";
import { inlineAnchor } from "../widget/anchor.js";
import { type Shop, attributes, markup } from "./tag.js";
import type { TrustFile } from "./trust_file.js";
import type { ShopWords } from "./words/index.js";

/** The script hash and anchor that a shop's page pins, and the address of the node's page `/widget/`. */
export interface Source {
  page: URL;
  integrity: string;
  trust: TrustFile;
}

/** Returns the script tag and the element. */
export function twoLines(shop: Shop, source: Source, text: ShopWords): string {
  return `${remoteScript(source)}\n<medproof-verify ${attributeText(shop, source)}>${fallback(shop, source, text)}</medproof-verify>`;
}

export function shopifySnippet(shop: Shop, source: Source): string {
  const values: Record<string, string> = {
    SCRIPT: remoteScript(source),
    ATTRIBUTES: attributeText({ ...shop, product: "", code: "", purpose: "buyer" }, source),
    CHECK_PAGE: markup(new URL("..", source.page).href),
    PAGE: markup(source.page.href),
    ENDS: source.trust.ends.toISOString().slice(0, 10),
    WARN_FROM: String(Math.floor(source.trust.warnFrom.getTime() / 1000)),
  };
  // A brace could start a Liquid tag.
  return SNIPPET.replaceAll(
    /__([A-Z_]+?)__/g,
    (whole, name: string) => values[name]?.replaceAll("{", "&#123;") ?? whole,
  );
}

/**
 * Returns the HTML that is shown until the check starts. It stays if the node no longer has the script, or the browser refuses
 * it. It then leads customers to the node's own check, and the shop's owner to the new lines.
 */
function fallback({ product, code }: Shop, { page }: Source, text: ShopWords): string {
  const link = (address: URL, label: string) => `<a href="${markup(address.href)}">${markup(label)}</a>`;
  // A pack's code gets the start page: an answer about its product could be mistaken for one about the pack.
  const path = code === "" && /^\d{12,14}$/.test(product) ? `01/${product.padStart(14, "0")}` : "";
  return `${markup(text.notStarted)} ${link(new URL(`../${path}`, page), text.fallbackCheck)} <small>${link(page, text.fallbackOwner)}</small>`;
}

function remoteScript({ page, integrity }: Source): string {
  // The node keeps each version of the widget under the start of its hash, so the lines survive an upgrade.
  const version = integrity
    .replace("sha384-", "")
    .replaceAll(/[^A-Za-z0-9]/g, "")
    .slice(0, 16);
  const address = new URL(`${version}/medproof-verify.js`, page).href;
  return `<script type="module" src="${markup(address)}" integrity="${markup(integrity)}" crossorigin="anonymous"></script>`;
}

function attributeText(shop: Shop, { trust }: Source): string {
  return attributes(shop, inlineAnchor(trust.bytes))
    .map(([name, value]) => `${name}="${markup(value)}"`)
    .join(" ");
}
