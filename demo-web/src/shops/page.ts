import type { Verifier } from "@medproof/verify";
import { element } from "@medproof/verify/ui/dom.js";
import { draw, otherLanguage, tellDemo } from "../shared/frame.js";
import { trusted } from "../shared/hospital/trust.js";
import { catalogue } from "../shared/pinned.js";
import { inlineAnchor } from "../widget/anchor.js";
import { type Form, form } from "./choices.js";
import type { Source } from "./embed.js";
import { installOptions } from "./options.js";
import { type Shop, attributes } from "./tag.js";
import { type ShopWords, words } from "./words/index.js";

/** What the page starts with. */
export interface Parts {
  verifier: Verifier;
  source: Source;
  example: Pick<Shop, "product">;
}

/** The page for shops: an answer as customers see it, what can be chosen, the files, and the lines to copy. */
export class Page {
  readonly #parts: Parts;
  readonly #shown = element("div", { id: "shown" });
  readonly #files = element("div", { id: "files" });
  #language: string;
  #shop: Shop;
  #form: Form | undefined;
  #rendered = "";

  constructor(parts: Parts, language: string) {
    [this.#parts, this.#language] = [parts, language];
    this.#shop = {
      product: parts.example.product,
      code: "",
      purpose: "buyer",
      look: "seal",
      seller: "",
      lang: "",
      nodes: [location.origin],
    };
  }

  get #text(): ShopWords {
    return words(this.#language);
  }

  draw(): void {
    const text = this.#text;
    const made = form(text, this.#parts.verifier, this.#form?.raw() ?? this.#shop);
    this.#form = made;
    made.whole.addEventListener("input", () => this.#renew(made, true));
    made.whole.addEventListener("change", () => this.#renew(made, false));
    const other = otherLanguage({ language: this.#language, text }, (language) => {
      this.#language = language;
      this.draw();
    });
    draw(
      { language: this.#language, text },
      "shops",
      text.title,
      () => location.assign("/"),
      [other],
      [
        element("h1", { tabindex: "-1" }, text.title),
        element("p", {}, text.intro),
        element("h2", {}, text.exampleTitle),
        this.#shown,
        element("h2", {}, text.formTitle),
        made.whole,
        this.#files,
      ],
    );
    this.#renew(made, false);
    void tellDemo(catalogue(this.#language), trusted());
  }

  /** Shows what the choices come to. */
  #renew(made: Form, isTyping: boolean): void {
    const [text, shop] = [this.#text, made.read(isTyping)];
    // Pressing a button makes a field fire `change`. Replacing the button then would lose the click.
    const state = JSON.stringify([shop, this.#language]);
    if (state === this.#rendered) return;
    this.#rendered = state;
    const { source } = this.#parts;
    const preview =
      shop && (shop.product || shop.code)
        ? element(
            "medproof-verify",
            Object.fromEntries(attributes(shop, inlineAnchor(source.trust.bytes))),
            words(shop.lang || this.#language).notStarted,
          )
        : element("p", { class: "hint" }, shop ? text.exampleWait : text.exampleInvalid);
    this.#shown.replaceChildren(preview);
    this.#files.replaceChildren(...(shop ? installOptions(shop, source, this.#language) : []));
  }
}
