import { decodeBase64 } from "./base64.js";
import { VerifyError, problem } from "./error.js";
import type { Policy } from "./records.js";

// What reaches the wasm is of the right type: JavaScript callers have no compiler to tell them.

export function bytes(value: unknown): Uint8Array {
  if (value instanceof ArrayBuffer) return bytes(new Uint8Array(value));
  if (!(value instanceof Uint8Array)) throw new VerifyError(problem("argument.bytes"));
  if (isGivenAway(value)) throw new VerifyError(problem("argument.bytes"));
  return value;
}

/** Bytes, and some of them. */
export function filled(value: unknown): Uint8Array {
  const given = bytes(value);
  if (given.length === 0) throw new VerifyError(problem("argument.bytes"));
  return given;
}

/** An anchor: its bytes, or their Base64 in either alphabet, as people paste it. */
export function anchor(value: unknown): Uint8Array {
  if (typeof value !== "string") return bytes(value);
  try {
    const base64 = value.replace(/-/g, "+").replace(/_/g, "/").replace(/\s/g, "");
    return decodeBase64(base64);
  } catch {
    throw new VerifyError(problem("argument.base64"));
  }
}

/** Whether the buffer went to a worker: no view of it can be made any more. */
function isGivenAway(value: Uint8Array): boolean {
  try {
    return new Uint8Array(value.buffer).byteLength < value.byteLength;
  } catch {
    return true;
  }
}

export function text(value: unknown): string {
  if (typeof value !== "string") throw new VerifyError(problem("argument.text"));
  return value;
}

export function texts(value: unknown): string[] {
  if (!Array.isArray(value)) throw new VerifyError(problem("argument.text"));
  return value.map(text);
}

/** Checks a ledger contract's number and a key. The wasm would wrap a larger number and replace half a surrogate pair. */
export function contractKey(contract: unknown, key: unknown): [number, string] {
  const number = typeof contract === "string" && /^\d+$/.test(contract) ? Number(contract) : contract;
  if (typeof number !== "number" || number !== number >>> 0) throw new VerifyError(problem("argument.contract"));
  if (/[\ud800-\udfff]/u.test(text(key))) throw new VerifyError(problem("argument.text"));
  return [number, text(key)];
}

/** A count of ms, or a time in ms. */
export function milliseconds(value: unknown): bigint {
  const isWhole = typeof value === "bigint" || (typeof value === "number" && Number.isSafeInteger(value));
  if (!isWhole || value < 0 || value >= 2 ** 64) throw new VerifyError(problem("argument.milliseconds"));
  return BigInt(value);
}

/** Returns a copy of a policy with only its known fields. The core crate checks the purpose and the mode. */
export function policy(value: Policy): Policy {
  const checked = { purpose: text(value?.purpose), mode: text(value?.mode) } as Policy;
  for (const name of ["max_age_online_ms", "max_age_carried_ms", "clock_tolerance_ms"] as const) {
    const limit = optional(value[name], milliseconds);
    if (limit !== undefined) checked[name] = limit;
  }
  return checked;
}

export function list<T>(value: readonly T[]): readonly T[] {
  if (!Array.isArray(value) || value.includes(null) || value.includes(undefined)) throw new VerifyError(problem("argument.list"));
  return value;
}

/** Refuses anything but an object with the space-separated fields in `known`. A misspelt purpose must not be ignored. */
export function options(value: unknown, known: string): void {
  const names = known.split(" ");
  const isObject = typeof value === "object" && value !== null;
  const unknown = isObject ? Object.keys(value).find((name) => !names.includes(name)) : undefined;
  if (isObject && unknown === undefined) return;
  throw new VerifyError(problem("argument.options"), `${names.join(", ")}. Got ${unknown ?? typeof value}.`);
}

/** Checks the types of storage and anchor, the nodes' addresses and the timeout. */
export function connection({ anchor, nodes, timeoutMs, storage }: Partial<Record<"anchor" | "nodes" | "timeoutMs" | "storage", unknown>>): void {
  if (storage && !["load", "save", "alone"].every((method) => method in Object(storage))) throw new VerifyError(problem("argument.storage"));
  if (!anchor || anchor instanceof Promise) throw new VerifyError(problem("argument.anchor"));
  if (!Array.isArray(nodes) || !nodes.every(isHttp)) throw new VerifyError(problem("argument.nodes"));
  optional(timeoutMs, milliseconds);
}

function isHttp(address: string | URL): boolean {
  try {
    return /^https?:$/.test(new URL(address).protocol);
  } catch {
    return false;
  }
}

export function optional<T>(value: unknown, read: (value: unknown) => T): T | undefined {
  return value === undefined || value === null ? undefined : read(value);
}
