import { isConfirmed } from "./kept.js";
import type { Pack } from "./packs.js";

/** The state of a pack's answer in the latest recheck. */
export type Confirmation = "confirmed" | "pending" | "failed";

/** Tracks the rechecks of an open list. An answer from before the latest one is unconfirmed. */
export class Recheck {
  readonly #onChange: () => void;
  #sinceMs: number | null = null;
  #running = 0;

  public constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  public stateOf(pack: Pack): Confirmation {
    if (this.#sinceMs === null) return "pending";
    if (isConfirmed(pack, this.#sinceMs)) return "confirmed";
    return this.#running > 0 ? "pending" : "failed";
  }

  /** Runs `check`, which stores new answers. If it throws, the remaining packs count as failed. */
  public async run(check: () => Promise<unknown>): Promise<void> {
    this.#sinceMs = Date.now();
    this.#running += 1;
    this.#onChange();
    await Promise.allSettled([check()]);
    this.#running -= 1;
    this.#onChange();
  }
}
