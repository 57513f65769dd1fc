// The anchor (trust file) of a shop's page. docs/reference/format.md, section 4, has the layout.

import type { Verifier } from "@medproof/verify";
import { answered } from "../shared/pinned.js";

/** When an anchor stops working for new visitors, and when to start telling the shop's owner. */
export interface AnchorExpiry {
  ends: Date;
  warnFrom: Date;
}

/** Loads an anchor. A `data:` URL is decoded here, so the page's content security policy need not allow it. */
export async function loadAnchor(address: string): Promise<Uint8Array> {
  const [, base64] = /^data:[^,]*;base64,(.*)$/s.exec(address.trim()) ?? [];
  return base64 === undefined ? new Uint8Array(await (await answered(address)).arrayBuffer()) : fromBase64(base64);
}

/** Returns the value of an `anchor` attribute that contains the anchor itself. */
export function inlineAnchor(anchor: Uint8Array): string {
  return `data:;base64,${toBase64(anchor)}`;
}

export function anchorExpiry(verifier: Verifier, anchor: Uint8Array): AnchorExpiry {
  const client = verifier.client(anchor);
  const beginsMs = Number(client.anchor().time_ms);
  client.free();
  const periodMs = Number(new DataView(anchor.slice(-PERIOD_BYTES).buffer).getBigUint64(0));
  const endsMs = beginsMs + periodMs;
  // Nodes offer the next anchor after half of the period, so the warning never comes before there is one.
  return { ends: new Date(endsMs), warnFrom: new Date(endsMs - Math.min(WARNING_MS, periodMs / 4)) };
}

export const toBase64 = (bytes: Uint8Array): string => btoa(String.fromCharCode(...bytes));

export const fromBase64 = (text: string): Uint8Array => Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));

/** An anchor ends with its trusting period, a u64. */
const PERIOD_BYTES = 8;

const WARNING_MS = 30 * 86_400_000;
