import { element } from "../shared/dom.js";
import { catalogueOf, filled } from "../shared/language.js";
import type { App } from "./app.js";
import type { News } from "./kept.js";
import { medicineOf } from "./medicine.js";
import type { Pack } from "./packs.js";
import type { PageWords } from "./words/index.js";

/** What a kept pack is called: the medicine, and how a person labelled it. */
export function nameOf(app: Pick<App, "text" | "language">, pack: Pack): string {
  const medicine = medicineOf(app, pack) ?? `${app.text.codeProduct} ${pack.product ?? "–"}`;
  return pack.label ? `${pack.label}${catalogueOf(app.language) === "en" ? ": " : "："}${medicine}` : medicine;
}

/** What became of kept packs that a person has not seen yet, a line for each, and what else stands below; nothing without a line. */
export function newsBox(app: App, kept: Pack[], ...below: HTMLElement[]): HTMLElement[] {
  const lines = kept.flatMap((pack) =>
    pack.news
      ? [element("p", { class: "news" }, filled(app.text[LABELS[pack.news]], { medicine: nameOf(app, pack) }))]
      : [],
  );
  const isBad = kept.some(({ news }) => news && news !== "ended");
  return lines.length > 0 ? [element("div", { class: isBad ? "notice bad" : "notice" }, ...lines, ...below)] : [];
}

const LABELS: Record<News, keyof PageWords> = { recalled: "newsRecalled", bad: "newsBad", ended: "newsEnded" };
