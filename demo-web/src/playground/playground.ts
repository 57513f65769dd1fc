import type { Assessment } from "@medproof/verify";
import { sentence } from "@medproof/verify/explain";
import { element } from "@medproof/verify/ui/dom.js";
import { filled } from "@medproof/verify/ui/language.js";
import { asGiven } from "../shared/as_given.js";
import type { Answer } from "./answer.js";
import type { App } from "./app.js";
import { type Game, play } from "./game.js";
import type { Lie } from "./lies/index.js";
import { type Outcome, outcomeOf } from "./outcome.js";
import { Bytes } from "./parts/bytes.js";
import { answerCard } from "./parts/card.js";
import { every } from "./parts/every.js";
import { lies } from "./parts/lies.js";
import { packs } from "./parts/packs.js";
import { caption, checkList } from "./parts/result.js";
import { strip } from "./parts/strip.js";
import { trust } from "./parts/trust.js";
import { type Pack, type Register, honest } from "./register.js";

/** The playground: one pack's answer, the ways to forge it, and what the patient then sees. */
export class Playground {
  #fine: Answer | null = null;

  constructor(
    private readonly root: HTMLElement,
    private readonly app: App,
    private readonly register: Register,
  ) {}

  async start(): Promise<void> {
    const { recalled, fine } = this.register.examples;
    if (fine) this.#fine = await honest(this.app.verifier, this.register, fine);
    if (recalled) await this.#open(recalled);
    else this.#render(null);
  }

  async #open(pack: Pack): Promise<void> {
    this.#render(await play(this.app.verifier, this.register, pack, this.#fine));
  }

  /** Opens a pack. Returns an error message, or an empty text. */
  readonly #choose = (pack: Pack): Promise<string> =>
    this.#open(pack).then(
      () => "",
      () => this.app.text.packNoAnswer,
    );

  /** Does the same for a typed code. */
  readonly #read = async (code: string): Promise<string> => {
    const { verifier, catalogue } = this.app;
    const scan = asGiven(verifier, code);
    const read = verifier.parseScan(scan);
    if (read.result !== "read") return sentence(catalogue, read.code ?? "identifier.scan.ambiguous").title;
    const problem = await this.#choose({ scan, purpose: "buyer" });
    if (!problem) document.getElementById("result-title")?.focus();
    return problem;
  };

  #render(game: Game | null): void {
    const { app, register } = this;
    const focused = document.activeElement?.id;
    this.root.replaceChildren(
      element(
        "section",
        { id: "packs", "aria-label": app.text.packTitle },
        packs(app, register.examples, game?.pack ?? null, this.#choose, register.isLive ? this.#read : null),
      ),
      game ? this.#gameView(game) : element("div", {}, this.#trustView()),
    );
    if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
  }

  #gameView(game: Game): HTMLElement {
    const { app } = this;
    const { text } = app;
    const cardView = element("div");
    const checksView = element("div");
    const status = element("div", { id: "strip" });
    // On a phone, the card is below the lies, so the strip repeats its headline.
    const seen = element("div", { class: "seen" });
    cardView.addEventListener("answer", (event) => {
      seen.textContent = filled(text.seen, { headline: (event as CustomEvent<Assessment>).detail.headline });
      if (status.hasChildNodes()) status.append(seen);
    });
    const apply = (change: () => void): Outcome => {
      change();
      bytes.show(game.now);
      const outcome = outcomeOf(app, game.now);
      cardView.replaceChildren(caption(app, game.honest, game.now), answerCard(app, this.register, outcome));
      checksView.replaceChildren(...checkList(app, outcome));
      strip(
        app,
        status,
        game.now === game.honest,
        outcome,
        () => void apply(game.undo),
        () => void apply(game.reset),
      );
      return outcome;
    };
    const bytes = new Bytes(app, (at) => void apply(() => game.flip(at)));
    const tell = (lie: Lie): Outcome => apply(() => game.tell(lie));
    const count = new Intl.NumberFormat(app.language).format(game.honest.answer.proof.length);
    const bytesIntro = [filled(text.bytesIntro, { count }), text.bytesKeys].map((line) => element("p", {}, line));
    apply(game.reset);
    return element(
      "div",
      { class: "columns" },
      section("lies", text.liesTitle, lies(app, game.lies, tell)),
      section("result", text.resultTitle, cardView),
      element(
        "div",
        { id: "more" },
        section("checks", text.checksTitle, checksView),
        folded("bytes", text.bytesTitle, ...bytesIntro, bytes.whole),
        folded("every-bit", text.everyTitle, every(app, game.honest)),
        this.#trustView(),
      ),
      status,
    );
  }

  #trustView(): HTMLElement {
    return folded("trust", this.app.text.trustTitle, ...trust(this.app, this.register));
  }
}

function section(id: string, title: string, content: HTMLElement): HTMLElement {
  const heading = element("h3", { id: `${id}-title`, tabindex: "-1" }, title);
  return element("section", { id, "aria-labelledby": heading.id }, heading, content);
}

function folded(id: string, title: string, ...content: HTMLElement[]): HTMLElement {
  return element("details", { id }, element("summary", {}, title), ...content);
}
