import { type Catalogue, explainRecall, sentence } from "@medproof/verify/explain";
import { element } from "../../shared/dom.js";
import type { Warning } from "../../shared/leaflet/reader.js";
import { warningIn, watchAnswer } from "../../shared/leaflet/warning.js";
import type { App } from "../app.js";
import { renewEach, statusOf } from "../kept.js";
import { reasonLines, stopLine } from "../kept_card.js";
import { isRecalled, type Pack } from "../packs.js";
import { recalledLotsNotice } from "../recalled_lots.js";
import { keptWords } from "../words/kept/index.js";

/** Reports the warning of a saved pack, now and after each check of it. */
export async function watchSavedPack(
  app: App,
  catalogue: Catalogue,
  pack: Pack,
  signal: AbortSignal,
  show: (warning: Warning | null) => void,
): Promise<void> {
  const lots = element("div", {});
  let latest = pack;
  const report = () => {
    const warning = savedWarning(app, catalogue, latest);
    show(warning?.tone === "bad" ? warning : (warningIn(lots) ?? warning));
  };
  const reload = async () => {
    latest = (await app.packs.find(pack.id).catch(() => null)) ?? latest;
    report();
  };
  watchAnswer(lots, signal, report);
  app.news.addEventListener("renewed", () => void reload(), { signal });
  // The pack in hand has its own check.
  if (app.session.answer) return;
  const [reading] = (await app.check.read(pack.scan)).readings;
  if (reading?.level === "product") lots.append(recalledLotsNotice(app, reading));
  await renewEach(app.packs, [pack], app.check.quietly).finally(reload);
}

function savedWarning(app: App, catalogue: Catalogue, pack: Pack): Warning | null {
  const { title, severity, next } = sentence(catalogue, statusOf(pack, Date.now()));
  const reasons = reasonLines(catalogue, pack, severity).map(({ textContent }) => textContent);
  if (severity === "bad") {
    const [order, ...why] = pack.recall && isRecalled(pack) ? explainRecall(catalogue, app.language, pack.recall) : [];
    const lines = [...why.reverse().map((line) => line.title), order?.detail, ...reasons, next].filter(
      (line) => typeof line === "string",
    );
    return { tone: "bad", title: stopLine(app, pack), lines };
  }
  const text = keptWords(app);
  if (severity === "warn")
    return { tone: "warn", title, lines: [...reasons, ...(pack.isUnchecked === true ? [text.leafletUnchecked] : [])] };
  return pack.isUnchecked === true ? { tone: "warn", title: text.leafletUnchecked, lines: [] } : null;
}
