//! Moves a receipt to the batch that really arrived.
//!
//! If all of the wrong batch's stock came from that receipt, its whole history moves. Otherwise nobody knows which units
//! went where: only the receipt moves, the patients since may have got either batch, and staff must count both.

use super::{
    batch::{Batch, signed},
    corrections::{Correction, Moment, end_mixes},
    dispensing::{Dispensing, take_shortfalls},
    restatement::{Restated, sites},
    writer::JournalWriter,
};
use crate::domain::{
    medicines::service::own,
    restrictions::{
        mixed::{self, MIXES},
        stock_holds::StoredHold,
        types::HoldReason,
    },
    stock::counted::types::{EntryDetails, EntryKind, JournalEntry},
};
use medproof_core::identity::Lot;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;
use std::collections::BTreeSet;

/// A receipt under a wrong batch number.
#[derive(Clone, Copy)]
pub(crate) struct WrongBatch<'a> {
    pub(crate) wrong: &'a Batch,
    pub(crate) right: &'a Batch,
    /// The numbers of the receipt's entries, with its amendments.
    pub(crate) receipt: &'a BTreeSet<u64>,
    /// Whether the wrong batch is recalled or held, so that its patients must stay on its list.
    pub(crate) is_restricted: bool,
    pub(crate) reason: &'a str,
}

/// The result of moving a receipt.
pub(crate) struct MovedReceipt {
    pub(crate) restated: Vec<Restated>,
    /// The entries of the wrong batch from the receipt on.
    pub(crate) since: Vec<JournalEntry>,
    /// Whether all of those were of the right batch.
    pub(crate) is_certain: bool,
    /// The entries of the batches that the receipt was mixed with before.
    pub(crate) earlier: Vec<JournalEntry>,
}

impl WrongBatch<'_> {
    pub(crate) fn book(self, journal: &mut JournalWriter<'_>) -> Result<MovedReceipt, Problem> {
        let Self { wrong, right, .. } = self;
        let member = journal.booking.member;
        let size = own::batch_contents(journal.tx, &journal.index, &wrong.key(member))?.size();
        let mut before = journal.live_entries(wrong)?;
        let start = before.iter().position(|it| self.receipt.contains(&it.number));
        let since = before.split_off(start.unwrap_or(before.len()));
        let is_certain = self.is_only_source(&before, &since, size);
        let possible = if is_certain { self.is_restricted.then_some(wrong) } else { Some(right) };
        possible.iter().try_for_each(|batch| add_possible(journal, &since, batch))?;
        let root = Correction::root(journal.tx, member, self.receipt.first().copied().unwrap_or(0))?;
        let mut earlier = self.follow_mixes(journal, root)?;
        // The goods of a late receipt were on the shelf before its entry.
        let arrival = Moment::of_entry(journal.tx, member, root)?;
        earlier.extend(before.into_iter().filter(|it| arrival.precedes(0, it.time_ms)));
        add_possible(journal, &earlier, right)?;
        let restated =
            if is_certain { self.move_all(journal, &since)? } else { self.move_receipt(journal, &since, size)? };
        if !is_certain {
            MIXES.insert(
                journal.tx,
                &(member, wrong.product.clone(), wrong.lot.clone(), root),
                &(right.lot.clone(), mixed::UNSORTED),
            )?;
            end_mixes(journal.tx, &wrong.key(member), journal.now.0)?;
        }
        Ok(MovedReceipt { restated, since, is_certain, earlier })
    }

    /// Brings the mixes of earlier corrections up to date. Returns the entries that were mixed with the receipt `root`.
    fn follow_mixes(self, journal: &JournalWriter<'_>, root: u64) -> Result<Vec<JournalEntry>, Problem> {
        let Self { wrong, right, .. } = self;
        let mut entries = Vec::new();
        for (key, (other, until_ms)) in mixed::of_product(journal.tx, journal.booking.member, &wrong.product)? {
            let (member, product, lot, receipt) = key.clone();
            if receipt == root && lot == right.lot {
                MIXES.remove(journal.tx, &key)?;
            } else if receipt == root {
                MIXES.insert(journal.tx, &key, &(right.lot.clone(), until_ms))?;
                let live = journal.live_entries(&Batch::find(&journal.index, &product, &lot)?)?;
                let arrival = Moment::of_entry(journal.tx, member, root)?;
                for entry in live.into_iter().filter(|it| arrival.precedes(it.number, it.time_ms)) {
                    let is_dated_back = Correction::of_entry(journal.tx, member, entry.number)?.is_some();
                    entries.extend((is_dated_back || entry.time_ms <= until_ms).then_some(entry));
                }
            } else if lot == wrong.lot && other != right.lot {
                MIXES.insert(journal.tx, &(member, product, right.lot.clone(), receipt), &(other, until_ms))?;
            }
        }
        Ok(entries)
    }

    fn is_only_source(self, before: &[JournalEntry], since: &[JournalEntry], size: u64) -> bool {
        let earlier: BTreeSet<_> = before.iter().filter_map(|it| it.details.dispensing.as_ref()).collect();
        let is_other = |it: &&JournalEntry| {
            it.kind == EntryKind::Receipt && it.details.serial.is_none() && !self.receipt.contains(&it.number)
        };
        before.iter().map(|it| it.units_at(size)).sum::<i64>() == 0
            && since.iter().filter(is_other).map(|it| it.units_at(size)).sum::<i64>() == 0
            && !since.iter().filter_map(|it| it.details.dispensing.as_ref()).any(|id| earlier.contains(id))
    }

    fn move_all(self, journal: &mut JournalWriter<'_>, since: &[JournalEntry]) -> Result<Vec<Restated>, Problem> {
        let first = Correction::root(journal.tx, journal.booking.member, since.first().map_or(0, |it| it.number))?;
        let mut shortfalls = Vec::new();
        for site in sites(since) {
            // Staff who read the box have dispensed it under its right number.
            let units = signed(journal.stock(self.wrong, site)?.free());
            shortfalls
                .extend(take_shortfalls(journal, (self.right, site), first, units)?.into_iter().map(|it| (site, it)));
            journal.move_counts([self.wrong, self.right], site, first)?;
        }
        let restated = journal.restate([self.wrong, self.right], since.to_vec(), None, self.reason)?;
        for (site, (units, details)) in shortfalls {
            journal.append(EntryKind::Adjustment, self.right, site, -units, details)?;
        }
        Ok(restated)
    }

    fn move_receipt(
        self,
        journal: &mut JournalWriter<'_>,
        since: &[JournalEntry],
        size: u64,
    ) -> Result<Vec<Restated>, Problem> {
        let mut restated = Vec::new();
        for site in sites(since) {
            let own = || since.iter().filter(|it| it.site == site.0 && self.receipt.contains(&it.number));
            let units = own().map(|it| it.units_at(size)).sum();
            if let Some(entry) = own().next().filter(|_| units > 0) {
                restated.push(self.move_units(journal, entry, units)?);
            }
            for batch in [self.wrong, self.right] {
                let first = own().next().map(|it| journal.count_after(batch, site, it.number)).transpose()?;
                if journal.stock(batch, site)?.units > 0 || first.flatten().is_some() {
                    journal.request_recount(batch, site)?;
                }
            }
        }
        Ok(restated)
    }

    /// Moves the purchase. An adjustment in both batches makes up for the units that have left, or that a count has sorted.
    fn move_units(
        self,
        journal: &mut JournalWriter<'_>,
        entry: &JournalEntry,
        units: i64,
    ) -> Result<Restated, Problem> {
        let site = SiteId(entry.site);
        let original = Correction::root(journal.tx, journal.booking.member, entry.number)?;
        let is_counted = journal.count_after(self.right, site, original)?.is_some();
        let moved = if is_counted { 0 } else { units.min(signed(journal.stock(self.wrong, site)?.free())) };
        let mut removals = take_shortfalls(journal, (self.right, site), original, moved)?;
        let first = journal.last_number() + 1;
        let details = EntryDetails { reason: Some(self.reason.to_owned()), ..entry.details.clone() };
        if moved < units {
            journal.append(EntryKind::Adjustment, self.wrong, site, units - moved, details.clone())?;
            removals.push((units - moved, details.clone()));
        }
        let cancellation = journal.append(EntryKind::Receipt, self.wrong, site, -units, details)?;
        let repetition = journal.append(EntryKind::Receipt, self.right, site, units, entry.details.clone())?;
        for (units, details) in removals {
            journal.append(EntryKind::Adjustment, self.right, site, -units, details)?;
        }
        (first..=journal.last_number()).try_for_each(|number| journal.mark(number, entry, (false, self.reason)))?;
        Ok(Restated { entry: entry.clone(), cancellation, repetition })
    }

    /// Puts all stock of a batch on hold.
    pub(crate) fn hold(self, journal: &JournalWriter<'_>, batch: &Batch) -> Result<(), Problem> {
        let new_hold =
            || Ok(StoredHold { note: Some(self.reason.to_owned()), ..journal.new_hold(HoldReason::Inspection)? });
        super::holds::hold_on_hand(journal, batch, &batch.sites(journal.tx, journal.booking.member)?, new_hold)
    }
}

