//! Moves a receipt to the batch that really arrived.
//!
//! If all of the wrong batch's stock came from that receipt, its whole history moves. Otherwise nobody knows which units
//! went where: only the receipt moves, the patients since may have got either batch, and staff must count both.

use super::{
    batch::{Batch, signed},
    corrections::{Correction, Moment},
    dispensing::{RENUMBERED, take_shortfalls},
    restatement::{Restated, sites},
    writer::JournalWriter,
};
use crate::domain::{
    medicines::service::own,
    restrictions::{
        mixed::{self, MIXES, MixSource},
        stock_holds::StoredHold,
        types::HoldReason,
    },
    stock::counted::types::{EntryDetails, EntryKind, JournalEntry},
};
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
    /// The location and the base units that move, if the rest of the receipt stays.
    pub(crate) part: Option<(SiteId, i64)>,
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
}

impl WrongBatch<'_> {
    pub(crate) fn book(self, journal: &mut JournalWriter<'_>) -> Result<MovedReceipt, Problem> {
        let Self { wrong, right, .. } = self;
        let member = journal.booking.member;
        let size = own::batch_contents(journal.tx, &journal.index, &wrong.key(member))?.size();
        let mut before = journal.live_entries(wrong)?;
        let start = before.iter().position(|it| self.receipt.contains(&it.number));
        let since = before.split_off(start.unwrap_or(before.len()));
        let is_certain = self.part.is_none() && self.is_only_source(&before, &since, size);
        if is_certain && self.is_restricted {
            journal.add_possible(&since, &wrong.lot)?;
        }
        let root = Correction::root(journal.tx, member, self.receipt.first().copied().unwrap_or(0))?;
        let mut earlier = self.follow_mixes(journal, root)?;
        // The goods of a late receipt were on the shelf before its entry.
        let arrival = Moment::of_entry(journal.tx, member, root)?;
        earlier.extend(before.into_iter().filter(|it| arrival.precedes(0, it.time_ms)));
        journal.add_possible(&earlier, &right.lot)?;
        let shared_holds = journal.shared_temperature_holds([wrong, right])?;
        let restated =
            if is_certain { self.move_all(journal, &since)? } else { self.move_receipt(journal, &since, size)? };
        shared_holds.iter().try_for_each(|(site, hold)| journal.hold_all((right, *site), hold))?;
        if is_certain {
            RENUMBERED.insert(journal.tx, &wrong.key(member), &(right.lot.clone(), journal.last_number()))?;
            journal.retrace_correction([wrong, right], &since)?;
        } else {
            journal.mix([wrong, right], MixSource::Receipt(root), &since)?;
        }
        Ok(MovedReceipt { restated, since, is_certain })
    }

    /// Brings the mixes of earlier corrections up to date. Returns the entries that were mixed with the receipt `root`.
    fn follow_mixes(self, journal: &JournalWriter<'_>, root: u64) -> Result<Vec<JournalEntry>, Problem> {
        let Self { wrong, right, .. } = self;
        let mut entries = Vec::new();
        for (key, until_ms) in mixed::of_product(journal.tx, journal.booking.member, &wrong.product)? {
            let (member, product, lot, (other, source)) = key.clone();
            let is_own = source == MixSource::Receipt(root) && other == wrong.lot;
            if is_own && self.part.is_none() {
                MIXES.remove(journal.tx, &key)?;
            }
            if is_own && lot != right.lot {
                MIXES.insert(
                    journal.tx,
                    &(member, product.clone(), lot.clone(), (right.lot.clone(), source)),
                    &until_ms,
                )?;
                let live = journal.live_entries(&Batch::find(&journal.index, &product, &lot)?)?;
                let arrival = Moment::of_entry(journal.tx, member, root)?;
                for entry in live.into_iter().filter(|it| arrival.precedes(it.number, it.time_ms)) {
                    let is_dated_back = Correction::of_entry(journal.tx, member, entry.number)?.is_some();
                    entries.extend((is_dated_back || entry.time_ms <= until_ms).then_some(entry));
                }
            } else if lot == wrong.lot && other != right.lot {
                MIXES.insert(journal.tx, &(member, product, right.lot.clone(), (other, source)), &until_ms)?;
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
            let units = match self.part {
                Some((at, units)) => i64::from(at == site) * units,
                None => own().map(|it| it.units_at(size)).sum(),
            };
            let Some(entry) = own().next().filter(|_| units > 0) else { continue };
            let is_used =
                |it: &&JournalEntry| it.site == site.0 && it.kind != EntryKind::Adjustment && !it.corrects_receipt();
            let used = since.iter().filter(is_used).map(|it| -it.units_at(size).min(0)).sum();
            restated.push(self.move_units(journal, entry, units, used)?);
            for batch in [self.wrong, self.right] {
                if journal.count_after(batch, site, entry.number)?.is_some() {
                    journal.request_recount(batch, site)?;
                }
            }
        }
        Ok(restated)
    }

    /// Moves the purchase. An adjustment in both batches makes up for the units that have left, or that a count has sorted.
    /// `used` units of either batch have left the location since.
    fn move_units(
        self,
        journal: &mut JournalWriter<'_>,
        entry: &JournalEntry,
        units: i64,
        used: i64,
    ) -> Result<Restated, Problem> {
        let site = SiteId(entry.site);
        let original = Correction::root(journal.tx, journal.booking.member, entry.number)?;
        let is_counted = journal.count_after(self.right, site, original)?.is_some();
        // A count that left out the unknown batch has booked all that remained of it as a loss.
        let lost = journal.take_loss((self.wrong, site), original, units - used..=units)?;
        let before = journal.stock_before(self.wrong, site)?;
        let taken = if is_counted || lost > 0 { 0 } else { units.min(signed(before.units)) };
        let moved = if is_counted { 0 } else { taken + lost };
        let shortfalls = take_shortfalls(journal, (self.right, site), original, moved)?;
        let first = journal.last_number() + 1;
        let details = EntryDetails { reason: Some(self.reason.to_owned()), ..entry.details.clone() };
        let (sorted, gone) = if is_counted { (units, 0) } else { (0, units - moved) };
        journal.adjust_for((self.wrong, site), (entry, units - taken - gone), self.reason)?;
        journal.half_shift((self.wrong, site), (entry, gone), self.reason)?;
        let holds = journal.holds_at(self.wrong, site)?;
        journal.limit_holds(self.wrong, site, before.units - taken.unsigned_abs())?;
        // Holds that may overlap can still add up to more than is left.
        let cancellation = journal.append_entry(EntryKind::Receipt, (self.wrong, site), -units, details, false)?;
        let repetition = journal.append(EntryKind::Receipt, self.right, site, units, entry.details.clone())?;
        for (units, details) in shortfalls {
            journal.append(EntryKind::Adjustment, self.right, site, -units, details)?;
        }
        journal.adjust_for((self.right, site), (entry, -sorted), self.reason)?;
        journal.half_shift((self.right, site), (entry, -gone), self.reason)?;
        // Units that a count left out lay among the others, so they share a hold on all of those.
        let held =
            if before.free() == 0 { moved.unsigned_abs() } else { taken.unsigned_abs().saturating_sub(before.free()) };
        for (hold, own) in holds {
            let covers_all = own >= before.units;
            let units = if covers_all { held } else { held.min(own) };
            let hold = if covers_all && units <= own { hold } else { hold.unconfirmed() };
            journal.copy_hold((self.right, site), &hold, units)?;
        }
        (first..=journal.last_number()).try_for_each(|number| journal.mark(number, entry, (false, self.reason)))?;
        Ok(Restated { entry: entry.clone(), cancellation, repetition })
    }

    /// Puts all stock of a batch on hold.
    pub(crate) fn hold(self, journal: &JournalWriter<'_>, batch: &Batch) -> Result<(), Problem> {
        let new_hold =
            || Ok(StoredHold { note: Some(self.reason.to_owned()), ..journal.new_hold(HoldReason::Inspection)? });
        super::book_holds::hold_on_hand(journal, batch, &batch.sites(journal.tx, journal.booking.member)?, new_hold)
    }
}
