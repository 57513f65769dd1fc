import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { gtinOfPzn, linkPath } from "@medproof/verify/ui/product.js";
import type { App } from "./app.js";
import { shortened } from "./code_view.js";
import { medicineOf } from "./medicine.js";
import type { Pack } from "./packs.js";
import type { Saved } from "./saved_list.js";
import { keptWords } from "./words/kept/index.js";

/** Ways to hand a pack to somebody else, who then checks it themselves: as a link, or as its code where it has none. */
export function sharing(app: App, { pack, answer }: Saved): HTMLElement {
  const text = keptWords(app);
  const link = linkOf(pack);
  const shared = link ?? pack.code ?? pack.scan;
  const told = element("p", { class: "told", role: "status" });
  const copy = () =>
    void navigator.clipboard.writeText(shared).then(
      () => (told.textContent = text.shareCopied),
      () => (told.textContent = text.shareByHand),
    );
  // Who changes their mind has shared nothing, and knows it.
  const send = () =>
    void navigator
      .share({ text: medicineOf(app.language, answer, pack) ?? "", ...(link ? { url: link } : { title: shared }) })
      .catch(() => undefined);
  const picture = element("div", {});
  void import("../shared/qr.js")
    .then(({ qrCode }) => qrCode(shared, text.shareQr))
    .then(
      (code) => picture.replaceChildren(code),
      () => (picture.textContent = text.shareNoQr),
    );
  return element(
    "div",
    { class: "sharing" },
    element("p", {}, link ? text.shareLink : text.shareCode),
    picture,
    element("p", { class: "hint" }, shortened(shared)),
    element(
      "div",
      { class: "ways" },
      "share" in navigator && button(text.shareSend, "plain", send),
      button(text.shareCopy, "plain", copy, "share-copy"),
    ),
    told,
  );
}

/** A pack's own address on this page, as GS1 Digital Link; null where its code has no such form. */
function linkOf({ product, serial, lot }: Pack): string | null {
  const gtin = gtinOf(product ?? "");
  const path = gtin ? linkPath(gtin, lot, serial) : /^\d{18}$/.test(product ?? "") && `/00/${product}`;
  return path ? location.origin + path : null;
}

function gtinOf(code: string): string | null {
  if (/^\d{14}$/.test(code)) return code;
  return /^\d{8}$/.test(code) ? gtinOfPzn(code) : null;
}
