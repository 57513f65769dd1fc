import type { AnchorInfo } from "@medproof/verify";
import { once } from "../once.js";
import { answered } from "../pinned.js";
import { verifier } from "../verifier.js";

/** What is trusted: it comes with the page, and is kept for a time without a connection. */
export const anchor = once(async () => new Uint8Array(await (await answered("/anchor.mpanchor")).arrayBuffer()));

/** What the trust file says: read once, for every screen tells it. */
export const trusted = once(read);

async function read(): Promise<AnchorInfo> {
  const [ready, bytes] = await Promise.all([verifier(), anchor()]);
  const client = ready.client(bytes);
  const info = client.anchor();
  client.free();
  return info;
}
