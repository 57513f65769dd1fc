// The download and copy controls of the page for shops.

import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { isInAppBrowser } from "@medproof/verify/ui/in_app_browser.js";
import type { ShopWords } from "./words/index.js";

/** Returns a button that runs `save`, and a place for its error. */
export function downloadButton(
  text: ShopWords,
  id: string,
  label: string,
  save: () => Promise<void> | void,
): HTMLElement {
  const error = element("p", { class: "error", role: "alert" });
  const handleClick = async () => {
    error.replaceChildren();
    try {
      await save();
      if (isInAppBrowser()) error.replaceChildren(text.inAppDownload);
    } catch {
      error.replaceChildren(text.notLoaded);
    }
  };
  return element(
    "div",
    {},
    button(label, "plain", () => void handleClick(), id),
    error,
  );
}

/** Returns a read-only field with `code` and a button that copies it. The element with the id `${id}-title` labels it. */
export function codeField(text: ShopWords, id: string, code: string, rows: number): HTMLElement {
  const attributes = { id, readonly: "", rows: String(rows), spellcheck: "false", "aria-labelledby": `${id}-title` };
  const field = element("textarea", attributes, code) as HTMLTextAreaElement;
  const status = element("p", { class: "told", role: "status" });
  const handleClick = async () => {
    field.select();
    try {
      // Without HTTPS the browser has no clipboard.
      await navigator.clipboard.writeText(code);
      status.replaceChildren(text.copied);
    } catch {
      status.replaceChildren(text.selected);
    }
  };
  return element(
    "div",
    {},
    field,
    button(text.copy, "plain", () => void handleClick(), `copy-${id}`),
    status,
  );
}
