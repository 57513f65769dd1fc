// Mentions a product's recalled batches where the code found no pack, so that no verdict covers the patient's batch.

import type { Reading, Verdict } from "@medproof/verify";
import type { Severity } from "@medproof/verify/explain";
import { element } from "../shared/dom.js";
import { filled } from "../shared/language.js";
import type { RecalledLots } from "../shared/recalled_lots.js";
import type { App } from "./app.js";

/** Names recalled batches if the code is only a product's, or if its pack is not registered. */
export function lotsNotice(
  app: App,
  reading: Reading | undefined,
  verdict: Verdict | null,
  tone: Severity,
  lotsOf?: LotsLoader,
): HTMLElement | null {
  const identifier = verdict?.axes.identifier;
  if (reading?.level === "product" && identifier === "registered" && tone !== "bad")
    return recalledLotsNotice(app, reading, false, lotsOf);
  return reading?.level === "pack" && identifier === "absent" && reading.lot !== null
    ? recalledLotsNotice(app, reading, true, lotsOf)
    : null;
}

/** Loads the recalled batches of a product. */
export type LotsLoader = (product: string) => Promise<RecalledLots>;

/** Builds a notice that fills once the recalls are proved. With `isOwnLotOnly` it mentions only the reading's own batch. */
export function recalledLotsNotice(
  app: App,
  { products: [product], lot }: Reading,
  isOwnLotOnly = false,
  lotsOf: LotsLoader = (code) => app.check.recalledLots(code),
): HTMLElement {
  const { text } = app;
  const place = element("div", { id: "recalled-lots", class: "recalled-lots", role: "status", "aria-busy": "true" });
  const fill = ({ proved, checked }: RecalledLots) => {
    const own = proved.find((recalled) => recalled.lot.toUpperCase() === lot?.toUpperCase());
    const lots = new Intl.ListFormat(app.language, { type: "disjunction" }).format(
      proved.map((recalled) => recalled.lot),
    );
    if (own)
      place.append(
        notice(filled(own.state === "recalled" ? text.ownLotRecalled : text.ownLotWithdrawn, { lot: own.lot })),
      );
    else if (isOwnLotOnly) return;
    else if (proved.length > 0) place.append(notice(filled(text.someLotsRecalled, { lots })));
    else if (!checked) place.append(element("p", { class: "hint" }, text.recalledLotsUnchecked));
  };
  const load = async () => {
    fill(await lotsOf(product ?? "").catch(() => ({ proved: [], checked: false })));
    place.removeAttribute("aria-busy");
  };
  void load();
  return place;
}

const notice = (words: string) => element("p", { class: "notice bad" }, words);
