/**
 * A sample register for trying the package without a node. Its proofs are recorded, and are verified like any others.
 *
 * @module
 */

import type { ConnectionOptions } from "./answer/types.js";
import { VolatileStorage } from "./flow/storage.js";
import { replay } from "./replay.js";
import { FIRST, REGISTER } from "./sample-recording.js";

const { good, dispensed, recalled, expired, barcode, unknown } = REGISTER.codes;

/** Codes that the sample register has proofs for. `@medproof/verify/testing` has more. */
export const codes: Record<"good" | "dispensed" | "recalled" | "expired" | "barcode" | "unknown", string> = {
  good,
  dispensed,
  recalled,
  expired,
  barcode,
  unknown,
};

/** The options for `MedProof.connect`. The clock stands at the time of the recording. */
export const sample: ConnectionOptions = {
  anchor: REGISTER.anchor,
  nodes: [REGISTER.node],
  now: () => FIRST.nowMs,
  get storage() {
    return new VolatileStorage();
  },
  fetch: (...request) => Promise.resolve(replay(FIRST, request)),
};
