import { element } from "@medproof/verify/ui/dom.js";
import { isLocal } from "../../shared/is_local.js";
import type { App } from "../app.js";
import { recheck } from "../watch.js";
import type { DemoFile } from "./api.js";
import { RecallControl } from "./recall_control.js";
import { SampleBox } from "./sample_box.js";
import { checkSamples } from "./sample_status.js";
import type { DemoWords } from "./words/en.js";

/** The sample boxes and the recall. Other tabs and visitors change the ledger too, so the boxes are verified regularly. */
export class Samples {
  readonly sections: HTMLElement[];
  readonly #boxes: SampleBox[];
  readonly #recall: RecallControl | undefined;
  #latestRequest = 0;

  constructor(
    private readonly app: App,
    words: DemoWords,
    { outcomes, recallable, trace_code: traceCode }: DemoFile,
  ) {
    this.#boxes = OUTCOMES.flatMap((name) =>
      outcomes[name] ? [new SampleBox(app, words, name, outcomes[name].scan)] : [],
    );
    if (traceCode) this.#boxes.push(new SampleBox(app, words, "trace", traceCode));
    this.sections = [
      element(
        "section",
        {},
        element("h2", {}, words.samplesTitle),
        element("p", { class: "hint" }, words.samplesHint),
        element("div", { class: "samples" }, ...this.#boxes.map((box) => box.element)),
      ),
    ];
    if (!recallable) return;
    const box = new SampleBox(app, words, "recallable", recallable.scan);
    this.#boxes.push(box);
    this.#recall = isLocal() ? new RecallControl(app.language, words, recallable, () => this.#refreshAll()) : undefined;
    this.sections.push(
      element(
        "section",
        {},
        element("h2", {}, words.recallTitle),
        element(
          "div",
          { class: "samples recall" },
          box.element,
          this.#recall?.element ?? element("p", { class: "hint" }, words.localOnly),
        ),
      ),
    );
  }

  /** Keeps the boxes up to date while the page is visible, until `signal` aborts. */
  watch(signal: AbortSignal): void {
    const refresh = () => {
      if (!document.hidden) void this.#refresh();
    };
    const timer = setInterval(refresh, REFRESH_MS);
    signal.addEventListener("abort", () => {
      clearInterval(timer);
    });
    document.addEventListener("visibilitychange", refresh, { signal });
    refresh();
  }

  /** Verifies the saved medicines too, which may belong to the batch that has just changed. */
  async #refreshAll(): Promise<void> {
    await this.#refresh();
    await recheck(this.app);
  }

  async #refresh(): Promise<void> {
    const request = ++this.#latestRequest;
    const checked = await checkSamples(
      this.app,
      this.#boxes.map(({ scan }) => scan),
    ).catch(() => null);
    if (request !== this.#latestRequest) return;
    for (const [index, box] of this.#boxes.entries()) box.show(checked?.answers[index]);
    this.#recall?.show(checked?.lotState ?? null);
  }
}

/** The samples of `demo.json` that get a box. */
const OUTCOMES = ["ok", "recalled", "dispensed", "expired", "quarantined", "absent"];
const REFRESH_MS = 10_000;
