import type { Assessment } from "../../answer/index.js";
import type { Answer } from "../../flow/index.js";
import { element } from "../dom.js";
import { button } from "../fields.js";
import { icon } from "../icon.js";
import type { AnswerWords } from "./words/en.js";

/** Returns true if the answer names one product that may be registered. */
export const mayHaveLeaflet = ({ item, reasons }: Assessment): boolean =>
  Boolean(item?.product) && !reasons.includes("identifier.unknown-product");

/** Returns the lot that selects the pack's leaflet. The register's lot counts, even if the code names another. */
export const lotOf = ({ item }: Assessment, evidence: Answer | null): string | null =>
  evidence?.verdict?.axes.lot_ledger ?? item?.batch ?? null;

/** Builds the row that opens the leaflet. It says so if `open` fails, and ignores presses while it runs. */
export function leafletButton(
  text: Pick<AnswerWords, "readLeaflet" | "noLeafletReader">,
  open: () => unknown,
): HTMLElement {
  const failure = element("div", { role: "alert" });
  const run = async () => {
    if (row.hasAttribute("aria-busy")) return;
    row.setAttribute("aria-busy", "true");
    failure.textContent = "";
    try {
      await open();
    } catch {
      failure.textContent = text.noLeafletReader;
    }
    row.removeAttribute("aria-busy");
  };
  const row = button(text.readLeaflet, "row", () => void run(), "way-leaflet");
  row.prepend(icon("book"));
  return element("div", { part: "leaflet" }, row, failure);
}
