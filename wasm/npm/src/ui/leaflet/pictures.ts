// Pictures are drawn on a canvas, because a shop's Content-Security-Policy may forbid `blob:` and `data:` images.

import { element } from "../dom.js";
import { filled } from "../language.js";
import type { Locale } from "./locale.js";

/** Returns the file with this hash, or null if it is not available. */
export type PictureSource = (hash: string) => Promise<Uint8Array | Blob | null>;

/** The pictures of one leaflet. Each is a named placeholder until its file arrives. */
export class Pictures {
  readonly #locale: Locale;
  readonly #placeholders = new Map<string, { placeholder: HTMLElement; name: string }[]>();

  public constructor(locale: Locale) {
    this.#locale = locale;
  }

  /** Builds the placeholder of a picture. Without a hash it stays one. */
  public placeholder(hash: string | null, name: string): HTMLElement {
    const { text, language } = this.#locale;
    const placeholder = element(
      "span",
      { class: "placeholder" },
      name === "" ? text.picture : filled(text.pictureNamed, { name }),
      " ",
      element("small", { lang: language, dir: "ltr" }, hash === null ? text.pictureMissing : text.pictureLoading),
    );
    if (hash !== null)
      this.#placeholders.set(hash, [
        ...(this.#placeholders.get(hash) ?? []),
        { placeholder, name: name || text.picture },
      ]);
    return placeholder;
  }

  /** Loads all of `hashes` in their order, also those of other batches. No request waits for drawing, which would reveal the batch. */
  public async load(source: PictureSource, hashes: string[] | undefined, signal: AbortSignal): Promise<void> {
    const drawn: Promise<void>[] = [];
    for (const hash of hashes ?? this.#placeholders.keys()) {
      if (signal.aborted) break;
      drawn.push(this.#show(hash, await source(hash).catch(() => null)));
    }
    await Promise.all(drawn);
  }

  async #show(hash: string, file: Uint8Array | Blob | null): Promise<void> {
    const places = this.#placeholders.get(hash);
    if (!places) return;
    const bitmap =
      file && (await createImageBitmap(file instanceof Blob ? file : new Blob([file.slice()])).catch(() => null));
    for (const { placeholder, name } of places) {
      const canvas = bitmap && toCanvas(bitmap, name);
      if (canvas) placeholder.replaceWith(canvas);
      else placeholder.lastElementChild?.replaceChildren(this.#locale.text.pictureFailed);
    }
    bitmap?.close();
  }
}

/** Draws a picture, or returns null if the browser has no memory for it. */
function toCanvas(bitmap: ImageBitmap, name: string): HTMLCanvasElement | null {
  const scale = Math.min(1, Math.sqrt(MAX_PIXELS / (bitmap.width * bitmap.height)));
  const canvas = element("canvas", { role: "img", "aria-label": name }) as HTMLCanvasElement;
  [canvas.width, canvas.height] = [Math.ceil(bitmap.width * scale), Math.ceil(bitmap.height * scale)];
  const context = canvas.getContext("2d");
  context?.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
  return context && canvas;
}

const MAX_PIXELS = 3_000_000;