impl JournalWriter<'_> {
    /// Notes that units come back which left at `time_ms`. If the batch was mixed then, it is mixed again.
    pub(crate) fn reopen_mixes(&self, batch: &Batch, site: SiteId, time_ms: u64) -> Result<(), Problem> {
        for other in mixed::others(&self.index, self.booking.member, (&batch.product, &batch.lot), time_ms)? {
            self.mix((batch, site), other)?;
        }
        Ok(())
    }

    /// Notes that the units of the return `entry` were of `right`, and have left their hold under the wrong number.
    pub(super) fn mix_return(&self, [wrong, right]: [&Batch; 2], entry: &JournalEntry) -> Result<(), Problem> {
        let mut since = self.live_entries(wrong)?;
        since.retain(|it| it.number >= entry.number);
        add_possible(self, &since, right)?;
        sites(&since).into_iter().try_for_each(|site| self.mix((wrong, site), right.lot.clone()))?;
        Ok(self.request_recount(right, SiteId(entry.site))?)
    }

    fn mix(&self, (batch, site): (&Batch, SiteId), other: Lot) -> Result<(), Problem> {
        let (member, product, lot) = batch.key(self.booking.member);
        let mixes = mixed::of_product(self.tx, member, &product)?;
        let known = mixes.iter().find(|(key, (it, _))| key.2 == lot && *it == other).map(|(key, _)| key.3);
        // Counting down keeps the key apart from those of receipts.
        let number = known.unwrap_or_else(|| u64::MAX - self.last_number() - mixes.len() as u64);
        MIXES.insert(self.tx, &(member, product, lot, number), &(other, mixed::UNSORTED))?;
        Ok(self.request_recount(batch, site)?)
    }
}

/// Notes that the patients of some entries may have got `batch`.
fn add_possible(journal: &JournalWriter<'_>, entries: &[JournalEntry], batch: &Batch) -> Result<(), Problem> {
    for entry in entries {
        let found = Dispensing::of_entry(journal.tx, journal.booking.member, entry)?;
        if let Some(mut dispensing) = found.filter(|it| it.newest_entry() == entry.number) {
            dispensing.possible_lots.insert(batch.lot.as_str().to_owned());
            dispensing.save(journal.tx)?;
        }
    }
    Ok(())
}
