//! Recognises a receipt whose goods the books have had as another batch: in a reduced receipt, a surplus or a shortfall.
//!
//! That corrects a batch number too, so the other batch's patients may have got the new one.

use super::{
    batch::{Batch, signed},
    corrections::{Correction, Moment},
    delivery_note::{IMPORT_NOTE, fold},
    dispensing::{SHORTFALL_REASON, take_shortfalls},
    journal,
    restatement::RESTATEMENTS,
    scan,
    writer::JournalWriter,
};
use crate::domain::{
    medicines::service::{links, own::BatchKey},
    restrictions::mixed::MixSource,
    stock::counted::types::{EntryDetails, EntryKind, JournalEntry},
};
use medproof_basics::{db::Table, keyring::from_hex};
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
            for entry in self.booked_since(&other, self.now.0.saturating_sub(MAX_GAP_MS))? {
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

    /// Looks for the goods of the late receipt `number` in the surplus or shortfall of another batch, unless a count
    /// found them as their own.
    pub(super) fn mix_if_counted(
        &mut self,
        line @ (batch, site): (&Batch, SiteId),
        number: u64,
    ) -> Result<(), Problem> {
        let mut units = self.net_units(line, number, Some(EntryKind::Receipt))?;
        let own = self.difference_after(line, number)?;
        if units == 0 || own >= Some(0) {
            return Ok(());
        }
        let mut surpluses = Vec::new();
        let member = self.booking.member;
        let arrival_ms = Moment::time_of(self.tx, member, &journal::entry(self.tx, member, number)?)?;
        for other in self.counted_batches(&batch.product)? {
            let surplus = self.difference_after((&other, site), number)?.unwrap_or(0);
            if !other.lot.is_same(&batch.lot) && (surplus > 0 || self.has_shortfall((&other, site), arrival_ms)?) {
                self.mix([&other, batch], MixSource::Receipt(number), &self.entries_since(&other, number)?)?;
                if own.is_none() {
                    units -= self.lend([batch, &other], (site, number), units)?;
                }
            }
            surpluses.extend(own.is_none().then_some((other, surplus)));
        }
        // A small surplus more likely has another cause, and the count left the delivery out.
        let large = surpluses.into_iter().filter(|(_, it)| units > 0 && 2 * it > units);
        match large.min_by_key(|(_, it)| it.abs_diff(units)) {
            Some((other, surplus)) => self.take_surplus([&other, batch], (site, number), surplus.min(units)),
            None => Ok(()),
        }
    }

    /// Covers the shortfalls of `short` with up to `units` of the receipt `number`. Returns the units that this takes.
    fn lend(&mut self, [late, short]: [&Batch; 2], (site, number): (SiteId, u64), units: i64) -> Result<i64, Problem> {
        let member = self.booking.member;
        let receipt = journal::entry(self.tx, member, number)?;
        let reason = format!("{} → {}", late.lot.as_str(), short.lot.as_str());
        let available = units.min(signed(self.stock(late, site)?.free()));
        let mut lent = 0;
        for (units, details) in take_shortfalls(self, (short, site), number, available)? {
            let key = (member, dispensing_id(&details), self.last_number());
            LOANS.insert(self.tx, &key, &(late.key(member), number, units))?;
            self.shift([late, short], site, (&receipt, units), &reason)?;
            let reversal = self.append(EntryKind::Adjustment, short, site, -units, details)?;
            self.mark(reversal, &receipt, (false, &reason))?;
            lent += units;
        }
        Ok(lent)
    }

    /// Gives back what [`Self::lend`] took for a dispensing, whose undo has `added` units. Returns those that stay.
    pub(super) fn repay(
        &mut self,
        (short, site): (&Batch, SiteId),
        dispensed: &JournalEntry,
        mut added: u64,
    ) -> Result<u64, Problem> {
        let member = self.booking.member;
        let loans = LOANS.under(self.tx, &(member, dispensing_id(&dispensed.details)));
        for (key, ((_, product, lot), number, units)) in loans.collect::<Result<Vec<_>, _>>()? {
            LOANS.remove(self.tx, &key)?;
            let late = Batch::find(&self.index, &product, &lot)?;
            let is_received = self.net_units((&late, site), number, Some(EntryKind::Receipt))? > 0;
            if is_received && self.count_after(&late, site, number)?.is_none() {
                let units = added.min(units.unsigned_abs());
                let reason = format!("{} → {}", short.lot.as_str(), lot.as_str());
                self.shift([short, &late], site, (&journal::entry(self.tx, member, number)?, signed(units)), &reason)?;
                self.extend_holds(&late, site, units, 0)?;
                added -= units;
            }
        }
        Ok(added)
    }

    /// Takes back the surplus of `counted` that was the receipt `number`, so that the total stays as it was counted.
    fn take_surplus(
        &mut self,
        batches @ [counted, right]: [&Batch; 2],
        (site, number): (SiteId, u64),
        surplus: i64,
    ) -> Result<(), Problem> {
        let receipt = journal::entry(self.tx, self.booking.member, number)?;
        let reason = format!("{} → {}", counted.lot.as_str(), right.lot.as_str());
        let loss = (self.net_units((right, site), number, None)? - surplus).max(0);
        self.share_count(batches, (site, number), [surplus, loss])?;
        let before = self.stock(counted, site)?.units;
        self.pass_holds((counted, site), before.saturating_add_signed(-surplus))?;
        let gone = (surplus - signed(before)).min(signed(self.stock(right, site)?.units));
        self.shift([right, counted], site, (&receipt, gone), &reason)?;
        for (batch, units) in [(counted, surplus), (right, loss)] {
            let units = units.min(signed(self.stock(batch, site)?.units));
            self.adjust_for((batch, site), (&receipt, -units), &reason)?;
        }
        Ok(())
    }

    /// Returns true if a location has dispensed more of a batch than its books had, since `since_ms`.
    fn has_shortfall(&self, (batch, site): (&Batch, SiteId), since_ms: u64) -> Result<bool, Problem> {
        let entries = self.booked_since(batch, since_ms)?.into_iter();
        let shortfalls =
            entries.filter(|it| it.site == site.0 && it.details.reason.as_deref() == Some(SHORTFALL_REASON));
        Ok(shortfalls.filter_map(|it| it.units).map(|it| it.change).sum::<i64>() > 0)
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
        let is_replacement = receipt.time_ms > first.time_ms && is_same_delivery(reduction, receipt);
        let is_same_lot = wrong.lot.is_same(&right.lot);
        // The mistake may have been in the delivery note's number.
        let is_entered_again =
            receipt.number > reduction.number && (is_replacement || is_same_amount(reduction, receipt));
        if (is_same_lot && is_entered_again) || (!is_same_lot && is_replacement) {
            self.follow_replacement((&wrong, reduction), (right, receipt))?;
        }
        if is_same_lot || !is_replacement {
            return Ok(());
        }
        let since = self.entries_since(&wrong, first.number)?;
        // While nothing has left, the two entries have put everything right.
        let has_left = |it: &JournalEntry| it.kind != EntryKind::Receipt || it.details.serial.is_some();
        if since.iter().any(has_left) {
            self.mix([&wrong, right], MixSource::Receipt(receipt.number), &since)?;
        }
        Ok(())
    }
}

fn dispensing_id(details: &EntryDetails) -> [u8; 32] {
    details.dispensing.as_deref().and_then(from_hex).unwrap_or_default()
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
        // A list's stock was there before, so a delivery with its own note is other stock.
        [Some(IMPORT_NOTE), Some(other)] if other != IMPORT_NOTE => false,
        _ => is_same_amount(reduction, receipt),
    }
}

fn is_same_amount(reduction: &JournalEntry, receipt: &JournalEntry) -> bool {
    reduction.units.map(|it| -it.change) == receipt.units.map(|it| it.change)
}

/// A late batch, the number of its receipt, and the units that it gave.
type Loan = (BatchKey, u64, i64);

/// The entries that have reduced a receipt.
const REDUCTIONS: Table<(MemberId, ProductCode, u64), ()> = Table::new("stock-receipt-reduction");
/// The loans that have covered a shortfall, by the dispensing's ID and the journal's length then.
const LOANS: Table<(MemberId, [u8; 32], u64), Loan> = Table::new("stock-loan");
/// Maximum time between a reduction and the receipt that replaces it.
const MAX_GAP_MS: u64 = 7 * 86_400_000;
