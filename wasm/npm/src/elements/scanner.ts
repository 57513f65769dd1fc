import type { Assessor } from "../answer/index.js";
import { element } from "../ui/dom.js";
import { button, fileButton, form, textField } from "../ui/fields.js";
import { catalogueOf } from "../ui/language.js";
import { isShopCode, scanOfFields } from "../ui/scan/digits.js";
import { type CodeChecks, medicineCodes, withoutSecondCodes } from "../ui/scan/medicine_codes.js";
import { Scanner } from "../ui/scan/scanner.js";
import { readPhoto, tellShopCode } from "../ui/scan/status.js";
import { viewfinder } from "../ui/scan/viewfinder.js";
import { english, type ScanWords } from "../ui/scan/words/en.js";
import { chinese } from "../ui/scan/words/zh-hans.js";
import { define, MedproofElement, type Scanned } from "./base.js";
import { type Words, wordsOf } from "./words.js";

export type { Scanned };

/** `<medproof-scanner>`: reads one medicine's code from the camera, a photo or the keyboard, and fires `scan`. */
export class MedproofScanner extends MedproofElement {
  declare medproof: Assessor | null | undefined;

  constructor() {
    super(["medproof"]);
  }

  protected start(view: HTMLElement, signal: AbortSignal): void {
    if (!this.medproof) return;
    view.lang = this.medproof.language;
    const controls = new Controls(this.medproof, view, (scanned) => this.emit("scan", scanned));
    signal.addEventListener("abort", () => controls.stop());
  }
}

class Controls {
  readonly text: Words & ScanWords;
  readonly scanner = new Scanner();
  readonly #checks: CodeChecks;
  readonly #onScan: (scanned: Scanned) => void;
  readonly #stage = element("div");
  /** Aborts when the person starts another way, so that a late result of this one is dropped. */
  #attempt = new AbortController();

  constructor(medproof: Assessor, view: HTMLElement, onScan: (scanned: Scanned) => void) {
    const text = { ...wordsOf(medproof.language), ...(catalogueOf(medproof.language) === "en" ? english : chinese) };
    this.text = text;
    this.#onScan = onScan;
    this.#checks = {
      read: async (code) => medproof.parseScan(code),
      several: (items) =>
        medproof.checkMany(
          items.map(({ scan }) => scan),
          { purpose: "buyer" },
        ),
    };
    view.append(
      element(
        "div",
        { class: "options", part: "buttons" },
        button(text.scanCode, "main", () => this.#openCamera()),
      ),
      element(
        "div",
        { class: "options", part: "buttons" },
        fileButton("photo", text.choosePhoto, "plain", "image/*", (photo) => void this.#openPhoto(photo)),
        button(text.typeCode, "plain", () => this.#openForm()),
      ),
      this.#stage,
    );
  }

  stop(): void {
    this.#attempt.abort();
    this.scanner.stop();
  }

  /** Ends the running attempt with this code. */
  take(scan: string | null): void {
    this.#attempt.abort();
    this.#attempt = new AbortController();
    this.#stage.replaceChildren();
    this.#onScan({ scan, typed: false });
  }

  #begin(...content: HTMLElement[]): AbortSignal {
    this.take(null);
    this.#stage.append(...content);
    return this.#attempt.signal;
  }

  #openCamera(): void {
    const cancel = button(this.text.cancel, "plain", () => this.take(null));
    const camera = viewfinder(
      this,
      (codes, status) => this.#choose(codes, status, signal),
      () => [cancel],
    );
    const signal: AbortSignal = this.#begin(element("div", { class: "group", part: "camera" }, ...camera.content));
    signal.addEventListener("abort", camera.leave);
    camera.enter();
  }

  async #openPhoto(photo: Blob): Promise<void> {
    const status = element("p", { class: "told", role: "status" });
    const signal = this.#begin(status);
    const codes = await readPhoto(this, photo, status);
    if (codes.length > 0) await this.#choose(codes, status, signal);
  }

  #openForm(): void {
    const { whole, input } = textField("code", this.text.typeCode, this.text.typeHint);
    const submit = (): void =>
      this.#onScan({ scan: scanOfFields({ code: input.value, serial: "", lot: "" }), typed: true });
    input.addEventListener("input", () => this.#onScan({ scan: null, typed: true }));
    this.#begin(form(this.text.check, submit, whole));
    input.focus();
  }

  /** Takes the only medicine among a picture's codes. One answer must not seem to stand for several packs. */
  async #choose(codes: string[], status: HTMLElement, signal: AbortSignal): Promise<boolean> {
    const [code, other] = await withoutSecondCodes(this.#checks, [
      ...(await medicineCodes(this.#checks, codes)).values(),
    ]);
    if (signal.aborted) return true;
    if (code === undefined) status.textContent = this.text.cameraOther;
    else if (other !== undefined) status.textContent = this.text.onePack;
    else if (isShopCode(code)) tellShopCode(this, code, status);
    else this.take(code);
    return signal.aborted;
  }
}

define("medproof-scanner", MedproofScanner);

declare global {
  interface HTMLElementTagNameMap {
    "medproof-scanner": MedproofScanner;
  }
}
