// The seal: one line that stands for a closed card.

import type { Assessment } from "@medproof/verify/answer";
import { sentence } from "@medproof/verify/explain";
import { type PanelContent, toneShape } from "@medproof/verify/ui/answer/panel.js";
import { element } from "@medproof/verify/ui/dom.js";
import type { Setting } from "./setting.js";
import type { Words } from "./words.js";

/** Returns what the seal says. While the purpose is open it shows a buyer's warning, since a buyer may never open the card. */
export function sealOf({ assessor, catalogue, text, isDemo }: Setting, answer: Assessment): PanelContent {
  const buyer = answer.question?.choices.find(({ kind }) => kind === "buyer");
  const forBuyer = buyer && assessor.assess({ ...answer, replies: buyer.replies });
  const shown = forBuyer?.tone === "bad" || forBuyer?.tone === "warn" ? forBuyer : answer;
  const short = shown.question ? undefined : SHORT_HEADLINES[shown.code];
  const caveats = CAVEATS.filter((code) => shown.reasons.includes(code)).map((code) => sentence(catalogue, code).title);
  const parts = [
    isDemo && answer.source !== "unproved" && text.shortDemo,
    short ? text[short] : shown.headline,
    shown.question?.kind === "date" && shown.question.text,
    ...caveats,
  ];
  return { ...shown, headline: [...new Set(parts)].filter(Boolean).join(" · ") };
}

/** Shows `card` behind the seal in `parent`. An existing seal keeps its focus, and stays open or closed. */
export function showBehindSeal(parent: HTMLElement, card: HTMLElement, seal: PanelContent | null): void {
  const details =
    parent.querySelector<HTMLElement>(".line") ??
    element("details", { class: "line" }, element("summary", { part: "line" }), element("div"));
  details.lastElementChild?.replaceWith(card);
  const draw = () => {
    const shown = seal && withSellerWarning(seal, card);
    details.style.setProperty("--tone", shown && `var(--${shown.tone})`);
    details.firstElementChild?.replaceChildren(
      shown ? toneShape(shown) : "",
      element("span", {}, element("b", {}, "MedProof"), " ", shown?.headline ?? card.textContent),
    );
  };
  draw();
  card.addEventListener("seller-warning", draw);
  if (!details.parentNode) parent.replaceChildren(details);
}

/** Adds the card's warning about the seller, since a buyer may never open the card. */
function withSellerWarning(seal: PanelContent, card: HTMLElement): PanelContent {
  const warning = card.querySelector<HTMLElement>("[data-warning]")?.dataset["warning"];
  if (!warning || seal.tone === "bad") return seal;
  return { tone: "warn", headline: `${warning} · ${seal.headline}`, lines: [] };
}

/** Abbreviations of the commonest headlines, by message code. */
const SHORT_HEADLINES: Record<string, keyof Words | undefined> = {
  "answer.no-recall": "shortOk",
  "answer.no-recall-recorded": "shortOkRecorded",
  "answer.product": "shortProduct",
  "answer.batches.unchecked": "shortLotsNotChecked",
};

/** The lines of an answer that the seal repeats. */
const CAVEATS = [
  "state.recall-reported",
  "agreement.expiry-differs",
  "issuer.details-disputed",
  "issuer.recorded-by-hospital",
];
