import { element } from "@medproof/verify/ui/dom.js";
import { isInAppBrowser } from "@medproof/verify/ui/in_app_browser.js";
import { download } from "../download.js";
import type { CardWords } from "./words/en.js";

/** A button that saves a message. */
export function saveButton(words: CardWords, message: Uint8Array): HTMLElement {
  const button = element("button", { type: "button", part: "save" }, words.save);
  const status = element("p", { role: "status" });
  button.addEventListener("click", () => {
    const [kind, ending] = KINDS[message[TYPE_AT] ?? 0] ?? ["proof", "mproof"];
    download(`pack.${ending}`, `application/vnd.medproof.${kind}`, message.slice());
    if (isInAppBrowser()) status.textContent = words.inAppDownload;
  });
  return element("div", {}, button, status);
}

/** The type of a message is its fifth byte. */
const TYPE_AT = 4;

/** Types that have another name and ending than a proof. */
const KINDS: Record<number, [string, string]> = { 7: ["bucket", "mpbucket"], 12: ["bundle", "mpbundle"] };
