import type { Assessment } from "@medproof/verify/answer";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { toneShape } from "@medproof/verify/ui/answer/panel.js";
import type { App } from "../app.js";
import { captionOf, PURPOSE } from "./sample_status.js";
import type { DemoWords } from "./words/en.js";

/** A medicine box with its DataMatrix or trace barcode. It is grey until it gets a verified status. */
export class SampleBox {
  readonly element: HTMLElement;
  readonly #name: HTMLElement;
  readonly #caption: HTMLElement;
  readonly #code = element("span", { class: "code" });

  constructor(
    app: App,
    private readonly words: DemoWords,
    id: string,
    readonly scan: string,
  ) {
    this.#name = element("strong", {}, words.sample);
    this.#caption = element("span", { class: "caption" }, words.checking);
    this.element = button(
      "",
      "sample",
      () => {
        void app.open(scan, { purpose: PURPOSE });
      },
      `sample-${id}`,
    );
    this.element.append(this.#name, this.#caption, this.#code);
    // The box can be pressed without its picture.
    void this.#drawCode().catch(() => undefined);
  }

  /** Shows a status, or that there is none. */
  show(status: Assessment | undefined): void {
    if (status?.medicine) this.#name.replaceChildren(element("span", {}, status.medicine.name));
    this.element.className = `sample ${status?.tone ?? "cannot-tell"}`;
    this.#caption.replaceChildren(
      toneShape(status ?? { tone: "cannot-tell" }),
      element("span", {}, status ? captionOf(status) : this.words.unchecked),
    );
  }

  async #drawCode(): Promise<void> {
    const { code128, gs1DataMatrix } = await import("../../shared/qr.js");
    if (this.scan.startsWith("]d2")) {
      this.#code.append(await gs1DataMatrix(bracketed(this.scan)));
    } else {
      const digits = this.scan.replace(/\d{5}(?=\d)/g, "$& ");
      this.#code.append(await code128(this.scan), `${this.words.traceCode} `, element("span", {}, digits));
    }
  }
}

/** Puts a sample's application identifiers into brackets. A sample starts with its GTIN, and a separator ends each later field. */
function bracketed(scan: string): string {
  const fields = scan.slice("]d2".length);
  return [fields.slice(0, GTIN_FIELD_LENGTH), ...fields.slice(GTIN_FIELD_LENGTH).split("\u001d")]
    .map((field) => `(${field.slice(0, 2)})${field.slice(2)}`)
    .join("");
}

const GTIN_FIELD_LENGTH = 16;
