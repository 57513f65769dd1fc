import { Cursor, type Field, type Group, type GroupName } from "./cursor.js";
import { type StateProof, stateProof } from "./state.js";
import type { FieldName } from "../words/fields/en.js";

/**
 * A proof as a map of its bytes, by `docs/reference/format.md`: for people to look at, and to forge.
 *
 * No verdict comes from here. What does not fit the format is thrown out, and the rest is believed.
 */
export interface Message {
  bytes: Uint8Array;
  groups: Group[];
  state: StateProof;
  /** Where the state proof begins: it goes on to the end. */
  stateAt: number;
}

export function readProof(bytes: Uint8Array): Message {
  const cursor = new Cursor(bytes);
  cursor.begin("question");
  cursor.take("prelude", 7);
  for (let keys = cursor.number("keyCount", 2); keys > 0; keys -= 1) key(cursor);
  for (let left = cursor.number("handOverCount", 2); left > 0; left -= 1) {
    cursor.begin("handOver");
    header(cursor);
    certificate(cursor);
    signers(cursor);
  }
  cursor.begin("header");
  header(cursor);
  cursor.begin("certificate");
  certificate(cursor);
  const stateAt = cursor.at;
  const state = stateProof(cursor);
  if (cursor.at !== bytes.length) throw new RangeError("bytes are left over");
  return { bytes, groups: cursor.groups, state, stateAt };
}

/** The fields of this name in all groups of that one, from front to back. */
export function fieldsOf({ groups }: Message, group: GroupName, name: FieldName): Field[] {
  return groups.filter((one) => one.name === group).flatMap(({ fields }) => fields.filter((field) => field.name === name));
}

/** The first of them, and its bytes. */
export function fieldOf(message: Message, group: GroupName, name: FieldName): Field & { bytes: Uint8Array } {
  const [field] = fieldsOf(message, group, name);
  if (!field) throw new RangeError(`there is no ${name}`);
  return { ...field, bytes: message.bytes.subarray(field.start, field.start + field.length) };
}

/** Each kind of key with its length; texts begin with theirs. */
function key(cursor: Cursor): void {
  const code = () => 3 + cursor.peek(2);
  const named = () => code() + 1 + cursor.peek(code());
  const length = [undefined, code, named, named, () => 9, () => 33, () => 5][cursor.peek()];
  if (!length) throw new RangeError("a key of no known kind");
  cursor.take("key", length(), cursor.peek() <= 3 ? "text" : "bytes");
}

function header(cursor: Cursor): void {
  const end = cursor.number("headerLength", 2) + cursor.at;
  const isKnown = cursor.peek(5) === 0 && cursor.peek(6) === 1;
  cursor.take("prelude", 7);
  cursor.take("chain", 32);
  cursor.take("height", 8, "number");
  cursor.take("time", 8, "time");
  cursor.take("setHash", 32);
  cursor.take("nextSetHash", 32);
  if (isKnown) {
    cursor.take("parent", 32);
    cursor.take("logSize", 8, "number");
    cursor.take("logRoot", 32);
    cursor.take("stateRoot", 32);
    cursor.take("rules", 4, "number");
  }
  cursor.take("contents", end - cursor.at);
}

function certificate(cursor: Cursor): void {
  cursor.take("height", 8, "number");
  cursor.take("round", 4, "number");
  cursor.take("headerHash", 32);
  const length = cursor.number("signerCount", 2);
  const bitmap = cursor.take("signedBy", Math.ceil(length / 8));
  const signed = bitmap.reduce((sum, byte) => sum + byte.toString(2).replaceAll("0", "").length, 0);
  for (let at = 0; at < signed; at += 1) cursor.take("signature", 64);
}

function signers(cursor: Cursor): void {
  for (let left = cursor.number("signerCount", 2); left > 0; left -= 1) {
    cursor.take("publicKey", 32);
    cursor.take("power", 4, "number");
  }
}
