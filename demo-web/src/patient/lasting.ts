import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import type { App } from "./app.js";
import { held } from "./offer.js";
import { keptWords } from "./words/kept/index.js";

/** Says once that a browser may delete what is kept, and offers what prevents that; nothing where it cannot happen. */
export function lasting(app: App): HTMLElement {
  const text = keptWords(app);
  const place = element("div", {});
  const end = () => {
    remember();
    place.replaceChildren();
    document.querySelector("h1")?.focus();
  };
  const install = () =>
    void held.offer?.prompt().then(({ outcome }) => {
      // It can be taken once.
      held.offer = null;
      if (outcome === "accepted") void navigator.storage?.persist?.();
      end();
    });
  const show = () =>
    place.replaceChildren(
      element(
        "div",
        { class: "notice", id: "lasting" },
        element("p", {}, text.lasting),
        "standalone" in navigator && element("p", {}, text.lastingApple),
        element(
          "div",
          { class: "ways" },
          held.offer && button(text.lastingInstall, "main", install, "install"),
          button(text.lastingSeen, "plain", end, "lasting-seen"),
        ),
      ),
    );
  void mayBeDeleted().then((may) => may && show());
  return place;
}

async function mayBeDeleted(): Promise<boolean> {
  const isInstalled = matchMedia("(display-mode: standalone)").matches;
  return !isInstalled && !isTold() && !(await navigator.storage?.persisted?.().catch(() => false));
}

function isTold(): boolean {
  try {
    return localStorage.getItem(TOLD) !== null;
  } catch {
    // Where nothing is stored, nothing can be deleted.
    return true;
  }
}

function remember(): void {
  try {
    localStorage.setItem(TOLD, "1");
  } catch {
    // Then it is said again.
  }
}

const TOLD = "lasting";
