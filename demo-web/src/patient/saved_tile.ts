// The saved medicines on the home screen.

import { toneShape } from "@medproof/verify/ui/answer/panel.js";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import { unbroken } from "@medproof/verify/ui/unbroken.js";
import type { App } from "./app.js";
import { announceLeaflets } from "./leaflet/announcements.js";
import { nameOf, newsBox } from "./news.js";
import { loadSaved, type Saved, watchSaved } from "./saved_list.js";
import { recheckIfDue } from "./watch.js";
import { keptWords } from "./words/kept/index.js";

// A separate import could fail after the tile has loaded, and nothing would keep the tile current.
export { watch } from "./watch.js";

/** A tile, and the function that keeps it current until the signal aborts. */
export interface SavedTile {
  content: HTMLElement;
  /** The warnings and the changed leaflets, for the top of the screen. */
  notices: HTMLElement;
  watch(signal: AbortSignal): void;
}

/** Builds the tile with the most urgent of `count` saved medicines. */
export async function savedTile(app: App, count: number): Promise<SavedTile> {
  const text = keptWords(app);
  const list = element("ul", {});
  const all = button(filled(text.savedAll, { count }), "row", () => app.go("cabinet"), "way-cabinet");
  const warnings = element("div", { role: "status" });
  const leaflets = element("div", { role: "status" });
  const draw = (saved: Saved[]) => {
    const focused = list.querySelector<HTMLElement>(":focus")?.dataset["id"];
    announceLeaflets(app, saved, leaflets);
    all.textContent = filled(text.savedAll, { count: saved.length });
    replaceIfChanged(warnings, notices(app, saved));
    replaceIfChanged(
      list,
      saved.slice(0, MAX_ROWS).map((medicine) => row(app, medicine)),
    );
    [...list.querySelectorAll("button")].find(({ dataset }) => dataset["id"] === focused)?.focus();
  };
  recheckIfDue(app);
  // The home screen must not wait for a verifier that is still downloading.
  const first = await Promise.race([
    loadSaved(app),
    new Promise<null>((resolve) => setTimeout(resolve, FIRST_DRAW_TIMEOUT_MS, null)),
  ]);
  if (first) draw(first);
  return {
    content: element(
      "section",
      { class: "tile menu", id: "saved-medicines" },
      element("h2", {}, text.cabinetTitle),
      list,
      all,
    ),
    notices: element("div", {}, warnings, leaflets),
    watch: (signal) => watchSaved(app, signal, draw),
  };
}

/** Leaves unchanged children alone. Replacing them would swallow a press. */
function replaceIfChanged(parent: HTMLElement, children: HTMLElement[]): void {
  const isSame =
    children.length === parent.children.length &&
    children.every((child, index) => child.isEqualNode(parent.children.item(index)));
  if (!isSame) parent.replaceChildren(...children);
}

function notices(app: App, saved: Saved[]): HTMLElement[] {
  const { text } = app;
  const bad = saved.filter(({ status }) => status.tone === "bad").length;
  const label = bad > 0 ? filled(text.noticeBad, { count: bad }) : filled(text.cabinetCount, { count: saved.length });
  const open = button(label, "link", () => app.go("cabinet"));
  const news = newsBox(app, saved, open);
  return bad === 0 || news[0]?.matches(".bad") ? news : [element("p", { class: "notice bad" }, open), ...news];
}

function row(app: App, saved: Saved): HTMLElement {
  const { pack, status } = saved;
  // The last line says that only the batch was checked. If a hospital typed it, the one before can name other
  // recalled batches.
  const isBatchOnly = status.tone === "note" && saved.answer?.source === "batch";
  const isRecorded = saved.answer?.reasons.includes("issuer.recorded-by-hospital") === true;
  const limits = isBatchOnly ? status.lines.slice(isRecorded ? -2 : -1) : [];
  const open = button("", "row", () => void app.open(pack.code ?? pack.scan, {}, true));
  open.dataset["id"] = pack.id;
  open.append(
    toneShape(status),
    element(
      "span",
      {},
      element("span", {}, ...unbroken(nameOf(app, saved))),
      " ",
      element(
        "span",
        { class: "status" },
        status.tone === "note" ? (status.question?.text ?? status.headline) : status.headline,
      ),
      ...limits.map((line) => element("span", { class: "limit" }, line)),
    ),
  );
  return element("li", { class: status.tone }, open);
}

const MAX_ROWS = 4;
const FIRST_DRAW_TIMEOUT_MS = 1_000;
