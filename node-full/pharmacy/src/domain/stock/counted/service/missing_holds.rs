//! Remembers the holds on units that a count did not find, and places them on a surplus of the same medicine.
//!
//! Staff may have overlooked the units, or counted them at another location or under their true batch.

use super::{batch::Batch, corrections::Correction, writer::JournalWriter};
use crate::domain::{
    medicines::service::links,
    restrictions::stock_holds::StoredHold,
    stock::counted::types::{EntryKind, JournalEntry},
};
use medproof_basics::db::{Json, Table};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;
use serde::{Deserialize, Serialize};

#[derive(Deserialize, Serialize)]
struct MissingUnits {
    hold: StoredHold,
    units: u64,
    /// The newest entry that has been searched for them.
    searched: u64,
}

impl JournalWriter<'_> {
    /// Notes that `units` under a hold are missing.
    pub(super) fn note_missing(&self, batch: &Batch, hold: StoredHold, units: u64) -> Result<(), Problem> {
        let key = (self.booking.member, batch.product.clone(), self.last_number(), hold.id.clone());
        Ok(MISSING.set(self.tx, &key, (units > 0).then_some(&MissingUnits { hold, units, searched: 0 }))?)
    }

    /// Puts a medicine's recent surpluses on hold, as far as held units are missing.
    pub(super) fn hold_found(&self, product: &ProductCode) -> Result<(), Problem> {
        let member = self.booking.member;
        let mut missing = Vec::new();
        for code in links::products(&self.index, member, product)? {
            missing.extend(MISSING.under(self.tx, &(member, code)).collect::<Result<Vec<_>, _>>()?);
        }
        if missing.is_empty() {
            return Ok(());
        }
        for (batch, entry) in self.recent_surpluses(product)? {
            let site = SiteId(entry.site);
            let stock = self.stock(&batch, site)?;
            let found = entry.units_at(stock.contents.size()).unsigned_abs();
            let present = self.holds_at(&batch, site)?;
            for (_, it) in missing.iter_mut().filter(|(_, it)| it.searched < entry.number) {
                let units = it.units.min(found);
                let is_covered = present.iter().any(|(hold, held)| hold.id == it.hold.id && *held >= stock.units);
                let held = if is_covered { units } else { self.copy_hold((&batch, site), &it.hold, units)? };
                // An earlier surplus may have another cause, so only an exact match elsewhere ends the search.
                if it.searched > 0 || (found == it.units && !is_covered) {
                    it.units -= held;
                }
            }
        }
        for (key, it) in missing {
            let rest = MissingUnits { searched: self.last_number(), ..it };
            MISSING.set(self.tx, &key, (rest.units > 0).then_some(&rest))?;
        }
        Ok(())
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

/// The missing units, by the journal's length at the count and the hold's ID.
const MISSING: Table<(MemberId, ProductCode, u64, String), Json<MissingUnits>> = Table::new("stock-missing-hold");
/// Maximum time by which the count that finds the units can precede the one that misses them.
const MAX_SURPLUS_AGE_MS: u64 = 7 * 86_400_000;
