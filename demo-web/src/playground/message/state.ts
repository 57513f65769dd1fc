import type { Cursor } from "./cursor.js";
import { leaf, recordAt } from "./leaf.js";

/** One end of a state proof: what it says of all paths under its prefix. */
export interface End {
  kind: number;
  depth: number;
  /** The whole path, or the prefix filled up with zeros. */
  path: Uint8Array;
  /** The leaf's value; of another leaf, the hash of that. */
  value: Uint8Array;
}

/** A state proof (`docs/reference/format.md`, section 6). A sibling that is not spelled out is empty. */
export interface StateProof {
  ends: End[];
  siblings: (Uint8Array | null)[];
}

export const NOTHING = 0;
export const LEAF = 1;
export const OTHER = 2;

/** Names the fields of a state proof, and answers what they hold. */
export function stateProof(cursor: Cursor): StateProof {
  cursor.begin("count");
  const count = cursor.number("endCount", 2);
  const ends = Array.from({ length: count }, () => end(cursor));
  cursor.begin("siblings");
  const levels = levelsOf(ends);
  const bitmap = cursor.take("emptySides", Math.ceil(levels / 8));
  const siblings = Array.from({ length: levels }, (_, at) => (bitAt(bitmap, at) ? cursor.take("sibling", 32) : null));
  return { ends, siblings };
}

function end(cursor: Cursor): End {
  const [kind, depth] = [cursor.peek(), cursor.peek(1)];
  cursor.begin(kind === NOTHING ? "nothing" : kind === OTHER ? "other" : recordAt(cursor, BEFORE_VALUE));
  cursor.take("endKind", 1, "number");
  cursor.take("depth", 1, "number");
  if (kind === NOTHING) {
    const path = new Uint8Array(32);
    path.set(cursor.take("prefix", Math.ceil(depth / 8)));
    return { kind, depth, path, value: new Uint8Array() };
  }
  const path = cursor.take("path", 32);
  if (kind === OTHER) return { kind, depth, path, value: cursor.take("valueHash", 32) };
  if (kind !== LEAF) throw new RangeError("a bucket is not read here");
  const length = cursor.number("length", 2);
  const start = cursor.at;
  leaf(cursor, length);
  return { kind, depth, path, value: cursor.bytes.subarray(start, start + length) };
}

/** Kind, depth, path and length stand before a leaf's value. */
const BEFORE_VALUE = 36;

/** How many nodes above the ends have an end on one side only. */
function levelsOf(ends: End[]): number {
  return ends.reduce((sum, { depth, path }, at) => {
    const before = ends[at - 1];
    return sum + depth - (before ? commonBits(before.path, path) + 2 : 0);
  }, 0);
}

export function bitAt(bytes: Uint8Array, at: number): boolean {
  return (((bytes[at >> 3] ?? 0) >> (7 - (at & 7))) & 1) === 1;
}

function commonBits(one: Uint8Array, other: Uint8Array): number {
  let common = 0;
  while (common < 256 && bitAt(one, common) === bitAt(other, common)) common += 1;
  return common;
}
