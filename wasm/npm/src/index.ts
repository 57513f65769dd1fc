import type { Assessor } from "./answer/assessor.js";
import { connect, type EntryPoint } from "./answer/connect.js";
import { assetUrl } from "./asset_url.js";
import { type Source, start, supportsSimd } from "./start.js";
import type { Verifier } from "./verifier.js";

export * from "./exports.js";

/** The entry point: `await MedProof.connect({ anchor, nodes })`. */
export const MedProof: EntryPoint = { connect: (options) => connect(options, load) };
/** A connection to one register. */
export type MedProof = Assessor;

/**
 * Starts the verifier, once.
 *
 * Without `source`, fetches the wasm file for this browser from beside this script. A page that serves or pins the file itself
 * passes `verify.wasm`, or `fallback.wasm` unless `supportsSimd()`.
 */
export function load(source?: Source): Promise<Verifier> {
  return start(() => source ?? assetUrl(defaultUrl()));
}

/** Returns the wasm file's URL. Bundlers find the files only if both expressions are literal. */
function defaultUrl(): URL {
  return supportsSimd() ? new URL("medproof_wasm_bg.wasm", import.meta.url) : new URL("medproof_wasm_fallback_bg.wasm", import.meta.url);
}
