//! Keeps the holds on quantities in step with the journal.
//!
//! Counted units have no identity, so two holds count as different units unless one is known to include the other. That
//! is so if one covers everything at the location, or both name the same box. A hold ends only when it is released or
//! its units are certainly gone.

use super::{
    batch::Batch,
    writer::{JournalWriter, shortage},
};
use crate::domain::restrictions::{
    stock_holds::{self, HeldPart, StoredHold},
    types::HoldReason,
};
use medproof_basics::keyring::random;
use medproof_platform::api::{invalid, problem::Problem};
use medproof_rules::body::SiteId;
use std::collections::BTreeMap;

/// Holds, each with a number of base units.
pub(super) type HeldUnits = Vec<(StoredHold, u64)>;

impl JournalWriter<'_> {
    /// Creates a hold with an ID of its own, in the name of the person who books.
    pub(crate) fn new_hold(&self, reason: HoldReason) -> Result<StoredHold, Problem> {
        Ok(StoredHold::new(reason, self.booking.staff, self.now, &random()?))
    }

    /// Puts `units` at a location on hold. Refuses more than the location has.
    pub(crate) fn hold(&self, batch: &Batch, site: SiteId, units: u64, mut hold: StoredHold) -> Result<(), Problem> {
        let stock = self.stock(batch, site)?;
        if units > stock.units {
            return Err(shortage(batch, stock, units));
        }
        let is_all = units == stock.units;
        hold.covered_all = is_all && hold.pack.is_none() && hold.reason != HoldReason::PatientReturn;
        for (mut other, held) in self.holds_at(batch, site)? {
            if is_all || (hold.pack.is_some() && hold.pack == other.pack && units >= held) {
                hold.includes.push(other.id);
            } else if held >= stock.units {
                other.includes.push(hold.id.clone());
                self.set_held(batch, site, other, held)?;
            }
        }
        self.set_held(batch, site, StoredHold { lot: Some(batch.lot.as_str().to_owned()), ..hold }, units)
    }

    /// Takes `units` out of the hold `id`, because they are leaving their location. Returns every hold that may be on
    /// those units.
    pub(super) fn take_from_hold(
        &self,
        (batch, site): (&Batch, SiteId),
        id: &str,
        units: u64,
        is_recalled: bool,
    ) -> Result<HeldUnits, Problem> {
        let holds = self.holds_at(batch, site)?;
        let named = holds.iter().find(|(hold, held)| hold.id == id && *held >= units).cloned();
        let (named, total) = named.ok_or_else(|| invalid::value("hold", id, "invalid.hold"))?;
        let before = self.stock(batch, site)?;
        let size = before.contents.size();
        let mut leaving = Vec::new();
        for (hold, held) in holds {
            let mut copy = hold.clone();
            let staying = if hold.id == named.id || hold.includes.contains(&named.id) {
                held.saturating_sub(units)
            } else if named.includes.contains(&hold.id) {
                // Its units may leave or stay, so it blocks both. The copy sets aside only those that cannot have stayed.
                let staying = held.min(total.max(held) - units);
                let moved = hold.set_aside(held, size).saturating_sub(staying);
                if moved < held.min(units) {
                    copy.confirmed = Some(HeldPart::new(site, moved, size));
                }
                staying
            } else {
                continue;
            };
            leaving.push((copy, held.min(units)));
            self.set_held(batch, site, hold, staying)?;
        }
        // Staff may have collected these very units under another hold.
        let remaining = before.set_aside.saturating_sub(units);
        self.limit_set_aside((batch, site), (remaining, units), |_| true, is_recalled).map(|()| leaving)
    }

    /// Accounts for `units` that leave without naming a hold. A recalled batch takes what staff have collected first, and
    /// those holds are returned. `is_box` means one scanned box, which has no hold of its own.
    pub(super) fn take_unnamed(
        &self,
        (batch, site): (&Batch, SiteId),
        units: u64,
        is_box: bool,
        is_recalled: bool,
    ) -> Result<HeldUnits, Problem> {
        let may_leave = |hold: &StoredHold| !is_box || hold.held_box().is_none();
        let before = self.stock(batch, site)?;
        let (mut leaving, mut rest) = (Vec::new(), units);
        for (hold, held) in self.holds_at(batch, site)? {
            if rest > 0 && is_recalled && hold.leaves_first() && may_leave(&hold) {
                let taken = held.min(rest);
                // Other holds on the same units stay, because nobody has said that their goods are leaving.
                self.set_held(batch, site, hold.clone(), held - taken)?;
                leaving.push((hold, taken));
                rest -= taken;
            }
        }
        self.doubt_holds((batch, site), before, units, may_leave).map(|()| leaving)
    }

    /// Returns the other holds that may be on `units` which move under the holds `leaving`. That is so if they exceed what
    /// stays, or if they have blocked the shelf from which staff may have taken the units.
    pub(super) fn overlapping_holds(
        &self,
        (batch, site): (&Batch, SiteId),
        units: u64,
        leaving: &HeldUnits,
    ) -> Result<HeldUnits, Problem> {
        let staying = self.holds_at(batch, site)?;
        let remaining = self.stock(batch, site)?.units.saturating_sub(units);
        let overlap = stock_holds::total(&staying).saturating_sub(remaining).min(units);
        // The recall blocks them anyway, and a second hold for one reason would only list them twice.
        let adds_reason =
            |hold: &StoredHold| !hold.leaves_first() && leaving.iter().all(|(it, _)| it.reason != hold.reason);
        let is_from_shelf = leaving.iter().any(|(hold, _)| !hold.is_patient_return());
        let shared = |hold: &StoredHold| if is_from_shelf && hold.blocks_shelf() { units } else { overlap };
        let others = staying.into_iter().filter(|(hold, _)| shared(hold) > 0 && adds_reason(hold));
        let confirmed = Some(HeldPart::NONE);
        let copy = |hold: StoredHold| StoredHold { includes: Vec::new(), confirmed, ..hold };
        Ok(others.map(|(hold, held)| (copy(hold.clone()), held.min(shared(&hold)))).collect())
    }

    /// Ends all holds at a location, and returns them for [`Self::carry_holds`].
    pub(super) fn take_holds(&self, batch: &Batch, site: SiteId) -> Result<HeldUnits, Problem> {
        let holds = self.holds_at(batch, site)?;
        self.limit_holds(batch, site, 0).map(|()| holds)
    }

    /// Places the holds from [`Self::take_from_hold`] at the new location of the `arrived` units. Returns their new IDs.
    pub(super) fn carry_holds(
        &self,
        (batch, site): (&Batch, SiteId),
        holds: HeldUnits,
        arrived: u64,
    ) -> Result<Vec<String>, Problem> {
        let max_set_aside = self.stock(batch, site)?.set_aside + arrived;
        let mut new_ids = BTreeMap::new();
        for (hold, _) in &holds {
            new_ids.insert(hold.id.clone(), self.new_hold(hold.reason)?.id);
        }
        for (hold, units) in holds {
            let includes = hold.includes.iter().filter_map(|id| new_ids.get(id).cloned()).collect();
            let id = new_ids.get(&hold.id).cloned().unwrap_or_default();
            let (lot, shared_loss_ms) =
                (Some(batch.lot.as_str().into()), hold.shared_loss_ms.filter(|_| new_ids.len() > 1));
            self.set_held(
                batch,
                site,
                StoredHold { id, lot, includes, covered_all: false, shared_loss_ms, ..hold },
                units,
            )?;
        }
        // Several holds come along if any of them may be on the units, but each unit is set aside only once.
        let is_carried = |hold: &StoredHold| new_ids.values().any(|id| *id == hold.id);
        self.limit_set_aside((batch, site), (max_set_aside, 1), is_carried, false)?;
        Ok(new_ids.into_values().collect())
    }

    /// Moves a hold to another batch, as far as that has units. Returns their number.
    pub(super) fn move_hold(
        &self,
        [wrong, right]: [&Batch; 2],
        site: SiteId,
        (hold, held): (StoredHold, u64),
    ) -> Result<u64, Problem> {
        let moved = self.copy_hold((right, site), &hold, held)?;
        self.set_held(wrong, site, hold, held - moved).map(|()| moved)
    }

    /// Places a hold like `hold` on up to `units` of a batch. Returns their number.
    pub(super) fn copy_hold(
        &self,
        (batch, site): (&Batch, SiteId),
        hold: &StoredHold,
        units: u64,
    ) -> Result<u64, Problem> {
        let units = units.min(self.stock(batch, site)?.units);
        if units > 0 {
            let copy = StoredHold { id: self.new_hold(hold.reason)?.id, includes: Vec::new(), ..hold.clone() };
            self.hold(batch, site, units, copy)?;
        }
        Ok(units)
    }

    /// Limits each hold to the `remaining` units, after held ones have left without naming their hold.
    pub(super) fn limit_holds(&self, batch: &Batch, site: SiteId, remaining: u64) -> Result<(), Problem> {
        // The returns from one box do not overlap, so together they cannot exceed the stock either.
        let mut box_room = BTreeMap::new();
        for (hold, held) in self.holds_at(batch, site)? {
            let key = hold.returned_box.clone().map(|name| (name, hold.reason == HoldReason::Temperature));
            let kept = key.map_or(held.min(remaining), |key| {
                let room = box_room.entry(key).or_insert(remaining);
                let kept = held.min(*room);
                *room -= kept;
                kept
            });
            if kept < held {
                self.set_held(batch, site, hold, kept)?;
            }
        }
        Ok(())
    }

    /// Adds `units` to the holds that have covered the whole location since `since_ms`, because the units never left it.
    /// Nobody has set them aside.
    pub(super) fn extend_holds(&self, batch: &Batch, site: SiteId, units: u64, since_ms: u64) -> Result<(), Problem> {
        let set_aside = self.stock(batch, site)?.set_aside;
        let grows = |hold: &StoredHold| units > 0 && hold.covered_all && hold.time_ms >= since_ms;
        for (hold, held) in self.holds_at(batch, site)?.into_iter().filter(|(hold, _)| grows(hold)) {
            self.set_held(batch, site, hold, held + units)?;
        }
        // A quantity of one fits every hold, whole packs or not.
        self.limit_set_aside((batch, site), (set_aside, 1), grows, false)
    }

    pub(super) fn holds_at(&self, batch: &Batch, site: SiteId) -> Result<HeldUnits, Problem> {
        let size = self.stock(batch, site)?.contents.size();
        Ok(stock_holds::at_site(self.tx, &batch.key(self.booking.member), site, size)?)
    }

    pub(super) fn set_held(
        &self,
        batch: &Batch,
        site: SiteId,
        mut hold: StoredHold,
        units: u64,
    ) -> Result<(), Problem> {
        let member = self.booking.member;
        if units == 0 {
            // An empty part tells it from a hold that staff have released.
            hold.part = Some(HeldPart::new(site, 0, 1));
            return Ok(hold.release(self.tx, (member, &batch.product), (self.booking.staff, None), self.now)?);
        }
        let size = self.stock(batch, site)?.contents.size();
        if hold.is_certain() && !hold.includes.is_empty() && hold.part.is_some_and(|part| part.units(size) > units) {
            hold.shared_loss_ms = Some(self.now.0);
        }
        let part = Some(HeldPart::new(site, units, size));
        Ok(StoredHold { part, ..hold }.save(self.tx, member, &batch.product)?)
    }
}
