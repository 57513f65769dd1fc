// Reads the records of released versions, which stored a verdict instead of facts and replies.

import type { Overall, Purpose } from "@medproof/verify";
import type { Assessor, Replies, Stored } from "@medproof/verify/answer";
import { isoDate } from "@medproof/verify/ui/iso_date.js";
import type { Pack } from "./packs.js";

/** The fields that only released versions wrote. Days count from 1970. */
export interface ReleasedFields {
  purpose?: Purpose;
  overall?: Overall;
  reasons?: string[];
  expiryDay?: number | null;
  dispensedDay?: number | null;
  timeMs?: number | null;
  confirmedDay?: number | null;
  isDenied?: boolean;
  /** The product's name in English and in Chinese. */
  names?: [string, string];
  /** Its strength and pack size. */
  size?: [string, string];
}

/** Returns the replies in a record of any version. */
export function repliesOf({ replies, purpose, confirmedDay, isDenied, hospital, isKept }: Pack): Partial<Replies> {
  if (replies) return { ...replies, saved: isKept };
  return {
    purpose: purpose ?? null,
    confirmedDate: isoDate(confirmedDay),
    denied: isDenied === true,
    compared: true,
    saved: isKept,
    hospital: hospital
      ? {
          dispensedDate: isoDate(hospital.day),
          split: hospital.isSplit === true,
          recallReason: null,
          expiryDate: null,
          unreachable: false,
        }
      : null,
  };
}

/** Returns a record of any version in the form that the verifier assesses. */
export function storedOf(assessor: Assessor, pack: Pack): Stored {
  const { overall = "cannot-tell", reasons = [], lot, expiryDay = null, dispensedDay = null, timeMs = null } = pack;
  const scan = pack.code ?? pack.scan;
  const facts =
    readableFacts(assessor, pack) ??
    assessor.importSaved({ scan, overall, reasons, lot, expiryDay, dispensedDay, timeMs });
  return { scan, facts, replies: repliesOf(pack) };
}

/** Returns the record's facts unless they are damaged. One damaged record must not hide the others' warnings. */
function readableFacts(assessor: Assessor, { scan, facts }: Pack): string | null {
  if (facts === undefined) return null;
  try {
    // The assessed facts include recalls from other checks, which the next check would then not report as news.
    assessor.assess({ scan, facts });
    return facts;
  } catch {
    return null;
  }
}
