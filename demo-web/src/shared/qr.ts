// Draws QR and DataMatrix codes. The writer is loaded with the first one.

import { prepareZXingModule, writeBarcode, type WriterOptions } from "zxing-wasm/writer";
import wasmUrl from "zxing-wasm/writer/zxing_writer.wasm?url";
import { drawn } from "./dom.js";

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

/** Draws a square symbol, black on white in every theme, with a quiet zone of `margin` modules. */
async function draw(text: string, options: WriterOptions, margin: number, attributes: Record<string, string>): Promise<SVGElement> {
  const { symbol: { data, width }, error } = await writeBarcode(text, options);
  if (error) throw new Error(error);
  const dark = Array.from(data, (shade, at) => (shade === 0 ? `M${at % width} ${Math.floor(at / width)}h1v1h-1z` : "")).join("");
  const side = width + 2 * margin;
  return drawn("svg", { ...attributes, viewBox: `${-margin} ${-margin} ${side} ${side}`, "shape-rendering": "crispEdges" },
    drawn("rect", { x: `${-margin}`, y: `${-margin}`, width: `${side}`, height: `${side}`, fill: "#fff" }), drawn("path", { d: dark, fill: "#000" }));
}
