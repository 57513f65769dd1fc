import init from "./glue/medproof_wasm.js";
import { Verifier } from "./verifier.js";

/** The wasm module: its address, a request or response for it, its bytes, or the compiled module. */
export type Source = string | URL | Request | Response | Promise<Response> | BufferSource | WebAssembly.Module;

let verifier: Promise<Verifier> | undefined;

/** @internal Starts the verifier once, whichever entry point asks first. */
export function start(source: () => Source): Promise<Verifier> {
  verifier ??= instantiate(source).catch((cause: unknown) => {
    // The next attempt may succeed: the network was down, or the cache held a truncated file.
    verifier = undefined;
    throw cause;
  });
  return verifier;
}

async function instantiate(source: () => Source): Promise<Verifier> {
  await init({ module_or_path: source() });
  return new Verifier();
}

/** Returns true if this browser can run `verify.wasm`, which uses vector instructions. Otherwise it needs `fallback.wasm`. */
export function supportsSimd(): boolean {
  return WebAssembly.validate(Uint8Array.from(SIMD_MODULE));
}

/** A module with one function: `i32.const 0`, `i8x16.splat`, `i8x16.popcnt`. */
const SIMD_MODULE = [
  0, 97, 115, 109, 1, 0, 0, 0, 1, 5, 1, 96, 0, 1, 123, 3, 2, 1, 0, 10, 10, 1, 8, 0, 65, 0, 253, 15, 253, 98, 11,
];
