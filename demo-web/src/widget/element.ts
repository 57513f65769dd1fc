import type { Purpose } from "@medproof/verify";
import type { Answer } from "@medproof/verify/flow";
import ANSWER_STYLE from "../shared/answer/answer.css?inline";
import { isFresh } from "../shared/answer/assess.js";
import DETAILS_STYLE from "../shared/card/style.css?inline";
import { element } from "../shared/dom.js";
import { spoken } from "../shared/language.js";
import { packId } from "../shared/pack.js";
import CARD_STYLE from "./card.css?inline";
import { Cards, failureCard } from "./card.js";
import { type Checked, check } from "./check.js";
import { isDenied, setDenied } from "./denials.js";
import { loadReader, readerOptions } from "./leaflet.js";
import LINE_STYLE from "./line.css?inline";
import { behindLine } from "./line.js";
import { bare } from "./product.js";
import { MedproofVariants } from "./variants.js";
import { words } from "./words.js";

export { renewAnchor } from "./renewal.js";

/** The user's replies about one code. They are never carried over to the next one. */
interface Replies {
  code: string;
  purpose: Purpose | null;
  confirmedDay: number | null;
}

/**
 * `<medproof-verify code product nodes anchor purpose seller look lang>`: checks a code and shows the answer.
 *
 * Without `purpose` the card asks for one if the verdict depends on it. With `look="seal"` the answer is one line that
 * opens the card.
 *
 * `anchor` is the address of the file that says whom to trust, or a `data:` URL; `nodes` are addresses apart by spaces. What
 * stands inside the element is shown until it has started.
 */
export class MedproofVerify extends HTMLElement {
  static readonly observedAttributes = ["code", "product", "nodes", "anchor", "purpose", "seller", "look", "lang"];
  readonly #root = this.attachShadow({ mode: "open" });
  readonly #live = element("div", { role: "status", "aria-live": "polite" });
  #run = 0;
  #isPending = false;
  #replies: Replies = { code: "", purpose: null, confirmedDay: null };

  connectedCallback(): void {
    this.#plan();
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
      void this.#check();
    });
  }

  get #language(): string {
    return spoken(languageAt(this) || navigator.language);
  }

  async #check(): Promise<void> {
    const run = ++this.#run;
    const product = this.hasAttribute("product") ? bare(this.getAttribute("product")) : null;
    const code = this.getAttribute("code") || product || "";
    if (code !== this.#replies.code) {
      this.#replies = { code, purpose: null, confirmedDay: null };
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
    const [anchor, nodes, purpose, seller] = [this.getAttribute("anchor"), this.getAttribute("nodes"), this.getAttribute("purpose"), this.getAttribute("seller")];
    try {
      const checked = await check({ code, product, anchor, nodes, purpose, seller, language, text });
      if (run !== this.#run) return;
      if (typeof checked === "string") this.#showAnswer(failureCard(text, checked));
      else this.#showChecked(checked);
    } catch (cause) {
      console.error("MedProof: the check cannot start. The trust file or one of the widget's files may be missing or changed.", cause);
      if (run === this.#run) this.#showAnswer(failureCard(text, "noStart"));
    }
  }

  /** Shows the result of a check, and again after each reply. */
  #showChecked(checked: Checked): void {
    const { setting, answer, answers, checkedMs } = checked;
    const id = packId(setting.scan, answer.scan);
    const draw = () => {
      const { purpose, confirmedDay } = this.#replies;
      this.#showAnswer(cards.draw({ purpose: setting.purpose ?? purpose, answers, confirmedDay, isDenied: isDenied(id) }));
    };
    const drawIfFresh = () => (isFresh(checkedMs) ? draw() : this.#plan());
    const cards = new Cards(checked, {
      onPurpose: (purpose) => {
        this.#replies.purpose = purpose;
        drawIfFresh();
      },
      onDay: (reply) => {
        this.#replies.confirmedDay = reply.confirmedDay;
        setDenied(id, reply.isDenied);
        if (reply.isDenied) draw();
        else drawIfFresh();
      },
      onNews: (news) => this.#showChecked({ ...checked, answer: news, answers: null, checkedMs: Date.now() }),
      onLeaflet: (shown) => this.#openLeaflet(checked, shown),
    });
    draw();
  }

  async #openLeaflet({ setting, checkedMs }: Checked, answer: Answer): Promise<void> {
    const run = this.#run;
    const { openLeafletDialog } = await loadReader();
    if (run !== this.#run || !this.isConnected) return;
    openLeafletDialog(this.#live, { ...readerOptions(setting, answer), medicine: this.#live.querySelector("#medicine")?.textContent });
    // The pack may have been recalled while the page was open.
    if (!isFresh(checkedMs)) this.#plan();
  }

  #showAnswer(card: HTMLElement): void {
    this.#show(card);
    this.dispatchEvent(new CustomEvent("medproof-answer", { bubbles: true, composed: true }));
  }

  #show(content: HTMLElement): void {
    if (!this.#live.isConnected) {
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(DETAILS_STYLE + ANSWER_STYLE + CARD_STYLE + LINE_STYLE);
      this.#root.adoptedStyleSheets = [sheet];
      this.#root.replaceChildren(this.#live);
    }
    this.#live.setAttribute("lang", this.#language);
    const line = this.#live.querySelector(".line");
    const focused = this.#root.activeElement;
    if (this.getAttribute("look")?.trim().toLowerCase() !== "seal") this.#live.replaceChildren(content);
    // The line stays, and with it the focus and whether the card is open.
    else if (line) line.lastElementChild?.replaceWith(content);
    else this.#live.replaceChildren(behindLine(content));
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
