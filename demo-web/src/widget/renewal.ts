import { Checker, VolatileStorage } from "@medproof/verify/flow";
import { verifier as loadVerifier } from "../shared/verifier.js";
import { fromBase64, toBase64 } from "./anchor.js";

/** The outcome of a renewal. `anchor` is Base64. */
export type Renewal = { result: "renewed"; anchor: string } | { result: "fork" | "expired" | "not-proved" };

/**
 * Verifies the chain from the anchor `previous` (Base64) to its current header, and returns an anchor at that header.
 *
 * The anchor that a node offers is not used: no signature covers its name, demo flag and trusting period. The verifier copies
 * these from `previous`.
 */
export async function renewAnchor(previous: string, nodes: string[]): Promise<Renewal> {
  const [verifier, anchor, storage] = [await loadVerifier(), fromBase64(previous), new VolatileStorage()];
  const { verdict, fork } = await new Checker({ verifier, anchor, nodes, storage }).check(ANY_PRODUCT, "buyer");
  const memory = await storage.load();
  if (fork || verdict?.axes.trust === "fork") return { result: "fork" };
  if (verdict?.axes.trust === "needs-new-anchor") return { result: "expired" };
  if (verdict?.axes.trust !== "quorum" || verdict.axes.freshness !== "fresh" || !memory)
    return { result: "not-proved" };

  const client = verifier.client(anchor, memory);
  const renewed = client.renewedAnchor();
  client.free();
  return renewed ? { result: "renewed", anchor: toBase64(renewed) } : { result: "not-proved" };
}

/** Any product will do, registered or not: the answer only has to prove a fresh header. */
const ANY_PRODUCT = "]d20109504000000011";
