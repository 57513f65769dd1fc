//! Changes the quantity of an earlier movement, or enters that movement late.

use super::{
    batch::{Batch, signed},
    corrections::{Correction, Moment},
    dispensing::take_shortfalls,
    restatement::sites,
    writer::JournalWriter,
};
use crate::domain::stock::{
    counted::types::{EntryDetails, EntryKind},
    late::LateEntry,
};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;

impl JournalWriter<'_> {
    /// Changes the units of the entry `original`, which happened at `since_ms`. Returns the new entry's number.
    pub(crate) fn correct_quantity(
        &mut self,
        kind: EntryKind,
        (batch, site): (&Batch, SiteId),
        (original, since_ms): (u64, u64),
        (change, is_amendment): (i64, bool),
        details: EntryDetails,
    ) -> Result<u64, Problem> {
        let usable = if kind == EntryKind::PatientReturn { 0 } else { change };
        let shortfalls = take_shortfalls(self, (batch, site), original, usable)?;
        let covered: i64 = shortfalls.iter().map(|(units, _)| units).sum();
        let correction = Correction { original, change: change - covered, is_amendment };
        let is_booked = original <= self.last_number();
        let wrong_move =
            if kind == EntryKind::Receipt && is_booked { self.wrong_move((batch, site), correction)? } else { None };
        let (other, moved) = wrong_move.unwrap_or((site, 0));
        let reason = details.reason.clone();
        self.amend_move(batch, [other, site], (original, -moved), reason.as_deref())?;
        let mut number = 0;
        let added = self.correct((batch, site), correction, |journal| {
            // A move must name its hold, which goes with it.
            number = if kind == EntryKind::Move {
                journal.append(kind, batch, site, change, details)?
            } else {
                journal.append_past(kind, (batch, site), change, details)?
            };
            for (units, details) in shortfalls {
                journal.append(EntryKind::Adjustment, batch, site, -units, details)?;
            }
            Ok(())
        })?;
        self.amend_move(batch, [site, other], (original, moved), reason.as_deref())?;
        // Returned units are not those that a past entry took from a hold.
        let cover = if kind == EntryKind::PatientReturn { Self::extend_holds } else { Self::restore_holds };
        let added = (added - moved).max(0).unsigned_abs();
        cover(self, batch, site, added, since_ms)?;
        let late_ms = Moment::of_entry(self.tx, self.booking.member, original)?.late_ms;
        if kind == EntryKind::Receipt && is_booked {
            self.hold_missed((batch, site), (site, late_ms.unwrap_or(since_ms)), added)?;
        }
        if kind == EntryKind::Receipt && change < 0 {
            self.note_reduction(batch, number)?;
        }
        if kind == EntryKind::Receipt && late_ms.is_some() {
            self.mix_if_counted((batch, site), original)?;
        }
        Ok(number)
    }

    /// Appends an entry that may be late. Returns its number.
    pub(crate) fn append_as_of(
        &mut self,
        late: Option<&LateEntry>,
        kind: EntryKind,
        (batch, site): (&Batch, SiteId),
        change: i64,
        details: EntryDetails,
    ) -> Result<u64, Problem> {
        let Some(late) = late else { return self.append(kind, batch, site, change, details) };
        self.book_late(late, |journal, first| {
            journal.correct_quantity(kind, (batch, site), (first, late.time_ms), (change, true), details)
        })
    }

    /// Sums the base units of the entry `root` and its corrections in a batch, for one kind or for all.
    pub(crate) fn net_units(
        &self,
        (batch, site): (&Batch, SiteId),
        root: u64,
        kind: Option<EntryKind>,
    ) -> Result<i64, Problem> {
        let size = self.stock(batch, site)?.contents.size();
        let mut units = 0;
        for entry in self.live_entries(batch)?.iter().filter(|it| kind.is_none_or(|kind| it.kind == kind)) {
            if Correction::root(self.tx, self.booking.member, entry.number)? == root {
                units += entry.units_at(size);
            }
        }
        Ok(units)
    }

    /// Finds the location whose count has seen the mistake in a receipt, because its goods moved on under the same wrong
    /// quantity. Returns it with the change in that move. If that is only a guess, asks for a count.
    fn wrong_move(
        &self,
        (batch, site): (&Batch, SiteId),
        correction: Correction,
    ) -> Result<Option<(SiteId, i64)>, Problem> {
        let Correction { original, change, .. } = correction;
        if change == 0 || self.count_after(batch, site, original)?.is_some() {
            return Ok(None);
        }
        let mut counted = Vec::new();
        let entries = self.live_entries(batch)?;
        for other in sites(&entries) {
            let difference = self.difference_after((batch, other), original)?;
            counted.extend(difference.filter(|it| it.signum() == change.signum()).map(|it| (other, it)));
        }
        let Some((other, difference)) = counted.into_iter().min_by_key(|(_, it)| it.abs_diff(change)) else {
            return Ok(None);
        };
        let stock = self.stock(batch, site)?;
        let typed = self.net_units((batch, site), original, Some(EntryKind::Receipt))?;
        let moves =
            entries.iter().filter(|it| it.kind == EntryKind::Move && it.site == other.0 && it.number > original);
        let is_certain =
            difference == change && moves.map(|it| it.units_at(stock.contents.size())).any(|it| it == typed);
        if !is_certain {
            self.request_recount(batch, site)?;
        }
        let moved = if is_certain { change } else { (signed(stock.units) + change).max(difference).min(0) };
        Ok(Some((other, moved)))
    }

    /// Books a move as of the entry `original`.
    fn amend_move(
        &mut self,
        batch: &Batch,
        [from, to]: [SiteId; 2],
        (original, units): (u64, i64),
        reason: Option<&str>,
    ) -> Result<(), Problem> {
        for (site, other, change) in [(from, to, -units), (to, from, units)].into_iter().filter(|_| units > 0) {
            let details = EntryDetails {
                other_site: Some(other.0),
                reason: reason.map(str::to_owned),
                ..EntryDetails::default()
            };
            self.correct((batch, site), Correction { original, change, is_amendment: true }, |journal| {
                journal.append(EntryKind::Move, batch, site, change, details).map(drop)
            })?;
        }
        Ok(())
    }
}
