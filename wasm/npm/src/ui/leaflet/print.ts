import { styledHost, styleSheet } from "./host.js";

/** Prints a copy of `reader` instead of the page, whose dialogs and scrolling areas would cut it off. */
export function printAlone(reader: HTMLElement, signal: AbortSignal): void {
  removeCopy?.();
  const copy = reader.cloneNode(true) as HTMLElement;
  const originals = reader.querySelectorAll("canvas");
  copy
    .querySelectorAll("canvas")
    .forEach((canvas, index) => canvas.getContext("2d")?.drawImage(originals.item(index), 0, 0));
  const host = styledHost("medproof-print", copy);
  const sheet = styleSheet(PAGE_STYLE);
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
  document.documentElement.append(host);
  const listeners = new AbortController();
  removeCopy = () => {
    listeners.abort();
    host.remove();
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((other) => other !== sheet);
  };
  // Phones may lay out the pages after `afterprint`, so the copy stays until the user is back.
  for (const name of ["pointerdown", "keydown"])
    addEventListener(name, removeCopy, { capture: true, signal: listeners.signal });
  signal.addEventListener("abort", removeCopy, { signal: listeners.signal });
  print();
}

let removeCopy: (() => void) | undefined;

const PAGE_STYLE = `@media screen { .medproof-print { display: none !important; } }
@media print { :root { height: auto !important; overflow: visible !important; background: none !important; } :root > body { display: none !important; } }`;
