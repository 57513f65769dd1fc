//! Recognises a receipt whose goods the books have had as another batch: in a receipt that staff reduce, or in a surplus.
//!
//! That corrects a batch number too, so the other batch's patients may have got the new one.

use super::{
    batch::Batch,
    corrections::{Correction, Moment},
    delivery_note::{IMPORT_NOTE, fold},
    journal::{self, BATCH_ENTRIES},
    restatement::RESTATEMENTS,
    scan,
    writer::JournalWriter,
};
use crate::domain::{
    medicines::service::links,
    stock::counted::types::{EntryKind, JournalEntry},
};
use medproof_basics::db::Table;
use medproof_core::identity::{MemberId, ProductCode};
use medproof_platform::api::{names, problem::Problem};
use medproof_rules::body::SiteId;

impl JournalWriter<'_> {
    /// Stores that the entry `number` has reduced a receipt, and compares it with the recent receipts.
    pub(super) fn note_reduction(&self, batch: &Batch, number: u64) -> Result<(), Problem> {
        let member = self.booking.member;
        REDUCTIONS.insert(self.tx, &(member, batch.product.clone(), number), &())?;
        let reduction = journal::entry(self.tx, member, number)?;
        for other in scan::in_stock(&self.index, member, &batch.product, None)? {
            for key in BATCH_ENTRIES.under(self.tx, &other.key(member)).descending().keys() {
                let Some(entry) = self.if_recent(key?.3)? else { break };
                let is_receipt = entry.kind == EntryKind::Receipt && entry.details.serial.is_none();
                if is_receipt
                    && !entry.corrects_receipt()
                    && !RESTATEMENTS.contains(self.tx, &(member, entry.number))?
                {
                    self.mix_if_replaced(&reduction, (&other, &entry))?;
                }
            }
        }
        Ok(())
    }

    /// Compares the new receipt `number` with the recent reductions.
    pub(super) fn note_receipt(&self, batch: &Batch, number: u64) -> Result<(), Problem> {
        let member = self.booking.member;
        for product in links::products(&self.index, member, &batch.product)? {
            for key in REDUCTIONS.under(self.tx, &(member, product)).descending().keys() {
                let Some(reduction) = self.if_recent(key?.2)? else { break };
                self.mix_if_replaced(&reduction, (batch, &journal::entry(self.tx, member, number)?))?;
            }
        }
        Ok(())
    }

    /// Looks for the goods of the late receipt `number` in the surplus of another batch, if no count has seen their own.
    pub(super) fn mix_if_counted(&self, (batch, site): (&Batch, SiteId), number: u64) -> Result<(), Problem> {
        if self.count_after(batch, site, number)?.is_some() {
            return Ok(());
        }
        for other in scan::in_stock(&self.index, self.booking.member, &batch.product, None)? {
            if self.difference_after((&other, site), number)? > Some(0) {
                self.mix([&other, batch], number, &self.entries_since(&other, number)?)?;
            }
        }
        Ok(())
    }

    fn entries_since(&self, batch: &Batch, receipt: u64) -> Result<Vec<JournalEntry>, Problem> {
        let arrival = Moment::of_entry(self.tx, self.booking.member, receipt)?;
        Ok(self.live_entries(batch)?.into_iter().filter(|it| arrival.precedes(it.number, it.time_ms)).collect())
    }

    fn if_recent(&self, number: u64) -> Result<Option<JournalEntry>, Problem> {
        let entry = journal::entry(self.tx, self.booking.member, number)?;
        Ok((entry.time_ms + MAX_GAP_MS >= self.now.0).then_some(entry))
    }

    fn mix_if_replaced(
        &self,
        reduction: &JournalEntry,
        (right, receipt): (&Batch, &JournalEntry),
    ) -> Result<(), Problem> {
        let member = self.booking.member;
        let wrong = Batch::find(&self.index, &names::product(&reduction.product)?, &names::lot(&reduction.lot)?)?;
        let first = journal::entry(self.tx, member, Correction::root(self.tx, member, reduction.number)?)?;
        if wrong.lot.is_same(&right.lot) || receipt.time_ms <= first.time_ms || !is_same_delivery(reduction, receipt) {
            return Ok(());
        }
        let since = self.entries_since(&wrong, first.number)?;
        // While nothing has left, the two entries have put everything right.
        let has_left = |it: &JournalEntry| it.kind != EntryKind::Receipt || it.details.serial.is_some();
        if since.iter().any(has_left) {
            self.mix([&wrong, right], receipt.number, &since)?;
        }
        Ok(())
    }
}

/// Compares the suppliers, and the delivery notes or, if one is missing, the quantities.
fn is_same_delivery(reduction: &JournalEntry, receipt: &JournalEntry) -> bool {
    if let [Some(one), Some(other)] = [reduction, receipt].map(|it| it.details.supplier.as_deref().map(fold))
        && !one.contains(&other)
        && !other.contains(&one)
    {
        return false;
    }
    match [reduction, receipt].map(|it| it.details.delivery_note.as_deref()) {
        [Some(one), Some(other)] if ![one, other].contains(&IMPORT_NOTE) => fold(one) == fold(other),
        _ => reduction.units.map(|it| -it.change) == receipt.units.map(|it| it.change),
    }
}

/// The entries that have reduced a receipt.
const REDUCTIONS: Table<(MemberId, ProductCode, u64), ()> = Table::new("stock-receipt-reduction");
/// Maximum time between a reduction and the receipt that replaces it.
const MAX_GAP_MS: u64 = 7 * 86_400_000;
