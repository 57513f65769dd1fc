//! Books a batch's history again, under its right number or pack size.
//!
//! The entries are cancelled newest first, and repeated oldest first, so no balance is ever negative.

use super::{
    batch::{Batch, signed},
    corrections::{CORRECTIONS, Correction},
    dispensing::{Dispensing, SHORTFALL_REASON},
    totals,
    writer::JournalWriter,
};
use crate::domain::{
    medicines::service::own,
    stock::{
        counted::types::{EntryDetails, EntryKind, JournalEntry},
        notes::BATCH_CORRECTED,
    },
};
use medproof_basics::{
    db::{Readable, Table},
    error::Result as NodeResult,
};
use medproof_core::identity::MemberId;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;
use std::{
    collections::{BTreeMap, BTreeSet},
    num::NonZeroU16,
};

/// An entry that has been booked again.
pub(crate) struct Restated {
    pub(crate) entry: JournalEntry,
    pub(crate) cancellation: u64,
    pub(crate) repetition: u64,
}

impl JournalWriter<'_> {
    /// Lists the entries of a batch that no restatement has cancelled, oldest first.
    pub(crate) fn live_entries(&self, batch: &Batch) -> Result<Vec<JournalEntry>, Problem> {
        let member = self.booking.member;
        Ok(without_cancelled(self.tx, member, totals::of_batch(self.tx, batch.key(member)))?)
    }

    /// Gives a batch another pack size. Whole packs stay packs, and loose units stay units.
    pub(crate) fn convert(&mut self, batch: &Batch, size: NonZeroU16, reason: &str) -> Result<Vec<Restated>, Problem> {
        let entries = self.live_entries(batch)?;
        let stocked = batch.sites(self.tx, self.booking.member)?;
        let restated = self.restate([batch, batch], entries, Some(size), reason)?;
        // Staff may have handed out a whole box as its wrong number of units.
        for site in stocked.into_iter().chain(batch.sites(self.tx, self.booking.member)?) {
            self.request_recount(batch, site)?;
        }
        Ok(restated)
    }

    /// Moves the newest `entries` of one batch, which start from empty stock, to another, with their holds.
    pub(super) fn restate(
        &mut self,
        [wrong, right]: [&Batch; 2],
        entries: Vec<JournalEntry>,
        new_size: Option<NonZeroU16>,
        reason: &str,
    ) -> Result<Vec<Restated>, Problem> {
        let member = self.booking.member;
        let old_size = own::batch_contents(self.tx, &self.index, &wrong.key(member))?.size();
        let sizes = [old_size, new_size.map_or(old_size, |size| size.get().into())];
        let mut holds = Vec::new();
        for site in sites(&entries) {
            holds.push((site, self.stock(wrong, site)?.units, self.take_holds(wrong, site)?));
        }
        let mut restated = Vec::new();
        for entry in entries.into_iter().rev() {
            let kind = if entry.kind == EntryKind::Dispense { EntryKind::Undo } else { entry.kind };
            let details = EntryDetails { reason: Some(reason.to_owned()), ..entry.details.clone() };
            let cancellation = self.append(kind, wrong, SiteId(entry.site), -entry.units_at(old_size), details)?;
            self.mark(cancellation, &entry, (true, reason))?;
            restated.push(Restated { entry, cancellation, repetition: 0 });
        }
        new_size.iter().try_for_each(|size| own::set_pack_size(self.tx, &right.key(member), *size))?;
        restated.reverse();
        let mut received = BTreeMap::<u64, i64>::new();
        for it in &mut restated {
            // An amended receipt states its whole quantity in packs, not the difference.
            let sum = received.entry(Correction::root(self.tx, member, it.entry.number)?).or_default();
            let is_receipt = it.entry.kind == EntryKind::Receipt;
            let before = if is_receipt { std::mem::replace(sum, *sum + it.entry.units_at(old_size)) } else { 0 };
            it.repetition = self.repeat(right, (&it.entry, before), sizes)?;
            self.mark(it.repetition, &it.entry, (false, reason))?;
        }
        for (site, before, mut holds) in holds {
            let after = self.stock(right, site)?.units;
            for (_, held) in holds.iter_mut().filter(|_| new_size.is_some()) {
                *held = if *held >= before { after } else { resized(signed(*held), sizes).unsigned_abs().min(after) };
            }
            self.carry_holds((right, site), holds, after)?;
        }
        Ok(restated)
    }

    fn repeat(
        &mut self,
        batch: &Batch,
        (entry, before): (&JournalEntry, i64),
        sizes @ [old, new]: [u64; 2],
    ) -> Result<u64, Problem> {
        let site = SiteId(entry.site);
        let mut dispensing = Dispensing::of_entry(self.tx, self.booking.member, entry)?;
        if let Some(it) = dispensing.as_mut().filter(|it| old != new && it.is_whole) {
            it.count_in_packs(entry.units.map_or(old, |booked| booked.contents.size()));
        }
        let is_surplus_in_pack = entry.kind == EntryKind::Adjustment && entry.details.serial.is_some();
        let is_loose = is_surplus_in_pack || dispensing.as_ref().is_some_and(|it| it.is_in_units);
        let change = if is_loose {
            entry.units_at(old)
        } else {
            resized(before + entry.units_at(old), sizes) - resized(before, sizes)
        };
        let lacking = -change - signed(self.stock(batch, site)?.units);
        if lacking > 0 {
            let details = EntryDetails { reason: Some(SHORTFALL_REASON.to_owned()), ..EntryDetails::default() };
            self.append(EntryKind::Adjustment, batch, site, lacking, details)?;
        }
        let number = self.append_entry(entry.kind, (batch, site), change, entry.details.clone(), false)?;
        if let Some(mut dispensing) = dispensing.filter(|it| it.newest_entry() == entry.number) {
            dispensing.corrected_entry = Some(number);
            dispensing.save(self.tx)?;
        }
        Ok(number)
    }

    /// Books `change` units of `original` again, or cancels them, because their batch is corrected.
    pub(super) fn repeat_part(
        &mut self,
        line: (&Batch, SiteId),
        original: &JournalEntry,
        change: i64,
        reason: &str,
    ) -> Result<(), Problem> {
        if change == 0 {
            return Ok(());
        }
        let number = self.amend(line, original, change, reason)?;
        Ok(RESTATEMENTS.insert(self.tx, &(self.booking.member, number), &(false, reason.to_owned()))?)
    }

    /// Appends an adjustment that the corrected batch of `original` needs. Returns its number, unless `change` is zero.
    pub(super) fn adjust_for(
        &mut self,
        (batch, site): (&Batch, SiteId),
        (original, change): (&JournalEntry, i64),
        reason: &str,
    ) -> Result<Option<u64>, Problem> {
        if change == 0 {
            return Ok(None);
        }
        let details = EntryDetails { reason: Some(reason.to_owned()), ..EntryDetails::default() };
        let number = self.append(EntryKind::Adjustment, batch, site, change, details)?;
        self.mark(number, original, (false, reason)).map(|()| Some(number))
    }

    /// Moves `units` between two batches that were taken for each other. That is neither a loss nor a surplus.
    pub(super) fn shift(
        &mut self,
        [from, to]: [&Batch; 2],
        site: SiteId,
        (original, units): (&JournalEntry, i64),
        reason: &str,
    ) -> Result<(), Problem> {
        self.half_shift((from, site), (original, -units.max(0)), reason)?;
        self.half_shift((to, site), (original, units.max(0)), reason)
    }

    /// Books one batch's side of a [`Self::shift`].
    pub(super) fn half_shift(
        &mut self,
        line: (&Batch, SiteId),
        change: (&JournalEntry, i64),
        reason: &str,
    ) -> Result<(), Problem> {
        let Some(number) = self.adjust_for(line, change, reason)? else { return Ok(()) };
        Ok(SHIFTS.insert(self.tx, &(self.booking.member, number), &())?)
    }

    /// Moves the entry that took a box from `wrong` to `right`, and leaves the stock of both as it is. Returns its new number.
    pub(crate) fn reassign_box(&mut self, [wrong, right]: [&Batch; 2], taken: &JournalEntry) -> Result<u64, Problem> {
        let site = SiteId(taken.site);
        let serial = taken.details.serial.as_deref().unwrap_or_default();
        let reason = &format!("{} → {} · {serial}", wrong.lot.as_str(), right.lot.as_str());
        let details = EntryDetails { reason: Some(BATCH_CORRECTED.to_owned()), ..taken.details.clone() };
        let size = signed(self.stock(wrong, site)?.contents.size());
        let number = self.append(taken.kind, wrong, site, size, details.clone())?;
        self.mark(number, taken, (false, reason))?;
        self.half_shift((wrong, site), (taken, -size), reason)?;
        let size = signed(self.stock(right, site)?.contents.size());
        self.half_shift((right, site), (taken, size), reason)?;
        let number = self.append(taken.kind, right, site, -size, details)?;
        self.mark(number, taken, (false, reason))?;
        REASSIGNED_BOXES.insert(self.tx, &(self.booking.member, number), &())?;
        Ok(number)
    }

    /// Notes that the entry `number` cancels or repeats `entry`.
    pub(super) fn mark(
        &self,
        number: u64,
        entry: &JournalEntry,
        (is_cancellation, reason): (bool, &str),
    ) -> Result<(), Problem> {
        let key = (self.booking.member, number);
        let original = Correction::root(self.tx, key.0, entry.number)?;
        CORRECTIONS.insert(self.tx, &key, &Correction { original, change: 0, is_amendment: true })?;
        for table in [SHIFTS, REASSIGNED_BOXES] {
            if table.contains(self.tx, &(key.0, entry.number))? {
                table.insert(self.tx, &key, &())?;
            }
        }
        Ok(RESTATEMENTS.insert(self.tx, &key, &(is_cancellation, reason.to_owned()))?)
    }
}

