//! Books the correction of an earlier entry without repeating what a stocktake has already booked.
//!
//! A count after a mistake finds its units as a surplus or a loss. The correction then explains that difference, so it
//! takes the difference back instead of changing the stock again.

use super::{
    batch::{Batch, signed},
    writer::JournalWriter,
};
use crate::domain::{
    medicines::service::own::BatchKey,
    stock::counted::types::{EntryDetails, EntryKind, JournalEntry},
};
use medproof_basics::{
    db::{Readable, Table, Transaction},
    error::Result as NodeResult,
    struct_codec,
};
use medproof_core::identity::MemberId;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;

/// A change of the books that moves no goods.
#[derive(Clone, Copy)]
pub(crate) struct Correction {
    /// The number of the wrong entry.
    pub(crate) original: u64,
    /// The base units that no count has explained yet.
    pub(crate) change: i64,
    /// False if the entry is cancelled. Staff may enter it again, so a count explains no more than it found.
    pub(crate) is_amendment: bool,
}

impl Correction {
    /// Reads the correction that an entry is a part of. Only its last entry has a `change`.
    pub(crate) fn of_entry(rows: &impl Readable, member: MemberId, number: u64) -> NodeResult<Option<Self>> {
        CORRECTIONS.get(rows, &(member, number))
    }
}

/// The part of a count's result that no correction has explained, in base units.
#[derive(Clone, Copy, Default)]
pub(crate) struct Unexplained {
    /// The surplus, or the loss if negative.
    pub(crate) difference: i64,
    /// The cancelled entries that exceeded the difference and so changed the stock. Another mistake may have hidden them.
    pub(crate) cancelled: i64,
}

impl Unexplained {
    /// Applies the correction of an entry from before the count, and returns the difference that it takes back.
    pub(crate) fn explain(&mut self, correction: Correction) -> i64 {
        let amended = if correction.is_amendment { correction.change } else { 0 };
        self.difference -= amended;
        self.cancelled += correction.change - amended;
        let settled = self.cancelled.clamp(self.difference.min(0), self.difference.max(0));
        self.difference -= settled;
        self.cancelled -= settled;
        amended + settled
    }

    fn resized(self, old_size: u64, size: u64) -> Self {
        let resize = |units: i64| units.saturating_mul(signed(size)) / signed(old_size.max(1));
        Self { difference: resize(self.difference), cancelled: resize(self.cancelled) }
    }
}

/// Stores the result of an approved count, which saw the entries up to `position`.
///
/// It has also seen the cancellations that earlier counts did not explain, so those counts become a part of it.
pub(crate) fn note_count(
    tx: &Transaction<'_>,
    line: (BatchKey, SiteId),
    position: u64,
    (mut count, size): (Unexplained, u64),
) -> NodeResult {
    let earlier = COUNTS.under(tx, &line).collect::<NodeResult<Vec<_>>>()?;
    for (key, (open, old_size)) in earlier.into_iter().skip_while(|(_, (it, _))| it.cancelled == 0) {
        count.difference += open.resized(old_size, size).difference;
        COUNTS.remove(tx, &key)?;
    }
    COUNTS.insert(tx, &(line.0, line.1, position), &(count, size))
}

impl JournalWriter<'_> {
    /// Runs `book`, which appends the correction's own entries, and reverses the differences that it explains.
    /// Returns the change in the stock.
    pub(super) fn correct(
        &mut self,
        (batch, site): (&Batch, SiteId),
        mut correction: Correction,
        book: impl FnOnce(&mut Self) -> Result<(), Problem>,
    ) -> Result<i64, Problem> {
        let first = self.last_number() + 1;
        let explained = self.take_differences(batch, site, &mut correction)?;
        let details = EntryDetails { reason: Some(COUNT_EXPLAINED.to_owned()), ..EntryDetails::default() };
        // Additions go first, because a balance is never negative.
        if explained < 0 {
            self.append(EntryKind::Adjustment, batch, site, -explained, details.clone())?;
        }
        book(self)?;
        if explained > 0 {
            self.append(EntryKind::Adjustment, batch, site, -explained, details)?;
        }
        for number in first..=self.last_number() {
            let change = if number == self.last_number() { correction.change } else { 0 };
            CORRECTIONS.insert(self.tx, &(self.booking.member, number), &Correction { change, ..correction })?;
        }
        Ok(correction.change)
    }

    /// Changes the units of the receipt `original`, and returns the number of the new entry.
    pub(crate) fn correct_receipt(
        &mut self,
        (batch, original): (&Batch, &JournalEntry),
        (change, is_amendment): (i64, bool),
        details: EntryDetails,
    ) -> Result<u64, Problem> {
        let site = SiteId(original.site);
        let shortfalls = super::dispensing::take_shortfalls(self, batch, original, change)?;
        let covered: i64 = shortfalls.iter().map(|(units, _)| units).sum();
        let correction = Correction { original: original.number, change: change - covered, is_amendment };
        let mut number = 0;
        let added = self.correct((batch, site), correction, |journal| {
            journal.limit_holds(batch, site, journal.stock(batch, site)?.units.saturating_add_signed(change))?;
            number = journal.append(EntryKind::Receipt, batch, site, change, details)?;
            for (units, details) in shortfalls {
                journal.append(EntryKind::Adjustment, batch, site, -units, details)?;
            }
            Ok(())
        })?;
        self.extend_holds(batch, site, added.max(0).unsigned_abs(), original.time_ms)?;
        Ok(number)
    }

    /// Finds the first approved count that saw the entry `number`.
    pub(super) fn count_after(&self, batch: &Batch, site: SiteId, number: u64) -> NodeResult<Option<CountKey>> {
        let key = batch.key(self.booking.member);
        COUNTS.under(self.tx, &(key.clone(), site)).from(&(key, site, number)).keys().next().transpose()
    }

    /// Takes the explained units out of the correction and out of the count that saw its original, and returns them.
    fn take_differences(&self, batch: &Batch, site: SiteId, correction: &mut Correction) -> Result<i64, Problem> {
        let Some(key) = self.count_after(batch, site, correction.original)? else { return Ok(0) };
        let size = self.stock(batch, site)?.contents.size();
        let (count, old_size) = COUNTS.require(self.tx, &key)?;
        let mut count = count.resized(old_size, size);
        let explained = count.explain(*correction);
        COUNTS.insert(self.tx, &key, &(count, size))?;
        // Only cancellations can be left.
        *correction = Correction { change: correction.change - explained, is_amendment: false, ..*correction };
        Ok(explained)
    }
}

/// A batch, a location, and the newest entry that the count saw.
type CountKey = (BatchKey, SiteId, u64);

struct_codec!(Unexplained { difference, cancelled });
struct_codec!(Correction { original, change, is_amendment });

/// The reason of the adjustment that takes a stocktake's difference back.
const COUNT_EXPLAINED: &str = "count-explained";

const CORRECTIONS: Table<(MemberId, u64), Correction> = Table::new("stock-correction");
/// Each approved count, with the pack size at the time.
const COUNTS: Table<CountKey, (Unexplained, u64)> = Table::new("stock-count");
