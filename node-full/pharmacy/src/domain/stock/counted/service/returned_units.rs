//! Books the units that a patient has returned, corrects their number, and lets them follow the corrected batch of their dispensing.
//!
//! Their hold identifies them. Once it is released, they are mixed with the wrong batch's other units.

use super::{
    batch::{Batch, signed},
    corrections::{Correction, Moment},
    dispensing::details,
    journal, returned_boxes, totals,
    writer::JournalWriter,
};
use crate::domain::{
    pack_history::has_loose_returns,
    restrictions::{
        mixed::MixSource,
        spoiled,
        stock_holds::{StoredHold, box_name},
        types::HoldReason,
    },
    stock::{
        counted::types::{EntryDetails, EntryKind, JournalEntry},
        late::LateEntry,
    },
};
use medproof_basics::db::Table;
use medproof_core::{
    hash::Digest,
    identity::{MemberId, PackId},
};
use medproof_platform::api::{invalid, names, problem::Problem};
use medproof_rules::body::SiteId;
use std::collections::{BTreeMap, BTreeSet};

impl JournalWriter<'_> {
    /// Books units back from the dispensing `id` at `given_ms`, and puts them on hold. If a temperature log has shown them
    /// to be spoiled, that is the hold's reason, so that only quality assurance can release them.
    pub(crate) fn append_patient_return(
        &mut self,
        (batch, site): (&Batch, SiteId),
        (id, pack, given_ms): (&Digest, Option<&PackId>, u64),
        units: u64,
        late: Option<&LateEntry>,
    ) -> Result<(), Problem> {
        self.append_as_of(late, EntryKind::PatientReturn, (batch, site), signed(units), details(id))?;
        let member = self.booking.member;
        let is_spoiled = spoiled::has_units(self.tx, &batch.key(member), given_ms)?
            || pack.map_or(Ok(false), |pack| spoiled::has_pack(&self.index, member, pack))?;
        let reason = if is_spoiled { HoldReason::Temperature } else { HoldReason::PatientReturn };
        self.hold_returned((batch, site), (pack, reason), units)
    }

    fn hold_returned(
        &self,
        line: (&Batch, SiteId),
        (pack, reason): (Option<&PackId>, HoldReason),
        units: u64,
    ) -> Result<(), Problem> {
        let hold = StoredHold { returned_box: pack.map(box_name), ..self.new_hold(reason)? };
        self.copy_hold(line, &hold, units).map(drop)
    }

    /// Gives a patient's or customer's return its `right` number of units, which are of `batch` by now. Returns the change.
    pub(crate) fn correct_return(
        &mut self,
        (batch, pack): (&Batch, Option<&PackId>),
        entry: &JournalEntry,
        right: i64,
        details: EntryDetails,
    ) -> Result<i64, Problem> {
        let member = self.booking.member;
        let root = Correction::root(self.tx, member, entry.number)?;
        let (booked, returns) = self.return_entries(batch, (root, entry.kind))?;
        let reason = if entry.sale().is_some() { HoldReason::Inspection } else { HoldReason::PatientReturn };
        if booked <= 0 || booked == right {
            return Err(invalid::value("entry", &entry.number.to_string(), "invalid.entry-reversal"));
        }
        let change = right - booked;
        let mut site = SiteId(entry.site);
        if change < 0 {
            site = self.shrink_return((batch, site), pack, &returns, [booked, right])?;
        }
        let time_ms = Moment::time_of(self.tx, member, entry)?;
        self.correct_quantity(entry.kind, (batch, site), (root, time_ms), (change, right > 0), details)?;
        if site.0 != entry.site && self.count_after(batch, site, root)?.is_some() {
            self.request_recount(batch, site)?;
        }
        let added = change.max(0).unsigned_abs();
        match self.holds_at(batch, site)?.into_iter().find(|(hold, _)| is_of_return(hold, &returns)) {
            Some((hold, held)) => {
                self.set_held(batch, site, hold, (held + added).min(self.stock(batch, site)?.units))?
            }
            None => self.hold_returned((batch, site), (pack, reason), added)?,
        }
        Ok(change)
    }

    /// Sums the return `root` and its corrections in any batch, and lists their entries by time.
    fn return_entries(
        &self,
        batch: &Batch,
        (root, kind): (u64, EntryKind),
    ) -> Result<(i64, BTreeMap<u64, u64>), Problem> {
        let member = self.booking.member;
        let since_ms = journal::entry(self.tx, member, root)?.time_ms;
        let mut units = 0;
        let mut returns = BTreeMap::new();
        for batch in self.counted_batches(&batch.product)? {
            for entry in self.booked_since(&batch, since_ms)? {
                if entry.kind == kind && Correction::root(self.tx, member, entry.number)? == root {
                    let size = self.stock(&batch, SiteId(entry.site))?.contents.size();
                    units += entry.units.map_or_else(|| entry.units_at(size), |it| it.change);
                    returns.insert(entry.time_ms, entry.number);
                }
            }
        }
        Ok((units, returns))
    }

    /// Takes the units that never came back out of their hold, or out of their released box. Returns their location.
    fn shrink_return(
        &self,
        (batch, arrived_at): (&Batch, SiteId),
        pack: Option<&PackId>,
        returns: &BTreeMap<u64, u64>,
        [booked, right]: [i64; 2],
    ) -> Result<SiteId, Problem> {
        let steps = self.steps(returns)?;
        let remaining = right + steps.iter().map(|(_, change)| change).sum::<i64>();
        if let Some((removal, _)) = steps.iter().rfind(|(it, _)| remaining < 0 && it.is_removal()) {
            return Err(invalid::value("entry", &removal.number.to_string(), "invalid.return-removed"));
        }
        let is_its = |hold: &StoredHold| is_of_return(hold, returns);
        let mut holds = Vec::new();
        for site in batch.sites(self.tx, self.booking.member)? {
            let its = self.holds_at(batch, site)?.into_iter().filter(|(hold, _)| is_its(hold));
            holds.extend(its.map(|(hold, units)| (site, hold.id, units)));
        }
        let site = holds.iter().map(|it| it.0).min_by_key(|site| *site != arrived_at).unwrap_or(arrived_at);
        // A count may have shrunk the hold already.
        let excess = (signed(holds.iter().map(|it| it.2).sum()) - remaining).clamp(0, booked - right);
        let mut rest = excess.unsigned_abs();
        for (_, id, units) in holds.iter().rev().filter(|it| it.0 == site) {
            self.take_from_hold((batch, site), id, rest.min(*units), false)?;
            rest = rest.saturating_sub(*units);
        }
        if rest > 0 {
            holds.iter().try_for_each(|it| self.request_recount(batch, it.0))?;
        }
        let unheld = booked - right - excess;
        self.forget_missing(&batch.product, unheld.unsigned_abs(), is_its)?;
        if let Some(key) = pack.filter(|_| holds.is_empty()).map(|pack| (self.booking.member, pack.clone()))
            && let Some((.., released)) = returned_boxes::RELEASED.get(self.tx, &key)?
        {
            let contents = self.stock(batch, site)?.contents;
            let given = returned_boxes::dispensed(self.tx, &key, contents, None)?;
            // Unless the ledger has the box's first dispensing, that is among the counted ones.
            let first = if has_loose_returns(self.tx, &key.1)? { 0 } else { contents.size() };
            if given > first + released.saturating_add_signed(-unheld) {
                return Err(invalid::value("entry", key.1.serial.as_str(), "invalid.return-dispensed"));
            }
            returned_boxes::add(self.tx, &key, (&batch.product, batch.lot.clone()), -unheld)?;
        }
        Ok(site)
    }

    /// Remembers the entry `number`, if it has moved or removed units under the hold of a return.
    pub(super) fn note_returned(&self, holds: &[(StoredHold, u64)], number: u64) -> Result<(), Problem> {
        let mut returns = holds.iter().filter(|(hold, _)| hold.reason == HoldReason::PatientReturn);
        Ok(returns
            .try_for_each(|(hold, units)| STEPS.insert(self.tx, &(self.booking.member, hold.time_ms, number), units))?)
    }

    /// Limits the returned units of the corrected entry `root` to `right`. Returns the time of their return, if it had any.
    pub(crate) fn limit_returned(&self, root: u64, right: u64) -> Result<Option<u64>, Problem> {
        let mut time_ms = None;
        for (key, units) in STEPS.under(self.tx, &self.booking.member).collect::<Result<Vec<_>, _>>()? {
            if key.2 >= root && Correction::root(self.tx, key.0, key.2)? == root {
                STEPS.set(self.tx, &key, (right > 0).then_some(&units.min(right)))?;
                time_ms = Some(key.1);
            }
        }
        Ok(time_ms)
    }

    /// Gives the moves, write-offs and holds of the `returned` units of the entry `dispensed` to the right batch.
    pub(super) fn move_returned(
        &mut self,
        batches @ [wrong, right]: [&Batch; 2],
        (dispensed, returned): (&JournalEntry, u64),
        reason: &str,
    ) -> Result<(), Problem> {
        let returns = self.returns(dispensed, wrong)?;
        let mut traced = 0;
        let mut repeated = Vec::new();
        for (entry, change) in self.steps(&returns)? {
            let site = SiteId(entry.site);
            if -change > signed(self.stock(right, site)?.free()) {
                break;
            }
            self.repeat_part((right, site), &entry, change, reason)?;
            traced -= change;
            repeated.push((entry, change));
        }
        for site in wrong.sites(self.tx, self.booking.member)? {
            for (hold, units) in self.holds_at(wrong, site)? {
                if is_of_return(&hold, &returns) {
                    traced += signed(self.move_hold(batches, site, (hold, units))?);
                }
            }
        }
        for (entry, change) in repeated.iter().rev() {
            let site = SiteId(entry.site);
            self.repeat_part((wrong, site), entry, -signed(self.stock(wrong, site)?.free()).min(*change), reason)?;
        }
        let Some(first) = returns.values().min().filter(|_| traced < signed(returned)) else { return Ok(()) };
        let mut since = self.live_entries(wrong)?;
        since.retain(|it| it.number >= *first);
        self.mix(batches, MixSource::Returned, &since)
    }

    /// Finds the entry of each return by its time, which is also that of its hold.
    fn returns(&self, dispensed: &JournalEntry, batch: &Batch) -> Result<BTreeMap<u64, u64>, Problem> {
        let member = self.booking.member;
        let first = (member, names::product(&dispensed.product)?, names::lot(&dispensed.lot)?);
        let mut found = BTreeMap::new();
        for entry in BTreeSet::from([first, batch.key(member)]).into_iter().flat_map(|it| totals::of_batch(self.tx, it))
        {
            let JournalEntry { kind, details, time_ms, number, .. } = entry?;
            let is_its = kind == EntryKind::PatientReturn && details.dispensing == dispensed.details.dispensing;
            found.extend(is_its.then_some((time_ms, number)));
        }
        Ok(found)
    }

    /// Lists the entries of the returned units, each with the change that is theirs.
    fn steps(&self, returns: &BTreeMap<u64, u64>) -> Result<Vec<(JournalEntry, i64)>, Problem> {
        let member = self.booking.member;
        let mut steps = Vec::new();
        for row in returns.keys().flat_map(|time_ms| STEPS.under(self.tx, &(member, *time_ms))) {
            let ((.., number), units) = row?;
            let entry = journal::entry(self.tx, member, number)?;
            let change = entry.units.map_or(0, |it| it.change.signum()) * signed(units);
            steps.push((entry, change));
        }
        Ok(steps)
    }
}

/// Returns true for the hold of one of `returns`, also after a write-off of its units has been reversed.
fn is_of_return(hold: &StoredHold, returns: &BTreeMap<u64, u64>) -> bool {
    matches!(hold.reason, HoldReason::PatientReturn | HoldReason::Inspection | HoldReason::Temperature)
        && returns.contains_key(&hold.time_ms)
}

/// The base units that an entry has taken from a return, by the return's time and the entry's number.
const STEPS: Table<(MemberId, u64, u64), u64> = Table::new("stock-return-step");
