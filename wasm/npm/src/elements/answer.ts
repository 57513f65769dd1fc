import type { Assessment, Assessor, Choice } from "../answer/index.js";
import type { SavedMedicines } from "../app/saved.js";
import type { AnswerWatcher } from "../app/watch.js";
import type { Purpose } from "../records.js";
import { leafletButton, mayHaveLeaflet } from "../ui/answer/leaflet_button.js";
import { medicineOrigin, packValues } from "../ui/answer/medicine.js";
import { alternativeRows, isYesOrNo, nextStepTile, questionTile } from "../ui/answer/next_step.js";
import { namedPanel, panel } from "../ui/answer/panel.js";
import { maySave, saveOffer } from "../ui/answer/save_offer.js";
import { typedBatchTile } from "../ui/answer/typed_batch.js";
import { element } from "../ui/dom.js";
import { button, keepInputs } from "../ui/fields.js";
import { define, MedproofElement } from "./base.js";
import { watchSaved } from "./saved_watch.js";
import { type Words, wordsOf } from "./words.js";

/** `<medproof-answer>`: checks `scan`, asks the answer's questions, keeps it current, and fires `answer` with each result. */
export class MedproofAnswer extends MedproofElement {
  static readonly observedAttributes = ["scan", "purpose"];
  declare medproof: Assessor | null | undefined;
  declare scan: string | null | undefined;
  /** Whether the person typed the code. */
  declare typed: boolean | undefined;
  /** The reason for the check. Without it, the answer asks if that matters. */
  declare purpose: Purpose | null | undefined;
  /** The list to which the person can save the medicine. */
  declare saved: SavedMedicines | null | undefined;

  constructor() {
    super(["medproof", "scan", "typed", "purpose", "saved"]);
  }

  protected start(view: HTMLElement, signal: AbortSignal): void {
    const { medproof, scan, saved, purpose } = this;
    if (!medproof || typeof scan !== "string") return;
    const text = wordsOf(medproof.language);
    const live = element(
      "div",
      { role: "status", tabindex: "-1", lang: medproof.language },
      element("p", {}, text.checking),
    );
    view.append(live);
    const onError = (error: unknown): void => {
      console.error(error);
      live.replaceChildren(
        element("div", { class: "card" }, panel({ tone: "cannot-tell", headline: text.failed, lines: [] })),
      );
    };
    const context = { medproof, text, live, saved, denial: { isStored: false }, onError, hasPurpose: Boolean(purpose) };
    const show = (answer: Assessment, watcher: AnswerWatcher): void => {
      const hasFocus = live.contains(this.shadowRoot?.activeElement ?? null);
      const restore = keepInputs(live);
      live.replaceChildren(card({ ...context, watcher }, answer));
      if (hasFocus) live.focus({ preventScroll: true });
      restore();
      this.emit("answer", structuredClone(answer));
    };
    watchSaved({ medproof, scan, saved, purpose, typed: this.typed === true }, show, { signal, onError }).catch(
      onError,
    );
  }
}

interface Context {
  medproof: Assessor;
  text: Words;
  watcher: AnswerWatcher;
  live: HTMLElement;
  saved: SavedMedicines | null | undefined;
  /** A No is stored once, so that it does not undo a later Yes from another tab. */
  denial: { isStored: boolean };
  hasPurpose: boolean;
  onError: (error: unknown) => void;
}

function card(context: Context, answer: Assessment): HTMLElement {
  const { medproof, text, watcher, live, saved, hasPurpose, onError } = context;
  const locale = { text, language: medproof.language };
  const onChoice = (choice: Choice): void => {
    if (isYesOrNo(choice)) context.denial.isStored = false;
    // The tile of the next answer reports a store that fails.
    if (choice.kind === "yes")
      void saved?.update({ ...answer, replies: choice.replies }, { isNewReply: true }).catch(() => false);
    watcher.reply(choice).catch(onError);
  };
  const refresh = (): void => void watcher.refresh().catch(onError);
  const openLeaflet = async (): Promise<void> => {
    const { openLeafletDialog, readerOptions } = await import("./leaflet_source.js");
    if (live.isConnected) openLeafletDialog(live, readerOptions(medproof, answer));
    if (medproof.assess(answer).needsRecheck) refresh();
  };
  return element(
    "div",
    { class: "card", part: `card ${answer.tone}` },
    namedPanel(locale, answer),
    questionTile(answer, onChoice) ?? nextStepTile(answer.next),
    typedBatchTile(text, answer, (batch) => medproof.assessBatch(answer, batch)),
    answer.item && element("section", { class: "tile medicine" }, medicineOrigin(answer), packValues(locale, answer)),
    saved ? saveTile(context, saved, answer) : null,
    element(
      "div",
      { class: "tile menu" },
      answer.source !== "unproved" && mayHaveLeaflet(answer) && leafletButton(text, openLeaflet),
      ...alternativeRows(
        text,
        answer.alternatives.filter((choice) => !hasPurpose || isYesOrNo(choice)),
        onChoice,
      ),
      button(text.recheck, "row", refresh),
    ),
  );
}

function saveTile({ text, denial }: Context, saved: SavedMedicines, answer: Assessment): HTMLElement {
  const tile = element("div", { class: "tile", part: "save" });
  const tell = (words: string): void => tile.replaceChildren(element("p", { class: "told" }, words));
  const onFailure = (): void => tell(text.notKept);
  const onSaved = (): void => {
    tell(text.kept);
    denial.isStored = answer.replies.denied;
  };
  const offer = (isSaved: boolean): void => {
    if (isSaved) return onSaved();
    const save = (label: string): void => void saved.add(answer, label).then(onSaved, onFailure);
    if (maySave(answer)) tile.append(saveOffer(text, answer, save));
  };
  const replies = { ...answer.replies, ...(denial.isStored && { denied: false, confirmedDate: null }) };
  saved.update({ ...answer, replies }).then(offer, onFailure);
  return tile;
}

define("medproof-answer", MedproofAnswer);

declare global {
  interface HTMLElementTagNameMap {
    "medproof-answer": MedproofAnswer;
  }
}
