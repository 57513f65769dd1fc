import { element } from "@medproof/verify/ui/dom.js";
import { catalogueOf, filled } from "@medproof/verify/ui/language.js";
import type { App } from "./app.js";
import { medicineOf } from "./medicine.js";
import type { News } from "./packs.js";
import type { Saved } from "./saved_list.js";
import type { PageWords } from "./words/index.js";

/** Returns a saved medicine's name, after the person's own label. */
export function nameOf({ text, language }: App, { pack, answer }: Saved): string {
  const medicine = medicineOf(language, answer, pack) ?? `${text.codeProduct} ${pack.product ?? "–"}`;
  return pack.label ? `${pack.label}${catalogueOf(language) === "en" ? ": " : "："}${medicine}` : medicine;
}

/** Builds a red box with unseen warnings, recalls first, and a calm one with those that ended. `below` goes into the first. */
export function newsBox(app: App, saved: Saved[], ...below: HTMLElement[]): HTMLElement[] {
  const linesOf = (news: News) =>
    saved
      .filter(({ pack }) => pack.news === news)
      .flatMap((medicine) => {
        const tone = medicine.answer?.tone;
        if (news === "ended" && (tone === undefined || tone === "bad" || tone === "warn")) return [];
        // A recall of some batches, or one that only a hospital reports, may not concern this pack.
        const label = tone !== "warn" ? LABELS[news] : news === "recalled" ? "newsRecallNotice" : "newsWarning";
        // Another pack of this medicine may still be recalled.
        const batch = news === "ended" && medicine.pack.lot ? ` · ${app.text.codeLot} ${medicine.pack.lot}` : "";
        return filled(app.text[label], { medicine: nameOf(app, medicine) + batch });
      });
  const box = (className: string, lines: string[]) =>
    lines.length > 0
      ? [
          element(
            "div",
            { class: className },
            ...[...new Set(lines)].map((line) => element("p", { class: "news" }, line)),
          ),
        ]
      : [];
  const boxes = [...box("notice bad", [...linesOf("recalled"), ...linesOf("bad")]), ...box("notice", linesOf("ended"))];
  boxes[0]?.append(...below);
  return boxes;
}

const LABELS: Record<News, keyof PageWords> = { recalled: "newsRecalled", bad: "newsBad", ended: "newsEnded" };
