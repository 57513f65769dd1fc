// Ten photographs of printed codes that are hard to read. They are computed from seeds: each scanner gets the same ones.

import { code128, qrCode, squareMatrix } from "./symbols.js";

/** What is printed on the packs: serial numbers tell the photographs apart. */
const scan = (serial) => `]d2010950400005910121${serial}\u001d17291231\u001d10LOT-7A`;
const short = (serial) => `]d2010950400005910121${serial}`;
const link = (serial) => `https://id.example/01/09504000059101/21/${serial}`;

/** What is wrong with each. Lengths are in pixels of the photograph, `module` is the smallest square or bar. */
const HARD = {
  small: { draw: squareMatrix, of: scan, size: [4_000, 3_000], module: 2.4, at: [0.62, 0.41], noise: 3 },
  blurred: { draw: qrCode, of: link, module: 5, blur: 3.2, noise: 2 },
  "turned by 20 degrees": { draw: squareMatrix, of: scan, module: 4, turn: 20, blur: 1.2, noise: 3 },
  "turned by 45 degrees": { draw: code128, of: short, module: 3, turn: 45, blur: 0.8, noise: 3 },
  dark: { draw: squareMatrix, of: scan, module: 5, turn: 4, light: 0.16, contrast: 0.45, blur: 1, noise: 2.5 },
  "half in the shade": { draw: qrCode, of: link, module: 5, turn: -7, shade: 0.22, blur: 1, noise: 3 },
  noisy: { draw: squareMatrix, of: scan, module: 5, turn: 8, light: 0.6, blur: 0.8, noise: 38 },
  compressed: { draw: squareMatrix, of: scan, module: 3.2, turn: 11, blur: 0.7, noise: 2, quality: 12 },
  inverted: { draw: squareMatrix, of: scan, module: 3.5, turn: -14, isInverted: true, blur: 1.5, noise: 4 },
  slanted: { draw: qrCode, of: link, module: 5, turn: 12, tilt: [0.009, 0.006], blur: 1, noise: 3 },
};

/** Each photograph in turn, as `{name, serial, width, height, data}` with one grey byte for each pixel. `seed` 0 is the set that tests use. */
export async function* photographs(seed = 0) {
  for (const [at, [name, how]] of Object.entries(HARD).entries()) {
    const chance = random(seed * 100 + at + 1);
    const serial = Array.from({ length: 12 }, () => LETTERS[Math.floor(chance() * LETTERS.length)]).join("");
    yield { name, serial, ...photograph(await how.draw(how.of(serial)), how, chance) };
  }
}

const LETTERS = "ABCDEFGHJKLMNPQRSTUVWXYZ23456789";

/** What a camera makes of a symbol on a box: first the view, then the lens, the sensor and the file. */
function photograph(symbol, { size: [width, height] = [1_200, 900], blur = 0, quality, noise, ...how }, chance) {
  let light = seen(box(symbol, how.isInverted, chance), width, height, how);
  if (blur) light = blurred(blurred(light, width, height, blur), height, width, blur);
  const grain = Float32Array.from(
    { length: 2 ** 16 },
    () => noise * Math.sqrt(-2 * Math.log(1 - chance())) * Math.cos(2 * Math.PI * chance()),
  );
  const data = new Uint8ClampedArray(width * height);
  for (let row = 0; row < height; row += 1) {
    const begin = Math.floor(chance() * (grain.length - width)) - row * width;
    for (let at = row * width; at < (row + 1) * width; at += 1) data[at] = light[at] + grain[begin + at];
  }
  return { width, height, data: quality ? compressed(data, width, height, quality) : data };
}

/** A box with a symbol in the middle and lines of text around it, in FINE × FINE dots for each module: how light each is. */
function box({ data, width, height }, isInverted, chance) {
  const [ink, paper] = isInverted ? [0.9, 0.12] : [0.08, 0.92];
  const [wide, high] = [(width + 2 * MARGIN) * FINE, (height + 2 * MARGIN) * FINE];
  const dots = new Float32Array(wide * high).fill(paper);
  const print = (x, y, across, along) => {
    for (let row = y; row < y + along; row += 1) dots.fill(ink, row * wide + x, row * wide + x + across);
  };
  for (let y = FINE; y < high - 8 * FINE; y += 11 * FINE) {
    for (let x = FINE; x < wide - 2 * FINE; x += FINE)
      if (chance() < 0.4) print(x, y + Math.floor(chance() * 3) * 2 * FINE, FINE - 1, 3 * FINE);
  }
  // The quiet zone.
  const edge = (MARGIN - 5) * FINE;
  for (let row = edge; row < high - edge; row += 1) dots.fill(paper, row * wide + edge, (row + 1) * wide - edge);
  data.forEach(
    (value, at) =>
      value < 128 && print(((at % width) + MARGIN) * FINE, (Math.floor(at / width) + MARGIN) * FINE, FINE, FINE),
  );
  return { dots, wide, high };
}

const FINE = 4;
const MARGIN = 40;
const TABLE = 0.45;

