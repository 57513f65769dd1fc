// The parts of docs/reference/format.md that tie the explorer's JSON to signed bytes.

/** A block header. Hashes are hexadecimal. */
export interface Header {
  hex: string;
  chainId: string;
  height: number;
  timeMs: number;
  setHash: string;
  nextSetHash: string;
  parentHash: string;
  logSize: number;
  logRoot: string;
  stateRoot: string;
  rulesVersion: number;
}

const toHex = (bytes: Uint8Array): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");

/** Decodes hexadecimal text, or throws a `RangeError`. */
export function fromHex(hex: string): Uint8Array<ArrayBuffer> {
  if (!/^(?:[\da-f]{2})*$/.test(hex)) throw new RangeError("not hexadecimal");
  return Uint8Array.from(hex.match(/../g) ?? [], (byte) => Number.parseInt(byte, 16));
}

/** Encodes a number as `length` big-endian bytes, in hexadecimal, or throws a `RangeError`. */
export function uint(value: number, length: number): string {
  if (!Number.isSafeInteger(value) || value < 0 || value >= 256 ** length) throw new RangeError("out of range");
  return value.toString(16).padStart(2 * length, "0");
}

/** Returns the prefix that separates one kind of hash or signature from the others. */
export const tag = (name: string): string => uint(name.length, 1) + toHex(new TextEncoder().encode(name));

/** Computes SHA-256, from and to hexadecimal. */
export const sha256 = async (hex: string): Promise<string> =>
  toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", fromHex(hex))));

class Reader {
  readonly #bytes: Uint8Array;
  #offset = PRELUDE_BYTES;

  constructor(message: Uint8Array) {
    this.#bytes = message;
  }

  hex(length: number): string {
    this.#offset += length;
    if (this.#offset > this.#bytes.length) throw new RangeError("truncated");
    return toHex(this.#bytes.subarray(this.#offset - length, this.#offset));
  }

  uint(length: number): number {
    return Number.parseInt(this.hex(length), 16);
  }

  header(): Header {
    return parseHeader(this.hex(this.uint(2)));
  }
}

/** Parses an encoded header, or throws a `RangeError`. */
export function parseHeader(hex: string): Header {
  const reader = new Reader(fromHex(hex));
  const hash = (): string => reader.hex(32);
  return {
    hex,
    chainId: hash(),
    height: reader.uint(8),
    timeMs: reader.uint(8),
    setHash: hash(),
    nextSetHash: hash(),
    parentHash: hash(),
    logSize: reader.uint(8),
    logRoot: hash(),
    stateRoot: hash(),
    rulesVersion: reader.uint(4),
  };
}

/** Returns the header in a trust anchor. */
export function anchorHeader(anchor: Uint8Array): Header {
  const reader = new Reader(anchor);
  reader.hex(32);
  // The chain's name and the demonstration flag.
  reader.hex(reader.uint(1) + 1);
  return reader.header();
}

/** Returns the headers in an update: those that changed the validators, and the newest. */
export function updateHeaders(update: Uint8Array): { handOvers: Header[]; newest: Header } {
  const reader = new Reader(update);
  const handOvers = Array.from({ length: reader.uint(2) }, () => {
    const header = reader.header();
    // Skip the certificate, which has one signature for each set bit, and the new validator set.
    reader.hex(8 + 4 + 32);
    const signers = BigInt(`0x${reader.hex(Math.ceil(reader.uint(2) / 8))}`)
      .toString(2)
      .replaceAll("0", "").length;
    reader.hex(64 * signers);
    reader.hex(36 * reader.uint(2));
    return header;
  });
  return { handOvers, newest: reader.header() };
}

/** Computes the log's root from an entry and its inclusion proof (RFC 9162, section 2.1.3.2). Returns null if the proof has the wrong length. */
export async function rootFromInclusion(
  entry: string,
  index: number,
  size: number,
  proof: readonly string[],
): Promise<string | null> {
  const siblings = [...proof];
  let hash = await sha256(`00${entry}`);
  for (let [node, last] = [index, size - 1]; last > 0; [node, last] = [Math.floor(node / 2), Math.floor(last / 2)]) {
    if (node === last && node % 2 === 0) continue;
    const sibling = siblings.shift();
    if (sibling?.length !== 64) return null;
    hash = await sha256(node % 2 === 1 ? `01${sibling}${hash}` : `01${hash}${sibling}`);
  }
  return index < size && siblings.length === 0 ? hash : null;
}

const PRELUDE_BYTES = 7;
