import { moment } from "@medproof/verify/explain";
import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { filled } from "../../shared/language.js";
import { aloud, hush } from "../aloud.js";
import type { App, Shown } from "../app.js";
import { dailyView } from "../daily.js";
import { AGAIN_MS, byUrgency, keptFor, renew, renewEach } from "../kept.js";
import { keptCard, updateStatus } from "../kept_card.js";
import { lasting } from "../lasting.js";
import { announceLeaflets } from "../leaflet/announcements.js";
import { refreshLeaflets } from "../leaflet/refresh.js";
import { newsBox } from "../news.js";
import type { Pack } from "../packs.js";
import { Recheck } from "../recheck.js";
import { keptWords } from "../words/kept/index.js";

/** The packs that a person keeps. Opening the list checks them all again, and none is green until its new answer is there. */
export async function cabinet(app: App): Promise<Shown> {
  const text = keptWords(app);
  const list = element("ul", { class: "packs" });
  const news = element("div", { role: "status" });
  const leaflets = element("div", { role: "status" });
  const told = element("p", { class: "told", role: "status", tabindex: "-1" });
  const asOf = element("p", { class: "printed" });
  const renewed = () => void fillList(false);
  const checks = new Recheck(renewed);
  const changed = (what: string, { id }: Pack) => void fillList(true).then((kept) => {
    told.textContent = what;
    // What had the focus is gone.
    const card = list.children[kept.findIndex((pack) => pack.id === id)];
    (card?.querySelector("h2") ?? told).focus();
  });
  const fillList = async (isForced: boolean) => {
    const catalogue = await app.catalogue();
    const kept = byUrgency(await app.packs.kept(), Date.now());
    const box = newsBox(app, kept, button(text.newsSeen, "plain", () => void see(app, kept).then(renewed), "news-seen"));
    // Unchanged news is not read out again, and its button keeps the focus.
    if ((box[0]?.textContent ?? "") !== news.textContent) news.replaceChildren(...box);
    announceLeaflets(app, kept, leaflets);
    // On paper "an hour ago" says nothing by itself.
    asOf.textContent = moment(app.language, BigInt(Date.now()));
    const cards = kept.map((pack) => keptCard(app, catalogue, pack, checks.stateOf(pack), changed));
    if (isForced || !isInUse(list)) list.replaceChildren(...cards);
    else updateInPlace(list, cards);
    return kept;
  };
  const kept = await fillList(true);
  const lines = () => [...list.querySelectorAll("h2, .status, .badge, .reason")].map((line) => line.textContent ?? "");
  const ways = element("div", { class: "ways", id: "for-all" },
    button(text.cabinetAll, "main", () => void checks.run(() => recheck(app, told, renewed)), "recheck-all"),
    button(text.print, "plain", () => print(), "print"),
    aloud(app, lines));
  const open = new AbortController();
  return {
    title: text.cabinetTitle,
    content: [news, leaflets, element("p", {}, kept.length ? text.cabinetIntro : text.cabinetEmpty), asOf,
      ...(kept.length > 0 ? [ways, told, list, dailyView(app), lasting(app)] : [told]), hospitalLink(app)],
    enter: () => {
      app.news.addEventListener("renewed", renewed, { signal: open.signal });
      keepChecking(app, checks, open.signal);
    },
    leave: () => {
      open.abort();
      hush();
    },
  };
}

/** Links to the hospital's records, if a node serves this page. */
function hospitalLink(app: App): HTMLElement | null {
  if (!app.nodes.some((node) => new URL(node).origin === location.origin)) return null;
  return element("p", { class: "ways" }, element("a", { href: "/my/", class: "plain", id: "way-hospital" }, keptWords(app).cabinetAddHospital));
}

/** Checks every pack now, and again whenever the list comes back into view, the connection returns or the answers age. */
function keepChecking(app: App, checks: Recheck, signal: AbortSignal): void {
  const { packs, check, news } = app;
  const announce = () => void news.dispatchEvent(new Event("renewed"));
  const run = () => void checks.run(async () => renewEach(packs, await packs.kept(), check.quietly, announce)).then(() => refreshLeaflets(app));
  const runIfVisible = () => document.hidden || run();
  document.addEventListener("visibilitychange", runIfVisible, { signal });
  addEventListener("online", runIfVisible, { signal });
  const timer = setInterval(runIfVisible, AGAIN_MS);
  signal.addEventListener("abort", () => clearInterval(timer));
  run();
}

/** Nobody loses the button that they are about to press, or what they type or show. */
const isInUse = (list: HTMLElement): boolean => list.contains(document.activeElement) || list.querySelector("form, .sharing") !== null;

/** Updates the status of each card without moving it. */
function updateInPlace(list: HTMLElement, cards: HTMLElement[]): void {
  for (const card of list.querySelectorAll<HTMLElement>(":scope > li")) {
    const fresh = cards.find(({ dataset }) => dataset["id"] === card.dataset["id"]);
    if (fresh) updateStatus(card, fresh);
    else card.remove();
  }
}

/** A person has seen what became of their packs. */
async function see({ packs }: App, kept: Pack[]): Promise<void> {
  await Promise.all(kept.map(({ id, news }) => news && packs.renew(id, { news: null })));
}

/** Asks about every kept pack. What no node answers stays as it was, with its age. */
async function recheck(app: App, told: HTMLElement, redraw: () => void): Promise<void> {
  app.session.answer = null;
  const kept = await app.packs.kept();
  let done = 0;
  for (const pack of kept) {
    const answer = await app.check.check(pack.scan, keptFor(pack), pack.proof).catch(() => null);
    if (await renew(app.packs, pack, answer)) done += 1;
    told.textContent = filled(keptWords(app).cabinetAsked, { done, count: kept.length });
    redraw();
  }
  refreshLeaflets(app);
  if (done < kept.length) told.append(element("br"), keptWords(app).cabinetUnasked);
}
