// The trust file that a shop gets, and when the shop has to replace it. format.md, section 4, has the layout.

import type { Verifier } from "@medproof/verify";
import { anchor } from "../shared/hospital/trust.js";
import { answered } from "../shared/pinned.js";
import { type AnchorExpiry, anchorExpiry } from "../widget/anchor.js";

/** A trust file, with which new visitors can begin until `ends`. */
export interface TrustFile extends AnchorExpiry {
  bytes: Uint8Array;
  fingerprint: string;
}

/** The newest one of this page's register. A plain web server has only the page's own. */
export async function trustFile(verifier: Verifier): Promise<TrustFile> {
  const [own, sent] = await Promise.all([anchor(), newest().catch(() => null)]);
  const isSameChain = own.subarray(0, CHAIN_END).every((byte, at) => sent?.[at] === byte);
  const bytes = sent && isSameChain ? sent : own;
  const client = verifier.client(bytes);
  const { fingerprint } = client.anchor();
  client.free();
  return { bytes, fingerprint, ...anchorExpiry(verifier, bytes) };
}

async function newest(): Promise<Uint8Array> {
  return new Uint8Array(await (await answered("/v1/anchor?newest=true")).arrayBuffer());
}

/** The prelude and the chain's id end here. */
const CHAIN_END = 7 + 32;
