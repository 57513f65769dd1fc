// Builds the widget's card from the parts of the patient page's answer.

import type { Verdict } from "@medproof/verify";
import type { Assessment } from "@medproof/verify/answer";
import { age, moment, sentence } from "@medproof/verify/explain";
import { leafletButton, mayHaveLeaflet } from "@medproof/verify/ui/answer/leaflet_button.js";
import { medicineName, medicineOrigin, packValues } from "@medproof/verify/ui/answer/medicine.js";
import {
  alternativeRows,
  isYesOrNo,
  nextStepTile,
  officialLookup,
  type OnChoice,
  questionTile,
} from "@medproof/verify/ui/answer/next_step.js";
import { answerPanel, panel, type PanelContent } from "@medproof/verify/ui/answer/panel.js";
import { row } from "@medproof/verify/ui/answer/row.js";
import { typedBatchTile } from "@medproof/verify/ui/answer/typed_batch.js";
import { type Child, element } from "@medproof/verify/ui/dom.js";
import { filled } from "@medproof/verify/ui/language.js";
import { insertRecall, isRecalled, recalledLot } from "../shared/answer/recall.js";
import { hasJourney, howChecked } from "../shared/answer/rows.js";
import { historyContent } from "../shared/card/history.js";
import type { Setting, SetupFailure } from "./setting.js";
import type { Words } from "./words.js";

/** The callbacks of a card. */
export interface CardHandlers {
  onChoice: OnChoice;
  /** Receives the bundle of the pack's journey, if it shows something worse than the card. */
  onNews: (bundle: Uint8Array) => void;
  /** Opens the leaflet. Rejects if the reader does not load. */
  onLeaflet: () => Promise<void>;
}

/** Builds the card of an answer. `notes` are the lines about the shop. */
export function answerCard(
  setting: Setting,
  answer: Assessment,
  notes: HTMLElement[],
  handlers: CardHandlers,
): HTMLElement {
  const { text, catalogue, assessor, isDemo, fingerprint } = setting;
  const evidence = assessor.evidence(answer);
  const verdict = evidence?.verdict ?? null;
  // The checks of another product's pack would show ticks.
  const how = OTHER_PRODUCT.includes(answer.code)
    ? null
    : howChecked(setting, catalogue, answer, evidence, {
        fingerprint,
        recordOf: verdict && recordAge(setting, verdict),
      });
  // Customers cannot change a purpose that the shop has set, and are not offered those of staff.
  const alternatives = answer.alternatives.filter(
    (choice) =>
      isYesOrNo(choice) || (setting.purpose === null && (choice.kind === "holder" || choice.kind === "buyer")),
  );
  return card(
    answer,
    answerPanel(setting, answer),
    isDemo && element("p", { class: "demo" }, sentence(catalogue, "demo").title),
    questionTile(answer, handlers.onChoice) ??
      nextStepTile(answer.next, officialLookup(text, answer, setting.officialLookup)),
    typedBatchTile(text, answer, (batch) => assessor.assessBatch(answer, batch)),
    answer.item &&
      element(
        "section",
        { class: "tile medicine" },
        medicineName(setting, answer),
        medicineOrigin(answer),
        packValues(setting, answer),
        answer.item.kind === "product" &&
          verdict?.axes.identifier === "registered" &&
          element("p", { class: "hint quiet" }, text.lotsIncomplete),
      ),
    element(
      "div",
      { class: "tile menu" },
      answer.source !== "unproved" && mayHaveLeaflet(answer) && leafletButton(text, handlers.onLeaflet),
      ...alternativeRows(text, alternatives, handlers.onChoice),
      verdict && hasJourney(verdict) && journeyRow(setting, answer, verdict, handlers),
      how && row("shield", text.how, "how", how),
    ),
    element("div", { class: "tile notes" }, ...notes),
  );
}

/** Returns the panel for a check that cannot begin. */
export const failureOf = (text: Words, failure: SetupFailure): PanelContent => ({
  tone: "cannot-tell",
  headline: text[failure],
  lines: [text[`${causeOf(failure)}Detail`]],
});

/** Builds the card for a check that cannot begin. */
export function failureCard(text: Words, failure: SetupFailure): HTMLElement {
  const content = failureOf(text, failure);
  return card(content, panel(content), nextStepTile({ title: text.next, text: text[`${causeOf(failure)}Next`] }));
}

const causeOf = (failure: SetupFailure): SetupFailure | "noWasm" =>
  failure === "noStart" && !("WebAssembly" in globalThis) ? "noWasm" : failure;

const card = ({ tone }: PanelContent, ...parts: Child[]): HTMLElement =>
  element("div", { class: "card", part: `card ${tone}`, tabindex: "-1" }, ...parts);

function journeyRow(
  setting: Setting,
  { scan, purpose }: Assessment,
  verdict: Verdict,
  { onNews }: CardHandlers,
): HTMLElement {
  const content = historyContent({
    ...setting,
    words: setting.text,
    scan,
    purpose,
    verdict,
    renew: onNews,
    complete: async ({ timeline, verdict: latest }, reading) => {
      const product = reading?.products[0];
      if (!timeline || product === undefined || !isRecalled(latest)) return;
      const order = await setting.checker.recalled(product, recalledLot(latest)).catch(() => null);
      if (order) insertRecall(timeline, order);
    },
  });
  return row("route", setting.text.happened, "timeline", content);
}

/** Returns the time of the record and its age, if a quorum vouches for them. */
function recordAge(
  { text, catalogue, language }: Setting,
  { axes: { time_ms: timeMs, age_ms: ageMs, freshness } }: Verdict,
): string | null {
  if (timeMs === null || ageMs === null || freshness === "future") return null;
  return filled(text.recordOf, { time: moment(language, timeMs), age: age(catalogue, ageMs) });
}

const OTHER_PRODUCT = ["answer.other-product", "answer.unclear-product"];
