import type { Replies } from "@medproof/verify/answer";
import type { Catalogue } from "@medproof/verify/explain";
import { element } from "@medproof/verify/ui/dom.js";
import { button, keepInputs } from "@medproof/verify/ui/fields.js";
import { draw, otherLanguage, tellDemo, toTop } from "../shared/frame.js";
import { once } from "../shared/once.js";
import { type App, NO_PACK, SCREENS, type Screen, type ScreenName, type Session, type Shown, type Typed } from "./app.js";
import { asLargeAsBefore, largerText } from "./larger.js";
import { answer } from "./screens/answer.js";
import { confirm } from "./screens/confirm.js";
import { pharmacist } from "./screens/pharmacist.js";
import { reading } from "./screens/reading.js";
import { start } from "./screens/start.js";
import { type } from "./screens/type.js";
import { newKey, restorePack, restoreSeveral, saveInputs } from "./tab_history.js";
import { carriedIn, carry } from "./take.js";
import { type PageWords, pageWords } from "./words/index.js";

/** What the page is made of. */
export type Parts = Pick<App, "nodes" | "hotline" | "anchor" | "check" | "packs" | "scanner"> & { catalogue(language: string): Promise<Catalogue> };

// The answer for a pack's link or a typed code needs none of these.
const camera: Screen = async (app) => (await import("./screens/camera.js")).camera(app);
const collect: Screen = async (app) => (await import("./screens/camera.js")).collect(app);
const about: Screen = async (app) => (await import("./screens/about.js")).about(app);
const leaflet: Screen = async (app) => (await import("./screens/leaflet.js")).leaflet(app);
const report: Screen = async (app) => (await import("./screens/report.js")).report(app);
const cabinet: Screen = async (app) => (await import("./screens/cabinet.js")).cabinet(app);
const recalls: Screen = async (app) => (await import("./screens/recalls.js")).recalls(app);
const several: Screen = async (app) => (await import("./screens/several.js")).several(app);

/** Only `medproof demo` marks its page. If the additions do not load, the ordinary screen still works. */
const startOrDemo: Screen = async (app) => {
  const shown = await start(app);
  if (!document.querySelector('meta[name="medproof-demo"]')) return shown;
  return import("./demo/demo_start.js").then(({ withDemo }) => withDemo(app, shown)).catch(() => shown);
};

const screens: Record<ScreenName, Screen> = { start: startOrDemo, camera, collect, type, reading, confirm, answer, leaflet, cabinet, several, recalls, pharmacist, report, about };

/** The page: one screen at a time, and what is known about the pack in hand. */
export class Page implements App {
  readonly session: Session = { ...NO_PACK, lookup: null, codes: "", several: null };
  readonly nodes: readonly string[];
  readonly hotline: string;
  readonly anchor: App["anchor"];
  readonly check: App["check"];
  readonly packs: App["packs"];
  readonly news = new EventTarget();
  readonly scanner: App["scanner"];
  readonly #parts: Parts;
  #language: string;
  #text: PageWords;
  #screen: ScreenName = "start";
  #run = 0;
  #leave: (() => void) | undefined;

