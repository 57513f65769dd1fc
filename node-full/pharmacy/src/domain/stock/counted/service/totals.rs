//! Sums of a batch's journal entries.

use super::{
    box_units::{BoxTracker, Exit},
    journal,
    journal::BATCH_ENTRIES,
    returned_boxes,
};
use crate::domain::{
    medicines::service::own::{self, BatchKey},
    pack_history::{HistoryReader, has_loose_returns},
    stock::counted::types::JournalEntry,
};
use medproof_basics::{db::Readable, error::Result};
use medproof_core::identity::{Lot, MemberId, PackId, ProductCode};
use medproof_ledger::index::LedgerIndex;

/// The packs of a batch, without the units from boxes with serials.
pub(crate) struct PackTotals {
    pub(crate) on_hand: u64,
    /// The units in the packs on hand.
    pub(crate) units: u64,
    pub(crate) removed: [(Exit, u64); 4],
    /// The boxes that have further units in stock, as indexes into [`BoxTracker::boxes`].
    pub(crate) boxes: Vec<usize>,
}

impl PackTotals {
    /// Sums a batch, given by its canonical code, and leaves the units of its boxes to `tracker`.
    ///
    /// It sums units, so that a few tablets do not count as a pack each time they come and go. A pack whose units went
    /// several ways counts once, under the first of them.
    pub(crate) fn read(index: &LedgerIndex<'_>, batch: BatchKey, tracker: &mut BoxTracker) -> Result<Self> {
        let (member, size) = (batch.0, own::batch_contents(index.view(), index, &batch)?.size().cast_signed());
        let mut removed = [Exit::Returned, Exit::WrittenOff, Exit::Lost, Exit::Dispensed].map(|exit| (exit, 0));
        let [mut on_hand, mut in_stock, mut packs] = [0; 3];
        let mut has_boxes = false;
        for entry in of_batch(index.view(), batch) {
            let entry = entry?;
            let change = entry.units_at(size.unsigned_abs());
            let of_boxes = tracker.follow((index.view(), member), &entry, change, in_stock)?;
            has_boxes |= of_boxes != 0;
            in_stock += change - of_boxes;
            on_hand += entry.change;
            if let Some((_, units)) = removed.iter_mut().find(|it| Some(it.0) == Exit::of(&entry)) {
                *units -= change - of_boxes;
                packs -= entry.change;
            }
        }
        let boxes = tracker.end_batch();
        // The journal's own numbers of packs include the boxes' units.
        let packs_of = |units: i64| (units + size - 1).div_euclid(size);
        if !boxes.is_empty() {
            on_hand = packs_of(in_stock);
        }
        if has_boxes {
            packs = packs_of(in_stock + removed.iter().map(|it| it.1).sum::<i64>()) - on_hand;
        }
        let mut shared = packs - removed.iter().map(|it| it.1.div_euclid(size)).sum::<i64>();
        let removed = removed.map(|(exit, units)| {
            let part = i64::from(shared > 0 && units % size != 0);
            shared -= part;
            (exit, (units.div_euclid(size) + part).max(0).unsigned_abs())
        });
        let [on_hand, units] = [on_hand, in_stock].map(|it| it.max(0).unsigned_abs());
        Ok(Self { on_hand, units, removed, boxes })
    }
}

/// Returns true if a pack was dispensed in full, has come back, and has then gone back to the supplier.
pub(crate) fn is_box_sent_back(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<bool> {
    if !has_loose_returns(index.view(), pack)? || returned_boxes::has_units(index, member, pack)? {
        return Ok(false);
    }
    let history = HistoryReader::new(index).read(pack)?;
    let Some(lot) = index.lot_of(pack)?.filter(|_| history.is_emptied()) else { return Ok(false) };
    let mut tracker = BoxTracker::default();
    tracker.add(member, pack.clone(), &history);
    PackTotals::read(index, (member, pack.product.clone(), lot.lot), &mut tracker)?;
    Ok(tracker.boxes.iter().any(|it| it.has_left(Exit::Returned)))
}

/// Iterates over the entries of a batch, oldest first.
pub(crate) fn of_batch(
    rows: &impl Readable,
    batch: (MemberId, ProductCode, Lot),
) -> impl Iterator<Item = Result<JournalEntry>> {
    BATCH_ENTRIES.under(rows, &batch).keys().map(move |key| journal::entry(rows, batch.0, key?.3))
}
