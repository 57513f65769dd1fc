// What forging needs: bytes put together, and hashes as `docs/reference/format.md` has them.

import { sha256 } from "./sha256.js";

export function joined(...parts: (Uint8Array | number[])[]): Uint8Array {
  return Uint8Array.from(parts.flatMap((part) => [...part]));
}

/** `bytes` with other ones from `at` on. */
export function written(bytes: Uint8Array, at: number, ...parts: (Uint8Array | number[])[]): Uint8Array {
  const changed = bytes.slice();
  changed.set(joined(...parts), at);
  return changed;
}

/** Big-endian. */
export function numbered(value: number | bigint, length: number): number[] {
  return Array.from({ length }, (_, at) => Number((BigInt(value) >> BigInt(8 * (length - 1 - at))) & 0xffn));
}

/** Each kind of hash has a name of its own, so that none passes for another. */
export function tagged(tag: string, ...parts: (Uint8Array | number[])[]): Uint8Array {
  const name = new TextEncoder().encode(tag);
  return sha256(joined([name.length], name, ...parts));
}
