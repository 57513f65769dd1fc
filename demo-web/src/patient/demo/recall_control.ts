import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import { type RecallablePack, restrict } from "./api.js";
import { describeFailure } from "./failure.js";
import type { DemoWords } from "./words/en.js";

/** The button that recalls the sample lot, or releases it for the next visitor. It follows the lot's verified state. */
export class RecallControl {
  readonly element: HTMLElement;
  readonly #button: HTMLElement;
  readonly #status = element("p", { id: "recall-status", class: "told", role: "status" });
  #lotState: number | null = null;
  #isBusy = false;

  /** `refresh` verifies the samples and the saved medicines again. */
  constructor(
    private readonly language: string,
    private readonly words: DemoWords,
    private readonly pack: RecallablePack,
    private readonly refresh: () => Promise<void>,
  ) {
    this.#button = button(
      words.recall,
      "plain",
      () => {
        void this.#submit();
      },
      "recall-sample",
    );
    this.element = element("div", {}, element("p", { class: "hint" }, words.recallHint), this.#button, this.#status);
    this.#render();
  }

  /** Takes the lot's state, which is null if it could not be verified. */
  show(lotState: number | null): void {
    // A message about the earlier state would now be wrong.
    if (lotState !== this.#lotState && !this.#isBusy) this.#status.textContent = "";
    this.#lotState = lotState;
    this.#render();
  }

  #render(): void {
    // `disabled` would take the keyboard focus away.
    this.#button.setAttribute("aria-disabled", String(this.#isBusy || this.#lotState === null));
    this.#button.textContent =
      this.#lotState !== null && this.#lotState in RELEASE_STEPS ? this.words.release : this.words.recall;
  }

  async #submit(): Promise<void> {
    if (this.#isBusy || this.#lotState === null) return;
    const { words } = this;
    const release = RELEASE_STEPS[this.#lotState];
    this.#isBusy = true;
    this.#status.textContent = words.recording;
    this.#render();
    const message = await restrict(this.language, this.pack, release ?? [RECALL]).then(
      (height) => filled(release ? words.released : words.recalled, { height }),
      (error: unknown) => describeFailure(words, error),
    );
    await this.refresh();
    this.#isBusy = false;
    this.#status.textContent = message;
    this.#render();
  }
}

/** A class 2 recall for a quality defect, down to patients. */
const RECALL = { measure: "recall", severity: 2, depth: 3, cause: 1 };

/** The reason code "cleared". */
const CLEARED = 5;
const LIFT = { measure: "lift", reason: CLEARED };
const RELEASE = { measure: "release-quarantine", reason: CLEARED };

const LotState = { locked: 7, quarantined: 8, withdrawn: 9, recalled: 10 };

/** The measures that make a lot active again, by its state. Lifting and unlocking leave it in quarantine. */
const RELEASE_STEPS: Record<number, object[] | undefined> = {
  [LotState.recalled]: [LIFT, RELEASE],
  [LotState.withdrawn]: [LIFT, RELEASE],
  [LotState.locked]: [{ measure: "unlock", reason: CLEARED }, RELEASE],
  [LotState.quarantined]: [RELEASE],
};
