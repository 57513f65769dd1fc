//! Remembers the holds that a write-off or a return has ended, so that its reversal brings them back.

use super::{batch::Batch, held_units::HeldUnits, writer::JournalWriter};
use crate::domain::restrictions::{stock_holds::StoredHold, types::HoldReason};
use medproof_basics::db::{Json, Table};
use medproof_core::identity::MemberId;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;
use std::collections::BTreeMap;

impl JournalWriter<'_> {
    /// Notes how much the entry `number` has taken from the `holds` that its line had before.
    pub(super) fn note_removed_holds(
        &self,
        (batch, site): (&Batch, SiteId),
        mut holds: HeldUnits,
        number: u64,
    ) -> Result<(), Problem> {
        let after: BTreeMap<_, _> = self.holds_at(batch, site)?.into_iter().map(|(it, held)| (it.id, held)).collect();
        holds.retain_mut(|(hold, units)| {
            *units = units.saturating_sub(after.get(&hold.id).copied().unwrap_or(0));
            // The reversal's own hold takes the place of these.
            *units > 0
                && !matches!(hold.reason, HoldReason::Inspection | HoldReason::PatientReturn | HoldReason::Recall)
        });
        Ok(REMOVED.set(self.tx, &(self.booking.member, number), (!holds.is_empty()).then_some(&holds))?)
    }

    /// Places `hold` on `units` that come back from the entry `number` of `since_ms`, together with the holds that they had
    /// then or have missed since.
    pub(crate) fn hold_restored(
        &self,
        (batch, site): (&Batch, SiteId),
        (number, since_ms): (u64, u64),
        units: u64,
        hold: StoredHold,
    ) -> Result<(), Problem> {
        let mut former = REMOVED.get(self.tx, &(self.booking.member, number))?.unwrap_or_default();
        for reason in self.missed_reasons((batch, site), (site, since_ms))? {
            former.retain(|(it, _)| it.reason != reason);
            let includes = former.iter().map(|(it, _)| it.id.clone()).collect();
            former.push((StoredHold { includes, ..self.new_hold(reason)? }, units));
        }
        // Only `hold` stands for a patient's return, which is known by its time and its box.
        let renew = |it: StoredHold| StoredHold { time_ms: self.now.0, returned_box: None, ..it }.unconfirmed();
        let former = former.into_iter().map(|(it, held)| (renew(it), held.min(units))).collect();
        let includes = self.carry_holds((batch, site), former, units)?;
        self.hold(batch, site, units, StoredHold { includes, ..hold })
    }
}

/// The holds that an entry has ended or reduced, each with the base units that it has lost.
const REMOVED: Table<(MemberId, u64), Json<HeldUnits>> = Table::new("stock-removed-hold");
