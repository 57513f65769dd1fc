import type { Purpose, Reading, Verifier } from "@medproof/verify";
import { type Catalogue, age, day, explain, moment, sentence } from "@medproof/verify/explain";
import { type Answer, Checker } from "@medproof/verify/flow";
import { asGiven } from "../shared/as_given.js";
import { answerCard, plainCard } from "../shared/card/card.js";
import { history } from "../shared/card/history.js";
import STYLE from "../shared/card/style.css?inline";
import { element } from "../shared/dom.js";
import { filled, spoken } from "../shared/language.js";
import { catalogue as catalogueIn } from "../shared/pinned.js";
import { verifier as started } from "../shared/verifier.js";
import { anchorExpiry, loadAnchor } from "./anchor.js";
import LINE from "./line.css?inline";
import { behindLine } from "./line.js";
import { explainListing, lotNotes, markAsListed } from "./listing.js";
import { nameAbove } from "./medicine.js";
import { bare, holdAgainst, soldAs } from "./product.js";
import { type RecalledLots, findRecalledLots } from "./recalled_lots.js";
import { seal } from "./seal.js";
import { sellerLine } from "./seller.js";
import { MedproofVariants } from "./variants.js";
import { type Words, words } from "./words.js";

export { renewAnchor } from "./renewal.js";

/** What one check needs, once everything was loaded. */
interface Setting {
  language: string;
  text: Words;
  purpose: Purpose;
  verifier: Verifier;
  catalogue: Catalogue;
  anchor: Uint8Array;
  nodes: string[];
  scan: string;
  /** The product that the page sells, if it names one. */
  sold: Reading | undefined;
  /** The product's recalled lots, if the code names a product and no pack. */
  lots: RecalledLots | undefined;
}

