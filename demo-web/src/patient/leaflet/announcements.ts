import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { filled } from "../../shared/language.js";
import { type App, NO_PACK } from "../app.js";
import { nameOf } from "../news.js";
import type { Pack } from "../packs.js";
import { keptWords } from "../words/kept/index.js";
import { leafletNews } from "./versions.js";

/** Fills `place` with a link to each changed leaflet, safety changes first. */
export function announceLeaflets(app: App, saved: Pack[], place: HTMLElement): void {
  const text = keptWords(app);
  const isSafety = (pack: Pack) => leafletNews(pack) === "leafletSafety";
  const lines = [...saved.filter(isSafety), ...saved.filter((pack) => !isSafety(pack))].flatMap((pack) => {
    const news = leafletNews(pack);
    if (!news) return [];
    const link = button(filled(text[news], { medicine: nameOf(app, pack) }), "link", () => {
      openSavedLeaflet(app, pack);
    });
    return element("p", { class: `notice leaflet-news${isSafety(pack) ? " safety" : ""}` }, link);
  });
  // Unchanged lines are not read out again, and keep the focus.
  if (lines.map(({ textContent }) => textContent).join("") !== place.textContent) place.replaceChildren(...lines);
}

/** Shows a saved medicine's leaflet. */
export function openSavedLeaflet(app: App, { id }: Pack): void {
  Object.assign(app.session, NO_PACK, { savedId: id });
  app.go("leaflet");
}
