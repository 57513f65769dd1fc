//! Classification of a verdict's reason codes.

use super::{RecallKind, Tone};
use crate::verdict::codes;

/// The reason for a recall that only the hospital's record states.
pub(super) const HOSPITAL_RECALL: &str = "answer.hospital-recall";

/// The reason for a dispensing that the hospital cannot rule out of a recall.
pub(super) const POSSIBLE_RECALL: &str = "answer.hospital-possible-recall";

/// The reason for a pack that the dispensing hospital has marked under its recall notice.
pub(super) const PACK_RECALL: &str = "state.recalled-pack";

/// The reason for a pack whose serial an order in the safety list names.
pub(super) const SERIAL_RECALL: &str = "answer.serial-recall";

/// The reason for an item whose batch is no longer reported. The hospital's own recall can outlast its report.
pub(super) const REPORT_ENDED: &str = "answer.report-ended";

/// The reason for an item whose report a regulator has dismissed in the safety list.
pub(super) const REPORT_DISMISSED: &str = "answer.report-dismissed";

/// The reason for an item whose batch a hospital has put on hold, or knows to be on hold under another code.
pub(super) const HOLD_REPORTED: &str = "answer.hold-reported";

/// The reason for an item that is past the earlier expiry date which a hospital has reported.
pub(super) const EXPIRY_REPORTED: &str = "answer.expiry-reported";

/// The failure of a check that needs the product's recalled batches, and got them from no node.
pub(super) const BATCHES_UNCHECKED: &str = "answer.batches.unchecked";

/// The failure of a check that exceeded a node's quota, such as the one against guessing serials.
pub(super) const RATE_LIMITED: &str = "answer.failed.limit";

/// The failure of a client that cannot follow its chain to new validators.
pub(super) const NEEDS_UPDATE: &str = "answer.failed.needs-update";

impl Tone {
    /// Returns the weight of a verdict's reason code. It equals the code's severity in the catalogue.
    pub fn of_reason(code: &str) -> Self {
        let starts = |prefixes: &[&str]| prefixes.iter().any(|prefix| code.starts_with(prefix));
        if is_background(code)
            || is_dispensed(code)
            || is_state(code, "in-transit")
            || code == codes::ISSUER_NOT_ADMITTED
        {
            Self::Note
        } else if is_hospital_warning(code) || WARNINGS.contains(&code) {
            Self::Warn
        } else if [codes::UNKNOWN_PRODUCT, codes::NOT_RECORDED].contains(&code) {
            Self::Unknown
        } else if starts(&["trust.", "freshness.", "identifier.scan.", codes::TYPED]) {
            Self::CannotTell
        } else {
            Self::Bad
        }
    }

    pub(super) fn of_overall(overall: &str) -> Self {
        let known = [Self::Ok, Self::Warn, Self::Bad, Self::Unknown];
        known.into_iter().find(|tone| tone.overall() == overall).unwrap_or(Self::CannotTell)
    }

    /// Returns the name of the verdict that has this tone.
    pub(super) const fn overall(self) -> &'static str {
        match self {
            Self::Bad => "do-not-use",
            Self::Warn | Self::Note => "warn",
            Self::CannotTell => "cannot-tell",
            Self::Unknown => "unknown",
            Self::Ok => "ok",
        }
    }

    /// Returns true for the tones that reassure, and therefore expire.
    pub(super) const fn is_calm(self) -> bool {
        matches!(self, Self::Ok | Self::Note)
    }
}

/// Returns true for reasons that never decide a verdict.
pub(super) fn is_background(code: &str) -> bool {
    [codes::CARRIED, codes::OLDER_HEADER, codes::ACTIVE, codes::READ_AS].contains(&code)
}

/// Returns true if the code names `state` at any level.
pub(super) fn is_state(code: &str, state: &str) -> bool {
    code.strip_prefix("state.").is_some_and(|rest| rest.starts_with(state))
}

pub(super) fn is_dispensed(code: &str) -> bool {
    is_state(code, "dispensed") || is_state(code, "partly-dispensed")
}

/// Returns true for warnings that rest on a hospital's entries.
pub(super) fn is_hospital_warning(code: &str) -> bool {
    [codes::RECALL_REPORTED, POSSIBLE_RECALL, HOLD_REPORTED, EXPIRY_REPORTED, codes::EXPIRY_DIFFERS, codes::DISPUTED]
        .contains(&code)
}

/// Returns true for reasons that hold for all packs of a batch alike.
pub(super) fn is_about_batch(code: &str) -> bool {
    let is_level = code.starts_with("state.") && (code.ends_with("-lot") || code.ends_with("-product"));
    is_level
        || recall_cause(code).is_some()
        || [codes::RECALL_REPORTED, codes::DISPUTED, codes::EXPIRED].contains(&code)
}

/// Returns the number in `recall.reason.N`. Such a reason explains a recall, and decides nothing.
pub(super) fn recall_cause(code: &str) -> Option<u8> {
    code.strip_prefix("recall.reason.")?.bytes().next()?.checked_sub(b'0')
}

pub(super) fn recall_kind(code: &str) -> Option<RecallKind> {
    if is_state(code, "recalled") || [HOSPITAL_RECALL, SERIAL_RECALL].contains(&code) {
        Some(RecallKind::Recalled)
    } else if is_state(code, "withdrawn") {
        Some(RecallKind::Withdrawn)
    } else {
        (code == codes::RECALL_REPORTED).then_some(RecallKind::Reported)
    }
}

/// Returns true for reasons that forbid use for every purpose.
pub(super) fn forbids_use(code: &str) -> bool {
    Tone::of_reason(code) == Tone::Bad && recall_cause(code).is_none()
}

const WARNINGS: [&str; 9] = [
    REPORT_DISMISSED,
    REPORT_ENDED,
    codes::LOT_ONLY,
    codes::PRODUCT_ONLY,
    codes::UNIT_ONLY,
    codes::MAIN_CODE_UNKNOWN,
    codes::NOT_DISPENSED,
    codes::DISSOLVED_UNIT,
    codes::RECORDED,
];
