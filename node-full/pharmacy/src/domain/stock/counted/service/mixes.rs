//! Notes that a batch's stock includes another batch, and which patients may have got that one.

use super::{
    batch::{Batch, signed},
    corrections::{Moment, RECOUNTS, end_mixes},
    dispensing::Dispensing,
    held_units::HeldUnits,
    restatement::sites,
    writer::JournalWriter,
};
use crate::domain::{
    medicines::service::changes,
    restrictions::{
        mixed::{self, MIXES, MixSource},
        stock_holds::StoredHold,
        types::HoldReason,
    },
    stock::counted::types::JournalEntry,
};
use medproof_basics::{db::Table, error::Result as NodeResult};
use medproof_core::identity::{Lot, MemberId, PackId};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;

impl JournalWriter<'_> {
    /// Notes that units of `right` were among those of `wrong` during its entries `since`, and asks for a count of both.
    pub(super) fn mix(
        &self,
        [wrong, right]: [&Batch; 2],
        source: MixSource,
        since: &[JournalEntry],
    ) -> Result<(), Problem> {
        self.add_possible(since, &right.lot)?;
        self.retrace_correction([wrong, right], since)?;
        for site in sites(since) {
            for batch in [wrong, right] {
                if self.stock(batch, site)?.units > 0 {
                    self.request_recount(batch, site)?;
                }
            }
        }
        self.open_mix(wrong, (right.lot.clone(), source))?;
        for site in wrong.sites(self.tx, self.booking.member)? {
            self.share_temperature_hold([wrong, right], site)?;
        }
        changes::note(self.tx, self.booking.member, &right.product)?;
        Ok(end_mixes(self.tx, &wrong.key(self.booking.member), self.now.0)?)
    }

    /// Spreads a temperature hold on `batch` to the unsorted batches at its location. The warm packs may show their number.
    pub(super) fn spread_temperature_hold(&self, batch: &Batch, site: SiteId) -> Result<(), Problem> {
        self.mixed_with(batch, mixed::UNSORTED)?
            .iter()
            .try_for_each(|it| self.share_temperature_hold([batch, it], site))
    }

    fn share_temperature_hold(&self, [from, to]: [&Batch; 2], site: SiteId) -> Result<(), Problem> {
        self.temperature_holds(from, site)?.first().map_or(Ok(()), |(hold, _)| self.hold_all((to, site), hold))
    }

    /// Finds a temperature hold at each location that has both batches. If the goods of `wrong` show the number of `right`,
    /// nobody there could tell the warm packs from the others.
    pub(super) fn shared_temperature_holds(
        &self,
        [wrong, right]: [&Batch; 2],
    ) -> Result<Vec<(SiteId, StoredHold)>, Problem> {
        let mut found = Vec::new();
        for site in wrong.sites(self.tx, self.booking.member)? {
            if self.stock(right, site)?.units > 0 {
                let mut holds =
                    self.temperature_holds(wrong, site)?.into_iter().chain(self.temperature_holds(right, site)?);
                found.extend(holds.next().map(|(hold, _)| (site, hold)));
            }
        }
        Ok(found)
    }

    /// Holds a batch that has a surplus, if that may be the warm packs of a batch that it was mixed with.
    pub(super) fn hold_warm_surplus(&self, batch: &Batch, site: SiteId) -> Result<(), Problem> {
        for other in self.mixed_with(batch, 0)? {
            for (hold, _) in self.temperature_holds(&other, site)? {
                if self.mixed_with(batch, hold.time_ms)?.iter().any(|it| it.lot == other.lot) {
                    self.hold_all((batch, site), &hold)?;
                }
            }
        }
        Ok(())
    }

    /// Copies a temperature hold to all of a batch at a location, unless that has one.
    pub(crate) fn hold_all(&self, (batch, site): (&Batch, SiteId), hold: &StoredHold) -> Result<(), Problem> {
        let units = self.stock(batch, site)?.units;
        if self.temperature_holds(batch, site)?.iter().all(|(_, held)| *held < units) {
            self.copy_hold((batch, site), hold, units)?;
        }
        Ok(())
    }

    pub(super) fn temperature_holds(&self, batch: &Batch, site: SiteId) -> Result<HeldUnits, Problem> {
        let mut holds = self.holds_at(batch, site)?;
        holds.retain(|(hold, _)| hold.reason == HoldReason::Temperature && hold.blocks_shelf());
        Ok(holds)
    }

    fn mixed_with(&self, batch: &Batch, since_ms: u64) -> NodeResult<Vec<Batch>> {
        mixed_batches(&self.index, (self.booking.member, batch), since_ms)
    }

    /// Notes that units come back which left at `time_ms`. If the batch was mixed then, it is mixed again.
    pub(crate) fn reopen_mixes(&self, batch: &Batch, site: SiteId, time_ms: u64) -> Result<(), Problem> {
        for other in mixed::others(&self.index, self.booking.member, (&batch.product, &batch.lot), time_ms)? {
            self.open_mix(batch, (other, MixSource::Returned))?;
            self.request_recount(batch, site)?;
        }
        Ok(())
    }

    /// Puts the held units that `wrong` loses by going down to `remaining` on hold in the batches that it was mixed with.
    /// The rest is missing.
    pub(super) fn pass_holds(&self, (wrong, site): (&Batch, SiteId), remaining: u64) -> Result<(), Problem> {
        let stock = self.stock(wrong, site)?;
        let lost = stock.held.min(stock.units).saturating_sub(remaining);
        for (hold, held) in self.holds_at(wrong, site)?.into_iter().filter(|_| lost > 0) {
            let lots = mixed::others(&self.index, self.booking.member, (&wrong.product, &wrong.lot), hold.time_ms)?;
            let mut passed = 0;
            for other in lots.iter().filter_map(|lot| Batch::find(&self.index, &wrong.product, lot).ok()) {
                passed += self.copy_hold((&other, site), &hold.clone().unconfirmed(), held.min(lost))?;
            }
            self.note_missing(wrong, hold, held.saturating_sub(remaining + passed))?;
        }
        Ok(())
    }

    /// Takes what `right` lacks of the `units` of the entry `original` from `wrong`, if their shares were only an estimate.
    pub(super) fn shift_estimate(
        &mut self,
        [wrong, right]: [&Batch; 2],
        site: SiteId,
        (original, units): (&JournalEntry, u64),
        reason: &str,
    ) -> Result<(), Problem> {
        let member = self.booking.member;
        let time_ms = Moment::time_of(self.tx, member, original)?;
        let hidden_in = |batch: &Batch| mixed::others(&self.index, member, (&batch.product, &batch.lot), time_ms);
        let is_mixed = hidden_in(wrong)?.contains(&right.lot) || hidden_in(right)?.contains(&wrong.lot);
        if !is_mixed || self.count_after(right, site, original.number)?.is_some() {
            return Ok(());
        }
        let shift = signed(units.saturating_sub(self.stock(right, site)?.units).min(self.stock(wrong, site)?.free()));
        self.shift([wrong, right], site, (original, shift), reason)
    }

    /// Asks for a count where goods go whose batch is uncertain.
    pub(super) fn carry_recount(&self, batch: &Batch, [from, to]: [SiteId; 2]) -> NodeResult {
        let member = self.booking.member;
        let is_mixed = RECOUNTS.contains(self.tx, &(batch.key(member), from))?
            && !mixed::others(&self.index, member, (&batch.product, &batch.lot), mixed::UNSORTED)?.is_empty();
        if is_mixed { self.request_recount(batch, to) } else { Ok(()) }
    }

    /// Notes that the patients of some entries may have got the batch `lot`.
    pub(super) fn add_possible(&self, entries: &[JournalEntry], lot: &Lot) -> Result<(), Problem> {
        for entry in entries {
            let found = Dispensing::of_entry(self.tx, self.booking.member, entry)?;
            if let Some(mut dispensing) = found.filter(|it| it.newest_entry() == entry.number) {
                dispensing.possible_lots.insert(lot.as_str().to_owned());
                dispensing.save(self.tx)?;
            }
            self.box_of(entry)?.into_iter().try_for_each(|pack| self.add_possible_box(pack, lot))?;
        }
        Ok(())
    }

    /// Notes that a box on the ledger may be of the batch `lot`.
    pub(crate) fn add_possible_box(&self, pack: PackId, lot: &Lot) -> Result<(), Problem> {
        mixed::add_box(self.tx, self.booking.member, &pack, lot)?;
        Ok(BOX_RECORDS_DUE.insert(
            self.tx,
            &(self.booking.member, pack, lot.clone()),
            &self.booking.staff.to_owned(),
        )?)
    }

    fn open_mix(&self, batch: &Batch, other: (Lot, MixSource)) -> NodeResult {
        MIXES.insert(self.tx, &(self.booking.member, batch.product.clone(), batch.lot.clone(), other), &mixed::UNSORTED)
    }
}

/// Lists the other batches that have been mixed with `batch` since `since_ms`.
pub(crate) fn mixed_batches(
    index: &LedgerIndex<'_>,
    (member, batch): (MemberId, &Batch),
    since_ms: u64,
) -> NodeResult<Vec<Batch>> {
    let lots = mixed::partners(index, member, (&batch.product, &batch.lot), since_ms)?;
    // The batch that another party has named may be unknown here.
    let found = lots.iter().filter_map(|lot| Batch::find(index, &batch.product, lot).ok());
    Ok(found.filter(|other| other.lot != batch.lot).collect())
}

/// The possible batches that the records of a box do not show yet, each with the person who made the correction.
pub(crate) const BOX_RECORDS_DUE: Table<(MemberId, PackId, Lot), String> = Table::new("stock-box-record-due");
