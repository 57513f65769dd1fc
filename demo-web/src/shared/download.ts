import { element } from "@medproof/verify/ui/dom.js";

/** Saves bytes as a file. The address is taken back, so that none is left behind. */
export function download(name: string, type: string, bytes: BlobPart): void {
  const address = URL.createObjectURL(new Blob([bytes], { type }));
  element("a", { href: address, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(address), 1_000);
}
