// The steps of scanning that report to a status line.

import { button } from "../fields.js";
import { type Scanner, Superseded } from "./scanner.js";
import type { ScanWords } from "./words/en.js";

/** Returns the codes in a photo. If there are none, `status` says why, unless a later picture has taken over. */
export async function readPhoto(
  { text, scanner }: { text: ScanWords; scanner: Scanner },
  photo: Blob,
  status: HTMLElement,
): Promise<string[]> {
  status.textContent = text.photoReading;
  try {
    const picture = await createImageBitmap(photo).catch(() => null);
    const codes = picture ? await scanner.read(picture, true, () => (status.textContent = text.photoCloser)) : [];
    if (codes.length === 0) status.textContent = text.photoNone;
    return codes;
  } catch (cause) {
    if (!(cause instanceof Superseded)) status.textContent = text.scannerFault;
    return [];
  }
}

/** Says that a shop's barcode is not the code to look for, and offers to check its product. */
export function tellShopCode(
  app: { text: ScanWords; take: (code: string) => unknown },
  code: string,
  status: HTMLElement,
): void {
  // Each frame of a film says it again.
  if (status.dataset["code"] === code && status.firstElementChild) return;
  status.dataset["code"] = code;
  status.replaceChildren(
    app.text.shopCode,
    " ",
    button(app.text.productOnly, "link", () => void app.take(code), "product-only"),
  );
}
