// A grey PNG, from rows of modules or from pixels: just enough to show a code to a reader.

import { crc32, deflateSync } from "node:zlib";

const SIGNATURE = Buffer.from("89504e470d0a1a0a", "hex");
const EIGHT_BIT_GREY = [8, 0, 0, 0, 0];

/** Draws each module, true for dark, as a square of `scale` pixels. */
export function png(rows, scale) {
  const lines = rows.flatMap((row) => Array(scale).fill(scanLine(row, scale)));
  return file(rows[0].length * scale, lines);
}

/** One grey byte for each pixel. */
export function greyPng({ data, width, height }) {
  return file(width, Array.from({ length: height }, (_, row) => Buffer.from([0, ...data.subarray(row * width, (row + 1) * width)])));
}

function file(width, lines) {
  const size = Buffer.alloc(8);
  size.writeUInt32BE(width, 0);
  size.writeUInt32BE(lines.length, 4);
  const header = Buffer.concat([size, Buffer.from(EIGHT_BIT_GREY)]);
  const pixels = deflateSync(Buffer.concat(lines), { level: 1 });
  return Buffer.concat([SIGNATURE, chunk("IHDR", header), chunk("IDAT", pixels), chunk("IEND", Buffer.alloc(0))]);
}

/** One line of pixels behind the number of its filter, none. */
function scanLine(row, scale) {
  return Buffer.from([0, ...row.flatMap((dark) => Array(scale).fill(dark ? 0 : 255))]);
}

function chunk(type, body) {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length);
  const typed = Buffer.concat([Buffer.from(type), body]);
  const check = Buffer.alloc(4);
  check.writeUInt32BE(crc32(typed) >>> 0);
  return Buffer.concat([length, typed, check]);
}
