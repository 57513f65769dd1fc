// The base of the custom elements.

import ANSWER_STYLE from "../ui/answer/answer.css?inline";
import CARD_STYLE from "../ui/answer/card.css?inline";
import BASE_STYLE from "../ui/base.css?inline";
import STYLE from "./elements.css?inline";

/** A server has no DOM, and must still be able to import the elements. */
const Base = ((globalThis as Partial<typeof globalThis>).HTMLElement ?? Object) as typeof HTMLElement;

/** An element that starts afresh whenever one of its inputs is set. */
export abstract class MedproofElement extends Base {
  readonly #root = this.attachShadow({ mode: "open" });
  #current = new AbortController();

  /** Each of `inputs` becomes a property. A framework may have set it before the element was defined. */
  constructor(inputs: string[]) {
    super();
    for (const name of inputs) {
      let value: unknown = Reflect.get(this, name);
      const set = (next: unknown): void => {
        value = next;
        this.#restart();
      };
      Object.defineProperty(this, name, { get: () => value, set, configurable: true });
    }
    // A constructed sheet needs no `unsafe-inline`. jsdom has none.
    if ("adoptedStyleSheets" in document) {
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(BASE_STYLE + ANSWER_STYLE + CARD_STYLE + STYLE);
      this.#root.adoptedStyleSheets = [sheet];
    }
  }

  connectedCallback(): void {
    this.#restart();
  }

  disconnectedCallback(): void {
    this.#restart();
  }

  attributeChangedCallback(name: string, _old: string | null, value: string | null): void {
    Reflect.set(this, name, value);
  }

  /** Fills the empty `view`, and works until `signal` aborts. */
  protected abstract start(view: HTMLElement, signal: AbortSignal): void;

  protected emit(name: string, detail: unknown): void {
    this.dispatchEvent(new CustomEvent(name, { detail, bubbles: true }));
  }

  #restart(): void {
    this.#current.abort();
    this.#current = new AbortController();
    const { signal } = this.#current;
    const view = document.createElement("div");
    this.#root.replaceChildren(view);
    // Inputs that are set together start it once.
    queueMicrotask(() => {
      if (this.isConnected && !signal.aborted) this.start(view, signal);
    });
  }
}

/** Registers an element, unless it exists or there is no DOM. */
export function define(name: string, element: CustomElementConstructor): void {
  const { customElements } = globalThis as Partial<typeof globalThis>;
  if (!customElements?.get(name)) customElements?.define(name, element);
}

/** The detail of a `scan` event. Copy both fields to a `<medproof-answer>`. */
export interface Scanned {
  /** The code. It is null when a new attempt starts, so that the previous pack's answer goes away. */
  scan: string | null;
  /** Whether the person typed it. */
  typed: boolean;
}
