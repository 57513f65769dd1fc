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
    /// The whole packs that patients have brought back beyond those dispensed by count. They had serials.
    pub(crate) from_serials: u64,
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
                EntryKind::Adjustment => &mut lost,
                EntryKind::Dispense | EntryKind::Undo | EntryKind::PatientReturn => &mut dispensed,
            };
            *units -= entry.units_at(size.unsigned_abs());
            packs -= entry.change;
        }
        let units = [returned, written_off, lost, dispensed];
        let mut shared = packs - units.iter().map(|it| it.div_euclid(size)).sum::<i64>();
        for (total, units) in self.removed.iter_mut().zip(units) {
            let part = i64::from(shared > 0 && units % size != 0);
            shared -= part;
            *total += (units.div_euclid(size) + part).max(0).unsigned_abs();
        }
        self.from_serials += (dispensed.min(0) / size).unsigned_abs();
        Ok(())
    }
}

/// Iterates over the entries of a batch, oldest first.
pub(crate) fn of_batch(
    rows: &impl Readable,
    batch: (MemberId, ProductCode, Lot),
) -> impl Iterator<Item = Result<JournalEntry>> {
    BATCH_ENTRIES.under(rows, &batch).keys().map(move |key| journal::entry(rows, batch.0, key?.3))
}
