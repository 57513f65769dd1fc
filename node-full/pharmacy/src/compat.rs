//! Deprecated names from earlier releases. New code must not use them.

use crate::{
    domain::members::service::approval::{ApprovalProgress, ApprovalRequest, DecodedRequest},
    workflows::lists::{import::ImportPlan, types::import::RowOutcome},
};
use medproof_basics::error::Result;
use medproof_core::header::UnixMillis;

#[doc(hidden)]
impl ApprovalRequest {
    #[deprecated(note = "renamed to `check_not_expired`")]
    pub fn require_in_time(&self, now: UnixMillis) -> Result {
        self.check_not_expired(now)
    }

    #[deprecated(note = "renamed to `progress`")]
    pub fn standing(&self, decoded: &DecodedRequest) -> Result<ApprovalProgress> {
        self.progress(decoded)
    }
}

#[doc(hidden)]
impl ImportPlan {
    #[deprecated(note = "renamed to `row_outcomes`")]
    pub fn fates(&self) -> [&[RowOutcome]; 2] {
        self.row_outcomes()
    }
}
