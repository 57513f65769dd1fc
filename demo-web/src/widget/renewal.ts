// Renews an anchor without trusting a node. docs/format.md has the layouts: section 4 the anchor, section 9 the client memory.

import { Checker, VolatileStorage } from "@medproof/verify/flow";
import { verifier as loadVerifier } from "../shared/verifier.js";
import { PERIOD_BYTES, fromBase64, toBase64 } from "./anchor.js";

/** The outcome of a renewal. `anchor` is Base64. */
export type Renewal = { result: "renewed"; anchor: string } | { result: "fork" | "expired" | "not-proved" };

/**
 * Verifies the chain from the anchor `previous` (Base64) to its current header, and returns an anchor at that header.
 *
 * The anchor that a node offers is not used: no signature covers its name, demo flag and trusting period. These are copied from
 * `previous`, and the header and validators come from the verifier's memory.
 */
export async function renewAnchor(previous: string, nodes: string[]): Promise<Renewal> {
  const [verifier, anchor, storage] = [await loadVerifier(), fromBase64(previous), new VolatileStorage()];
  const { verdict, fork } = await new Checker({ verifier, anchor, nodes, storage }).check(ANY_PRODUCT, "buyer");
  const memory = await storage.load();
  if (fork || verdict?.axes.trust === "fork") return { result: "fork" };
  if (verdict?.axes.trust === "needs-new-anchor") return { result: "expired" };
  if (verdict?.axes.trust !== "quorum" || verdict.axes.freshness !== "fresh" || !memory) return { result: "not-proved" };

  const renewed = anchorAtNewestHeader(anchor, memory);
  // The verifier throws unless the anchor is well-formed and its header names its validators.
  const [trusted, restarted] = [verifier.client(anchor, memory), verifier.client(renewed)];
  const isSameHeight = trusted.height() === restarted.height();
  trusted.free();
  restarted.free();
  return isSameHeight ? { result: "renewed", anchor: toBase64(renewed) } : { result: "not-proved" };
}

function anchorAtNewestHeader(anchor: Uint8Array, memory: Uint8Array): Uint8Array {
  const view = new DataView(memory.buffer, memory.byteOffset, memory.byteLength);
  const headerStart = PRELUDE_BYTES + 2 + view.getUint16(PRELUDE_BYTES);
  const headerEnd = headerStart + 2 + view.getUint16(headerStart);
  // The last range has the validators in force.
  let [setStart, setEnd] = [0, headerEnd + 2];
  for (let ranges = view.getUint16(headerEnd); ranges > 0; ranges -= 1) {
    setStart = setEnd + RANGE_START_BYTES;
    setEnd = setStart + 2 + view.getUint16(setStart) * VALIDATOR_BYTES;
  }
  const demoFlagAt = NAME_AT + 1 + (anchor[NAME_AT] ?? 0);
  return Uint8Array.of(
    ...anchor.subarray(0, demoFlagAt + 1),
    ...memory.subarray(headerStart, headerEnd),
    ...memory.subarray(setStart, setEnd),
    ...anchor.subarray(-PERIOD_BYTES),
  );
}

/** Any product will do, registered or not: the answer only has to prove a fresh header. */
const ANY_PRODUCT = "]d20109504000000011";

const PRELUDE_BYTES = 7;
const NAME_AT = PRELUDE_BYTES + 32;
/** Height, time and header hash. */
const RANGE_START_BYTES = 8 + 8 + 32;
/** Key and voting power. */
const VALIDATOR_BYTES = 32 + 4;
