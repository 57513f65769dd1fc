//! Notes the entries that change which stock a temperature log was about. The workflow for readings traces it again.

use super::{batch::Batch, corrections::Moment, journal::BATCH_ENTRIES, writer::JournalWriter};
use crate::domain::{medicines::service::own::BatchKey, stock::counted::types::JournalEntry};
use medproof_basics::{
    db::{Json, Table},
    error::Result,
};
use serde::{Deserialize, Serialize};

/// A change that temperature alerts do not reflect yet.
#[derive(Deserialize, Serialize)]
pub(crate) struct RetraceDue {
    /// The time from which the books were wrong.
    pub(crate) since_ms: u64,
    /// Whether spoiled stock may have no hold. Otherwise only patients may be missing.
    pub(crate) needs_holds: bool,
    pub(crate) staff: String,
}

impl JournalWriter<'_> {
    /// Asks to trace two batches again, or one that is given twice.
    pub(crate) fn request_retrace(&self, [one, other]: [&Batch; 2], since_ms: u64, needs_holds: bool) -> Result {
        let key = (self.last_number(), one.key(self.booking.member), other.key(self.booking.member));
        let needs_holds = needs_holds || RETRACES_DUE.get(self.tx, &key)?.is_some_and(|it| it.needs_holds);
        RETRACES_DUE.insert(self.tx, &key, &RetraceDue { since_ms, needs_holds, staff: self.booking.staff.to_owned() })
    }

    /// Like [`Self::request_retrace`], because the entries `since` of `wrong` may be of `right`.
    pub(super) fn retrace_correction(&self, [wrong, right]: [&Batch; 2], since: &[JournalEntry]) -> Result {
        let Some(first) = since.first() else { return Ok(()) };
        let member = self.booking.member;
        // Staff may have confused the two if the right batch had stock of its own. The view shows the uncorrected books.
        let before = self.index.view();
        let newest = BATCH_ENTRIES.under(before, &right.key(member)).descending().first()?;
        let had_stock =
            newest.is_some_and(|(key, ())| key.3 > first.number) || !right.sites(before, member)?.is_empty();
        self.request_retrace([wrong, right], Moment::time_of(self.tx, member, first)?, had_stock)
    }
}

/// The changes, by the journal's length then and their two batches.
pub(crate) const RETRACES_DUE: Table<(u64, BatchKey, BatchKey), Json<RetraceDue>> = Table::new("stock-retrace-due");
