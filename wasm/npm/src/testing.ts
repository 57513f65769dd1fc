/**
 * The sample register under a test's control. Every response passes through the real verifier.
 *
 * @module
 */

import type { ConnectionOptions } from "./answer/types.js";
import { VolatileStorage } from "./flow/storage.js";
import { replay } from "./replay.js";
import { LIFTED, RECALLED } from "./sample-phases.js";
import { FIRST, REGISTER } from "./sample-recording.js";
import { sample, type codes as sampleCodes } from "./sample.js";

/** The codes that the register has proofs for. */
export const codes: typeof sampleCodes &
  Record<"otherMedicine" | "unregistered" | "batch" | "barcodeWithRecall", string> = REGISTER.codes;

/** A register with its own clock, and the storage of one device. Create one for each test. */
export class TestRegister {
  /** The node's behaviour. A lying node alters every proof that it sends. */
  node: "honest" | "down" | "lying" = "honest";
  /** The time by which the device's clock is ahead of the register's last block. At 15 minutes, calm answers expire. */
  elapsedMs = 0;
  #phase = FIRST;

  /** The options for `MedProof.connect`. Connecting again is like restarting the app. */
  readonly options: ConnectionOptions = {
    ...sample,
    storage: new VolatileStorage(),
    now: () => this.#phase.nowMs + this.elapsedMs,
    fetch: async (...request) => {
      if (this.node === "honest") return replay(this.#phase, request);
      if (this.node === "lying") return replay(this.#phase, request, forge);
      throw new TypeError("the test register is down");
    },
  };

  /** Recalls the batch of `good`, `dispensed` and `batch`, for contamination. */
  recall(): void {
    if (this.#phase === LIFTED) throw new Error("The recording ends with the lifting. Create a new TestRegister.");
    this.#phase = RECALLED;
  }

  /** Lifts that recall. */
  lift(): void {
    if (this.#phase === FIRST) throw new Error("There is nothing to lift. Call recall() first.");
    this.#phase = LIFTED;
  }
}

/** Flips a bit in every hash and signature of a message. */
function forge(bytes: Uint8Array): void {
  for (let at = 32; at < bytes.length; at += 32) bytes[at] = (bytes[at] ?? 0) ^ 1;
}