/**
 * `<medproof-verify code product nodes anchor purpose seller look lang>`: checks a code and shows the answer.
 *
 * With `look="seal"` the answer is one line that opens the card.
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
    const product = bare(this.getAttribute("product"));
    const code = this.getAttribute("code") || product;
    if (!code) return this.#root.replaceChildren(element("slot"));
    const text = words(this.#language);
    this.#show(element("p", {}, text.checking));
    const card = await this.#answer(code, product, text).catch(() => plainCard(text, text.noStart, text.noStartDetail, text.noStartNext));
    if (run !== this.#run) return;
    this.#show(card);
    this.dispatchEvent(new CustomEvent("medproof-answer", { bubbles: true, composed: true }));
  }

  #show(content: HTMLElement): void {
    if (!this.#live.isConnected) {
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(STYLE + LINE);
      this.#root.adoptedStyleSheets = [sheet];
      this.#root.replaceChildren(this.#live);
    }
    this.#live.setAttribute("lang", this.#language);
    const line = this.#live.querySelector(".line");
    if (this.getAttribute("look")?.trim().toLowerCase() !== "seal") this.#live.replaceChildren(content);
    // The line stays, and with it the focus and whether the card is open.
    else if (line) line.lastElementChild?.replaceWith(content);
    else this.#live.replaceChildren(behindLine(content));
  }

  async #answer(code: string, product: string, text: Words): Promise<HTMLElement> {
    const anchorAddress = this.getAttribute("anchor");
    if (!anchorAddress) return plainCard(text, text.noAnchor, text.noAnchorDetail, text.noAnchorNext);
    const language = this.#language;
    const [verifier, catalogue, anchor] = await Promise.all([started(), catalogueIn(language), loadAnchor(anchorAddress)]);
    const purpose = purposeOf(this.getAttribute("purpose"));
    const nodes = (this.getAttribute("nodes") ?? location.origin).split(/\s+/).filter(Boolean);
    const scan = asGiven(verifier, code);
    const sold = soldAs(verifier, product);
    const isSold = !this.hasAttribute("product") || (sold && (code !== product || sold.level === "product"));
    const checker = checkerOf(verifier, anchor, nodes);
    if (!checker || !purpose || !isSold) return plainCard(text, text.noAddress, text.noAddressDetail, text.noAddressNext);
    const answer = await checker.check(scan, purpose);
    if (!answer.verdict) return plainCard(text, text.noAnswer, text.noAnswerDetail, text.noAnswerNext);
    const { level, identifier } = answer.verdict.axes;
    const listed = level === "product" && identifier === "registered" ? answer.scan.readings[0]?.products[0] : undefined;
    // The seal waits for the lots, so that it never looks calm first and warns later.
    const lots = listed ? await findRecalledLots(checker, nodes, listed) : undefined;
    return this.#card({ language, text, purpose, verifier, catalogue, anchor, nodes, scan, sold, lots }, answer);
  }

  #card(setting: Setting, answer: Answer): HTMLElement {
    const { language, text, purpose, verifier, catalogue, anchor, sold, lots } = setting;
    const { verdict, lookup, node, proof, scan } = answer;
    if (!verdict) throw new TypeError("there is no verdict to show");
    const client = verifier.client(anchor);
    const { fingerprint, demo } = client.anchor();
    client.free();
    const reading = scan.readings.length === 1 ? scan.readings[0] : undefined;
    const explanation = explain(catalogue, verdict, { purpose, language, reading });
    if (sold) holdAgainst(sold, scan.readings, explanation, text);
    const listing = lots && explanation.overall.code === "overall.product-only" ? explainListing(explanation, lots, text) : null;
    explanation.notProved.push(sentence(catalogue, "not-proved.first-load"));
    if (!answer.historyShown && node) explanation.notProved.push(sentence(catalogue, "not-proved.history"));
    const seller = this.getAttribute("seller");
    const more = [
      ...(lots && listing ? lotNotes(lots, text) : []),
      ...(demo ? [sentence(catalogue, "demo")] : []),
      ...(verdict.axes.identifier === "registered" && verdict.axes.level !== "product" ? [history({ ...setting, words: text, verdict, renew: (news) => this.#show(this.#card(setting, news)) })] : []),
      ...(seller === null ? [] : [sellerLine({ ...setting, seller })]),
      ...(seller === null || !node ? [] : [seal(text, node, reading)]),
      ...expiryWarning(setting),
    ];
    const { time_ms, age_ms } = verdict.axes;
    const isDated = time_ms !== null && age_ms !== null && verdict.axes.freshness !== "future";
    const recordOf = isDated ? filled(text.recordOf, { time: moment(language, time_ms), age: age(catalogue, age_ms) }) : null;
    const notes = answer.stored ? [] : [text.notStored];
    const card = answerCard(text, explanation, more, { recordOf, lookup: lookup && text[lookup], node: node && new URL(node).host, fingerprint, notes, proof });
    const { title, severity } = explanation.overall;
    const short = listing ?? (severity === "ok" ? text.shortOk : title);
    if (listing && severity === "note") markAsListed(card);
    // The answer does not wait for the name.
    void nameAbove(card, new Checker(setting), reading, language);
    card.dataset["short"] = demo ? `${text.shortDemo} · ${short}` : short;
    return card;
  }
}

/** The language of the text around an element, also where that stands outside a shadow root. */
function languageAt(place: Element | undefined): string | null | undefined {
  return place && (place.closest("[lang]")?.getAttribute("lang") || languageAt((place.getRootNode() as ShadowRoot).host));
}

/** Null without one of the four words: who is about to buy must not be answered as somebody else. */
function purposeOf(word: string | null): Purpose | null {
  const name = word?.trim().toLowerCase();
  return name === "holder" || name === "buyer" || name === "dispenser" || name === "receiver" ? name : null;
}

/** Null if an address is none. */
function checkerOf(verifier: Verifier, anchor: Uint8Array, nodes: string[]): Checker | null {
  try {
    return new Checker({ verifier, anchor, nodes });
  } catch (cause) {
    if (cause instanceof TypeError) return null;
    throw cause;
  }
}

/** Tells the page's owner, in the card and in the browser's console, that the anchor is about to expire. */
function expiryWarning({ verifier, anchor, language, text }: Setting): HTMLElement[] {
  const { ends, warnFrom } = anchorExpiry(verifier, anchor);
  if (new Date() < warnFrom) return [];
  const message = filled(text.anchorExpires, { day: day(language, Math.floor(ends.getTime() / 86_400_000)) });
  console.warn(`MedProof: ${message}`);
  return [element("p", { class: "quiet", part: "expiry" }, message)];
}

// A browser that lacks what this needs keeps the text that stands inside.
const isAble = "adoptedStyleSheets" in document && "timeout" in AbortSignal;
if (isAble && !customElements.get("medproof-verify")) customElements.define("medproof-verify", MedproofVerify);
if (isAble && !customElements.get("medproof-variants")) customElements.define("medproof-variants", MedproofVariants);
