// Stores bytes in WeChat, whose values are JSON of at most 1 MB. A key holds Base64, or the keys of its chunks.

import { fromBase64, toBase64 } from "./builtins/base64.js";

/** Fits into one value as Base64, even at two bytes per character. */
const CHUNK_BYTES = 360_000;

/** Returns null if the key is missing, and no bytes if its value is damaged. Throws if the storage fails. */
export function read(key: string): Uint8Array | null {
  // Unlike `wx.getStorage`, this call tells a missing key (an empty string) from a failure (an exception).
  const stored = wx.getStorageSync<string | string[]>(key);
  if (!stored) return null;
  const texts = Array.isArray(stored) ? stored.map((name) => wx.getStorageSync<string>(name)) : [stored];
  try {
    return concat(texts.includes("") ? [] : texts.map(fromBase64));
  } catch {
    return new Uint8Array();
  }
}

/** Replaces a value. Chunks go to unused keys and `key` changes last, so a crash leaves the old value or the new one. */
export function write(key: string, bytes: Uint8Array): void {
  try {
    wx.setStorageSync(key, bytes.length > CHUNK_BYTES ? writeChunks(key, bytes) : toBase64(bytes));
  } finally {
    const used = chunkKeys(key);
    for (const name of wx.getStorageInfoSync().keys) {
      if (name.startsWith(`${key} `) && !used.includes(name)) wx.removeStorageSync(name);
    }
  }
}

function writeChunks(key: string, bytes: Uint8Array): string[] {
  const slot = chunkKeys(key).includes(`${key} a0`) ? "b" : "a";
  const names: string[] = [];
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES) {
    const name = `${key} ${slot}${String(names.length)}`;
    wx.setStorageSync(name, toBase64(bytes.subarray(start, start + CHUNK_BYTES)));
    names.push(name);
  }
  return names;
}

function chunkKeys(key: string): string[] {
  const stored = wx.getStorageSync<string | string[]>(key);
  return Array.isArray(stored) ? stored : [];
}

function concat(chunks: Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  for (const [index, chunk] of chunks.entries()) bytes.set(chunk, index * CHUNK_BYTES);
  return bytes;
}