/// Leaves out the cancellations among the newest entries of a batch, and the entries that they cancel.
pub(crate) fn without_cancelled(
    rows: &impl Readable,
    member: MemberId,
    entries: impl Iterator<Item = NodeResult<JournalEntry>>,
) -> NodeResult<Vec<JournalEntry>> {
    let mut live = Vec::new();
    for entry in entries {
        let entry = entry?;
        match RESTATEMENTS.get(rows, &(member, entry.number))? {
            Some((true, _)) => drop(live.pop()),
            _ => live.push(entry),
        }
    }
    Ok(live)
}

/// Lists the locations of some entries.
pub(super) fn sites(entries: &[JournalEntry]) -> Vec<SiteId> {
    entries.iter().map(|entry| entry.site).collect::<BTreeSet<_>>().into_iter().map(SiteId).collect()
}

fn resized(units: i64, sizes: [u64; 2]) -> i64 {
    let [old, new] = sizes.map(signed);
    units / old * new + units % old
}

/// The entries of restatements: whether each cancels the newest live entry, and the reason.
pub(crate) const RESTATEMENTS: Table<(MemberId, u64), (bool, String)> = Table::new("stock-restatement");
/// The adjustments that only move units between two batches.
pub(crate) const SHIFTS: Table<(MemberId, u64), ()> = Table::new("stock-shift");
/// The entries of boxes whose batch was corrected without changing the stock of either batch.
pub(crate) const REASSIGNED_BOXES: Table<(MemberId, u64), ()> = Table::new("stock-reassigned-box");
