import type { Verdict, Verifier } from "@medproof/verify";
import type { Answer } from "./answer.js";

/** What is checked, in this order. Where one refuses, the others are not reached. */
export const CHECKS = ["checkForm", "checkQuestion", "checkRegister", "checkSignatures", "checkContents", "checkComplete", "checkFresh"] as const;
export type Check = (typeof CHECKS)[number];

/** To which check a reason of the verifier belongs; the first that fits counts. */
const BY_REASON: [RegExp, Check][] = [
  [/^trust\.(message\.|newer-client\.(format|suite)|state\.(empty-sibling|subtree|value-length))/, "checkForm"],
  [/^trust\.proof\.other-scan/, "checkQuestion"],
  [/^trust\.(header|hand-over|before-anchor|needs-new-anchor)/, "checkRegister"],
  [/^trust\.(certificate|fork|newer-client\.header)/, "checkSignatures"],
  [/^trust\.state/, "checkContents"],
  [/^trust\.(proof|newer-client\.leaf)/, "checkComplete"],
  [/^freshness\.(stale|superseded|future)/, "checkFresh"],
];

/**
 * What a device says that sees the register for the first time.
 *
 * One that had checked the honest answer would remember its signatures, and not look at changed ones again.
 */
export function judge(verifier: Verifier, { scan, purpose, proof, anchor, nowMs }: Answer): Verdict {
  const client = verifier.client(anchor);
  try {
    return client.verify(scan, proof, nowMs, { purpose, mode: "online" });
  } finally {
    client.free();
  }
}

/** Which check refused, and the verifier's reason; null if none did. */
export function refusal({ axes, reasons }: Verdict): { check: Check; reason: string } | null {
  for (const reason of axes.problem ? [axes.problem.code] : reasons) {
    const [, check] = BY_REASON.find(([known]) => known.test(reason)) ?? [];
    if (check) return { check, reason };
  }
  // A failure that no pattern knows is still a failure.
  return axes.problem && { check: "checkContents", reason: axes.problem.code };
}
