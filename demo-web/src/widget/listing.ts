// The answer on a page that lists a product rather than one pack.

import type { Explanation } from "@medproof/verify/explain";
import { drawn, element } from "../shared/dom.js";
import { filled } from "../shared/language.js";
import type { RecalledLot, RecalledLots } from "./recalled_lots.js";
import type { Words } from "./words.js";

/**
 * Rewrites the explanation of a registered product, and returns the text for its seal.
 *
 * No proof shows that a list of lots is complete, so no text here says that no lot is recalled.
 */
export function explainListing(explanation: Explanation, { proved, checked }: RecalledLots, text: Words): string {
  // Expired lots may not be sold anyway. Otherwise one old recall would mark the product forever.
  const current = proved.filter(({ expired }) => !expired);
  explanation.reasons = explanation.reasons.filter(({ code }) => code !== "identifier.product-only");
  if (current.length === 0) {
    explanation.overall = { ...explanation.overall, detail: text.listingDetail, severity: "note" };
    return checked ? text.shortProduct : text.shortLotsNotChecked;
  }
  const title = recallTitle(current, text);
  const detail = filled(text.lotsRecalledDetail, { lots: lotList(current, text) });
  explanation.overall = { code: "", title, detail, next: text.lotsRecalledNext, severity: "warn" };
  return title;
}

/** Returns the card's small print about lots: those that have expired, and how far the list can be trusted. */
export function lotNotes({ proved, checked }: RecalledLots, text: Words): HTMLElement[] {
  const expired = proved.filter((lot) => lot.expired);
  const notes = expired.length > 0 ? [filled(text.lotsExpired, { lots: lotList(expired, text) })] : [];
  return [...notes, checked ? text.lotsIncomplete : text.lotsNotChecked].map((note) => element("p", { class: "quiet" }, note));
}

/** Gives the card of a registered product its own calm sign. The green tick is only for a pack that was checked. */
export function markAsListed(card: HTMLElement): void {
  card.style.setProperty("--tone", "var(--listed)");
  card.querySelector("svg")?.replaceChildren(drawn("path", { class: "body", d: SHIELD }), drawn("path", { class: "mark", d: ENTRIES }));
}

function recallTitle(lots: RecalledLot[], text: Words): string {
  const [first] = lots;
  if (first && lots.length === 1) return filled(first.state === "recalled" ? text.lotRecalled : text.lotWithdrawn, { lot: first.lot });
  return filled(lots.every(({ state }) => state === "recalled") ? text.lotsRecalled : text.lotsRecalledOrWithdrawn, { count: lots.length });
}

function lotList(lots: RecalledLot[], text: Words): string {
  return lots.map(({ lot, state }) => (state === "recalled" ? lot : filled(text.lotMarkedWithdrawn, { lot }))).join(", ");
}

const SHIELD = "M20 1 36 7v12c0 9.5-6.5 16.5-16 20C10.5 35.5 4 28.5 4 19V7z";
const ENTRIES = "M12 12h16v3H12zM12 18h16v3H12zM12 24h10v3H12z";
