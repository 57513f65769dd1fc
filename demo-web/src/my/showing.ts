// Makes files that show fields of a record, and checks them on this device.

import type { Entry } from "../shared/hospital/fhir.js";
import type { Calls } from "../shared/hospital/node.js";
import { anchor, trusted } from "../shared/hospital/trust.js";
import { verifier } from "../shared/verifier.js";
import { type ShownFile, opened } from "./shown_file.js";

/** Whether the fields belong to a record on the ledger; `absent` if the ledger has no such record, or not yet. */
export type Outcome = "committed" | "other" | "absent";

/** Chosen fields of a record, with the newest proof. */
export async function shownFields(node: Calls, { resourceType, id = "" }: Entry, paths: string[]): Promise<ShownFile> {
  const asked = `/fhir/${resourceType}/${encodeURIComponent(id)}/$disclose?fields=${encodeURIComponent(paths.join(","))}`;
  const shown = opened(await node.message(asked, "application/vnd.medproof.disclosure"));
  if (!shown) throw new TypeError("the node sent something else");
  return { ...shown, proof: await newestProof(node, shown) };
}

/** Checks a file by its own proof; where that does not do, by a new one of the node that this page came from. */
export async function outcomeOf(node: Calls, shown: ShownFile): Promise<Outcome> {
  if (shown.proof.length > 0) {
    const outcome = await ownOutcome(shown).catch((): Outcome => "absent");
    if (outcome !== "absent") return outcome;
  }
  return judged(shown, await newestProof(node, shown));
}

/** Checks a file by its own proof alone, as somebody without a connection has to. */
export const ownOutcome = (shown: ShownFile): Promise<Outcome> => judged(shown, shown.proof);

/** With all that a device needs which knows nothing but its trust file. */
const newestProof = async (node: Calls, { record }: ShownFile) =>
  node.message(`/v1/proofs?record=${record}&have=${(await trusted()).height}`, "application/vnd.medproof.proof");

async function judged({ disclosure }: ShownFile, proof: Uint8Array): Promise<Outcome> {
  const client = (await verifier()).client(await anchor());
  try {
    const isCommitted = client.verifyRecord(disclosure, proof, Date.now());
    return isCommitted === null ? "absent" : isCommitted ? "committed" : "other";
  } finally {
    client.free();
  }
}
