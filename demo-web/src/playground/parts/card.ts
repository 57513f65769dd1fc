import { MedProof } from "@medproof/verify";
import "@medproof/verify/elements/answer";
import { VolatileStorage } from "@medproof/verify/flow";
import type { App } from "../app.js";
import type { Outcome } from "../outcome.js";
import type { Register } from "../register.js";

/** Returns the patient's own answer card, on a device that has not seen the register before. */
export function answerCard({ language }: App, register: Register, { attempt, refused }: Outcome): HTMLElement {
  const { scan, purpose, proof, anchor, nowMs } = attempt.answer;
  const card = Object.assign(document.createElement("medproof-answer"), { scan, purpose });
  const { fetch, now } = refused ? { fetch: liar(proof), now: () => nowMs } : register;
  MedProof.connect({ anchor, nodes: [register.node], language, fetch, now, storage: new VolatileStorage() }).then(
    (medproof) => (card.medproof = medproof),
    console.error,
  );
  return card;
}

/** Builds a server that sends the forged proof, and withholds everything that could reveal the truth. */
function liar(proof: Uint8Array): typeof fetch {
  return (input) => {
    const isProof = new URL(input instanceof Request ? input.url : input).pathname === "/v1/proofs";
    return Promise.resolve(isProof ? new Response(proof.slice()) : new Response(null, { status: 404 }));
  };
}
