import { readFileSync } from "node:fs";
import { start, supportsSimd } from "./start.js";

export * from "./exports.js";
export { Client as FullClient, Verifier as FullVerifier } from "./verifier.js";

/** Starts the verifier, once, from `source` or from the file beside this script. */
export function load(source) {
  const file = supportsSimd() ? "./medproof_wasm_bg.wasm" : "./medproof_wasm_fallback_bg.wasm";
  return start(() => source ?? readFileSync(new URL(file, import.meta.url)));
}
