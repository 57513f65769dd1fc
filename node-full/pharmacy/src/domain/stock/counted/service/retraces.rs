//! Notes the entries that change which stock a temperature log was about. The workflow for readings traces it again.

use super::{batch::Batch, corrections::Moment, journal::BATCH_ENTRIES, writer::JournalWriter};
use crate::domain::{
    medicines::service::own::BatchKey, restrictions::stock_holds::StoredHold, stock::counted::types::JournalEntry,
};
use medproof_basics::{
    db::{Json, Table},
    error::Result,
};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;
use serde::{Deserialize, Serialize};

/// A change that temperature alerts do not reflect yet.
#[derive(Deserialize, Serialize)]
pub(crate) struct RetraceDue {
    /// The time from which the books were wrong.
    pub(crate) since_ms: u64,
    pub(crate) gap: RetraceGap,
    /// Whether goods have changed their location, so that stored logs may apply to a batch that no alert is about.
    pub(crate) has_moved: bool,
    pub(crate) staff: String,
}

/// The things that an alert may lack. Each includes those before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
pub(crate) enum RetraceGap {
    /// Doses from before the alert.
    EarlierDoses,
    /// Any doses.
    Doses,
    /// Holds on stock.
    Holds,
}

impl JournalWriter<'_> {
    /// Holds all of `found` at a location, because a count may have found the warm packs of `lost` among it.
    pub(super) fn hold_warm_find(
        &self,
        [lost, found]: [&Batch; 2],
        site: SiteId,
        hold: &StoredHold,
    ) -> std::result::Result<(), Problem> {
        self.hold_all((found, site), &hold.clone().unconfirmed())?;
        Ok(self.request_retrace([lost, found], hold.time_ms, RetraceGap::Doses)?)
    }

    /// Asks to trace a past dose that is about to be booked. It counts whatever its time, unless the stock is released.
    pub(super) fn retrace_dose(&self, batch: &Batch, site: SiteId) -> std::result::Result<(), Problem> {
        let is_held = !self.temperature_holds(batch, site)?.is_empty();
        Ok(self.request_retrace([batch; 2], 0, if is_held { RetraceGap::Doses } else { RetraceGap::EarlierDoses })?)
    }

    /// Asks to trace two batches again, or one that is given twice.
    fn request_retrace(&self, batches: [&Batch; 2], since_ms: u64, gap: RetraceGap) -> Result {
        self.note_retrace(batches, RetraceDue { since_ms, gap, has_moved: false, staff: self.booking.staff.to_owned() })
    }

    /// Like [`Self::request_retrace`], because some of `batch` really arrived at a location at `since_ms`.
    pub(crate) fn retrace_arrival(&self, batch: &Batch, since_ms: u64, gap: RetraceGap) -> Result {
        self.note_retrace(
            [batch; 2],
            RetraceDue { since_ms, gap, has_moved: true, staff: self.booking.staff.to_owned() },
        )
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
        let gap = if had_stock { RetraceGap::Holds } else { RetraceGap::Doses };
        self.request_retrace([wrong, right], Moment::time_of(self.tx, member, first)?, gap)
    }

    fn note_retrace(&self, [one, other]: [&Batch; 2], mut due: RetraceDue) -> Result {
        let key = (self.last_number(), one.key(self.booking.member), other.key(self.booking.member));
        if let Some(it) = RETRACES_DUE.get(self.tx, &key)? {
            due.since_ms = due.since_ms.min(it.since_ms);
            due.gap = due.gap.max(it.gap);
            due.has_moved |= it.has_moved;
        }
        RETRACES_DUE.insert(self.tx, &key, &due)
    }
}

/// The changes, by the journal's length then and their two batches.
pub(crate) const RETRACES_DUE: Table<(u64, BatchKey, BatchKey), Json<RetraceDue>> = Table::new("stock-retrace-due");
