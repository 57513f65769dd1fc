// The answer on a page that lists a product rather than one pack.

import { explainRecall, type Explanation } from "@medproof/verify/explain";
import type { Assessment } from "../shared/answer/assess.js";
import { hospitalSentences } from "../shared/answer/hospital_warnings.js";
import { RECORDED } from "../shared/answer/recorded.js";
import { drawn, element } from "../shared/dom.js";
import { filled } from "../shared/language.js";
import type { RecalledLot, RecalledLots } from "../shared/recalled_lots.js";
import { findOrder, type Setting } from "./check.js";
import type { Words } from "./words.js";

/** Returns true if the answer is about a product that is in order. A recorded product keeps its warning, unless a lot is recalled. */
export function isListing({ summary, explanation }: Assessment, { proved }: RecalledLots): boolean {
  const isWarned = summary.tone === "warn" && caveats(explanation).length > 0;
  return isWarned ? proved.some(({ expired }) => !expired) : summary.code === "overall.product-only";
}

/**
 * Rewords the assessment of a registered product. `short` is the text for its seal.
 *
 * No proof shows that a list of lots is complete, so no text here says that no lot is recalled.
 */
export function summarizeListing(
  text: Words,
  { summary, explanation }: Assessment,
  { proved, checked }: RecalledLots,
): Assessment & { short: string } {
  // Expired lots may not be sold anyway. Otherwise one old recall would mark the product forever.
  const current = proved.filter(({ expired }) => !expired);
  const base = {
    explanation: {
      ...explanation,
      reasons: explanation.reasons.filter(({ code }) => code !== "identifier.product-only"),
    },
    question: null,
  };
  if (current.length === 0) {
    return {
      ...base,
      summary: { ...summary, tone: "note", lines: [text.listingDetail] },
      short: checked ? text.shortProduct : text.shortLotsNotChecked,
    };
  }
  const headline = recallTitle(current, text);
  const lines = [
    filled(current.length === 1 ? text.lotRecalledDetail : text.lotsRecalledDetail, { lots: lotList(current, text) }),
  ];
  lines.push(...caveats(explanation));
  return {
    ...base,
    summary: { tone: "warn", code: null, headline, lines, next: { title: text.next, text: text.lotsRecalledNext } },
    short: headline,
  };
}

/** Returns the card's small print about lots: those that have expired, and how far the list can be trusted. */
export function lotNotes({ proved, checked }: RecalledLots, text: Words): HTMLElement[] {
  const expired = proved.filter((lot) => lot.expired);
  const notes = expired.length > 0 ? [filled(text.lotsExpired, { lots: lotList(expired, text) })] : [];
  const incomplete = proved.length > 0 ? text.lotsMaybeMore : text.lotsIncomplete;
  return [...notes, checked ? incomplete : text.lotsNotChecked].map((note) =>
    element("p", { class: "hint quiet" }, note),
  );
}

/** Adds the proved severity and reason of the first recalled lots. It asks only once the panel is seen, so a closed seal costs no request. */
export function showLotOrders(panel: HTMLElement, setting: Setting, product: string, { proved }: RecalledLots): void {
  const { catalogue, language, text } = setting;
  const fill = async () => {
    for (const { lot } of proved.filter(({ expired }) => !expired).slice(0, MAX_EXPLAINED_LOTS)) {
      const order = await findOrder(setting, product, lot);
      const titles = order
        ? explainRecall(catalogue, language, order)
            .slice(1)
            .reverse()
            .map(({ title }) => title)
        : [];
      if (titles.length === 0) continue;
      const line = element("strong", {}, filled(text.lotOrder, { lot, why: titles.join(text.sentenceBreak) }));
      panel.insertBefore(element("p", { class: "lot-order" }, line), panel.querySelector(".proof"));
    }
  };
  const observer = new IntersectionObserver((entries) => {
    if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
    observer.disconnect();
    void fill();
  });
  observer.observe(panel);
}

/** Gives the panel of a registered product its own calm sign. The green tick is only for a pack that was checked. */
export function markAsListed(panel: HTMLElement): void {
  panel.classList.add("listed");
  panel
    .querySelector("svg")
    ?.replaceChildren(drawn("path", { class: "body", d: SHIELD }), drawn("path", { class: "mark", d: ENTRIES }));
}

/** Returns the hospitals' warnings, and the line that names a hospital as the source. */
function caveats({ reasons }: Explanation): string[] {
  return [...hospitalSentences(reasons), ...reasons.filter(({ code }) => code === RECORDED)].map(({ title }) => title);
}

function recallTitle(lots: RecalledLot[], text: Words): string {
  const [first] = lots;
  if (first && lots.length === 1)
    return filled(first.state === "recalled" ? text.lotRecalled : text.lotWithdrawn, { lot: first.lot });
  return filled(lots.every(({ state }) => state === "recalled") ? text.lotsRecalled : text.lotsRecalledOrWithdrawn, {
    count: lots.length,
  });
}

function lotList(lots: RecalledLot[], text: Words): string {
  return lots
    .map(({ lot, state }) => (state === "recalled" ? lot : filled(text.lotMarkedWithdrawn, { lot })))
    .join(", ");
}

/** Each lot's order needs a request of its own. */
const MAX_EXPLAINED_LOTS = 5;
const SHIELD = "M20 1 36 7v12c0 9.5-6.5 16.5-16 20C10.5 35.5 4 28.5 4 19V7z";
const ENTRIES = "M12 12h16v3H12zM12 18h16v3H12zM12 24h10v3H12z";
