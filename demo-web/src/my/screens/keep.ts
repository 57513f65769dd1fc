import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { isInAppBrowser } from "@medproof/verify/ui/in_app_browser.js";
import { download } from "../../shared/download.js";
import type { App, Shown } from "../app.js";
import { everything } from "../keep.js";

/** Saves all records as one file. */
export function keep({ text, node, mine, work }: App): Shown {
  const told = element("p", { class: "told", role: "status" });
  const save = () => work(async () => {
    const file = await everything(node, mine.patient, Date.now());
    // Whoever has left meanwhile leaves nothing behind.
    if (!told.isConnected) return;
    // The name says nothing about the patient: others may see the list of files.
    download("medproof.json", "application/fhir+json", file);
    told.textContent = text[isInAppBrowser() ? "inAppRecords" : "keepDone"];
  });
  return {
    title: text.keepTitle,
    content: [element("p", {}, text.keepWhat), element("p", { class: "notice" }, text.keepCare), element("div", { class: "ways" }, button(text.keepSave, "main", save, "save")), told],
  };
}
