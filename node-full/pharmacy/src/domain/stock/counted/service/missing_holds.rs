//! Remembers the holds on units that a count did not find, and places them on a surplus of the same medicine.
//!
//! Staff may have overlooked the units, or counted them at another location or under their true batch. Any surplus
//! may have another cause, so the search lasts until they expire, unless their own line finds exactly their number.
//!
//! A late entry or a correction can take held units off the books too. Their hold returns with the units of another.

use super::{batch::Batch, corrections::Correction, held_units::HeldUnits, writer::JournalWriter};
use crate::domain::{
    medicines::service::links,
    restrictions::{
        stock_holds::{self, StoredHold},
        types::HoldReason,
    },
    stock::counted::types::{EntryKind, JournalEntry},
};
use medproof_basics::{
    clock::day_of,
    db::{Json, Table},
};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_platform::api::{names, problem::Problem};
use medproof_rules::body::SiteId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Deserialize, Serialize)]
struct MissingUnits {
    hold: StoredHold,
    units: u64,
    /// The newest entry that has been searched for them.
    searched: u64,
    /// Whether a past entry has taken them, and no count.
    #[serde(default)]
    is_displaced: bool,
}

impl MissingUnits {
    fn is_from(&self, batch: &Batch, site: SiteId) -> bool {
        self.is_of(batch) && self.was_at(site)
    }

    fn is_of(&self, batch: &Batch) -> bool {
        self.hold.lot.as_deref() == Some(batch.lot.as_str())
    }

    fn was_at(&self, site: SiteId) -> bool {
        self.hold.part.is_some_and(|part| part.site == site.0)
    }
}

