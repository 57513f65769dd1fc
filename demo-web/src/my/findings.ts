// The hospital's own recall notices and expiry dates. They are not proved, so they never improve an answer.

import type { Assessment, HospitalRecord } from "@medproof/verify/answer";
import { isoDate } from "@medproof/verify/ui/iso_date.js";
import type { FindingsById } from "../shared/hospital/batches.js";
import { dayCount } from "../shared/hospital/days.js";
import type { Entry } from "../shared/hospital/fhir.js";
import { whenOf } from "./records.js";

/** The findings about the records. If the hospital did not answer, they are those of its earlier answers in this visit. */
export interface Findings {
  records: FindingsById;
  isCurrent: boolean;
}

/** Returns what the hospital says about a dispensing, in the form that the verifier takes. */
export function hospitalRecord(entry: Entry, findings: Findings, checked: Assessment | undefined): HospitalRecord {
  const finding = findings.records.get(entry.id);
  // A finding without a publication repeats the register's recall. Once that is proved, it is not the hospital's word.
  const isProved = !finding?.publication && checked?.tone === "bad" && checked.recall !== null;
  // The same goes for a batch that is locked or in quarantine.
  const isBlocked = checked?.reasons.some((code) => code === "state.locked-lot" || code === "state.quarantined-lot");
  const doubt = finding?.is_possibly_recalled && !isBlocked ? POSSIBLE_RECALL : null;
  return {
    dispensedDate: isoDate(dayCount(whenOf(entry))),
    split: false,
    recallReason: finding?.is_recalled && !isProved ? finding.cause : doubt,
    expiryDate: isoDate(dayCount(finding?.expiry ?? "")),
    unreachable: !findings.isCurrent,
  };
}

/** The `recallReason` of a medicine that is only possibly recalled. */
const POSSIBLE_RECALL = 255;
