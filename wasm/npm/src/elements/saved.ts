import type { SavedMedicine, SavedMedicines } from "../app/saved.js";
import { listLines } from "../ui/answer/list_lines.js";
import { productCode } from "../ui/answer/medicine.js";
import { toneShape } from "../ui/answer/panel.js";
import { element } from "../ui/dom.js";
import { button, confirmButton } from "../ui/fields.js";
import { define, MedproofElement, type Scanned } from "./base.js";
import { type Words, wordsOf } from "./words.js";

/** `<medproof-saved>`: lists the saved medicines and keeps them current. Opening one fires `scan`. */
export class MedproofSaved extends MedproofElement {
  declare saved: SavedMedicines | null | undefined;

  constructor() {
    super(["saved"]);
  }

  protected start(view: HTMLElement, signal: AbortSignal): void {
    const { saved } = this;
    if (!saved) return;
    view.lang = saved.medproof.language;
    const text = wordsOf(view.lang);
    const onError = (error: unknown): void => {
      console.error(error);
      for (const calm of view.querySelectorAll("li:not(.bad, .warn), :scope > p")) calm.remove();
      view.prepend(element("p", { role: "alert", class: "told" }, text.listFailed));
    };
    const itemOf = (medicine: SavedMedicine): HTMLElement =>
      item(text, medicine, [
        button(text.open, "plain", () =>
          this.emit("scan", { scan: medicine.answer.scan, typed: false } satisfies Scanned),
        ),
        confirmButton([text.remove, text.confirmRemove], () => void saved.remove(medicine.id).catch(onError)),
      ]);
    const show = (medicines: SavedMedicine[]): void => {
      const content =
        medicines.length > 0
          ? element("ul", { class: "medicines" }, ...medicines.map(itemOf))
          : element("p", {}, text.noneSaved);
      // An unchanged list keeps the focus.
      if (!content.isEqualNode(view.firstChild)) view.replaceChildren(content);
    };
    signal.addEventListener("abort", saved.watch(show, onError).stop);
  }
}

function item(text: Words, { id, label, answer }: SavedMedicine, buttons: HTMLElement[]): HTMLElement {
  const { medicine, item: pack } = answer;
  const name = [label, medicine?.label ?? productCode(pack)].filter(Boolean).join(" · ");
  const values = [pack?.batch && `${text.codeLot} ${pack.batch}`, pack?.serial && `${text.codeSerial} ${pack.serial}`];
  const heading = element("div", {}, element("h3", {}, name), element("p", { class: "status" }, answer.headline));
  return element(
    "li",
    { class: answer.tone, part: `medicine ${answer.tone}`, "data-id": id },
    element("div", { class: "head" }, toneShape(answer), heading),
    ...listLines(answer),
    element("p", { class: "hint" }, values.filter(Boolean).join(" · ")),
    element("div", { class: "options", role: "group", "aria-label": name }, ...buttons),
  );
}

define("medproof-saved", MedproofSaved);

declare global {
  interface HTMLElementTagNameMap {
    "medproof-saved": MedproofSaved;
  }
}
