//! The result of verifying a recall notice.

use crate::{MemberInfo, record::record};

record! {
    /// A recall or withdrawal that is in force.
    Recalled {
        /// The numeric event kind, as listed in `docs/reference/events.md`.
        kind: u16,
        /// The day on which the recall or withdrawal was ordered, counted from 1970-01-01.
        day: u32,
        /// The numeric code of the role in which the member ordered the recall or withdrawal.
        role: u8,
        /// Severity from 1 (highest) to 3 (lowest), or 0 if not stated.
        severity: u8,
        /// The reason code, or 0 if not stated.
        reason: u8,
        /// The member that ordered it, if proved.
        sender: Option<MemberInfo>,
    }
}
