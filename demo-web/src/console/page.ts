import type { Catalogue } from "@medproof/verify/explain";
import { element, folded, shape } from "../shared/dom.js";
import { button } from "../shared/fields.js";
import { draw, otherLanguage, tellDemo } from "../shared/frame.js";
import type { Patient } from "../shared/hospital/fhir.js";
import { Busy } from "../shared/hospital/busy.js";
import { Calls, Refusal, isEnd } from "../shared/hospital/node.js";
import { Places } from "../shared/hospital/places.js";
import { instead, tellProblem } from "../shared/hospital/problem.js";
import { trusted } from "../shared/hospital/trust.js";
import { catalogue } from "../shared/pinned.js";
import { type About, type App, SCREENS, type ScreenName, type Shown } from "./app.js";
import { Delivery } from "./delivery.js";
import { Errands } from "./errands.js";
import { notices } from "./notices.js";
import { Rights } from "./rights.js";
import { Round } from "./round.js";
import { screens } from "./screens/index.js";
import { login } from "./screens/login.js";
import { isPack, wearer } from "./screens/patients.js";
import { tasks } from "./screens/start.js";
import { Session } from "./session.js";
import { type LoginError, type Returned, returned } from "./single.js";
import { forgetOldToken, takeToken, token } from "./token.js";
import { retype, typed } from "./typed.js";
import type { ConsoleWords } from "./words/en.js";
import { words } from "./words/index.js";