  /** `text` is in `language`. */
  constructor(parts: Parts, language: string, text: PageWords) {
    [this.#language, this.#text] = [language, text];
    ({ nodes: this.nodes, hotline: this.hotline, anchor: this.anchor, check: this.check, packs: this.packs, scanner: this.scanner } = parts);
    this.#parts = parts;
    addEventListener("popstate", ({ state }) => void this.#restore(state));
    addEventListener("hashchange", () => void this.#takeFragment());
    addEventListener("online", () => this.#drawOffline());
    addEventListener("offline", () => this.#drawOffline());
  }

  get language(): string {
    return this.#language;
  }

  get text(): PageWords {
    return this.#text;
  }

  catalogue(): Promise<Catalogue> {
    return this.#parts.catalogue(this.#language);
  }

  readonly about = once(() => this.check.about());

  readonly watchKept: App["watchKept"] = once(async () => {
    // Loading the home screen's tile now lets it show without a connection later.
    const { watch } = await import("./saved_tile.js");
    watch(this);
  });

  /** The first screen: what the address says, which is data as a scan is. */
  async begin(): Promise<void> {
    asLargeAsBefore();
    const link = /^\/(01|8006|00)\//.test(location.pathname) ? location.href.replace(/#.*/, "") : null;
    restoreSeveral(this.session);
    // A reload does not switch the camera on.
    await this.#restore(/camera|collect/.test(nameIn(history.state)) ? null : history.state, false);
    void this.packs.forgetOld(Date.now()).catch(() => undefined);
    // Before the pack: its link may carry a proof, and does not stand in the address afterwards.
    await this.#takeFragment();
    if (link !== null) await this.take(link);
    if (location.hash === "#my-medicines") {
      history.replaceState(null, "", "/");
      this.go("cabinet");
    }
    // Most visitors keep nothing. An installed page still keeps the list of all recalls, so that it warns offline.
    if (matchMedia("(display-mode: standalone)").matches || (await this.packs.kept()).length > 0) await this.watchKept().catch(() => undefined);
  }

  /** Takes a proof from the end of the address. It is then gone from there, so that it is taken once. */
  async #takeFragment(): Promise<void> {
    const proof = await carriedIn(this, location.href);
    if (!proof) return;
    history.replaceState(history.state, "", location.href.replace(/#.*/, ""));
    carry(this, proof);
  }

  go(screen: ScreenName, isInstead = false): void {
    // Only where a pack's link was opened does its address stand.
    const state = { screen, key: screen === "start" ? null : this.session.key };
    if (isInstead || screen === this.#screen) history.replaceState(state, "", "/");
    else history.pushState(state, "", "/");
    saveInputs(this.session);
    void this.#show(screen);
  }

  async take(scan: string, typed: Typed | null = null): Promise<void> {
    const { session, check } = this;
    const proof = await carriedIn(this, scan);
    const read = await check.read(scan).catch(() => null);
    if (proof && read?.result !== "read") return carry(this, proof);
    // A pack's link may carry a proof at its end. One that another pack was judged by is that pack's.
    Object.assign(session, NO_PACK, { key: newKey(), scan, read, typed, carried: proof ?? (session.answer ? null : session.carried) });
    this.go("answer");
  }

  async open(scan: string, replies: Partial<Replies> = {}, isFromList = false): Promise<void> {
    const read = await this.check.read(scan).catch(() => null);
    Object.assign(this.session, NO_PACK, { key: newKey(), scan, read, replies, isFromList });
    this.go("answer");
  }

  /** Shows the screen of a history entry, with the pack that was in hand there. */
  async #restore(state: unknown, isMoved = true): Promise<void> {
    const { session } = this;
    const key = (state as { key?: unknown } | null)?.key;
    if (typeof key === "string" && key !== session.key) {
      const run = ++this.#run;
      restorePack(session, key);
      const read = session.scan === null ? null : await this.check.read(session.scan).catch(() => null);
      if (run !== this.#run) return;
      session.read = read;
    }
    await this.#show(nameIn(state), isMoved);
  }

  async #show(asked: ScreenName, isMoved = true): Promise<void> {
    const run = ++this.#run;
    const { session } = this;
    const isEarly = /reading|confirm|pharmacist|answer|report/.test(asked) && session.scan === null;
    const name = isEarly ? "start" : asked;
    // No pack is in hand there; what was opened and judged nothing yet waits for one.
    if (name === "start") Object.assign(session, NO_PACK, !session.answer && { carried: session.carried });
    const shown = await Promise.resolve(screens[name](this)).catch(() => this.#failed());
    if (run !== this.#run) return;
    this.#leave?.();
    this.#leave = shown.leave;
    this.#screen = name;
    this.#draw(name, shown);
    if (isMoved) toTop();
    shown.enter?.();
  }

  /** Instead of a screen of which a part did not arrive. */
  #failed(): Shown {
    const { noStart, noStartNext } = this.text;
    return { title: noStart, content: [element("p", {}, noStartNext)] };
  }

  #draw(name: ScreenName, { title, content }: Shown): void {
    const home = () => {
      Object.assign(this.session, NO_PACK);
      this.go("start");
    };
    const change = (language: string) => void pageWords(language).then((text) => {
      [this.#language, this.#text] = [language, text];
      const restore = keepInputs(document);
      // A question's words are those of its answer.
      return this.#show(/confirm|reading/.test(this.#screen) ? "answer" : this.#screen).then(() => {
        restore();
        // An answer's fields arrive later.
        document.getElementById("answer")?.addEventListener("answered", restore);
      });
    });
    const back = name === "start" || name === "answer" ? null : button(this.text.back, "link back", () => history.state ? history.back() : this.go("start"));
    draw(this, name, title, home, [largerText(this), otherLanguage(this, change)],
      [element("div", { id: "offline", role: "status" }), back, element("h1", { tabindex: "-1" }, title), ...content]);
    this.#drawOffline();
    void tellDemo(this.catalogue(), this.about());
  }

  #drawOffline(): void {
    document.getElementById("offline")?.replaceChildren(...(navigator.onLine ? [] : [element("p", { class: "notice" }, this.text.offline)]));
  }
}

function nameIn(state: unknown): ScreenName {
  const name = (state as { screen?: unknown } | null)?.screen;
  return SCREENS.find((known) => known === name) ?? "start";
}
