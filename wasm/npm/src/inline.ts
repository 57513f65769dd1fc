import { WASM } from "./inline-wasm.js";
import { start } from "./start.js";
import type { Verifier } from "./verifier.js";

export * from "./exports.js";

/** Starts the verifier, once, from the bytes inside this script: for single-file pages and test runners. It needs no SIMD. */
export function load(): Promise<Verifier> {
  return start(() => Uint8Array.from(atob(WASM), (letter) => letter.charCodeAt(0)));
}
