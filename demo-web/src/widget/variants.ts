/**
 * `<medproof-variants field barcodes>`: keeps the `<medproof-verify>` inside it on the variant that the customer has chosen.
 *
 * `field` is the name of the form field with the variant's id. `barcodes` maps ids to barcodes, written as a query string. The
 * element hides unless the page names exactly one of these variants, because a seal for another strength would mislead.
 */
export class MedproofVariants extends HTMLElement {
  // Themes set the field from scripts, often without an event, or replace the whole form.
  readonly #observer = new MutationObserver(() => this.#update());
  readonly #handleChange = (): void => this.#update();

  connectedCallback(): void {
    this.#observer.observe(document, { subtree: true, childList: true, attributeFilter: ["value"] });
    document.addEventListener("change", this.#handleChange, true);
    this.#update();
  }

  disconnectedCallback(): void {
    this.#observer.disconnect();
    document.removeEventListener("change", this.#handleChange, true);
  }

  #update(): void {
    const barcode = this.#chosenBarcode();
    const widget = this.querySelector("medproof-verify");
    this.hidden = !barcode;
    if (barcode && widget && widget.getAttribute("product") !== barcode) widget.setAttribute("product", barcode);
  }

  #chosenBarcode(): string | undefined {
    const barcodes = new URLSearchParams(this.getAttribute("barcodes") ?? "");
    const fields = [...document.getElementsByName(this.getAttribute("field") ?? "")] as HTMLInputElement[];
    const chosen = fields.filter((field) => field.type !== "radio" || field.checked).map(({ value }) => value);
    // Fields with other ids belong to other products on the page.
    const [id, ...others] = new Set(chosen.filter((value) => barcodes.has(value)));
    return id === undefined || others.length > 0 ? undefined : barcodes.get(id)?.trim();
  }
}