/** The page: one screen at a time. The address names the screen; what it is about is remembered here alone. */
export class Page implements App {
  readonly node = new Calls(() => this.#language, token);
  readonly errands = new Errands(this.node);
  delivery = new Delivery(this.node);
  round: Round | undefined;
  readonly #session = new Session(this.node, () => void this.#show());
  /** Who was here when the session ended: they go on where they were. */
  #before: string | undefined;
  readonly #busy = new Busy(() => this.text.busy);
  readonly #places = new Places<About>();
  #language: string;
  #rights: Rights | undefined;
  #take: Shown["take"];
  /** Whether a code was scanned that nobody took. */
  #hasMissed = false;
  /** The place in the browser's history that is shown. */
  #here: { state: unknown; hash: string } = { state: null, hash: "" };

  constructor(language: string) {
    this.#language = language;
    addEventListener("popstate", () => this.#moved());
    // What is asked for or done belongs to the screen that is shown: until it is there, the old one takes nothing.
    for (const kind of ["click", "submit"]) {
      addEventListener(kind, (event) => this.#isBusyWith(event.target) && (event.preventDefault(), event.stopImmediatePropagation()), { capture: true });
    }
    addEventListener("beforeunload", (event) => this.#isUnfinished && event.preventDefault());
    // A page that a browser keeps for its Back button would keep patients, too.
    addEventListener("pagehide", () => document.body.replaceChildren());
    addEventListener("pageshow", ({ persisted }) => persisted && (this.#isUnfinished ? void this.#show() : location.reload()));
  }

  get language(): string {
    return this.#language;
  }

  get hasAccount(): boolean {
    return this.#session.isOn;
  }

  get text(): ConsoleWords {
    return words(this.#language);
  }

  get rights(): Rights {
    if (!this.#rights) throw new TypeError("nobody is here");
    return this.#rights;
  }

  /** Whether something was begun that only this page knows of. */
  get #isUnfinished(): boolean {
    return this.errands.open.length > 0 || this.delivery.isBegun;
  }

  readonly endDelivery = (): void => {
    this.delivery = new Delivery(this.node);
  };

  readonly roundOf = (patient: Patient): Round => {
    if (this.round?.patient.id !== patient.id) this.round = new Round(this, patient);
    return (this.round ??= new Round(this, patient));
  };

  readonly endRound = (): void => {
    this.round = undefined;
  };

  readonly catalogue = (): Promise<Catalogue> => catalogue(this.#language);

  async begin(): Promise<void> {
    forgetOldToken();
    const back = returned();
    // A link, a tab that was loaded anew, somebody whom the login service sent back, or another tab.
    if (!takeToken() && !token() && !back) await this.#session.find();
    const problem = back && (await this.#finishLogin(back).then(() => undefined, (cause: unknown) => ({ cause })));
    await this.#enter(false);
    if (problem) tellProblem(this.text, problem.cause);
  }

  /** Logs in with the login service's code, or throws the service's error. */
  async #finishLogin(back: Returned | LoginError): Promise<void> {
    if ("error" in back) throw new Refusal(403, { code: "access.login-service", title: this.text.loginRefused, detail: back.error, next: "" });
    await this.#session.begin(back);
  }

  /** Somebody went back or forward, or opened another link. While something is being done its screen stays. */
  #moved(): void {
    if (!this.#busy.isWorking) return void (takeToken() ? this.#enter() : this.#show());
    history.pushState(this.#here.state, "", this.#here.hash);
  }

  /** Whether a press comes too early: while something is done everywhere, while a screen is fetched on the one before it. */
  #isBusyWith(target: EventTarget | null): boolean {
    const isOld = this.#busy.isFetching && target instanceof Node && document.querySelector("main")?.contains(target) === true;
    return this.#busy.isWorking || isOld;
  }

  /** Somebody is here, perhaps another than before. */
  async #enter(isMoved = true): Promise<void> {
    this.#places.forget();
    this.#rights = undefined;
    this.endRound();
    await this.#show(isMoved);
  }

  readonly opens = (screen: ScreenName): boolean => {
    const { call } = screens[screen];
    return !call || this.rights.may(call);
  };

  readonly go = (screen: ScreenName, about: About = {}): void => {
    // Who presses twice goes one step.
    if (this.#busy.isFetching) return this.replace(screen, about);
    history.pushState(this.#places.remember(about), "", `#/${screen}`);
    void this.#show();
  };

  readonly replace = (screen: ScreenName, about: About = {}): void => {
    history.replaceState(this.#places.remember(about), "", `#/${screen}`);
    void this.#show();
  };

  readonly changePassword = (old: string, chosen: string): Promise<void> => this.#session.changePassword(this.rights.me.subject, old, chosen);

  readonly leave = (): void => {
    this.#session.end();
    this.#before = undefined;
    this.replace("start");
    void this.#enter();
  };

  readonly work = (task: () => Promise<void>): void => {
    void this.#busy.work(task, (cause) => this.#failed(cause)).then(() => !this.#busy.isWorking && !this.#busy.isFetching && this.#tellMissed());
  };

  /** What a scanner read, wherever the focus is. */
  scanned(scan: string): void {
    if (!this.#rights && !this.#take) return;
    if (this.#busy.isWorking) this.#hasMissed = true;
    else (this.#take ?? this.open)(scan);
  }

  readonly open = (scan: string): void => this.work(async () => {
    const patient = this.opens("patients") && !(await isPack(scan)) ? await wearer(this.node, scan) : undefined;
    if (patient) this.go(this.opens("give") ? "give" : "patient", { patient });
    else if (this.rights.may("post /v1/packs/verify")) this.go("pack", { scan });
  });

  /** The screen that the address names, if it can be shown to whoever is here. */
  #asked(): [ScreenName, About] {
    const about = this.#places.here ?? {};
    let name: ScreenName = SCREENS.find((known) => location.hash === `#/${known}`) ?? "start";
    const { needs, instead } = screens[name];
    if (needs && about[needs] === undefined) name = instead ?? "start";
    return [this.opens(name) ? name : "start", about];
  }

  async #show(isMoved = true): Promise<void> {
    this.#here = { state: history.state, hash: location.hash || location.pathname };
    await this.#busy.show(() => this.#drawn(), ([name, shown]) => {
      this.#take = shown.take;
      this.#draw(name, shown);
    }, isMoved);
  }

  async #drawn(): Promise<[string, Shown]> {
    try {
      if (!token()) return ["token", this.#ended(this.#rights !== undefined)];
      this.#rights ??= await Rights.ask(this.node);
      const [name, about] = this.#asked();
      return [name, await screens[name].draw(this, about)];
    } catch (cause) {
      if (isEnd(cause)) return ["token", this.#ended()];
      return ["failed", this.#instead(cause)];
    }
  }

  /** Instead of a screen that could not be shown: why, and what leads on. */
  #instead(cause: unknown): Shown {
    const { text } = this;
    const isRefused = cause instanceof Refusal && cause.isFinal;
    const way = isRefused ? button(text.toStart, "main", () => this.go("start"), "to-start") : button(text.again, "main", () => void this.#show(), "again");
    return instead(text, cause, way);
  }

  /** Nobody is here, or not any more. What was begun is kept for whoever was. */
  #ended(isOver = true): Shown {
    this.#session.forget();
    this.#before = this.#rights?.me.subject ?? this.#before;
    this.#rights = undefined;
    return login(this, this.#session, isOver, (isInitial) => void this.#entered(isInitial));
  }

  /** Somebody logged in. Another person than before begins at the start, and finds nothing of what was shown. */
  async #entered(isInitial: boolean): Promise<void> {
    const rights = await Rights.ask(this.node).catch(() => undefined);
    if (rights?.me.subject !== this.#before) {
      this.#places.forget();
      this.endRound();
      history.replaceState(null, "", "#/start");
    }
    this.#rights = rights;
    if (isInitial) return this.go("password", { isInitial });
    await this.#show();
  }

  #failed(cause: unknown): void {
    if (isEnd(cause)) {
      const shown = this.#ended();
      this.#take = shown.take;
      this.#draw("token", shown);
      document.querySelector("h1")?.focus();
      return;
    }
    tellProblem(this.text, cause);
  }

  /** A code that was scanned while something was being done was not taken: what is shown is not about it. */
  #tellMissed(): void {
    if (!this.#hasMissed) return;
    this.#hasMissed = false;
    document.getElementById("problem")?.prepend(element("p", { class: "notice bad", role: "alert" }, this.text.missed));
  }

  /** Every task, wherever somebody is. */
  #menu(): HTMLElement {
    const links = tasks(this).map(([screen, label]) => element("li", {}, button(this.text[label], "link", () => this.go(screen), `menu-${screen}`)));
    const list = element("ul", { class: "links" }, ...links);
    return element("nav", { "aria-label": this.text.startTasks }, folded(this.text.menu, "menu", list));
  }

  #draw(name: string, { title, heading, severity, content }: Shown): void {
    const home = () => this.go("start");
    const change = (language: string) => {
      const before = typed();
      this.#language = language;
      void this.#show().then(() => retype(before));
    };
    const isFirst = name === "start" || name === "token";
    const menu = isFirst || !this.#rights ? null : this.#menu();
    const back = isFirst ? null : button(this.text.back, "link back", () => (history.state ? history.back() : home()));
    const h1 = element("h1", { tabindex: "-1" }, heading ?? title);
    const head = severity ? element("div", { class: `head ${severity}` }, shape(severity), h1) : h1;
    draw(this, name, title, home, [otherLanguage(this, change)], [...(this.#rights ? notices(this, name) : []), menu, back, head, element("div", { id: "problem" }), ...content],
      element("p", { id: "busy", role: "status" }));
    this.#tellMissed();
    void tellDemo(this.catalogue(), trusted());
  }
}
