// The reader in a modal dialog, above a drawn answer.

import { element } from "../dom.js";
import { button } from "../fields.js";
import STYLE from "./dialog.css?inline";
import { styledHost } from "./host.js";
import { localeOf } from "./locale.js";
import { leafletReader, type ReaderOptions } from "./reader.js";
import { warningIn, watchAnswer } from "./warning.js";

/** Opens a leaflet with the warning of `answer` above it. The dialog follows `answer` in the document, and ends when it is removed. */
export function openLeafletDialog(answer: Element, options: ReaderOptions): void {
  const { text, language } = localeOf(options.language);
  const reader = leafletReader(options);
  const dialog = element(
    "dialog",
    { lang: language, dir: "ltr", "aria-labelledby": "title" },
    element(
      "div",
      { class: "top" },
      element("h1", { id: "title" }, text.title),
      button(
        text.close,
        "",
        () => {
          dialog.close();
        },
        "close",
      ),
    ),
    element("div", { class: "content" }, reader.element),
  ) as HTMLDialogElement;
  const host = styledHost("leaflet-dialog", dialog, STYLE);
  const open = new AbortController();
  const end = () => {
    open.abort();
    removal.disconnect();
    reader.dispose();
    host.remove();
  };
  // Removing a dialog fires no `close` event, but it changes the dialog's size.
  const removal = new ResizeObserver(() => {
    if (!dialog.isConnected) end();
  });
  removal.observe(dialog);
  dialog.addEventListener("close", end);
  let isStopped = false;
  watchAnswer(answer, open.signal, () => {
    const warning = warningIn(answer);
    // Only a new verdict lifts a warning. A check that is running or has failed does not.
    if (isStopped && !answer.querySelector(".verdict:not(.cannot-tell)")) return;
    isStopped = warning?.tone === "bad";
    reader.setWarning(warning);
  });
  answer.after(host);
  dialog.showModal();
}
