import type { Verifier } from "@medproof/verify";
import { element } from "../shared/dom.js";
import { download } from "../shared/download.js";
import { button } from "../shared/fields.js";
import { draw, otherLanguage, tellDemo } from "../shared/frame.js";
import { trusted } from "../shared/hospital/trust.js";
import { catalogue } from "../shared/pinned.js";
import { type Form, form } from "./choices.js";
import { TOP, renewal, stepsOf } from "./example.js";
import { type Shop, attributes, elementTag, scriptTag } from "./tag.js";
import { trustFile } from "./trust_file.js";
import { type ShopWords, words } from "./words/index.js";

/** What the page starts with. */
export interface Parts {
  verifier: Verifier;
  /** What the widget's script must be. */
  integrity: string;
  example: Pick<Shop, "product" | "code">;
}

/** The page for shops: an answer as customers see it, what can be chosen, the files, and the lines to copy. */
export class Page {
  readonly #parts: Parts;
  readonly #shown = element("div", { id: "shown" });
  readonly #files = element("div", { id: "files" });
  #language: string;
  #shop: Shop;
  #form: Form | undefined;

  constructor(parts: Parts, language: string) {
    [this.#parts, this.#language] = [parts, language];
    this.#shop = { ...parts.example, purpose: "buyer", look: "seal", seller: "", lang: "", nodes: [location.origin] };
  }

  get #text(): ShopWords {
    return words(this.#language);
  }

  draw(): void {
    const text = this.#text;
    const made = form(text, this.#parts.verifier, this.#form?.raw() ?? this.#shop);
    this.#form = made;
    made.whole.addEventListener("change", () => this.#renew(made));
    const other = otherLanguage({ language: this.#language, text }, (language) => {
      this.#language = language;
      this.draw();
    });
    draw({ language: this.#language, text }, "shops", text.title, () => location.assign("/"), [other], [
      element("h1", { tabindex: "-1" }, text.title),
      element("p", {}, text.intro),
      element("h2", {}, text.exampleTitle), this.#shown,
      element("h2", {}, text.formTitle), made.whole,
      this.#files,
    ]);
    this.#renew(made);
    void tellDemo(catalogue(this.#language), trusted());
  }

  /** Shows what the choices come to. */
  #renew(made: Form): void {
    const [text, shop] = [this.#text, made.read()];
    if (!shop) {
      this.#shown.replaceChildren(element("p", { class: "hint" }, text.exampleWait));
      this.#files.replaceChildren();
      return;
    }
    const widget = element("medproof-verify", Object.fromEntries(attributes(shop, "/anchor.mpanchor")), words(shop.lang || this.#language).notStarted);
    this.#shown.replaceChildren(widget);
    this.#files.replaceChildren(...this.#download(text, shop), ...this.#lines(text, shop));
  }

  #download(text: ShopWords, shop: Shop): HTMLElement[] {
    const ends = element("p", { id: "ends", class: "told", role: "status" });
    const save = async () => {
      const [{ zipFor }, trust] = await Promise.all([import("./zip.js"), trustFile(this.#parts.verifier)]);
      download("medproof-widget.zip", "application/zip", await zipFor(shop, this.#language, this.#parts.integrity, trust));
      ends.replaceChildren(renewal(this.#language, trust.ends));
    };
    const told = element("p", { class: "error", role: "alert" });
    const press = () => void save().then(() => told.replaceChildren(), () => told.replaceChildren(text.notLoaded));
    return [
      element("h2", {}, text.filesTitle), button(text.download, "main", press, "download"), told, ends,
      element("h3", {}, text.steps), element("ol", {}, ...stepsOf(text).map((step) => element("li", {}, step))),
    ];
  }

  #lines(text: ShopWords, shop: Shop): HTMLElement[] {
    const place = { folder: TOP, integrity: this.#parts.integrity };
    const lines = `${scriptTag(place)}\n\n${elementTag(shop, place, words(shop.lang || this.#language).notStarted)}`;
    const field = element("textarea", { id: "lines", readonly: "", rows: "16", spellcheck: "false", "aria-labelledby": "lines-title" }, lines) as HTMLTextAreaElement;
    const told = element("p", { class: "told", role: "status" });
    const copy = () => {
      field.select();
      // Without a safe connection the browser gives no clipboard.
      const copied = navigator.clipboard ? navigator.clipboard.writeText(lines) : Promise.reject(new Error("no clipboard"));
      void copied.then(() => told.replaceChildren(text.copied), () => told.replaceChildren(text.selected));
    };
    return [element("h2", { id: "lines-title" }, text.tagTitle), field, button(text.copy, "main", copy, "copy"), told];
  }
}
