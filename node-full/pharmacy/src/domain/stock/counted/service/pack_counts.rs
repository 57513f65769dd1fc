//! The counts of opened packs, and the corrections that have changed their contents since.
//!
//! Undoing a dispensing from before a count puts units into the pack that the count did not see. Its late entry must take
//! exactly those out again, or it would cancel a real loss or surplus.

use crate::domain::{
    pack_history::{DispensingEvent, HistoryReader, LOOSE_RETURNS, UNDONE_OFF_LEDGER},
    stock::late::LATE_REQUESTS,
};
use medproof_basics::{
    db::{Readable, Table, Transaction},
    error::Result,
    struct_codec,
};
use medproof_core::identity::{MemberId, PackId};
use medproof_ledger::index::LedgerIndex;

/// The place of a count in a pack's history.
#[derive(Clone, Copy)]
pub(super) struct CountMark {
    /// The number of dispensings before the count.
    pub(super) dispensings: u64,
    pub(super) time_ms: u64,
    /// The corrections that the count has seen, in base units.
    pub(super) baseline: i64,
}

impl CountMark {
    /// Marks the end of the pack's history.
    pub(super) fn new(index: &LedgerIndex<'_>, key: &PackKey, time_ms: u64) -> Result<Self> {
        let dispensings = HistoryReader::new(index).read(&key.1)?.dispensings.len() as u64;
        let mark = Self { dispensings, time_ms, baseline: 0 };
        Ok(Self { baseline: mark.refill(index, key)?, ..mark })
    }

    /// Sums the units that undos of earlier dispensings have put back, less those that late entries have taken.
    pub(super) fn refill(self, index: &LedgerIndex<'_>, key @ (member, pack): &PackKey) -> Result<i64> {
        let mut units = -self.baseline - TAKEN_OFF_LEDGER.get(index.view(), key)?.unwrap_or(0);
        for (number, it) in (0..).zip(HistoryReader::new(index).read(pack)?.dispensings) {
            let back = put_back(index.view(), pack, &it)?;
            if number < self.dispensings {
                units += back;
            } else if LATE_REQUESTS.get(index.view(), &(*member, it.id))?.is_some_and(|it| it.time_ms <= self.time_ms) {
                units -= i64::from(it.amount) - back;
            }
        }
        Ok(units)
    }
}

/// Stores that an approved stocktake has counted a pack's contents.
pub(crate) fn note_count(tx: &Transaction<'_>, index: &LedgerIndex<'_>, key: &PackKey, time_ms: u64) -> Result {
    UNCERTAIN_PACKS.remove(tx, key)?;
    PACK_COUNTS.insert(tx, key, &(CountMark::new(index, key, time_ms)?, 0))
}

/// Like [`note_count`], for a count at `time_ms` that the pack's history has gone on from.
pub(crate) fn note_earlier_count(tx: &Transaction<'_>, index: &LedgerIndex<'_>, key: &PackKey, time_ms: u64) -> Result {
    let all = HistoryReader::new(index).read(&key.1)?.dispensings;
    let dispensings = all.iter().filter(|it| it.head.time.0 <= time_ms).count() as u64;
    let mark = CountMark { dispensings, time_ms, baseline: 0 };
    PACK_COUNTS.insert(tx, key, &(CountMark { baseline: mark.refill(index, key)?, ..mark }, 0))
}

/// Returns the units that undos have put into a pack since a count after `time_ms`.
pub(crate) fn refill(index: &LedgerIndex<'_>, key: &PackKey, time_ms: u64) -> Result<u64> {
    let mark = PACK_COUNTS.get(index.view(), key)?.filter(|(mark, _)| time_ms <= mark.time_ms);
    mark.map_or(Ok(0), |(mark, _)| Ok(mark.refill(index, key)?.max(0).unsigned_abs()))
}

/// Notes that a late entry in the journal has used up `units` of a pack's [`refill`].
pub(crate) fn take_refill(tx: &Transaction<'_>, key: &PackKey, units: u64) -> Result {
    let taken = TAKEN_OFF_LEDGER.get(tx, key)?.unwrap_or(0).saturating_add_unsigned(units);
    TAKEN_OFF_LEDGER.set(tx, key, (taken > 0).then_some(&taken))
}

/// Notes that `change` more units of a pack's surplus were taken back. Asks for a recount while the stock is not as counted.
pub(super) fn settle(tx: &Transaction<'_>, index: &LedgerIndex<'_>, key: &PackKey, change: i64) -> Result {
    let Some((mark, explained)) = PACK_COUNTS.get(tx, key)? else { return Ok(()) };
    PACK_COUNTS.insert(tx, key, &(mark, explained + change))?;
    let refill = mark.refill(index, key)?;
    // A corrected pack size also takes a surplus back, without any refill.
    UNCERTAIN_PACKS.set(tx, key, (refill < 0 || refill > explained + change).then_some(&()))
}

/// Returns the units of a dispensing that are in its pack again.
fn put_back(rows: &impl Readable, pack: &PackId, dispensing: &DispensingEvent) -> Result<i64> {
    let mut units = dispensing.returned;
    for table in [LOOSE_RETURNS, UNDONE_OFF_LEDGER] {
        units = units.saturating_sub(table.get(rows, &(pack.clone(), dispensing.id))?.map_or(0, |it| it.0));
    }
    Ok(units.into())
}

type PackKey = (MemberId, PackId);

struct_codec!(CountMark { dispensings, time_ms, baseline });

/// Each pack's newest count, with the surplus that has been taken back since.
pub(super) const PACK_COUNTS: Table<PackKey, (CountMark, i64)> = Table::new("pack-count");
/// The packs whose contents are uncertain after a correction.
pub(crate) const UNCERTAIN_PACKS: Table<PackKey, ()> = Table::new("pack-recount");
const TAKEN_OFF_LEDGER: Table<PackKey, i64> = Table::new("pack-refill-taken");
