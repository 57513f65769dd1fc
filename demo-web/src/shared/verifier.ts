import { load, supportsSimd } from "@medproof/verify";
import files from "medproof:files";
import { once } from "./once.js";
import { pinned } from "./pinned.js";

/** The verifier, if its wasm is the very one that this script was built with. */
export const verifier = once(() => load(pinned(supportsSimd() ? files.wasm : files.fallback)));
