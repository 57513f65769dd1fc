// Turns a picture file into a small JPEG. Only pixels pass through the canvas, so location and camera data stay behind.

/** A photo that is ready to send. */
export interface ReportPhoto {
  blob: Blob;
  /** The same bytes, for the preview and the saved report. */
  dataUrl: string;
}

/** Scales and re-encodes a picture. Rejects if the browser cannot read it. */
export async function preparePhoto(file: Blob): Promise<ReportPhoto> {
  const image = await decode(file);
  for (const [maxSide, quality] of ATTEMPTS) {
    const dataUrl = scaled(image, maxSide).toDataURL(JPEG, quality);
    if (!dataUrl.startsWith(PREFIX)) break;
    const bytes = Uint8Array.from(atob(dataUrl.slice(PREFIX.length)), (letter) => letter.charCodeAt(0));
    if (bytes.length <= MAX_BYTES) return { blob: new Blob([bytes], { type: JPEG }), dataUrl };
  }
  throw new Error("the picture could not be encoded");
}

/** Decodes with an image element, which applies the camera's rotation in every browser. */
async function decode(file: Blob): Promise<HTMLImageElement> {
  const image = new Image();
  image.src = URL.createObjectURL(file);
  try {
    await image.decode();
    return image;
  } finally {
    URL.revokeObjectURL(image.src);
  }
}

function scaled(image: HTMLImageElement, maxSide: number): HTMLCanvasElement {
  const { naturalWidth: width, naturalHeight: height } = image;
  const scale = Math.min(1, maxSide / Math.max(width, height));
  const canvas = document.createElement("canvas");
  [canvas.width, canvas.height] = [Math.max(1, Math.round(width * scale)), Math.max(1, Math.round(height * scale))];
  const context = canvas.getContext("2d");
  if (!context) throw new Error("no canvas");
  // JPEG has no transparency, and would show it as black.
  context.fillStyle = "#fff";
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.imageSmoothingQuality = "high";
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas;
}

const JPEG = "image/jpeg";
const PREFIX = `data:${JPEG};base64,`;

/** Half of a node's limit, so that a slow mobile connection finishes before the node's timeout. */
const MAX_BYTES = 500_000;

/** The longest side in pixels and the JPEG quality, tried in this order. */
const ATTEMPTS = [
  [1_600, 0.8],
  [1_600, 0.6],
  [1_200, 0.6],
  [800, 0.5],
] as const;
