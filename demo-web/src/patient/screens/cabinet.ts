import { moment } from "@medproof/verify/explain";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import { aloud, hush } from "../aloud.js";
import type { App, Shown } from "../app.js";
import { dailyView } from "../daily.js";
import { keptCard, updateStatus } from "../kept_card.js";
import { lasting } from "../lasting.js";
import { announceLeaflets } from "../leaflet/announcements.js";
import { newsBox } from "../news.js";
import type { Pack } from "../packs.js";
import { loadSaved, type Saved, watchSaved } from "../saved_list.js";
import { recheck } from "../watch.js";
import { keptWords } from "../words/kept/index.js";

/** The packs that a person keeps. Opening the list checks them all again, and none is green until its new answer is there. */
export async function cabinet(app: App): Promise<Shown> {
  const text = keptWords(app);
  const list = element("ul", { class: "packs" });
  const news = element("div", { role: "status" });
  const leaflets = element("div", { role: "status" });
  const told = element("p", { class: "told", role: "status", tabindex: "-1" });
  const asOf = element("p", { class: "printed" });
  const changed = (what: string, { id }: Pack) => void loadSaved(app).then((saved) => {
    const card = () => [...list.children].find((item) => item.getAttribute("data-id") === id);
    // Rebuild this card only: the person may be using another one by now.
    card()?.replaceWith(...saved.filter(({ pack }) => pack.id === id).map((one) => keptCard(app, one, changed)));
    fillList(saved);
    told.textContent = what;
    if (!list.contains(document.activeElement)) (card()?.querySelector("h2") ?? told).focus();
    app.news.dispatchEvent(new Event("renewed"));
  });
  const fillList = (kept: Saved[]) => {
    const box = newsBox(app, kept, button(text.newsSeen, "plain", () => void see(app, kept), "news-seen"));
    // Unchanged news is not read out again, and its button keeps the focus.
    if (box.map(({ textContent }) => textContent).join("") !== news.textContent) news.replaceChildren(...box);
    announceLeaflets(app, kept, leaflets);
    // On paper "an hour ago" says nothing by itself.
    asOf.textContent = moment(app.language, BigInt(Date.now()));
    const cards = kept.map((saved) => keptCard(app, saved, changed));
    const isSameOrder = cards.every((card, index) => card.querySelector("h2")?.isEqualNode(list.children[index]?.querySelector("h2") ?? null) && card.dataset["id"] === list.children[index]?.getAttribute("data-id"));
    if (isSameOrder || isInUse(list)) updateInPlace(list, cards);
    else list.replaceChildren(...cards);
  };
  void recheck(app);
  const kept = await loadSaved(app);
  fillList(kept);
  const lines = () => [...list.querySelectorAll("h2, .status, .badge, .reason")].map((line) => line.textContent ?? "");
  const ways = element("div", { class: "ways", id: "for-all" },
    button(text.cabinetAll, "main", () => void recheckAll(app, told), "recheck-all"),
    button(text.print, "plain", () => print(), "print"),
    aloud(app, lines));
  const open = new AbortController();
  return {
    title: text.cabinetTitle,
    content: [news, leaflets, element("p", { class: "intro" }, kept.length ? text.cabinetIntro : text.cabinetEmpty), asOf,
      ...(kept.length > 0 ? [list, ways, told, dailyView(app), lasting(app)] : [told]), hospitalLink(app)],
    enter: () => watchSaved(app, open.signal, fillList),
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

/** Nobody loses the button that they are about to press, or what they type or show. */
const isInUse = (list: HTMLElement): boolean => list.contains(document.activeElement) || list.querySelector("[aria-expanded=true]") !== null;

/** Updates the status of each card without moving it. */
function updateInPlace(list: HTMLElement, cards: HTMLElement[]): void {
  for (const card of list.querySelectorAll<HTMLElement>(":scope > li")) {
    const fresh = cards.find(({ dataset }) => dataset["id"] === card.dataset["id"]);
    if (fresh) updateStatus(card, fresh);
    else card.remove();
  }
}

/** A person has seen what became of their packs. */
async function see({ packs, news }: App, kept: Saved[]): Promise<void> {
  await Promise.all(kept.map(({ pack }) => pack.news && packs.renew(pack.id, { news: null })));
  news.dispatchEvent(new Event("renewed"));
}

/** Checks every medicine as a scan would, which names a pack that has no bucket. */
async function recheckAll(app: App, told: HTMLElement): Promise<void> {
  const text = keptWords(app);
  told.textContent = "";
  const result = await recheck(app, "standard");
  told.textContent = result ? filled(text.cabinetAsked, { ...result }) : text.noStart;
  if (result && result.done < result.count) told.append(element("br"), text.cabinetUnasked);
}
