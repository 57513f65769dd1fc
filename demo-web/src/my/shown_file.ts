// A file that shows fields of a record: a disclosure (docs/reference/format.md, "Disclosed records"), and behind it the proof that the
// ledger has a commitment to that record. So it can be checked where no node can be asked.

export interface ShownFile {
  disclosure: Uint8Array;
  /** Empty in a file that holds the disclosure alone. */
  proof: Uint8Array;
  /** The record's random name on the ledger, as hexadecimal digits. */
  record: string;
  /** Paths and values. Nothing vouches for them until the verifier has. */
  fields: [string, string][];
}

/** Takes a file apart; null if it is another kind of file. */
export function opened(file: Uint8Array): ShownFile | null {
  try {
    const reader = new Reader(file);
    const isDisclosure = text(reader.bytes(4)) === "MPRF" && reader.byte() === DISCLOSURE;
    reader.bytes(2);
    const record = reader.bytes(32);
    reader.short();
    const fields = isDisclosure ? Array.from({ length: reader.short() }, () => field(reader)) : [];
    return fields.length === 0 ? null : { disclosure: file.slice(0, reader.at), proof: file.slice(reader.at), record: hex(record), fields };
  } catch {
    // It ends too early.
    return null;
  }
}

function field(reader: Reader): [string, string] {
  reader.short();
  const [name, value] = [text(reader.bytes(reader.byte())), text(reader.bytes(reader.short()))];
  reader.bytes(32);
  reader.bytes(32 * reader.byte());
  return [name, value];
}

class Reader {
  at = 0;
  readonly #file: Uint8Array;

  constructor(file: Uint8Array) {
    this.#file = file;
  }

  bytes(length: number): Uint8Array {
    if (this.at + length > this.#file.length) throw new RangeError("the file ends too early");
    return this.#file.subarray(this.at, (this.at += length));
  }

  byte(): number {
    return this.bytes(1)[0] ?? 0;
  }

  short(): number {
    return this.byte() * 256 + this.byte();
  }
}

const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
const hex = (bytes: Uint8Array): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");

/** The type of such a message. */
const DISCLOSURE = 9;
