// Checks the saved medicines again and stores the results. The page's worker and the service worker both use it.

import type { Assessor, Change, CheckMode, Stored } from "@medproof/verify/answer";
import { recheckRecords } from "@medproof/verify/saved";
import { checkedFields, isFromNode, type News, type Pack, type Packs, provesNotice } from "./packs.js";
import { storedOf } from "./released_record.js";

/** The number of saved medicines, and of those that a node answered for. */
export interface RecheckCount {
  done: number;
  count: number;
}

/** Checks every saved medicine. By default only the hospital that dispensed a pack, and serves this page, may be told the pack. */
export async function recheckSaved(
  assessor: Assessor,
  packs: Packs,
  options: { mode?: CheckMode; signal?: AbortSignal } = {},
): Promise<RecheckCount> {
  const toStored = (pack: Pack): Stored => ({
    ...storedOf(assessor, pack),
    ...(pack.hospital && { knownTo: location.origin }),
  });
  const results = await recheckRecords(assessor, await packs.kept(), toStored, options);
  for (const { record: before, answer, change, replaces } of results) {
    const fields = { ...checkedFields(answer, assessor.evidence(answer)), ...(change && { news: NEWS[change] }) };
    await packs.update(before.id, (now) => {
      if (!replaces(now)) return {};
      // Once the register has a notice, the stored copy must go: only the register can show that it was lifted.
      const hospital = now.replies?.hospital;
      const isProved = provesNotice(answer) || (before.hospital?.isNoticeProved && now.hospital?.isNoticeProved);
      if (!hospital || answer.source !== "node" || !isProved) return fields;
      return { ...fields, replies: { ...now.replies, hospital: { ...hospital, recallReason: null } } };
    });
  }
  return { done: results.filter(({ answer }) => isFromNode(answer)).length, count: results.length };
}

const NEWS: Record<Change, News> = { recalled: "recalled", blocked: "bad", lifted: "ended" };
