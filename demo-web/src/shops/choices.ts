// The form in which a shop says what its page is about.

import type { Reading, Verifier } from "@medproof/verify";
import { element, folded } from "@medproof/verify/ui/dom.js";
import { type Choice, type Choices, choices, textField } from "@medproof/verify/ui/fields.js";
import { bare, hasWrongCheckDigit, soldAs } from "../widget/product.js";
import type { Shop } from "./tag.js";
import type { ShopWords } from "./words/index.js";

export interface Form {
  whole: HTMLElement;
  /** Returns the choices, or null if one is invalid. Errors are marked unless the user `isTyping`. */
  read(isTyping: boolean): Shop | null;
  /** What stands in the fields, right or not. */
  raw(): Shop;
}

/** The form, filled with `shop`. */
export function form(text: ShopWords, verifier: Verifier, shop: Shop): Form {
  const product = textField("product", text.product, text.productHint, shop.product);
  const code = textField("code", text.code, text.codeHint, shop.code);
  const seller = textField("seller", text.seller, text.sellerHint, shop.seller);
  const nodes = textField("nodes", text.nodes, text.nodesHint, shop.nodes.join("\n"), 2);
  const ask = (name: string, question: string, chosen: string, ...all: Choice[]): Choices =>
    choices(
      "radio",
      name,
      element("legend", {}, question),
      all.map((choice) => ({ ...choice, isChosen: choice.value === chosen })),
    );
  const purpose = ask(
    "purpose",
    text.purpose,
    shop.purpose,
    { value: "buyer", label: text.buyer },
    { value: "holder", label: text.holder },
  );
  const look = ask(
    "look",
    text.look,
    shop.look,
    { value: "seal", label: text.lookSeal },
    { value: "", label: text.lookCard },
  );
  const lang = ask(
    "lang",
    text.speaks,
    shop.lang,
    { value: "", label: text.speaksPage },
    { value: "en", label: "English" },
    { value: "zh-Hans", label: "中文" },
  );
  const more = folded(text.more, "more", code.whole, purpose.whole, lang.whole, seller.whole, nodes.whole);
  const first = ({ chosen }: Choices) => chosen()[0] ?? "";
  const raw = (): Shop => ({
    product: bare(product.input.value),
    code: code.input.value.trim(),
    purpose: first(purpose),
    look: first(look),
    seller: seller.input.value.trim().toLowerCase(),
    lang: first(lang),
    nodes: nodes.input.value.split(/[\s,;，；]+/u).filter(Boolean),
  });
  const read = (isTyping: boolean) => {
    const now = raw();
    const productError = hasWrongCheckDigit(verifier, now.product) ? text.productCheckDigit : text.productWrong;
    const wrong = [
      [product, now.product !== "" && !isSold(soldAs(verifier, now.product), now.code) && productError],
      [code, now.code !== "" && verifier.parseScan(now.code).result === "unreadable" && text.codeWrong],
      [seller, now.seller !== "" && !DOMAIN.test(now.seller) && text.sellerWrong],
      [nodes, nodesError(text, now.nodes)],
    ] as const;
    for (const [field, problem] of wrong) field.fail((!isTyping && problem) || "");
    // What is wrong must be seen.
    if (!isTyping && wrong.some(([{ whole }, problem]) => problem && more.contains(whole)))
      more.setAttribute("open", "");
    return wrong.some(([, problem]) => problem) ? null : now;
  };
  const whole = element("form", { novalidate: "" }, product.whole, look.whole, more);
  // A code that was there before is not of another product.
  product.input.addEventListener("input", () => {
    if (code.input.value === shop.code) code.input.value = "";
  });
  whole.addEventListener("submit", (event) => event.preventDefault());
  return { whole, read, raw };
}

/** Alone it has to be a product's number; beside a pack's code, the code of any pack of the product will do. */
function isSold(reading: Reading | undefined, code: string): boolean {
  return reading !== undefined && (code !== "" || reading.level === "product");
}

function nodesError(text: ShopWords, nodes: string[]): string | false {
  if (nodes.length === 0 || !nodes.every(isAddress)) return text.nodesWrong;
  return nodes.some((node) => WIDGET_PAGE.test(new URL(node).pathname)) && text.nodesWidgetPage;
}

function isAddress(text: string): boolean {
  return /^https?:\/\//i.test(text) && URL.canParse(text);
}

const WIDGET_PAGE = /\/widget(\/+(index\.html)?)?$/i;
const DOMAIN = /^[^\s/:@?#]+$/;
