//! Books the correction of an earlier entry without repeating what a stocktake has already booked.
//!
//! A count after a mistake finds its units as a surplus or a loss. The correction then explains that difference, so it
//! takes the difference back instead of changing the stock again.

use super::{
    batch::{Batch, signed},
    journal::{self, BALANCES},
    writer::JournalWriter,
};
use crate::domain::{
    medicines::service::own::BatchKey,
    restrictions::mixed,
    stock::{
        counted::types::{EntryDetails, EntryKind, JournalEntry},
        late::{LATE_MOVEMENTS, LateEntry},
    },
};
use medproof_basics::{
    db::{Readable, Table, Transaction},
    error::Result as NodeResult,
    struct_codec,
};
use medproof_core::identity::MemberId;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;
use std::ops::RangeInclusive;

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

    /// Returns the number of the entry that `number` corrects or repeats, or else `number`.
    pub(crate) fn root(rows: &impl Readable, member: MemberId, number: u64) -> NodeResult<u64> {
        Ok(Self::of_entry(rows, member, number)?.map_or(number, |it| it.original))
    }
}

/// The place of an entry in time. A late entry has happened before its number says.
#[derive(Clone, Copy)]
pub(crate) struct Moment {
    number: u64,
    pub(super) late_ms: Option<u64>,
}

impl Moment {
    pub(crate) fn of_entry(rows: &impl Readable, member: MemberId, number: u64) -> NodeResult<Self> {
        Ok(Self { number, late_ms: LATE_MOVEMENTS.get(rows, &(member, false, number))?.map(|late| late.time_ms) })
    }

    /// Returns the moment of a late entry that is not booked yet.
    pub(crate) const fn late(late: &LateEntry) -> Self {
        Self { number: u64::MAX, late_ms: Some(late.time_ms) }
    }

    /// Returns the time at which the goods of an entry really moved, in Unix ms. A correction has that of its original.
    pub(crate) fn time_of(rows: &impl Readable, member: MemberId, entry: &JournalEntry) -> NodeResult<u64> {
        let root = Correction::root(rows, member, entry.number)?;
        match Self::of_entry(rows, member, root)?.late_ms {
            Some(time_ms) => Ok(time_ms),
            None if root == entry.number => Ok(entry.time_ms),
            None => Ok(journal::entry(rows, member, root)?.time_ms),
        }
    }

    /// Returns true if it had happened at `time_ms`, when the journal had `position` entries.
    pub(crate) fn precedes(self, position: u64, time_ms: u64) -> bool {
        self.number <= position || self.late_ms.is_some_and(|late_ms| late_ms <= time_ms)
    }

    /// Finds the first approved count of a line that came after it.
    pub(crate) fn next_count(self, rows: &impl Readable, line: &(BatchKey, SiteId)) -> NodeResult<Option<CountKey>> {
        for row in COUNTS.under(rows, line) {
            let (key, (.., time_ms)) = row?;
            if self.precedes(key.2, time_ms) {
                return Ok(Some(key));
            }
        }
        Ok(None)
    }
}

/// The part of a count's result that no correction has explained, in base units.
#[derive(Clone, Copy, Default)]
pub(crate) struct Unexplained {
    /// The surplus, or the loss if negative.
    pub(crate) difference: i64,
    /// The cancelled entries that exceeded the difference and so changed the stock. Another mistake may have hidden them.
    pub(crate) cancelled: i64,
    /// Whether a cancellation did not fit the difference. The stock then depends on how staff enter it again.
    pub(crate) needs_recount: bool,
}

impl Unexplained {
    /// Applies the correction of an entry from before the count, and returns the difference that it takes back.
    /// The journal had `position` entries at the count. A late entry after those has changed only the difference.
    pub(crate) fn explain(&mut self, correction: Correction, position: u64) -> i64 {
        let is_amendment = correction.is_amendment || correction.original > position;
        // Entering a cancelled entry again must not use up an unrelated difference.
        let repeated = correction.change.clamp(-self.cancelled.max(0), -self.cancelled.min(0));
        let amended = if is_amendment { correction.change - repeated } else { 0 };
        self.difference -= amended;
        self.cancelled += correction.change - amended;
        let settled = self.cancelled.clamp(self.difference.min(0), self.difference.max(0));
        self.difference -= settled;
        self.cancelled -= settled;
        self.needs_recount |= !is_amendment && correction.change != 0 && (self.difference, self.cancelled) != (0, 0);
        amended + settled
    }

    fn resized(self, old_size: u64, size: u64) -> Self {
        let resize = |units: i64| units.saturating_mul(signed(size)) / signed(old_size.max(1));
        Self { difference: resize(self.difference), cancelled: resize(self.cancelled), ..self }
    }
}

