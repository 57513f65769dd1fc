import type { Catalogue } from "@medproof/verify/explain";
import { watchExpiry } from "@medproof/verify/ui/answer/expiry.js";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { unbroken } from "@medproof/verify/ui/unbroken.js";
import { draw, otherLanguage, tellDemo } from "../shared/frame.js";
import { Busy } from "../shared/hospital/busy.js";
import { Calls, Refusal, isEnd } from "../shared/hospital/node.js";
import { Places } from "../shared/hospital/places.js";
import { instead, tellProblem } from "../shared/hospital/problem.js";
import { trusted } from "../shared/hospital/trust.js";
import { catalogue } from "../shared/pinned.js";
import { type About, type App, SCREENS, type ScreenName, type Shown } from "./app.js";
import { Mine } from "./mine.js";
import { screens } from "./screens/index.js";
import { type Why, welcome } from "./screens/welcome.js";
import { arrive, forgetOldVisit, forgetVisit, takeCode, visit, wasHere } from "./visit.js";
import type { MyWords } from "./words/en.js";
import { words } from "./words/index.js";

/** The page: one screen at a time. What is known of the patient stands in memory, and goes when the page is left. */
export class Page implements App {
  readonly node = new Calls(() => this.#language, () => visit()?.token ?? null);
  readonly #busy = new Busy(() => this.text.busy);
  readonly #places = new Places<About>();
  readonly #catalogues = new Map<string, Catalogue>();
  #language: string;
  #mine: Mine | undefined;
  /** Why nobody is here. */
  #why: Why = "new";
  #shown = new AbortController();
  #end: ReturnType<typeof setTimeout> | undefined;

  constructor(language: string) {
    this.#language = language;
    addEventListener("popstate", () => void this.#moved());
    // A page that a browser keeps for its Back button would keep the patient, too.
    addEventListener("pagehide", () => document.body.replaceChildren());
    addEventListener("pageshow", ({ persisted }) => persisted && (forgetVisit(), location.reload()));
    document.addEventListener("visibilitychange", () => !document.hidden && showsVerdicts() && void this.#show(false));
  }

  get language(): string {
    return this.#language;
  }

  get text(): MyWords {
    return words(this.#language);
  }

  get mine(): Mine {
    if (!this.#mine) throw new TypeError("nobody is here");
    return this.#mine;
  }

  /** Loads the sentences once. Without a connection, a warning in the other language is better than none. */
  readonly catalogue = async (): Promise<Catalogue> => {
    const language = this.#language;
    const loaded = this.#catalogues.get(language) ?? (await catalogue(language).catch((cause: unknown) => {
      if (this.#catalogues.size === 0) throw cause;
    }));
    if (loaded) this.#catalogues.set(language, loaded);
    return loaded ?? ([...this.#catalogues.values()][0] as Catalogue);
  };

  async begin(): Promise<void> {
    forgetOldVisit();
    const code = takeCode();
    if (code !== null) return this.#open(code);
    this.#greet();
    if (this.#mine) this.#wait();
    await this.#show(false);
  }

  /** Somebody went back or forward, or opened another link. */
  async #moved(): Promise<void> {
    const code = takeCode();
    await (code === null ? this.#show() : this.#open(code));
  }

  readonly enter = (code: string): void => void this.#open(code);

  /** Opens the records that a code is for. A refused one is told on the first screen. */
  async #open(code: string): Promise<void> {
    this.#forget("new");
    this.#wait();
    try {
      await arrive(this.node, code);
      this.#greet();
    } catch (cause) {
      if (!(cause instanceof Refusal && cause.isFinal)) return this.#draw("failed", this.#instead(cause, () => this.enter(code)));
      this.#why = "refused";
    }
    await this.#show();
  }

  /** Until the records are there: who just opened a link should not look at an empty page. */
  #wait(): void {
    this.#draw("waiting", { title: this.text.waiting, content: [element("p", {}, this.text.waitingFor)] });
  }

  /** Somebody is here, until their time is over. */
  #greet(): void {
    const begun = visit();
    if (!begun) return wasHere() ? this.#forget("ended") : undefined;
    this.#mine = new Mine(this.node, begun.patient);
    this.#end = setTimeout(() => this.#leave("ended"), begun.until_ms - Date.now());
  }

  #forget(why: Why): void {
    clearTimeout(this.#end);
    forgetVisit();
    this.#places.forget();
    [this.#mine, this.#why] = [undefined, why];
  }

  /** Nothing of the patient is left: neither here nor on the screens before this one. */
  #leave(why: Why): void {
    this.#forget(why);
    history.replaceState(null, "");
    void this.#show();
  }

  readonly go = (screen: ScreenName, about: About = {}): void => {
    const state = { ...this.#places.remember(about), screen };
    // Who presses twice goes one step.
    if (this.#busy.isFetching) history.replaceState(state, "");
    else history.pushState(state, "");
    void this.#show();
  };

  readonly again = (): void => void this.#show();

  readonly work = (task: () => Promise<void>): void => void this.#busy.work(task, (cause) => this.#failed(cause));

  /** The screen that the place in the browser's history names, if it can be shown to whoever is here. */
  #asked(): [ScreenName, About] {
    // After the page was loaded anew the history names a screen alone.
    const { screen } = (history.state ?? {}) as { screen?: unknown };
    const about = this.#places.here ?? {};
    const name = SCREENS.find((known) => known === screen) ?? "medicines";
    return screens[name].needsEntry && !about.entry ? ["medicines", {}] : [name, about];
  }

  async #show(isMoved = true): Promise<void> {
    // Old verdicts do not stay on the screen while new ones are fetched.
    if (this.#mine && showsVerdicts() && WITH_VERDICTS.includes(this.#asked()[0])) this.#wait();
    await this.#busy.show(() => this.#drawn(), ([name, shown]) => this.#draw(name, shown), isMoved);
  }

  async #drawn(): Promise<[string, Shown]> {
    const [name, about] = this.#asked();
    const { draw, isOpen } = screens[name];
    if (!isOpen && !this.#mine) return ["welcome", welcome(this, this.#why)];
    try {
      return [name, await draw(this, about)];
    } catch (cause) {
      if (!isEnd(cause)) return ["failed", this.#instead(cause, this.again)];
      this.#forget("ended");
      return ["welcome", welcome(this, "ended")];
    }
  }

  /** Instead of a screen that could not be shown: why, and how to try again. */
  #instead(cause: unknown, again: () => void): Shown {
    return instead(this.text, cause, button(this.text.again, "main", again, "again"));
  }

  #failed(cause: unknown): void {
    // Whoever has left is told nothing more.
    if (!this.#mine && isEnd(cause)) return;
    if (isEnd(cause)) return this.#leave("ended");
    tellProblem(this.text, cause);
  }

  #draw(name: string, { title, heading, content, answers = [] }: Shown): void {
    this.#shown.abort();
    this.#shown = new AbortController();
    watchExpiry(answers, this.#shown.signal, () => void this.#show(false));
    const { text } = this;
    const home = () => this.go("medicines");
    const change = (language: string) => {
      this.#language = language;
      void this.#show();
    };
    const leave = this.#mine ? button(text.leave, "language", () => this.#leave("left"), "leave") : null;
    const back = FIRST.includes(name) ? null : button(text.back, "link back", () => (history.state ? history.back() : home()));
    draw(this, name, title, home, [otherLanguage(this, change), leave],
      [back, element("h1", { tabindex: "-1" }, ...unbroken(heading ?? title)), element("div", { id: "problem" }), ...content],
      element("p", { id: "busy", role: "status" }));
    void tellDemo(this.catalogue(), trusted());
  }
}

/** Screens that ask the register each time they are drawn. */
const WITH_VERDICTS = ["medicines", "medicine"];

const showsVerdicts = (): boolean => WITH_VERDICTS.includes(document.body.dataset["screen"] ?? "");

/** Screens before which there is none. */
const FIRST = ["medicines", "welcome", "waiting"];
