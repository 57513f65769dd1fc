// Builds the widget's card from the parts of the patient page's answer.

import type { Purpose, Reading, Verdict } from "@medproof/verify";
import { age, moment, sentence } from "@medproof/verify/explain";
import type { Answer } from "@medproof/verify/flow";
import {
  type AnswerState,
  assess,
  type Assessment,
  differs,
  PATIENT_PURPOSES,
  soleReading,
} from "../shared/answer/assess.js";
import { hospitalWarnings, isRecallCause } from "../shared/answer/hospital_warnings.js";
import { leafletButton, mayHaveLeaflet } from "../shared/answer/leaflet_button.js";
import { packValues } from "../shared/answer/medicine.js";
import { nextStepTile, purposeButtons, questionTile, type ReplyHandlers } from "../shared/answer/next_step.js";
import { panel, proofLines, showRecall } from "../shared/answer/panel.js";
import { insertRecall, isRecalled } from "../shared/answer/recall.js";
import { RECORDED, sourceLines } from "../shared/answer/recorded.js";
import { hasJourney, howChecked, row } from "../shared/answer/rows.js";
import { type Summary, summarizeFailure, withDenial, withPrintedExpiry } from "../shared/answer/summary.js";
import { historyContent } from "../shared/card/history.js";
import { type Child, element } from "../shared/dom.js";
import { button } from "../shared/fields.js";
import { filled } from "../shared/language.js";
import { dispensedDayOf } from "../shared/pack.js";
import { type Checked, findRecallOrder, type Setting, type SetupFailure } from "./check.js";
import { isListing, lotNotes, markAsListed, showLotOrders, summarizeListing } from "./listing.js";
import { medicineLine } from "./medicine.js";
import { compareWithSold } from "./product.js";
import { shopNotes } from "./shop_notes.js";
import type { Words } from "./words.js";

export interface CardHandlers extends ReplyHandlers {
  /** Receives a worse answer that came with the pack's journey. */
  onNews: (answer: Answer) => void;
  /** Opens the leaflet. Rejects if the reader does not load. */
  onLeaflet: (answer: Answer) => Promise<void>;
}

/** The line that stands for a closed card. `color` names a CSS variable. */
interface Seal {
  color: Summary["tone"] | "question";
  text: string;
}

/** The cards of one check. A reply draws a new card, but asks no node again. */
export class Cards {
  readonly #checked: Checked;
  readonly #handlers: CardHandlers;
  #medicineLine: HTMLElement | null | undefined;
  #shopNotes: HTMLElement[] | undefined;
  #recallOrder: ReturnType<typeof findRecallOrder> | undefined;

  constructor(checked: Checked, handlers: CardHandlers) {
    this.#checked = checked;
    this.#handlers = handlers;
  }

  draw(state: AnswerState): HTMLElement {
    const { setting } = this.#checked;
    const answer = (state.purpose && state.answers?.[state.purpose]) ?? this.#checked.answer;
    if (answer.verdict) return this.#verdictCard(answer, answer.verdict, state);
    const reading = answer.scan.result === "read" ? answer.scan.readings[0] : undefined;
    const summary = withDenial(
      setting.text,
      withPrintedExpiry(setting, summarizeFailure(setting.text, "noAnswer"), reading),
      state.isDenied,
    );
    return card(summary, { color: summary.tone, text: summary.headline }, panel(summary), nextStepTile(summary));
  }

  #verdictCard(answer: Answer, verdict: Verdict, state: AnswerState): HTMLElement {
    const { setting, lots, checkedMs } = this.#checked;
    const { text, catalogue, language, sold, isDemo, fingerprint } = setting;
    const reading = soleReading(answer);
    const assessed = assess(setting, catalogue, verdict, reading, state);
    const mismatch = sold ? compareWithSold(text, sold, answer.scan.readings, assessed) : null;
    const listing = lots && !mismatch && isListing(assessed, lots) ? summarizeListing(text, assessed, lots) : null;
    const { summary, explanation, question } = mismatch ?? listing ?? assessed;

