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
    restrictions::{
        mixed,
        stock_holds::{StoredHold, box_name},
        types::HoldReason,
    },
    stock::counted::types::{EntryDetails, EntryKind, JournalEntry},
    stock::late::LateEntry,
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
    /// Books units back from the dispensing `id`, and puts them on hold.
    pub(crate) fn append_patient_return(
        &mut self,
        (batch, site): (&Batch, SiteId),
        (id, pack): (&Digest, Option<&PackId>),
        units: u64,
        late: Option<&LateEntry>,
    ) -> Result<(), Problem> {
        self.append_as_of(late, EntryKind::PatientReturn, (batch, site), signed(units), details(id))?;
        self.hold_returned((batch, site), pack, units)
    }

    fn hold_returned(&self, line: (&Batch, SiteId), pack: Option<&PackId>, units: u64) -> Result<(), Problem> {
        let hold = StoredHold { returned_box: pack.map(box_name), ..self.new_hold(HoldReason::PatientReturn)? };
        self.copy_hold(line, &hold, units).map(drop)
    }

    /// Gives the return `entry` its `right` number of units, which are of `batch` by now. Returns the change.
    pub(crate) fn correct_return(
        &mut self,
        (batch, pack): (&Batch, Option<&PackId>),
        entry: &JournalEntry,
        right: i64,
        details: EntryDetails,
    ) -> Result<i64, Problem> {
        let member = self.booking.member;
        let root = Correction::root(self.tx, member, entry.number)?;
        let (booked, returns) = self.return_entries(batch, root)?;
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
        self.hold_returned((batch, site), pack, change.max(0).unsigned_abs()).map(|()| change)
    }

    /// Sums the return `root` and its corrections in any batch, and lists their entries by time.
    fn return_entries(&self, batch: &Batch, root: u64) -> Result<(i64, BTreeMap<u64, u64>), Problem> {
        let member = self.booking.member;
        let since_ms = journal::entry(self.tx, member, root)?.time_ms;
        let mut units = 0;
        let mut returns = BTreeMap::new();
        for batch in self.counted_batches(&batch.product)? {
            for entry in self.booked_since(&batch, since_ms)? {
                if entry.kind == EntryKind::PatientReturn && Correction::root(self.tx, member, entry.number)? == root {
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
        let is_its = |it: &StoredHold| it.reason == HoldReason::PatientReturn && returns.contains_key(&it.time_ms);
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
            self.take_from_hold(batch, site, id, rest.min(*units))?;
            rest = rest.saturating_sub(*units);
        }
        if rest > 0 {
            holds.iter().try_for_each(|it| self.request_recount(batch, it.0))?;
        }
        let unheld = booked - right - excess;
        self.forget_missing(&batch.product, unheld.unsigned_abs(), is_its)?;
        if let Some(pack) = pack.filter(|_| unheld > 0) {
            let key = (self.booking.member, pack.clone());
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

    /// Forgets the entry `root`, because it has been corrected.
    pub(crate) fn forget_returned(&self, root: u64) -> Result<(), Problem> {
        for key in STEPS.under(self.tx, &self.booking.member).keys().collect::<Result<Vec<_>, _>>()? {
            if key.2 >= root && Correction::root(self.tx, key.0, key.2)? == root {
                STEPS.remove(self.tx, &key)?;
            }
        }
        Ok(())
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
                if hold.reason == HoldReason::PatientReturn && returns.contains_key(&hold.time_ms) {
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
        self.mix(batches, mixed::RETURNED, &since)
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

/// The base units that an entry has taken from a return, by the return's time and the entry's number.
const STEPS: Table<(MemberId, u64, u64), u64> = Table::new("stock-return-step");
