import type { Contrast } from "./looks.js";

/** Makes a picture grey, and each pixel differ more from its surroundings, or less. */
export function changeContrast({ data, width, height }: ImageData, { reach, strength }: Contrast): void {
  const grey = new Uint8Array(width * height);
  for (let at = 0; at < grey.length; at += 1)
    grey[at] = (by(data, 4 * at) + 2 * by(data, 4 * at + 1) + by(data, 4 * at + 2)) / 4;
  const around = means(means(grey, width, height, reach), height, width, reach);
  for (let at = 0; at < grey.length; at += 1) {
    const value = by(grey, at) + strength * (by(grey, at) - by(around, at));
    data.fill(Math.min(255, Math.max(0, value)), 4 * at, 4 * at + 3);
  }
}

/** The mean of `reach` neighbours on both sides in each row; rows become columns, so that twice is both ways. */
function means(grey: Uint8Array, width: number, height: number, reach: number): Uint8Array {
  const result = new Uint8Array(grey.length);
  const count = 2 * reach + 1;
  for (let row = 0; row < height; row += 1) {
    const first = row * width;
    const last = first + width - 1;
    let sum = reach * by(grey, first);
    for (let at = 0; at <= reach; at += 1) sum += by(grey, Math.min(last, first + at));
    for (let at = first; at <= last; at += 1) {
      result[(at - first) * height + row] = sum / count;
      sum += by(grey, Math.min(last, at + reach + 1)) - by(grey, Math.max(first, at - reach));
    }
  }
  return result;
}

const by = (values: Uint8Array | Uint8ClampedArray, at: number): number => values[at] ?? 0;
