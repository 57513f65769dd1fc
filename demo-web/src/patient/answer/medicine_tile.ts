import type { Answer } from "@medproof/verify/flow";
import { medicineOrigin, packValues } from "@medproof/verify/ui/answer/medicine.js";
import { element } from "@medproof/verify/ui/dom.js";
import { catalogueOf, filled } from "@medproof/verify/ui/language.js";
import { isShopCode } from "@medproof/verify/ui/scan/digits.js";
import type { App } from "../app.js";
import { codeView, isOtherHost, shortened } from "../code_view.js";
import type { InHand } from "./in_hand.js";

/** Builds the tile with the medicine's name and the values to compare with the pack. */
export function medicineTile(app: App, { answer, evidence }: InHand): HTMLElement {
  const { text, session } = app;
  if (!answer.item) return element("section", { class: "tile medicine" }, codeView(app));
  const host = session.read?.readings[0]?.host ?? null;
  return element(
    "section",
    { class: "tile medicine" },
    medicineOrigin(answer),
    packValues(app, answer),
    typeof answer.replies.hospital?.recallReason === "number" && element("p", { class: "hint" }, text.storedNotice),
    evidence && readAs(app, evidence),
    isOtherHost(host) && element("p", { class: "hint" }, filled(text.codeHost, { host: shortened(host) })),
    isShopCode(session.scan ?? "") && element("p", { class: "hint" }, text.shopCode),
  );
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