impl JournalWriter<'_> {
    /// Notes that `units` under a hold are missing.
    pub(super) fn note_missing(&self, batch: &Batch, hold: StoredHold, units: u64) -> Result<(), Problem> {
        self.insert_missing(batch, &MissingUnits { hold, units, searched: 0, is_displaced: false })
    }

    /// Limits a line's holds to the `remaining` units of a past entry of `kind`, and remembers what they lose.
    pub(super) fn displace_holds(
        &self,
        (batch, site): (&Batch, SiteId),
        kind: EntryKind,
        remaining: u64,
    ) -> Result<(), Problem> {
        let before = self.holds_at(batch, site)?;
        self.limit_holds(batch, site, remaining)?;
        // Staff cannot have collected more than there was.
        let is_collected = |hold: &StoredHold| hold.leaves_first() && hold.held_box().is_none();
        let taken = self.stock(batch, site)?.units.saturating_sub(remaining);
        self.limit_set_aside((batch, site), (remaining, taken), is_collected, true)?;
        let after: BTreeMap<_, _> = self.holds_at(batch, site)?.into_iter().map(|(it, held)| (it.id, held)).collect();
        for (hold, held) in before {
            let kept = if is_collected(&hold) { after.get(&hold.id).copied().unwrap_or(0) } else { remaining };
            if held > kept {
                let searched = self.last_number();
                // The units that take their place may be others, unless a dose was only booked by mistake.
                let hold = if kind == EntryKind::Dispense { hold } else { hold.unconfirmed() };
                self.insert_missing(batch, &MissingUnits { hold, units: held - kept, searched, is_displaced: true })?;
            }
        }
        Ok(())
    }

    /// Gives `added` units, which have been at a location since `since_ms`, the holds that would have covered them.
    pub(super) fn restore_holds(&self, batch: &Batch, site: SiteId, added: u64, since_ms: u64) -> Result<(), Problem> {
        if added > 0 {
            // They are reopened without units, and then grow.
            for hold in stock_holds::emptied(self.tx, &batch.key(self.booking.member), site, since_ms)? {
                hold.save(self.tx, self.booking.member, &batch.product)?;
            }
        }
        let mut before: BTreeMap<_, _> = self
            .holds_at(batch, site)?
            .into_iter()
            .map(|(it, held)| (it.id, (held, added, it.confirmed, it.shared_loss_ms)))
            .collect();
        self.extend_holds(batch, site, added, since_ms)?;
        for (key, it) in self.missing(&batch.product)? {
            if !it.is_displaced || key.1 != batch.product || !it.is_from(batch, site) {
                continue;
            }
            let (held, room, confirmed, loss_ms) = before.entry(it.hold.id.clone()).or_insert((0, added, None, None));
            let units = it.units.min(*room);
            let is_extended = it.hold.covered_all && it.hold.time_ms >= since_ms;
            *held += units;
            *room -= units;
            if units > 0 {
                let (confirmed, shared_loss_ms) = (confirmed.or(it.hold.confirmed), loss_ms.or(it.hold.shared_loss_ms));
                let hold = StoredHold { confirmed, shared_loss_ms, ..it.hold.clone() };
                let extra = if is_extended { *room } else { 0 };
                self.set_held(batch, site, if extra > 0 { hold.unconfirmed() } else { hold }, *held + extra)?;
            }
            MISSING.set(
                self.tx,
                &key,
                (it.units > units).then_some(&MissingUnits { units: it.units - units, ..it }),
            )?;
        }
        Ok(())
    }

    /// Gives the goods of `receipt` the holds that they had before `reduction` took them off the books as `wrong`.
    pub(super) fn follow_replacement(
        &self,
        (wrong, reduction): (&Batch, &JournalEntry),
        (right, receipt): (&Batch, &JournalEntry),
    ) -> Result<(), Problem> {
        let line = (right, SiteId(receipt.site));
        let received = receipt.units_at(self.stock(right, line.1)?.contents.size()).unsigned_abs();
        let first = Correction::root(self.tx, self.booking.member, reduction.number)?;
        for (key, it) in self.missing(&wrong.product)? {
            if it.is_displaced
                && (first..=reduction.number).contains(&key.2)
                && it.is_from(wrong, SiteId(reduction.site))
            {
                let units = it.units - self.copy_hold(line, &it.hold, it.units.min(received))?;
                MISSING.set(self.tx, &key, (units > 0).then_some(&MissingUnits { units, ..it }))?;
            }
        }
        for hold in stock_holds::on_batch(self.tx, &wrong.key(self.booking.member))? {
            if !wrong.lot.is_same(&right.lot) {
                self.copy_hold(line, &hold.unconfirmed(), received)?;
            }
        }
        Ok(())
    }

    /// Copies the `holds` of a line that has `lost` units to the surpluses of other batches at its location. The held
    /// units may have been booked under the wrong number, even if enough others remain to fill their hold.
    pub(super) fn hold_swapped(
        &self,
        (batch, site): (&Batch, SiteId),
        mut holds: HeldUnits,
        lost: u64,
    ) -> Result<(), Problem> {
        // A recall is about a batch number, and a held box is known by its serial.
        holds.retain(|(hold, _)| !hold.leaves_first() && hold.held_box().is_none());
        if holds.is_empty() || lost == 0 {
            return Ok(());
        }
        let surpluses = self.recent_surpluses(&batch.product)?.into_iter();
        for (other, entry) in surpluses.filter(|(other, entry)| entry.site == site.0 && other.lot != batch.lot) {
            let found = entry.units_at(self.stock(&other, site)?.contents.size()).unsigned_abs();
            let present = self.holds_at(&other, site)?;
            for (hold, held) in holds.iter().filter(|(hold, _)| hold.time_ms <= entry.time_ms) {
                if hold.reason == HoldReason::Temperature {
                    self.hold_warm_find([batch, &other], site, hold)?;
                    continue;
                }
                let is_copy = |it: &StoredHold| (it.reason, it.time_ms) == (hold.reason, hold.time_ms);
                let copied = present.iter().filter(|(it, _)| is_copy(it)).map(|(_, units)| units).sum();
                self.copy_hold(
                    (&other, site),
                    &hold.clone().unconfirmed(),
                    lost.min(*held).min(found).saturating_sub(copied),
                )?;
            }
        }
        Ok(())
    }

    fn insert_missing(&self, batch: &Batch, missing: &MissingUnits) -> Result<(), Problem> {
        let key = (self.booking.member, batch.product.clone(), self.last_number(), missing.hold.id.clone());
        Ok(MISSING.set(self.tx, &key, (missing.units > 0).then_some(missing))?)
    }

    /// Puts a medicine's recent surpluses on hold, as far as held units are missing.
    pub(super) fn hold_found(&self, product: &ProductCode) -> Result<(), Problem> {
        let mut missing = self.missing(product)?;
        if missing.is_empty() {
            return Ok(());
        }
        for (batch, entry) in self.recent_surpluses(product)? {
            let site = SiteId(entry.site);
            let stock = self.stock(&batch, site)?;
            let found = entry.units_at(stock.contents.size()).unsigned_abs();
            let present = self.holds_at(&batch, site)?;
            let may_be =
                |it: &MissingUnits| it.searched < entry.number && (!it.is_displaced || it.is_from(&batch, site));
            for (key, it) in missing.iter_mut().filter(|(_, it)| may_be(it)) {
                // A log follows the same two cases: an unbooked move, and a wrong batch number.
                if it.hold.reason == HoldReason::Temperature && it.is_of(&batch) != it.was_at(site) {
                    let lot = names::lot(it.hold.lot.as_deref().unwrap_or_default())?;
                    self.hold_warm_find([&Batch::find(&self.index, &key.1, &lot)?, &batch], site, &it.hold)?;
                } else if !present.iter().any(|(hold, held)| hold.id == it.hold.id && *held >= stock.units) {
                    self.copy_hold((&batch, site), &it.hold.clone().unconfirmed(), it.units.min(found))?;
                }
                if it.searched > 0 && found == it.units && it.is_from(&batch, site) {
                    it.units = 0;
                }
            }
        }
        for (key, it) in missing {
            let rest = MissingUnits { searched: self.last_number(), ..it };
            MISSING.set(self.tx, &key, (rest.units > 0).then_some(&rest))?;
        }
        Ok(())
    }

    /// Ends the search for up to `units` under the holds that `is_its` selects, because they never existed.
    pub(super) fn forget_missing(
        &self,
        product: &ProductCode,
        mut units: u64,
        is_its: impl Fn(&StoredHold) -> bool,
    ) -> Result<(), Problem> {
        for (key, it) in self.missing(product)?.into_iter().filter(|(_, it)| is_its(&it.hold)) {
            let rest = it.units.saturating_sub(units);
            units = units.saturating_sub(it.units);
            MISSING.set(self.tx, &key, (rest > 0).then_some(&MissingUnits { units: rest, ..it }))?;
        }
        Ok(())
    }

    /// Lists a medicine's missing units that have not expired.
    fn missing(&self, product: &ProductCode) -> Result<Vec<(MissingKey, MissingUnits)>, Problem> {
        let member = self.booking.member;
        let mut missing = Vec::new();
        for code in links::products(&self.index, member, product)? {
            for row in MISSING.under(self.tx, &(member, code.clone())) {
                let (key, it) = row?;
                let batch = Batch::find(&self.index, &code, &names::lot(it.hold.lot.as_deref().unwrap_or_default())?)?;
                missing.extend((batch.expiry(&self.index, member)? >= day_of(self.now)).then_some((key, it)));
            }
        }
        Ok(missing)
    }

    fn recent_surpluses(&self, product: &ProductCode) -> Result<Vec<(Batch, JournalEntry)>, Problem> {
        let mut found = Vec::new();
        for batch in self.counted_batches(product)? {
            for entry in self.booked_since(&batch, self.now.0.saturating_sub(MAX_SURPLUS_AGE_MS))? {
                if entry.kind == EntryKind::Adjustment
                    && entry.units.is_some_and(|it| it.change > 0)
                    && entry.details.dispensing.is_none()
                    && Correction::of_entry(self.tx, self.booking.member, entry.number)?.is_none()
                {
                    found.push((batch.clone(), entry));
                }
            }
        }
        found.sort_by_key(|(_, entry)| std::cmp::Reverse(entry.number));
        Ok(found)
    }
}

/// A member, a product, the journal's length at the count, and the hold's ID.
type MissingKey = (MemberId, ProductCode, u64, String);

const MISSING: Table<MissingKey, Json<MissingUnits>> = Table::new("stock-missing-hold");
/// Maximum time by which the count that finds the units can precede the one that misses them.
pub(crate) const MAX_SURPLUS_AGE_MS: u64 = 7 * 86_400_000;
