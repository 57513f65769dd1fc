// The saved medicines on the home screen.

import { day, type Severity } from "@medproof/verify/explain";
import { toneShape } from "../shared/answer/panel.js";
import { RECORDED } from "../shared/answer/recorded.js";
import { element } from "../shared/dom.js";
import { button } from "../shared/fields.js";
import { filled } from "../shared/language.js";
import type { App } from "./app.js";
import { AGAIN_MS, byUrgency, isConfirmed, openDay, statusOf } from "./kept.js";
import { openPack, stopLine } from "./kept_card.js";
import { announceLeaflets } from "./leaflet/announcements.js";
import { nameOf } from "./news.js";
import { isRecallReported, type Pack } from "./packs.js";
import { refresh } from "./watch.js";
import { keptWords } from "./words/kept/index.js";

/** A tile, and the function that keeps it current until the signal aborts. */
export interface SavedTile {
  content: HTMLElement;
  /** The announcements of changed leaflets. */
  leaflets: HTMLElement;
  watch(signal: AbortSignal): void;
}

/** Builds the tile with the most urgent saved medicines. A pack is green only while online, if a node confirmed it in the last minutes. */
export function savedTile(app: App, saved: Pack[]): SavedTile {
  const text = keptWords(app);
  const list = element("ul", {});
  const all = button(
    "",
    "row",
    () => {
      app.go("cabinet");
    },
    "way-cabinet",
  );
  const leaflets = element("div", { role: "status" });
  let isChecking = true;
  const draw = (packs: Pack[]) => {
    announceLeaflets(app, packs, leaflets);
    const focused = list.querySelector<HTMLElement>(":focus")?.dataset["id"];
    const rows = byUrgency(packs, Date.now())
      .slice(0, MAX_ROWS)
      .map((pack) => row(app, pack, isChecking));
    all.textContent = filled(text.savedAll, { count: packs.length });
    // Replacing unchanged rows would swallow a press.
    if (
      rows.length === list.children.length &&
      rows.every((fresh, index) => fresh.isEqualNode(list.children.item(index)))
    )
      return;
    list.replaceChildren(...rows);
    [...list.querySelectorAll("button")].find(({ dataset }) => dataset["id"] === focused)?.focus();
  };
  const redraw = async () => {
    draw(await app.packs.kept());
  };
  const check = async () => {
    if (document.hidden) return;
    isChecking = true;
    await redraw();
    await refresh(app);
    isChecking = false;
    await redraw();
  };
  const watch = (signal: AbortSignal) => {
    app.news.addEventListener("renewed", () => void redraw(), { signal });
    document.addEventListener("visibilitychange", () => void check(), { signal });
    for (const change of ["online", "offline"]) addEventListener(change, () => void check(), { signal });
    const timer = setInterval(() => void check(), CHECK_INTERVAL_MS);
    signal.addEventListener("abort", () => {
      clearInterval(timer);
    });
    void check();
  };
  draw(saved);
  return {
    content: element(
      "section",
      { class: "tile menu", id: "saved-medicines" },
      element("h2", {}, text.cabinetTitle),
      list,
      all,
    ),
    leaflets,
    watch,
  };
}

function row(app: App, pack: Pack, isChecking: boolean): HTMLElement {
  const [tone, status] = statusLine(app, pack, isChecking);
  const open = button("", "row", () => {
    openPack(app, pack);
  });
  open.dataset["id"] = pack.id;
  const nameWithoutPackSize = nameOf(app, { ...pack, size: [pack.size?.[0] ?? "", ""] });
  open.append(
    toneShape(tone),
    element("span", {}, element("span", {}, nameWithoutPackSize), " ", element("span", { class: "status" }, status)),
  );
  return element("li", { class: tone }, open);
}

function statusLine(app: App, pack: Pack, isChecking: boolean): [Severity, string] {
  const text = keptWords(app);
  const status = statusOf(pack, Date.now());
  if (status.startsWith("overall.do-not-use")) return ["bad", stopLine(app, pack)];
  if (status.startsWith("overall.warn")) return ["warn", isRecallReported(pack) ? text.savedReported : text.savedAsk];
  if (status.startsWith("overall.unknown")) return ["unknown", text.savedUnknown];
  if (!status.startsWith("overall.ok") || !navigator.onLine || !isConfirmed(pack, Date.now() - MAX_CONFIRMED_AGE_MS)) {
    return ["cannot-tell", isChecking ? text.cabinetPending : text.cabinetUnchecked];
  }
  const unconfirmed = openDay(pack);
  if (unconfirmed !== null) return ["note", filled(text.gotItThen, { day: day(app.language, unconfirmed) })];
  const time = new Intl.DateTimeFormat(app.language, { timeStyle: "short", numberingSystem: "latn" }).format(
    pack.checkedMs,
  );
  return ["ok", filled(pack.reasons.includes(RECORDED) ? text.savedRecorded : text.savedGood, { time })];
}

const MAX_ROWS = 4;
const CHECK_INTERVAL_MS = 60_000;
/** A pack is due after `AGAIN_MS`, and the next tick checks it. */
const MAX_CONFIRMED_AGE_MS = AGAIN_MS + CHECK_INTERVAL_MS;
