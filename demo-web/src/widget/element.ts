import type { Assessment, Choice, Replies } from "@medproof/verify/answer";
import ANSWER_STYLE from "@medproof/verify/ui/answer/answer.css?inline";
import { watchExpiry } from "@medproof/verify/ui/answer/expiry.js";
import { answerPanel, type PanelContent } from "@medproof/verify/ui/answer/panel.js";
import DETAILS_STYLE from "@medproof/verify/ui/base.css?inline";
import { element } from "@medproof/verify/ui/dom.js";
import { spoken } from "@medproof/verify/ui/language.js";
import CARD_STYLE from "@medproof/verify/ui/answer/card.css?inline";
import { answerCard, failureCard, failureOf } from "./card.js";
import { isDenied, setDenied } from "./denials.js";
import { loadReader, readerOptions } from "./leaflet.js";
import LINE_STYLE from "./line.css?inline";
import { sealOf, showBehindSeal } from "./line.js";
import { bare } from "./product.js";
import { prepare, type Setting, type SetupFailure } from "./setting.js";
import { shopNotes } from "./shop_notes.js";
import { MedproofVariants } from "./variants.js";
import { words } from "./words.js";

export { renewAnchor } from "./renewal.js";

/**
 * `<medproof-verify code product nodes anchor purpose seller look lang official-lookup unknown>`: checks a code and shows the answer.
 *
 * Without `purpose` the card asks for one if the verdict depends on it. With `look="seal"` the answer is one line that
 * opens the card.
 *
 * `anchor` is the address of the file that says whom to trust, or a `data:` URL; `nodes` are addresses apart by spaces. What
 * stands inside the element is shown until it has started.
 */
export class MedproofVerify extends HTMLElement {
  static readonly observedAttributes = ["code", "product", "nodes", "anchor", "purpose", "seller", "look", "lang", "official-lookup", "unknown"];
  readonly #root = this.attachShadow({ mode: "open" });
  readonly #live = element("div", { role: "status", "aria-live": "polite" });
  /** Aborts when the check or the answer on display is replaced. */
  #current = new AbortController();
  #isPending = false;
  /** The code and the register that `#replies` and `#answer` belong to. They are never carried over to another. */
  #subject = "";
  #replies: Partial<Replies> = {};
  #answer: Assessment | null = null;
  #shopNotes: HTMLElement[] | null = null;

  connectedCallback(): void {
    this.#plan();
  }

  disconnectedCallback(): void {
    this.#current.abort();
  }

  attributeChangedCallback(): void {
    if (this.isConnected) this.#plan();
  }

  /** Several attributes that change at once start one check. */
  #plan(): void {
    if (this.#isPending) return;
    this.#isPending = true;
    queueMicrotask(() => {
      this.#isPending = false;
      if (this.isConnected) void this.#check();
    });
  }

