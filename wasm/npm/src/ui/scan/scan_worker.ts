// The scanner: finds the codes in a picture, away from the page's own thread. It is loaded when somebody scans.

import { prepareZXingModule, readBarcodes } from "zxing-wasm/reader";
import { changeContrast } from "./contrast.js";
import { isShopCode } from "./digits.js";
import { closerLooks, firstLook, type Look } from "./looks.js";
import type { Found, Picture } from "./scanner.js";
import { distinctSymbols } from "./symbols.js";

// Left to itself the scanner would load its wasm from a server of strangers.
prepareZXingModule({ overrides: { locateFile: () => new URL("./zxing_reader.wasm", import.meta.url).href } });

/** The picture that was sent last. Nobody waits for an earlier one. */
let newest = 0;

addEventListener("message", async ({ data }: MessageEvent<Picture>) => {
  newest = data.id;
  const say = (found: Found) => postMessage(found);
  await codesIn(data, () => say({ id: data.id, isCloser: true })).then((codes) => say({ id: data.id, codes }), (cause) => say({ id: data.id, fault: String(cause) }));
  data.picture.close();
});

/** The codes in a picture. A photo without one that names a pack is looked at more closely, for a limited time. */
async function codesIn({ id, picture, isPhoto }: Picture, tellCloser: () => void): Promise<string[]> {
  let codes = await codesBy(picture, firstLook(picture.width, picture.height));
  if (!isPhoto || !codes.every(isShopCode)) return codes;
  tellCloser();
  const begin = performance.now();
  for (const look of closerLooks(picture.width, picture.height)) {
    // Lets the next picture's message in.
    await new Promise((resolve) => setTimeout(resolve));
    if (newest !== id || performance.now() - begin > (codes.length ? LONGEST_FOR_ANOTHER_MS : LONGEST_MS)) break;
    const found = await codesBy(picture, look);
    if (!found.every(isShopCode)) return found;
    if (found.length > 0) codes = found;
  }
  return codes;
}

/** The texts of the codes that one look finds: GS characters and symbology identifier are kept. */
async function codesBy(picture: ImageBitmap, look: Look): Promise<string[]> {
  const pixels = drawn(picture, look);
  for (const change of look.contrast) changeContrast(pixels, change);
  const found = await readBarcodes(pixels, {
    formats: look.turn ? ["Code128", "EANUPC"] : ["DataMatrix", "QRCode", "Code128", "EANUPC"],
    // Without this, only a DataMatrix that crosses a centre line of the picture is found.
    tryHarder: true,
    // The reader's maximum. A lower one would leave packs of a large photo unchecked.
    maxNumberOfSymbols: 255,
  });
  return distinctSymbols(found).map(({ symbologyIdentifier, bytes }) => `${symbologyIdentifier}${new TextDecoder().decode(bytes)}`);
}

function drawn(picture: ImageBitmap, { left, top, width, height, scale, turn }: Look): ImageData {
  const [cos, sin] = [Math.cos((turn * Math.PI) / 180), Math.sin((turn * Math.PI) / 180)];
  const [across, along] = [width * scale, height * scale];
  const canvas = new OffscreenCanvas(Math.max(1, Math.round(across * cos + along * sin)), Math.max(1, Math.round(across * sin + along * cos)));
  const context = canvas.getContext("2d", { willReadFrequently: true });
  if (!context) throw new Error("there is no canvas");
  if (turn) context.setTransform(cos, sin, -sin, cos, along * sin, 0);
  context.drawImage(picture, left, top, width, height, 0, 0, turn ? across : canvas.width, turn ? along : canvas.height);
  return context.getImageData(0, 0, canvas.width, canvas.height);
}

/** For all closer looks at one photo together. */
const LONGEST_MS = 10_000;
/** A photo that shows a shop's barcode clearly would show another code as well. */
const LONGEST_FOR_ANOTHER_MS = 3_000;
