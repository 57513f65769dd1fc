//! Sums of a batch's journal entries.

use super::{journal, journal::BATCH_ENTRIES};
use crate::domain::{
    medicines::service::own::{self, BatchKey},
    stock::counted::types::{EntryKind, JournalEntry},
};
use medproof_basics::{db::Readable, error::Result};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;

/// The packs of some batches.
#[derive(Default)]
pub(crate) struct PackTotals {
    pub(crate) on_hand: i64,
    /// The packs that were returned to the supplier, written off, lost and dispensed.
    pub(crate) removed: [u64; 4],
    /// Whether each of those figures includes an opened pack.
    has_part: [bool; 4],
    pub(crate) from_serials: ReturnedUnits,
}

/// The units that patients have brought back beyond those that they got by count. They are from packs with serials.
#[derive(Clone, Copy, Default)]
pub(crate) struct ReturnedUnits {
    pub(crate) units: u64,
    /// The packs that hold them.
    pub(crate) packs: u64,
    /// The units that would fill those packs.
    pub(crate) lacking: u64,
    /// The units of a full pack.
    pub(crate) size: u64,
}

impl PackTotals {
    /// Adds a batch, given by its canonical code.
    ///
    /// It sums units, so that a few tablets do not count as a pack each time they come and go. A pack whose units went
    /// several ways counts once, under the first of them.
    pub(crate) fn add(&mut self, index: &LedgerIndex<'_>, batch: BatchKey) -> Result {
        let size = own::batch_contents(index.view(), index, &batch)?.size().cast_signed();
        let [mut returned, mut written_off, mut lost, mut dispensed, mut packs] = [0; 5];
        for entry in of_batch(index.view(), batch) {
            let entry = entry?;
            self.on_hand += entry.change;
            let units = match entry.kind {
                EntryKind::Receipt | EntryKind::Move => continue,
                // Sold goods are in the buyer's figures.
                _ if entry.sale().is_some() => continue,
                EntryKind::SupplierReturn => &mut returned,
                EntryKind::WriteOff => &mut written_off,
                // A surplus in a pack with a serial shows that less was dispensed from it.
                EntryKind::Adjustment if entry.details.serial.is_some() => &mut dispensed,
                EntryKind::Adjustment => &mut lost,
                EntryKind::Dispense | EntryKind::Undo | EntryKind::PatientReturn => &mut dispensed,
            };
            *units -= entry.units_at(size.unsigned_abs());
            packs -= entry.change;
        }
        let units = [returned, written_off, lost, dispensed];
        let mut shared = packs - units.iter().map(|it| it.div_euclid(size)).sum::<i64>();
        for ((total, has_part), units) in self.removed.iter_mut().zip(&mut self.has_part).zip(units) {
            let part = i64::from(shared > 0 && units % size != 0);
            shared -= part;
            *has_part |= part > 0;
            *total += (units.div_euclid(size) + part).max(0).unsigned_abs();
        }
        self.from_serials.add(dispensed.min(0).unsigned_abs(), size.unsigned_abs());
        Ok(())
    }

    /// Takes `count` packs of returned units out of the totals, and returns the number of those that are on hand.
    pub(crate) fn remove_returned(&mut self, mut count: u64) -> u64 {
        let mut take = |column: &mut u64, limit: u64| {
            let taken = count.min(*column).min(limit);
            *column -= taken;
            count -= taken;
            taken
        };
        for (column, has_part) in self.removed.iter_mut().zip(self.has_part) {
            take(column, has_part.into());
        }
        let on_hand = take(&mut self.on_hand.max(0).unsigned_abs(), u64::MAX);
        self.on_hand -= on_hand.cast_signed();
        for column in &mut self.removed {
            take(column, u64::MAX);
        }
        on_hand
    }
}

impl ReturnedUnits {
    fn add(&mut self, units: u64, size: u64) {
        if units > 0 {
            self.units += units;
            self.packs += units.div_ceil(size);
            self.lacking += units.next_multiple_of(size) - units;
            self.size = self.size.max(size);
        }
    }
}

/// Iterates over the entries of a batch, oldest first.
pub(crate) fn of_batch(
    rows: &impl Readable,
    batch: (MemberId, ProductCode, Lot),
) -> impl Iterator<Item = Result<JournalEntry>> {
    BATCH_ENTRIES.under(rows, &batch).keys().map(move |key| journal::entry(rows, batch.0, key?.3))
}
