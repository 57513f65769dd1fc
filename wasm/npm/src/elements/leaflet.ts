import type { Assessment, Assessor } from "../answer/index.js";
import { watch } from "../app/watch.js";
import type { Purpose } from "../records.js";
import { leafletReader, type Reader } from "../ui/leaflet/reader.js";
import { warningOf } from "../ui/leaflet/warning.js";
import { define, MedproofElement } from "./base.js";
import { readerOptions } from "./leaflet_source.js";
import { wordsOf } from "./words.js";

/** `<medproof-leaflet>`: shows the proved leaflet for `scan`, below any current warning about the medicine. */
export class MedproofLeaflet extends MedproofElement {
  static readonly observedAttributes = ["scan", "purpose"];
  declare medproof: Assessor | null | undefined;
  declare scan: string | null | undefined;
  declare purpose: Purpose | null | undefined;

  constructor() {
    super(["medproof", "scan", "purpose"]);
  }

  protected start(view: HTMLElement, signal: AbortSignal): void {
    const { medproof, scan, purpose = null } = this;
    if (!medproof || typeof scan !== "string") return;
    const text = wordsOf(medproof.language);
    let reader: Reader | undefined;
    let subject: string | undefined;
    const show = (answer: Assessment): void => {
      // A later check can supply the name, or the batch that chooses the leaflet.
      const next = `${answer.item?.batch} ${answer.medicine?.label}`;
      if (!reader || next !== subject) {
        subject = next;
        reader?.dispose();
        reader = leafletReader(readerOptions(medproof, answer));
        view.replaceChildren(reader.element);
      }
      reader.setWarning(warningOf(answer));
    };
    const onError = (error: unknown): void => {
      console.error(error);
      subject = undefined;
      view.textContent = text.failed;
    };
    view.textContent = text.checking;
    const { stop } = watch(medproof, scan, show, { purpose, onError });
    signal.addEventListener("abort", () => {
      stop();
      reader?.dispose();
    });
  }
}

define("medproof-leaflet", MedproofLeaflet);

declare global {
  interface HTMLElementTagNameMap {
    "medproof-leaflet": MedproofLeaflet;
  }
}