/** The light that reaches each pixel, up to 255, from four dots of the box or from the table below it. */
function seen(
  { dots, wide, high },
  width,
  height,
  { module, turn = 0, tilt = [0, 0], at = [0.5, 0.5], light = 0.9, contrast = 1, shade = 1 },
) {
  const [cos, sin] = [Math.cos((turn * Math.PI) / 180) / module, Math.sin((turn * Math.PI) / 180) / module];
  const image = new Float32Array(width * height).fill(255 * light * (0.5 + contrast * (TABLE - 0.5)));
  // A large photograph shows mostly the table.
  const reach = width > 2_000 ? (Math.hypot(wide, high) / FINE / 2) * module : width;
  for (
    let row = Math.max(0, Math.floor(height * at[1] - reach));
    row < Math.min(height, height * at[1] + reach);
    row += 1
  ) {
    for (
      let column = Math.max(0, Math.floor(width * at[0] - reach));
      column < Math.min(width, width * at[0] + reach);
      column += 1
    ) {
      let sum = 0;
      for (let ray = 0; ray < 4; ray += 1) {
        const x = column + 0.25 + (ray % 2) / 2 - width * at[0];
        const y = row + 0.25 + (ray >> 1) / 2 - height * at[1];
        const across = x * cos + y * sin;
        const along = y * cos - x * sin;
        const near = FINE / (1 + across * tilt[0] + along * tilt[1]);
        const left = Math.floor(across * near + wide / 2);
        const top = Math.floor(along * near + high / 2);
        sum += left >= 0 && top >= 0 && left < wide && top < high ? dots[top * wide + left] : TABLE;
      }
      // The edge of the shadow runs through the middle of the code, and is soft.
      const dim =
        shade === 1
          ? 1
          : shade + (1 - shade) / (1 + Math.exp((column - width * at[0] + (row - height * at[1]) / 2) / 12));
      image[row * width + column] = 255 * light * dim * (0.5 + contrast * (sum / 4 - 0.5));
    }
  }
  return image;
}

/** Blurs along the rows, and turns rows into columns: twice is both ways. */
function blurred(image, width, height, sigma) {
  const reach = Math.ceil(sigma * 3);
  const weights = Float64Array.from({ length: 2 * reach + 1 }, (_, at) =>
    Math.exp(-((at - reach) ** 2) / (2 * sigma ** 2)),
  );
  const whole = weights.reduce((sum, weight) => sum + weight, 0);
  const result = new Float32Array(image.length);
  const line = new Float32Array(width + 2 * reach);
  for (let row = 0; row < height; row += 1) {
    line.fill(image[row * width], 0, reach).fill(image[(row + 1) * width - 1], width + reach);
    line.set(image.subarray(row * width, (row + 1) * width), reach);
    for (let column = 0; column < width; column += 1) {
      let sum = 0;
      for (let at = 0; at < weights.length; at += 1) sum += weights[at] * line[column + at];
      result[column * height + row] = sum / whole;
    }
  }
  return result;
}

/** What JPEG leaves of an image: the waves in each square of 8 × 8, in steps as coarse as `quality` of 50 makes them. */
function compressed(image, width, height, quality) {
  const result = new Uint8ClampedArray(image);
  const square = new Float64Array(64);
  for (let top = 0; top + 8 <= height; top += 8) {
    for (let left = 0; left + 8 <= width; left += 8) {
      const place = (at) => (top + (at >> 3)) * width + left + (at & 7);
      for (let at = 0; at < 64; at += 1) square[at] = image[place(at)] - 128;
      // Each product turns the square, so that the second one is the other way.
      const waves = product(product(square, WAVES), WAVES);
      for (let at = 0; at < 64; at += 1)
        waves[at] = Math.round((waves[at] * quality) / (50 * STEPS[at])) * ((50 * STEPS[at]) / quality);
      const kept = product(product(waves, BACK), BACK);
      for (let at = 0; at < 64; at += 1) result[place(at)] = kept[at] + 128;
    }
  }
  return result;
}

/** The rows of one square of 8 × 8 by the rows of the other, turned. */
function product(square, by) {
  const result = new Float64Array(64);
  for (let at = 0; at < 64; at += 1) {
    let sum = 0;
    for (let step = 0; step < 8; step += 1) sum += square[(at & 7) * 8 + step] * by[(at & 56) + step];
    result[at] = sum;
  }
  return result;
}

const WAVES = Float64Array.from(
  { length: 64 },
  (_, at) => Math.cos(((2 * (at & 7) + 1) * (at >> 3) * Math.PI) / 16) * (at >> 3 ? 0.5 : Math.SQRT1_2 / 2),
);
const BACK = WAVES.map((_, at) => WAVES[(at & 7) * 8 + (at >> 3)]);

/** The steps for grey that the JPEG standard suggests (ITU-T T.81, table K.1). */
const STEPS = [
  16, 11, 10, 16, 24, 40, 51, 61, 12, 12, 14, 19, 26, 58, 60, 55, 14, 13, 16, 24, 40, 57, 69, 56, 14, 17, 22, 29, 51,
  87, 80, 62, 18, 22, 37, 56, 68, 109, 103, 77, 24, 35, 55, 64, 81, 104, 113, 92, 49, 64, 78, 87, 103, 121, 120, 101,
  72, 92, 95, 98, 112, 100, 103, 99,
];

/** Numbers from 0 to 1 that a seed settles (mulberry32). */
function random(seed) {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