/// Stores the result of an approved count, which saw the entries up to `position`.
///
/// It has also seen the cancellations that earlier counts did not explain, so those counts become a part of it.
pub(crate) fn note_count(
    tx: &Transaction<'_>,
    line: (BatchKey, SiteId),
    (position, time_ms): (u64, u64),
    (mut count, size): (Unexplained, u64),
) -> NodeResult {
    let earlier = COUNTS.under(tx, &line).collect::<NodeResult<Vec<_>>>()?;
    for (key, (open, old_size, _)) in earlier.into_iter().skip_while(|(_, (it, ..))| it.cancelled == 0) {
        count.difference += open.resized(old_size, size).difference;
        COUNTS.remove(tx, &key)?;
    }
    RECOUNTS.set(tx, &line, count.needs_recount.then_some(&()))?;
    end_mixes(tx, &line.0, time_ms)?;
    COUNTS.insert(tx, &(line.0, line.1, position), &(count, size, time_ms))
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
        let counted = self.counted_under((batch, site), correction.original, correction.change)?;
        let explained = self.take_differences(&counted, site, &mut correction)?;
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

    /// Returns the batch under the code whose count has seen that the entry `original` needs a `change`. Boxes of linked
    /// codes share a shelf, so staff may have counted them under either.
    pub(super) fn counted_under(
        &self,
        (batch, site): (&Batch, SiteId),
        original: u64,
        change: i64,
    ) -> Result<Batch, Problem> {
        let has_seen = |batch: &Batch| -> Result<bool, Problem> {
            let Some(key) = self.count_after(batch, site, original)? else { return Ok(false) };
            let (count, ..) = COUNTS.require(self.tx, &key)?;
            Ok((count.difference - count.cancelled).signum() == change.signum())
        };
        if change != 0 && !has_seen(batch)? {
            let size = self.stock(batch, site)?.contents.size();
            for other in self.counted_batches(&batch.product)?.into_iter().filter(|it| it.lot.is_same(&batch.lot)) {
                if has_seen(&other)? && self.stock(&other, site)?.contents.size() == size {
                    return Ok(other);
                }
            }
        }
        Ok(batch.clone())
    }

    /// Finds the first approved count that saw the entry `number`.
    pub(crate) fn count_after(&self, batch: &Batch, site: SiteId, number: u64) -> NodeResult<Option<CountKey>> {
        let member = self.booking.member;
        Moment::of_entry(self.tx, member, number)?.next_count(self.tx, &(batch.key(member), site))
    }

    /// Sums the losses that the approved counts since the entry `number` have found.
    pub(super) fn missed_since(&self, line @ (batch, site): (&Batch, SiteId), number: u64) -> Result<u64, Problem> {
        let mut missed = 0;
        for key in COUNTS.under(self.tx, &(batch.key(self.booking.member), site)).keys() {
            let key = key?;
            missed += if key.2 >= number { self.difference_of(line, &key)?.min(0).unsigned_abs() } else { 0 };
        }
        Ok(missed)
    }

    /// Runs `book` with the number of its first entry, and marks its entries as late.
    pub(super) fn book_late<T>(
        &mut self,
        late: &LateEntry,
        book: impl FnOnce(&mut Self, u64) -> Result<T, Problem>,
    ) -> Result<T, Problem> {
        let Self { tx, booking, .. } = *self;
        let mark = |number| LATE_MOVEMENTS.insert(tx, &(booking.member, false, number), late);
        let first = self.last_number() + 1;
        mark(first)?;
        let result = book(self, first)?;
        (first..=self.last_number()).try_for_each(mark)?;
        Ok(result)
    }

    /// Adds a task to count a batch at a location. The next approved count ends it.
    pub(crate) fn request_recount(&self, batch: &Batch, site: SiteId) -> NodeResult {
        RECOUNTS.insert(self.tx, &(batch.key(self.booking.member), site), &())
    }

    /// Appends an entry like `original`, as of that one's moment. Returns its number.
    pub(crate) fn amend(
        &mut self,
        (batch, site): (&Batch, SiteId),
        original: &JournalEntry,
        change: i64,
        reason: &str,
    ) -> Result<u64, Problem> {
        let root = Correction::root(self.tx, self.booking.member, original.number)?;
        let details = EntryDetails { reason: Some(reason.to_owned()), ..original.details.clone() };
        let mut number = 0;
        self.correct((batch, site), Correction { original: root, change, is_amendment: true }, |journal| {
            number = journal.append(original.kind, batch, site, change, details)?;
            Ok(())
        })?;
        Ok(number)
    }

    /// Gives the counts since the entry `first` to the batch that they really were of.
    pub(super) fn move_counts(&self, [wrong, right]: [&Batch; 2], site: SiteId, first: u64) -> NodeResult {
        let [wrong, right] = [wrong, right].map(|batch| (batch.key(self.booking.member), site));
        if RECOUNTS.contains(self.tx, &wrong)? {
            RECOUNTS.remove(self.tx, &wrong)?;
            RECOUNTS.insert(self.tx, &right, &())?;
        }
        let counts = COUNTS.under(self.tx, &wrong).from(&(wrong.0.clone(), site, first));
        for (key, mut count) in counts.collect::<NodeResult<Vec<_>>>()? {
            COUNTS.remove(self.tx, &key)?;
            let key = (right.0.clone(), site, key.2);
            count.0.difference += COUNTS.get(self.tx, &key)?.map_or(0, |(own, ..)| own.difference);
            COUNTS.insert(self.tx, &key, &count)?;
        }
        Ok(())
    }

    /// Takes `surplus` out of the first count after the entry `original`. That count has seen `right` too, with `loss`.
    pub(super) fn share_count(
        &self,
        [counted, right]: [&Batch; 2],
        (site, original): (SiteId, u64),
        [surplus, loss]: [i64; 2],
    ) -> Result<(), Problem> {
        let Some(key) = self.count_after(counted, site, original)? else { return Ok(()) };
        let time_ms = self.time_of_count(&key)?;
        self.take_differences(counted, site, &mut Correction { original, change: surplus, is_amendment: true })?;
        let count = Unexplained { difference: -loss, ..Unexplained::default() };
        let size = self.stock(right, site)?.contents.size();
        Ok(COUNTS.insert(self.tx, &(right.key(self.booking.member), site, key.2), &(count, size, time_ms))?)
    }

    /// Returns the unexplained difference of the first count after the entry `original`, if there was one.
    pub(super) fn difference_after(
        &self,
        (batch, site): (&Batch, SiteId),
        original: u64,
    ) -> Result<Option<i64>, Problem> {
        let Some(key) = self.count_after(batch, site, original)? else { return Ok(None) };
        self.difference_of((batch, site), &key).map(Some)
    }

    /// Returns the time of a count, in Unix ms.
    pub(super) fn time_of_count(&self, count: &CountKey) -> NodeResult<u64> {
        Ok(COUNTS.require(self.tx, count)?.2)
    }

    pub(super) fn difference_of(&self, (batch, site): (&Batch, SiteId), count: &CountKey) -> Result<i64, Problem> {
        let (count, old_size, _) = COUNTS.require(self.tx, count)?;
        Ok(count.resized(old_size, self.stock(batch, site)?.contents.size()).difference)
    }

    /// Takes the loss out of the first count after the entry `original`, and returns it. A loss below `expected` stays.
    pub(super) fn take_loss(
        &self,
        (batch, site): (&Batch, SiteId),
        original: u64,
        expected: RangeInclusive<i64>,
    ) -> Result<i64, Problem> {
        let loss = -self.difference_after((batch, site), original)?.unwrap_or(0);
        let change = if loss < *expected.start() { 0 } else { -loss.clamp(0, *expected.end()) };
        self.take_differences(batch, site, &mut Correction { original, change, is_amendment: true })?;
        Ok(-change)
    }

    /// Takes the explained units out of the correction and out of the count that saw its original, and returns them.
    fn take_differences(&self, batch: &Batch, site: SiteId, correction: &mut Correction) -> Result<i64, Problem> {
        let Some(key) = self.count_after(batch, site, correction.original)? else { return Ok(0) };
        let size = self.stock(batch, site)?.contents.size();
        let (count, old_size, time_ms) = COUNTS.require(self.tx, &key)?;
        let mut count = Unexplained { needs_recount: false, ..count.resized(old_size, size) };
        let explained = count.explain(*correction, key.2);
        COUNTS.insert(self.tx, &key, &(count, size, time_ms))?;
        if count.needs_recount {
            self.request_recount(batch, site)?;
        }
        // Only cancellations can be left.
        *correction = Correction { change: correction.change - explained, is_amendment: false, ..*correction };
        Ok(explained)
    }
}

/// A batch, a location, and the newest entry that the count saw.
type CountKey = (BatchKey, SiteId, u64);

struct_codec!(Unexplained { difference, cancelled, needs_recount });
struct_codec!(Correction { original, change, is_amendment });

/// The reason of the adjustment that takes a stocktake's difference back.
pub(crate) const COUNT_EXPLAINED: &str = "count-explained";

pub(super) const CORRECTIONS: Table<(MemberId, u64), Correction> = Table::new("stock-correction");
/// Each approved count, with its pack size and time.
const COUNTS: Table<CountKey, (Unexplained, u64, u64)> = Table::new("stock-count");
/// The lines whose stock is uncertain after a correction.
pub(crate) const RECOUNTS: Table<(BatchKey, SiteId), ()> = Table::new("stock-recount");

/// Notes that a batch is sorted, unless some of its stock waits for a count.
pub(super) fn end_mixes(tx: &Transaction<'_>, batch: &BatchKey, time_ms: u64) -> NodeResult {
    for key in BALANCES.under(tx, batch).keys() {
        if RECOUNTS.contains(tx, &(batch.clone(), key?.3))? {
            return Ok(());
        }
    }
    mixed::end(tx, batch, time_ms)
}
