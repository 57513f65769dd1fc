import type { Reading } from "@medproof/verify";
import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { nameIn } from "../../shared/product.js";
import { toneShape } from "../../shared/answer/panel.js";
import { type App, NO_PACK } from "../app.js";
import { namesOf } from "../medicine.js";
import { PURPOSE, type SampleStatus } from "./sample_status.js";
import type { DemoWords } from "./words/en.js";

/** A medicine box with its DataMatrix or trace barcode. It is grey until it gets a verified status. */
export class SampleBox {
  readonly element: HTMLElement;
  readonly #name: HTMLElement;
  readonly #caption: HTMLElement;
  readonly #code = element("span", { class: "code" });

  constructor(
    private readonly app: App,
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
        void this.#open();
      },
      `sample-${id}`,
    );
    this.element.append(this.#name, this.#caption, this.#code);
    // The box can be pressed without its name and its picture.
    void this.#drawCode().catch(() => undefined);
    void this.#drawName().catch(() => undefined);
  }

  /** Shows a status, or that there is none. */
  show(status: SampleStatus | undefined): void {
    this.element.className = `sample ${status?.tone ?? "cannot-tell"}`;
    this.#caption.replaceChildren(
      toneShape(status?.tone ?? "cannot-tell"),
      element("span", {}, status?.caption ?? this.words.unchecked),
    );
  }

  async #open(): Promise<void> {
    const { app, scan } = this;
    const read = await app.check.read(scan).catch(() => null);
    Object.assign(app.session, NO_PACK, { scan, read, purpose: PURPOSE });
    app.go("answer");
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

  async #drawName(): Promise<void> {
    const reading: Reading | undefined = (await this.app.check.read(this.scan)).readings[0];
    const product = reading?.products[0]?.replace(/^\d+:/, "");
    const names = product === undefined ? undefined : (await namesOf(this.app, product))?.names;
    if (names)
      this.#name.replaceChildren(
        element("span", {}, nameIn(this.app.language, { name_en: names[0], name_zh: names[1] })),
      );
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
