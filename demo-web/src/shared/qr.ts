// Draws QR codes, DataMatrix codes and barcodes. The writer is loaded with the first one.

import { prepareZXingModule, writeBarcode, type WriterOptions } from "zxing-wasm/writer";
import wasmUrl from "zxing-wasm/writer/zxing_writer.wasm?url";
import { drawn } from "@medproof/verify/ui/dom.js";

// Left to itself the writer would load its wasm from a server of strangers.
prepareZXingModule({ overrides: { locateFile: () => new URL(wasmUrl, import.meta.url).href } });

/** Draws the QR code of a text. */
export function qrCode(text: string, label: string): Promise<SVGElement> {
  return draw(text, { format: "QRCode", options: "ecLevel=M" }, 4, { class: "qr", role: "img", "aria-label": label });
}

/** Draws the GS1 DataMatrix of an element string such as `(01)…(21)…`. Screen readers skip it. */
export function gs1DataMatrix(elements: string): Promise<SVGElement> {
  return draw(elements, { format: "DataMatrix", options: "gs1,forceSquare" }, 2, { "aria-hidden": "true" });
}

/** Draws the Code 128 of a text. The bars stretch to the element's height. Screen readers skip it. */
export function code128(text: string): Promise<SVGElement> {
  return draw(text, { format: "Code128" }, 10, { "aria-hidden": "true", preserveAspectRatio: "none" });
}

/** Draws a symbol, black on white in every theme, with a quiet zone of `margin` modules. */
async function draw(
  text: string,
  options: WriterOptions,
  margin: number,
  attributes: Record<string, string>,
): Promise<SVGElement> {
  const {
    symbol: { data, width },
    error,
  } = await writeBarcode(text, options);
  if (error) throw new Error(error);
  // One row describes a barcode, which needs its quiet zone only at the sides.
  const [rows, top] = options.format === "Code128" ? [1, 0] : [width, margin];
  const dark = Array.from(data.subarray(0, rows * width), (shade, at) =>
    shade === 0 ? `M${at % width} ${Math.floor(at / width)}h1v1h-1z` : "",
  ).join("");
  const box = { x: `${-margin}`, y: `${-top}`, width: `${width + 2 * margin}`, height: `${rows + 2 * top}` };
  return drawn(
    "svg",
    { ...attributes, viewBox: Object.values(box).join(" "), "shape-rendering": "crispEdges" },
    drawn("rect", { ...box, fill: "#fff" }),
    drawn("path", { d: dark, fill: "#000" }),
  );
}