  get #language(): string {
    return spoken(languageAt(this) || navigator.language);
  }

  #restart(): AbortSignal {
    this.#current.abort();
    this.#current = new AbortController();
    return this.#current.signal;
  }

  /** Checks the code. `proof` counts if no node answers. */
  async #check(proof?: Uint8Array): Promise<void> {
    const signal = this.#restart();
    const product = this.hasAttribute("product") ? bare(this.getAttribute("product")) : null;
    const code = this.getAttribute("code") || product || "";
    const anchor = this.getAttribute("anchor");
    if (`${code} ${anchor}` !== this.#subject) {
      this.#subject = `${code} ${anchor}`;
      this.#replies = {};
      this.#answer = null;
      this.#root.querySelector(".leaflet-dialog")?.remove();
    }
    if (!code) {
      // Inside <medproof-variants> the product is missing until the customer chooses a variant.
      if (!this.closest("medproof-variants")) console.warn('MedProof: there is nothing to check. Set the attribute "product" or "code".');
      return this.#root.replaceChildren(element("slot"));
    }
    const language = this.#language;
    const text = words(language);
    this.#show(element("p", { tabindex: "-1" }, text.checking));
    this.#shopNotes = null;
    await this.#guarded(signal, async () => {
      const setting = await prepare({ code, hasCode: Boolean(this.getAttribute("code")), product, anchor, language, text, nodes: this.getAttribute("nodes"), purpose: this.getAttribute("purpose"),
        seller: this.getAttribute("seller"), officialLookup: this.getAttribute("official-lookup") });
      if (signal.aborted) return;
      if (typeof setting === "string") return this.#showFailure(setting);
      // A red verdict does not wait for names and recall details.
      const onVerdict = (early: Assessment) => {
        if (early.tone === "bad" && !signal.aborted) this.#show(element("div", { class: "early", tabindex: "-1" }, answerPanel(setting, early)), sealOf(setting, early));
      };
      const options = { ...this.#repliesFor(setting), ...(this.#answer && { facts: this.#answer.facts }), ...(proof && { proof }), signal, onVerdict };
      this.#showAnswer(setting, await setting.assessor.check(this.#answer?.scan ?? setting.scan, options), signal);
    });
  }

  /** Returns the customer's replies. The shop's attributes override them. */
  #repliesFor({ purpose, product }: Setting): Partial<Replies> {
    return { ...this.#replies, ...(purpose && { purpose }), expectedProduct: product };
  }

  async #reply(setting: Setting, answer: Assessment, choice: Choice): Promise<void> {
    const signal = this.#restart();
    const { purpose, confirmedDate, compared, denied } = choice.replies;
    this.#replies = { purpose: setting.purpose ? null : purpose, confirmedDate, compared };
    if (answer.item && denied !== answer.replies.denied) setDenied(answer.item.id, denied);
    const replies = { ...choice.replies, ...this.#repliesFor(setting) };
    await this.#guarded(signal, async () => this.#showAnswer(setting, await setting.assessor.reply(answer, { ...choice, replies }, { signal }), signal));
  }

  /** Runs `task`. If it fails, the failure replaces whatever is on display. */
  async #guarded(signal: AbortSignal, task: () => Promise<void>): Promise<void> {
    try {
      await task();
    } catch (cause) {
      if (signal.aborted) return;
      console.error("MedProof: the check cannot start. The trust file or one of the widget's files may be missing or changed.", cause);
      this.#showFailure("noStart");
    }
  }

  #showAnswer(setting: Setting, checked: Assessment, signal: AbortSignal): void {
    if (signal.aborted) return;
    const { assessor } = setting;
    // A stored denial is found by the item's id, which only the check settles.
    checked.replies.denied = checked.item !== null && isDenied(checked.item.id);
    const answer = (this.#answer = assessor.assess(checked));
    const evidence = assessor.evidence(answer);
    if (evidence?.verdict) this.#shopNotes ??= shopNotes(setting, evidence.node, answer.item ? evidence.scan.readings[0] : undefined);
    const card = answerCard(setting, answer, this.#shopNotes ?? [], {
      onChoice: (choice) => void this.#reply(setting, answer, choice),
      onNews: (bundle) => void this.#check(bundle),
      onLeaflet: () => this.#openLeaflet(setting, answer, signal),
    });
    this.#show(card, sealOf(setting, answer));
    this.#live.hidden = answer.code === "identifier.unknown-product" && answer.tone === "unknown" && this.getAttribute("unknown") === "hide";
    watchExpiry([answer], signal, () => this.#plan());
    if (answer.source !== "node") addEventListener("online", () => this.#plan(), { signal });
    this.#announce(structuredClone(answer));
  }

  #showFailure(failure: SetupFailure): void {
    const text = words(this.#language);
    this.#show(failureCard(text, failure), failureOf(text, failure));
    this.#announce(null);
  }

  #announce(detail: Assessment | null): void {
    this.dispatchEvent(new CustomEvent("medproof-answer", { bubbles: true, composed: true, detail }));
  }

  async #openLeaflet(setting: Setting, answer: Assessment, signal: AbortSignal): Promise<void> {
    const { openLeafletDialog } = await loadReader();
    if (signal.aborted) return;
    openLeafletDialog(this.#live, readerOptions(setting, answer));
    // The pack may have been recalled while the page was open.
    if (setting.assessor.assess(answer).needsRecheck) this.#plan();
  }

  #show(content: HTMLElement, seal: PanelContent | null = null): void {
    if (!this.#live.isConnected) {
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(DETAILS_STYLE + ANSWER_STYLE + CARD_STYLE + LINE_STYLE);
      this.#root.adoptedStyleSheets = [sheet];
      this.#root.replaceChildren(this.#live);
    }
    this.#live.hidden = false;
    this.#live.setAttribute("lang", this.#language);
    const focused = this.#root.activeElement;
    if (this.getAttribute("look")?.trim().toLowerCase() !== "seal") this.#live.replaceChildren(content);
    else showBehindSeal(this.#live, content, seal);
    if (focused && !focused.isConnected) content.focus();
  }
}

/** The language of the text around an element, also where that stands outside a shadow root. */
function languageAt(place: Element | undefined): string | null | undefined {
  return place && (place.closest("[lang]")?.getAttribute("lang") || languageAt((place.getRootNode() as ShadowRoot).host));
}

// A browser that lacks what this needs keeps the text that stands inside.
const isAble = "adoptedStyleSheets" in document && "timeout" in AbortSignal;
if (isAble && !customElements.get("medproof-verify")) customElements.define("medproof-verify", MedproofVerify);
if (isAble && !customElements.get("medproof-variants")) customElements.define("medproof-variants", MedproofVariants);
