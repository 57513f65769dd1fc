// The lookups of leaflets and sellers, which `MedProof` and `Checker` share.

import * as argument from "../arguments.js";
import { problem, VerifyError } from "../error.js";
import { Inquiry } from "../glue/medproof_wasm.js";
import type { Reading } from "../records.js";
import type { LeafletAnswer, LeafletOptions, SellerAnswer } from "./answer.js";
import { common } from "./outcome.js";
import { type Environment, runInquiry } from "./session.js";
import { VolatileStorage } from "./storage.js";

export async function checkSeller(
  environment: Environment,
  domain: string,
  signal?: AbortSignal,
): Promise<SellerAnswer> {
  const outcome = await runInquiry(environment, () => Inquiry.seller(argument.text(domain)), signal);
  return { ...common(outcome, outcome.seller !== null), seller: outcome.seller };
}

export async function fetchLeaflet(
  environment: Environment,
  productOrScan: string,
  options: LeafletOptions,
): Promise<LeafletAnswer> {
  const readings = /^\d:/.test(argument.text(productOrScan))
    ? []
    : environment.verifier.parseScan(productOrScan).readings;
  const [first = productOrScan, ...others] = agreed(readings, "products") ?? [];
  const choice = { ...options, lot: options.lot === undefined ? agreed(readings, "lot") : options.lot };
  let answer = await findLeaflet(environment, first, choice);
  for (const product of others) {
    if (answer.status === "unknown-product") answer = await findLeaflet(environment, product, choice);
    else if (answer.status === "not-proved" && options.saved) {
      // The copy may be for a later code. Ask no node, or it could choose the code by withholding an answer.
      const copy = await findLeaflet({ ...environment, nodes: [] }, product, choice);
      if (copy.proof) answer = { ...copy, reason: answer.reason, attempts: answer.attempts };
    }
  }
  return answer;
}

export async function fetchPicture(
  environment: Environment,
  hash: string,
  signal?: AbortSignal,
): Promise<Uint8Array | null> {
  // A hash needs no trusted state, so a slow download does not hold the lock that checks wait for.
  const unlocked = { ...environment, storage: new VolatileStorage() };
  return (await runInquiry(unlocked, () => Inquiry.leafletPicture(argument.text(hash)), signal)).proof;
}

async function findLeaflet(environment: Environment, product: string, options: LeafletOptions): Promise<LeafletAnswer> {
  const { lot = null, language = "en", market = "", saved } = options;
  const outcome = await runInquiry(
    environment,
    () =>
      Inquiry.leaflet(
        product,
        argument.optional(lot, argument.text),
        argument.text(language),
        argument.text(market),
        argument.optional(saved, argument.bytes),
      ),
    options.signal,
  );
  if (outcome.leaflet === null) throw new VerifyError(problem("verifier.failed"));
  return {
    ...common(outcome, outcome.leaflet.reason !== "leaflet.no-answer"),
    ...outcome.leaflet,
    alerts: outcome.alerts,
    product,
    lot,
  };
}

/** Returns a field's value if all readings of a scan agree on it. */
function agreed<Field extends "products" | "lot">(readings: Reading[], field: Field): Reading[Field] | undefined {
  return new Set(readings.map((reading) => JSON.stringify(reading[field]))).size === 1
    ? readings[0]?.[field]
    : undefined;
}
