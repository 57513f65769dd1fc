import { unmovedFolder } from "../../asset_url.js";

/** A picture to look at. A photo is looked at longer than one of many frames. */
export interface Picture {
  id: number;
  picture: ImageBitmap;
  isPhoto: boolean;
}

/** What comes back of a picture: first perhaps that it needs a closer look, then its codes, or why there are none. */
export type Found = { id: number } & ({ isCloser: true } | { codes: string[] } | { fault: string });

/** A later picture was given before this one was read. */
export class Superseded extends Error {}

/** Finds codes in pictures. Only the newest picture counts. */
export class Scanner {
  #worker: Worker | null = null;
  #last = 0;
  #giveUp: (cause: Error) => void = () => undefined;

  /** The texts of the codes in a picture. Throws if the scanner does not start. `tellCloser` hears that it takes longer. */
  read(picture: ImageBitmap, isPhoto: boolean, tellCloser: () => void = () => undefined): Promise<string[]> {
    this.#giveUp(new Superseded());
    const id = ++this.#last;
    const worker = (this.#worker ??= startWorker());
    return new Promise((resolve, reject) => {
      this.#giveUp = reject;
      worker.onmessage = ({ data }: MessageEvent<Found>) => {
        if (data.id !== id) return;
        if ("isCloser" in data) tellCloser();
        else if ("fault" in data) reject(new Error(data.fault));
        else resolve(data.codes);
      };
      worker.onerror = () => {
        this.#worker = null;
        reject(new Error("the scanner did not start"));
      };
      worker.postMessage({ id, picture, isPhoto } satisfies Picture, [picture]);
    });
  }

  /** Frees the worker. The next picture starts another. */
  stop(): void {
    this.#giveUp(new Superseded());
    this.#worker?.terminate();
    this.#worker = null;
  }
}

function startWorker(): Worker {
  const folder = unmovedFolder(import.meta.url);
  if (folder) return new Worker(/* turbopackIgnore: true */ `${folder}ui/scan/scan_worker.js`, { type: "module" });
  // Bundlers find the worker only in this form.
  return new Worker(new URL("./scan_worker.js", import.meta.url), { type: "module" });
}
