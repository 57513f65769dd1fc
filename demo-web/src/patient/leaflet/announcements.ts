import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import { type App, NO_PACK } from "../app.js";
import { nameOf } from "../news.js";
import type { Pack } from "../packs.js";
import type { Saved } from "../saved_list.js";
import { newKey } from "../tab_history.js";
import { keptWords } from "../words/kept/index.js";
import { isSafetyNews, leafletNews } from "./versions.js";

/** Fills `place` with a link to each changed leaflet, safety changes first. Packs with the same leaflet share one link. */
export function announceLeaflets(app: App, saved: Saved[], place: HTMLElement): void {
  const text = keptWords(app);
  const isSafety = ({ pack }: Saved) => isSafetyNews(leafletNews(pack));
  const announced = new Set<string>();
  const lines = [...saved.filter(isSafety), ...saved.filter((medicine) => !isSafety(medicine))].flatMap((medicine) => {
    const { pack } = medicine;
    const news = leafletNews(pack);
    const leaflet = `${pack.product} ${pack.leafletLatest?.version}`;
    if (!news || announced.has(leaflet)) return [];
    announced.add(leaflet);
    const name = nameOf(app, { ...medicine, pack: { ...pack, label: "" } });
    const link = button(filled(text[news], { medicine: name }), "link", () => openSavedLeaflet(app, pack));
    return element("p", { class: `notice leaflet-news${isSafety(medicine) ? " safety" : ""}` }, link);
  });
  // Unchanged lines are not read out again, and keep the focus.
  if (lines.map(({ textContent }) => textContent).join("") !== place.textContent) place.replaceChildren(...lines);
}

/** Shows a saved medicine's leaflet. */
export function openSavedLeaflet(app: App, { id }: Pack): void {
  Object.assign(app.session, NO_PACK, { key: newKey(), savedId: id });
  app.go("leaflet");
}
