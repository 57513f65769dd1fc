import * as argument from "../arguments.js";
import { attempt } from "../error.js";
import type { Environment } from "../flow/session.js";
import { withLaterWarnings } from "../glue/medproof_wasm.js";
import type { Stored } from "./types.js";

/** Adds the warnings that this connection has verified since each answer's check. */
export function withKnownWarnings(environment: Environment, answers: readonly Stored[]): Stored[] {
  const { verifier, anchor, memory, now } = environment;
  const client = verifier.client(anchor, memory);
  try {
    const nowMs = argument.milliseconds(now());
    return attempt(() =>
      answers.map((stored) => ({ ...stored, facts: withLaterWarnings(client.inner, stored, nowMs) })),
    );
  } finally {
    client.free();
  }
}