    const verdictPanel = panel(summary, ...proofLines(setting, catalogue, answer, summary, checkedMs));
    if (listing && summary.tone === "note") markAsListed(verdictPanel);
    const product = reading?.products[0];
    if (lots && listing && product !== undefined) showLotOrders(verdictPanel, setting, product, lots);
    if (!mismatch && isRecalled(verdict)) {
      // The red verdict does not wait for the order, which needs another request.
      this.#recallOrder ??= findRecallOrder(setting, verdict, reading);
      void showRecall(verdictPanel, catalogue, language, this.#recallOrder);
    }
    this.#medicineLine ??= medicineLine(setting, reading);
    this.#shopNotes ??= shopNotes(setting, answer.node, reading);
    const seal = listing
      ? { color: summary.tone, text: listing.short }
      : this.#packSeal(mismatch ?? assessed, reading, state);
    const warnings = hospitalWarnings(verdict.reasons).filter((code) => !isRecallCause(code));
    const sealParts = new Set([
      ...(isDemo ? [text.shortDemo] : []),
      seal.text,
      ...warnings.map((code) => sentence(catalogue, code).title),
      ...sourceLines(catalogue, verdict.reasons),
    ]);
    return card(
      summary,
      { ...seal, text: [...sealParts].join(" · ") },
      verdictPanel,
      isDemo && element("p", { class: "demo" }, sentence(catalogue, "demo").title),
      questionTile(setting, question, state.confirmedDay, this.#handlers) ?? nextStepTile(summary),
      state.isDenied && this.#undoButton(verdict),
      reading
        ? element(
            "section",
            { class: "tile medicine" },
            this.#medicineLine,
            packValues(setting, reading, verdict, summary),
            ...(lots && listing ? lotNotes(lots, text) : []),
          )
        : null,
      element(
        "div",
        { class: "tile menu" },
        mayHaveLeaflet(answer) && leafletButton(text, () => this.#handlers.onLeaflet(answer)),
        this.#purposeRow(state),
        hasJourney(verdict) && this.#journeyRow(verdict, state.purpose ?? "holder"),
        row(
          "shield",
          text.how,
          "how",
          howChecked(text, catalogue, answer, explanation, { fingerprint, recordOf: recordAge(setting, verdict) }),
        ),
      ),
      element("div", { class: "tile notes" }, ...this.#shopNotes),
    );
  }

  /** Returns a pack's seal. While the purpose is open, it warns of a pack that must not be bought, since a buyer may never open the card. */
  #packSeal({ summary, explanation, question }: Assessment, reading: Reading | undefined, state: AnswerState): Seal {
    const { setting } = this.#checked;
    const verdict = question?.kind === "purpose" ? state.answers?.buyer.verdict : null;
    const forBuyer =
      verdict && assess(setting, setting.catalogue, verdict, reading, { ...state, purpose: "buyer" }).summary;
    if (forBuyer?.tone === "bad" || forBuyer?.tone === "warn") return { color: "warn", text: forBuyer.headline };
    const isRecorded = explanation.reasons.some(({ code }) => code === RECORDED);
    const good = isRecorded ? setting.text.shortOkRecorded : setting.text.shortOk;
    return {
      color: summary.tone === "note" ? "question" : summary.tone,
      text: summary.tone === "ok" ? good : summary.headline,
    };
  }

  #undoButton(verdict: Verdict): HTMLElement {
    const undo = () => {
      this.#handlers.onDay({ isDenied: false, confirmedDay: dispensedDayOf(verdict, "holder") });
    };
    return element(
      "div",
      { class: "tile options" },
      button(this.#checked.setting.text.notYoursBack, "plain", undo, "got-it-undo"),
    );
  }

  /** Builds the row in which the user changes the purpose that they chose. */
  #purposeRow({ purpose, answers }: AnswerState): HTMLElement | null {
    if (purpose === null || !differs(answers, PATIENT_PURPOSES)) return null;
    const { text } = this.#checked.setting;
    const buttons = purposeButtons(
      text,
      PATIENT_PURPOSES.filter((other) => other !== purpose),
      this.#handlers.onPurpose,
    );
    return row("person", filled(text.purposeChosen, { purpose: text[purpose] }), "purpose", buttons);
  }

  #journeyRow(verdict: Verdict, purpose: Purpose): HTMLElement {
    const { setting } = this.#checked;
    return row(
      "route",
      setting.text.happened,
      "timeline",
      historyContent({
        ...setting,
        words: setting.text,
        purpose,
        verdict,
        renew: this.#handlers.onNews,
        complete: async (opened, reading) => {
          const order = opened.timeline && (await findRecallOrder(setting, opened.verdict, reading));
          if (order && opened.timeline) insertRecall(opened.timeline, order);
        },
      }),
    );
  }
}

export function failureCard(text: Words, failure: SetupFailure): HTMLElement {
  const summary = summarizeFailure(text, failure);
  return card(summary, { color: summary.tone, text: summary.headline }, panel(summary), nextStepTile(summary));
}

/** Wraps the parts of an answer. The seal shows `short` and takes its colour from `--tone`. */
function card({ tone }: Summary, seal: Seal, ...parts: Child[]): HTMLElement {
  const section = element("div", { class: "card", part: `card ${tone}`, tabindex: "-1" }, ...parts);
  section.style.setProperty("--tone", `var(--${seal.color})`);
  section.dataset["short"] = seal.text;
  return section;
}

/** Returns the time of the record and its age, if a quorum vouches for them. */
function recordAge(
  { text, catalogue, language }: Setting,
  { axes: { time_ms: timeMs, age_ms: ageMs, freshness } }: Verdict,
): string | null {
  if (timeMs === null || ageMs === null || freshness === "future") return null;
  return filled(text.recordOf, { time: moment(language, timeMs), age: age(catalogue, ageMs) });
}
