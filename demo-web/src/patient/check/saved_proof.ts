import type { Verdict } from "@medproof/verify";
import type { App } from "../app.js";
import { packId } from "../packs.js";
import type { Answers } from "../../shared/answer/purposes.js";

/**
 * Judges `scan` by the proof that this device stored for its pack, or returns null if no stored proof covers it.
 * Only the proof is reused: the batch and the expiry date always come from `scan`.
 */
export async function judgeBySavedProof({ check, packs }: App, scan: string): Promise<Answers | null> {
  const read = await check.read(scan);
  const { id, proof } = (await packs.like(scan, read).catch(() => null)) ?? {};
  if (!proof) return null;
  const literal = await check.answers(scan, proof, true);
  if (agrees(literal.holder.verdict)) return literal;
  // A scan with a slip in letter case or a lost separator has several readings. The proof may cover only one of them.
  let fallback = literal;
  for (const code of await check.codes(scan)) {
    if (packId(code, await check.read(code)) !== id) continue;
    const answers = await check.answers(code, proof, true);
    if (agrees(answers.holder.verdict)) return answers;
    if (read.result === "read" && !isRegistered(fallback.holder.verdict)) fallback = answers;
  }
  return fallback.holder.verdict?.axes.trust === "invalid" ? null : fallback;
}

const isRegistered = (verdict: Verdict | null) => verdict?.axes.identifier === "registered";
const agrees = (verdict: Verdict | null) =>
  isRegistered(verdict) && verdict?.axes.lot !== "mismatch" && verdict?.axes.expiry !== "mismatch";
