// Codes as a camera sees them: drawn by a writer that is not ours.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

const require = createRequire(join(process.env.MEDPROOF_TOOLS_NODE, "x.js"));
const { prepareZXingModule, writeBarcode } = await import(require.resolve("zxing-wasm/writer").replace("/cjs/", "/es/"));
prepareZXingModule({ overrides: { wasmBinary: readFileSync(require.resolve("zxing-wasm/writer/zxing_writer.wasm")) } });

/** The GS1 DataMatrix of a scan such as `]d201…`, as squares: `{data, width, height}`, dark is 0. */
export const dataMatrix = (scan) => write(bracketed(scan), "DataMatrix", "gs1");

/** The same as a square, as most packs have it. */
export const squareMatrix = (scan) => write(bracketed(scan), "DataMatrix", "gs1,forceSquare");

/** The QR code of any text. */
export const qrCode = (text) => write(text, "QRCode", "");

/** The GS1-128 of a scan such as `]d201…`. */
export const code128 = async (scan) => high(await write(bracketed(scan), "Code128", "gs1"));

/** The barcode of a Chinese trace code. */
export const traceCode = async (digits) => high(await write(digits, "Code128", ""));

/** The barcode for a shop's till. */
export const ean13 = async (digits) => high(await write(digits, "EAN13", ""));

/** A row of bars, 30 high. */
const high = ({ data, width }) => ({ width, height: 30, data: Uint8Array.from({ length: width * 30 }, (_, at) => data[at % width]) });

/** The same as a PNG. */
export async function dataMatrixPng(scan) {
  const { image } = await writeBarcode(bracketed(scan), { format: "DataMatrix", options: "gs1", scale: 6, addQuietZones: true });
  return Buffer.from(await image.arrayBuffer());
}

async function write(text, format, options) {
  const { symbol, error } = await writeBarcode(text, { format, options });
  if (error) throw new Error(error);
  return symbol;
}

/** The element string with brackets, as the writer wants it. Only what the demonstration's packs have. */
function bracketed(scan) {
  const [, gtin, serial] = /^\]d201(\d{14})21([^\u001d]*)/.exec(scan);
  const rest = scan.split("\u001d").slice(1).map((element) => `(${element.slice(0, 2)})${element.slice(2)}`);
  return `(01)${gtin}(21)${serial}${rest.join("")}`;
}
