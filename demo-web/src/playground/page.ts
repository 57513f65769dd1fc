import type { Verifier } from "@medproof/verify";
import { type Catalogue, sentence } from "@medproof/verify/explain";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { catalogueOf, filled } from "@medproof/verify/ui/language.js";
import { asGiven } from "../shared/as_given.js";
import { otherLanguage } from "../shared/frame.js";
import { catalogue } from "../shared/pinned.js";
import type { Answer, Kind } from "./answer.js";
import type { App } from "./app.js";
import { type Game, play } from "./game.js";
import type { Lie } from "./lies/index.js";
import { type Outcome, outcomeOf } from "./outcome.js";
import { Bytes } from "./parts/bytes.js";
import { every } from "./parts/every.js";
import { lies } from "./parts/lies.js";
import { packs } from "./parts/packs.js";
import { result } from "./parts/result.js";
import { strip } from "./parts/strip.js";
import { trust } from "./parts/trust.js";
import { type Pack, type Trusted, honest } from "./server.js";
import { fieldWords, words } from "./words/index.js";

/** What the page starts with. */
export interface Parts {
  verifier: Verifier;
  trusted: Trusted;
  examples: Partial<Record<Kind, Pack>>;
}

/** The page: what somebody plays with, drawn anew after each change. */
export class Page {
  readonly #parts: Parts;
  #app: App;
  #game: Game | null = null;
  #fine: Answer | null = null;
  #bytes: Bytes | null = null;

  constructor(parts: Parts, language: string, sentences: Catalogue) {
    this.#parts = parts;
    this.#app = this.#spoken(language, sentences);
  }

  async begin(): Promise<void> {
    const { trusted, examples: { recalled, fine } } = this.#parts;
    if (fine) this.#fine = await honest(trusted, fine);
    if (recalled) await this.#take(recalled);
    else this.#draw();
  }

  #spoken(language: string, sentences: Catalogue): App {
    return { language, text: words(language), fields: fieldWords(language), catalogue: sentences, verifier: this.#parts.verifier };
  }

  async #take(pack: Pack): Promise<void> {
    this.#game = await play(this.#parts.verifier, this.#parts.trusted, pack, this.#fine);
    this.#draw();
  }

  /** Somebody chose a pack. What went wrong, if anything did. */
  readonly #choose = (pack: Pack): Promise<string> => this.#take(pack).then(() => "", () => this.#app.text.packNoAnswer);

  /** Somebody gave a code. What is wrong with it, if anything is. */
  readonly #read = async (code: string): Promise<string> => {
    const { verifier, catalogue: sentences } = this.#app;
    const scan = asGiven(verifier, code);
    const read = verifier.parseScan(scan);
    if (read.result !== "read") return sentence(sentences, read.code ?? "identifier.scan.ambiguous").title;
    const problem = await this.#choose({ scan, purpose: "buyer" });
    if (!problem) document.getElementById("result-title")?.focus();
    return problem;
  };

  #draw(): void {
    const { text, language } = this.#app;
    const focused = document.activeElement?.id;
    document.documentElement.lang = catalogueOf(language);
    document.title = `${text.title} – MedProof`;
    const main = element("main", { id: "main", tabindex: "-1" },
      element("div", { id: "intro" }, element("h1", { tabindex: "-1" }, text.title), element("p", {}, text.intro), element("p", {}, text.introTrue)),
      section("packs", text.packTitle, packs(this.#app, this.#parts.examples, this.#game?.pack ?? null, this.#choose, this.#read)),
      ...(this.#game ? this.#played(this.#game) : []),
      section("trust", text.trustTitle, ...trust(this.#app, this.#parts.trusted)));
    document.body.replaceChildren(button(text.skip, "skip", () => main.focus()), this.#header(), main, element("div", { id: "strip" }), this.#demo());
    // Whoever pressed something goes on from there.
    if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
    if (this.#game) this.#renew(this.#game);
  }

  #played(game: Game): HTMLElement[] {
    const { text, language } = this.#app;
    const { answer } = game.honest;
    this.#bytes = new Bytes(this.#app, (at) => {
      game.flip(at);
      this.#renew(game);
    });
    const tell = (lie: Lie) => {
      game.tell(lie);
      return this.#renew(game);
    };
    return [
      section("result", text.resultTitle, element("div", {})),
      section("lies", text.liesTitle, element("p", {}, text.liesIntro), lies(this.#app, game.lies, tell)),
      section("bytes", text.bytesTitle, element("p", {}, filled(text.bytesIntro, { count: new Intl.NumberFormat(language).format(answer.proof.length) })), element("p", { class: "hint" }, text.bytesKeys), this.#bytes.whole),
      section("every-bit", text.everyTitle, every(this.#app, game.honest)),
    ];
  }

  /** Shows what came of the last change. */
  #renew(game: Game): Outcome {
    this.#bytes?.show(game.now);
    const outcome = outcomeOf(this.#app, game.now);
    document.querySelector("#result > div")?.replaceChildren(...result(this.#app, game.honest, outcome));
    const after = (change: () => void) => () => {
      change();
      this.#renew(game);
    };
    strip(this.#app, document.getElementById("strip"), game.now === game.honest, outcome, after(game.undo), after(game.reset));
    return outcome;
  }

  #header(): HTMLElement {
    const change = otherLanguage(this.#app, (language) => void catalogue(language).then((sentences) => {
      this.#app = this.#spoken(language, sentences);
      this.#draw();
    }));
    change.id = "language";
    return element("header", {}, element("div", { class: "bar" }, element("a", { class: "home", href: "/", "aria-label": this.#app.text.home }, "MedProof"), change));
  }

  /** On a demonstration's chain every page says so. */
  #demo(): HTMLElement {
    const { title } = sentence(this.#app.catalogue, "demo");
    return element("footer", { id: "demo" }, this.#parts.trusted.demo && element("p", {}, title));
  }
}

function section(id: string, title: string, ...content: HTMLElement[]): HTMLElement {
  return element("section", { id, "aria-labelledby": `${id}-title` }, element("h2", { id: `${id}-title`, tabindex: "-1" }, title), ...content);
}
