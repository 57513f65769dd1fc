import type { Answer } from "@medproof/verify/flow";
import { packValues } from "../../shared/answer/medicine.js";
import type { Summary } from "../../shared/answer/summary.js";
import { element } from "../../shared/dom.js";
import { catalogueOf, filled } from "../../shared/language.js";
import type { App } from "../app.js";
import { codeView, isOtherHost, shortened } from "../code_view.js";
import { medicineLine } from "../medicine.js";
import type { Pack } from "../packs.js";
import { isShopCode } from "../scan/digits.js";

/** Builds the tile with the medicine's name and the values to compare with the pack. */
export function medicineTile(app: App, answer: Answer | null, pack: Pack | null, summary: Summary): HTMLElement {
  const { text, session } = app;
  const [reading, ...others] = answer?.scan.readings ?? [];
  const tile = element("section", { class: "tile medicine" });
  if (!answer || !reading || others.length > 0) {
    tile.append(codeView(app) ?? "");
    return tile;
  }
  const notes = [
    readAs(app, answer),
    isOtherHost(reading.host) &&
      element("p", { class: "hint" }, filled(text.codeHost, { host: shortened(reading.host) })),
    isShopCode(session.scan ?? "") && element("p", { class: "hint" }, text.shopCode),
  ];
  tile.append(
    medicineLine(app, reading, pack),
    packValues(app, reading, answer.verdict, summary),
    element("div", {}, ...notes),
  );
  return tile;
}

/** Says how the register settled a code that was ambiguous or typed in the wrong case. */
function readAs(
  { session: { read }, text, language }: App,
  {
    scan: {
      result,
      readings: [settled],
    },
  }: Answer,
): HTMLElement | null {
  const [first, ...others] = read?.readings ?? [];
  if (result !== "read" || !settled || !first) return null;
  const slip = [
    [first.serial, settled.serial],
    [first.lot, settled.lot],
  ].find(([typed, known]) => typed !== known && typed?.toLowerCase() === known?.toLowerCase());
  if (slip) return notice(filled(text.readAsCase, { typed: slip[0] ?? "", known: slip[1] ?? "" }));
  const values = [
    [text.codeSerial, settled.serial],
    [text.codeLot, settled.lot],
  ].filter(([, value]) => value !== null);
  const said = values.map((pair) => pair.join(" ")).join(catalogueOf(language) === "en" ? ", " : "，");
  return others.length > 0 && said !== "" ? notice(filled(text.readAs, { said })) : null;
}

const notice = (words: string) => element("p", { class: "notice", id: "read-as" }, words);
