// The card's lines about the shop rather than the medicine.

import type { Reading } from "@medproof/verify";
import { day } from "@medproof/verify/explain";
import { element } from "@medproof/verify/ui/dom.js";
import { filled } from "@medproof/verify/ui/language.js";
import { anchorExpiry } from "./anchor.js";
import type { Setting } from "./setting.js";
import { seal } from "./seal.js";
import { sellerLine } from "./seller.js";

/** Builds the lines about the seller and about an expiring anchor. `node` is the node that answered. */
export function shopNotes(setting: Setting, node: string | null, reading: Reading | undefined): HTMLElement[] {
  const { seller, text } = setting;
  return [
    ...(seller === null ? [] : [sellerLine({ ...setting, seller })]),
    ...(seller === null || node === null ? [] : [seal(text, node, reading)]),
    ...expiryWarning(setting),
  ];
}

/** Tells the page's owner, in the card and in the browser's console, that the anchor is about to expire. */
function expiryWarning({ verifier, anchor, language, text }: Setting): HTMLElement[] {
  const { ends, warnFrom } = anchorExpiry(verifier, anchor);
  if (new Date() < warnFrom) return [];
  const message = filled(text.anchorExpires, { day: day(language, Math.floor(ends.getTime() / 86_400_000)) });
  console.warn(`MedProof: ${message}`);
  return [element("p", { class: "quiet", part: "expiry" }, message)];
}
