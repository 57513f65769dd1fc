import type { LeafletNode } from "../../index.js";
import { type Child, element, shape } from "../dom.js";
import { button } from "../fields.js";
import { buildArticle, TEXT_BLOCKS } from "./article.js";
import { contents } from "./contents.js";
import { styledHost } from "./host.js";
import type { Locale } from "./locale.js";
import { type PictureSource, Pictures } from "./pictures.js";
import { printAlone } from "./print.js";
import { search } from "./search.js";
import { type Passage, Speech } from "./speech.js";

/** A recall or other finding about the pack. It is shown, printed and read aloud before the leaflet. */
export interface Warning {
  title: string;
  lines: string[];
  /** The default is `bad`: do not use. */
  tone?: "bad" | "warn";
}

/** A leaflet's text and pictures. */
export interface Content {
  blocks: LeafletNode[];
  /** The leaflet's own language. */
  textLanguage: string;
  /** The hash of the pack's photo. */
  photo?: string | null;
  picture: PictureSource;
  /** The pictures to request. The default is those that are shown. */
  pictures?: string[];
}

/** The reader's frame: a warning, and below it a message or a leaflet with its tools. */
export class View {
  public readonly element: HTMLElement;
  readonly #locale: Locale;
  readonly #warning = element("div", { role: "alert" });
  readonly #status = element("div", { role: "status" });
  readonly #body = element("div", {});
  readonly #root: HTMLElement;
  #shown = new AbortController();

  public constructor(locale: Locale, heading = "") {
    this.#locale = locale;
    this.#root = element(
      "div",
      { class: "reader", lang: locale.language, dir: "ltr", tabindex: "-1" },
      this.#warning,
      heading !== "" && element("p", { id: "subject" }, heading),
      this.#status,
      this.#body,
    );
    this.element = styledHost("leaflet", this.#root);
  }

  public setWarning(warning: Warning | null): void {
    const tone = warning?.tone ?? "bad";
    const panel =
      warning &&
      element(
        "div",
        { id: "warning", class: tone },
        element("h2", {}, shape(tone), warning.title),
        ...warning.lines.map((line) => element("p", {}, line)),
      );
    // An unchanged warning is not announced again.
    if (panel?.isEqualNode(this.#warning.firstChild) !== true) this.#warning.replaceChildren(...(panel ? [panel] : []));
  }

  /** Replaces everything below the warning. `state` becomes the element's `data-status`. */
  public show(state: string, status: Child[], controls: Child[] = [], content: Content | null = null): void {
    this.dispose();
    this.#shown = new AbortController();
    if (this.#body.matches(":focus-within")) this.#root.focus({ preventScroll: true });
    this.element.dataset["status"] = state;
    this.#status.replaceChildren(element("div", {}, ...status));
    const tools = element("div", { class: "tools" }, ...controls);
    this.#body.replaceChildren(tools, ...(content ? this.#leaflet(content, tools) : []));
  }

  /** Stops speech and the loading of pictures. */
  public dispose(): void {
    this.#shown.abort();
  }

  #leaflet(content: Content, tools: HTMLElement): HTMLElement[] {
    const [locale, { signal }] = [this.#locale, this.#shown];
    const pictures = new Pictures(locale);
    const photo =
      typeof content.photo === "string"
        ? [element("p", { id: "photo" }, pictures.placeholder(content.photo, locale.text.photo))]
        : [];
    const article = buildArticle(locale, content.blocks, content.textLanguage, pictures);
    const loaded = pictures.load(content.picture, content.pictures, signal);
    const reveal = (target: HTMLElement) => {
      article.style.setProperty("--bar-height", `${bar.offsetHeight}px`);
      target.scrollIntoView({ block: "start", inline: "nearest" });
    };
    const speech = new Speech(locale, content.textLanguage, () => this.#passages(article, bar));
    signal.addEventListener("abort", () => {
      speech.stop();
    });
    addEventListener(
      "pagehide",
      () => {
        speech.stop();
      },
      { signal },
    );
    const { field, results } = search(locale, article, reveal);
    const bar: HTMLElement = element(
      "div",
      { class: "bar" },
      ...contents(locale, article, reveal),
      field,
      speech.button,
      results,
      speech.status,
    );
    tools.append(this.#largePrintButton(), this.#printButton(loaded, signal));
    return [bar, ...photo, article];
  }

  /** Returns the warnings, and then the text from the first block that has not scrolled past. */
  #passages(article: HTMLElement, bar: HTMLElement): Passage[] {
    const top = Math.max(0, bar.getBoundingClientRect().bottom);
    const blocks = [...article.querySelectorAll(`${TEXT_BLOCKS}, .marker`)];
    const first = Math.max(
      0,
      blocks.findIndex((block) => block.getBoundingClientRect().bottom > top),
    );
    const warnings = [...this.#root.querySelectorAll("#warning > *, .caution")].map((block) => ({
      block,
      language: this.#locale.language,
    }));
    return [...warnings, ...blocks.slice(first).map((block) => ({ block, language: article.lang }))];
  }

  #largePrintButton(): HTMLElement {
    const apply = (isLarge: boolean) => {
      this.#root.classList.toggle("large", isLarge);
      toggle.setAttribute("aria-pressed", String(isLarge));
    };
    const toggle = button(
      this.#locale.text.largePrint,
      "",
      () => {
        apply(rememberLargePrint(!this.#root.classList.contains("large")));
      },
      "large",
    );
    apply(rememberLargePrint());
    return toggle;
  }

  #printButton(picturesLoaded: Promise<void>, signal: AbortSignal): HTMLElement {
    const { text } = this.#locale;
    const run = async () => {
      if (control.textContent !== text.print) return;
      control.textContent = text.pictureLoading;
      await picturesLoaded;
      control.textContent = text.print;
      if (!signal.aborted) printAlone(this.#root, signal);
    };
    const control = button(text.print, "", () => void run(), "print");
    return control;
  }
}

/** Stores the choice of large print, if one is given, and returns the choice in force. */
function rememberLargePrint(choice?: boolean): boolean {
  try {
    if (choice !== undefined) localStorage.setItem(LARGE_PRINT_KEY, String(choice));
    return localStorage.getItem(LARGE_PRINT_KEY) === "true";
  } catch {
    return choice ?? false;
  }
}

const LARGE_PRINT_KEY = "medproof-large-print";
