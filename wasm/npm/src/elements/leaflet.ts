import type { Assessment, Assessor } from "../answer/index.js";
import type { SavedMedicines } from "../app/saved.js";
import type { Purpose } from "../records.js";
import { leafletReader, type Reader } from "../ui/leaflet/reader.js";
import { warningOf } from "../ui/leaflet/warning.js";
import { define, MedproofElement } from "./base.js";
import { readerOptions } from "./leaflet_source.js";
import { watchSaved } from "./saved_watch.js";
import { wordsOf } from "./words.js";

/** `<medproof-leaflet>`: shows the proved leaflet for `scan`, below any current warning about the medicine. */
export class MedproofLeaflet extends MedproofElement {
  static readonly observedAttributes = ["scan", "purpose"];
  declare medproof: Assessor | null | undefined;
  declare scan: string | null | undefined;
  declare purpose: Purpose | null | undefined;
  /** The list whose replies apply, such as a No about the dispensing day. */
  declare saved: SavedMedicines | null | undefined;

  constructor() {
    super(["medproof", "scan", "purpose", "saved"]);
  }

  protected start(view: HTMLElement, signal: AbortSignal): void {
    const { medproof, scan, purpose, saved } = this;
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
    watchSaved({ medproof, scan, saved, purpose, typed: false }, show, { signal, onError }).catch(onError);
    signal.addEventListener("abort", () => reader?.dispose());
  }
}

define("medproof-leaflet", MedproofLeaflet);

declare global {
  interface HTMLElementTagNameMap {
    "medproof-leaflet": MedproofLeaflet;
  }
}
