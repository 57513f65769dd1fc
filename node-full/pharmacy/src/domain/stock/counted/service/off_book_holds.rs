//! Finds the holds that units have missed while a wrong entry kept them off the books.

use super::{batch::Batch, writer::JournalWriter};
use crate::domain::{
    restrictions::{spoiled, stock_holds, types::HoldReason},
    stock::{inventory::service::book::Location, temperature::has_excursion},
};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;

impl JournalWriter<'_> {
    /// Puts `added` units at `site` on hold for each of their [`Self::missed_reasons`].
    pub(super) fn hold_missed(
        &self,
        (batch, site): (&Batch, SiteId),
        origin: (SiteId, u64),
        added: u64,
    ) -> Result<(), Problem> {
        if added == 0 {
            return Ok(());
        }
        let mut includes = Vec::new();
        for reason in self.missed_reasons((batch, site), origin)? {
            let mut hold = self.new_hold(reason)?.unconfirmed();
            hold.includes.clone_from(&includes);
            includes.push(hold.id.clone());
            self.hold(batch, site, added.min(self.stock(batch, site)?.units), hold)?;
        }
        Ok(())
    }

    /// Lists the reasons to hold units at `site` that have really been at `origin` since `since_ms`. Call it after
    /// [`Self::restore_holds`], because it leaves out the holds that have grown.
    pub(super) fn missed_reasons(
        &self,
        (batch, site): (&Batch, SiteId),
        (origin, since_ms): (SiteId, u64),
    ) -> Result<Vec<HoldReason>, Problem> {
        let member = self.booking.member;
        let mut holds = self.holds_at(batch, origin)?;
        holds.retain(|(hold, _)| hold.covered_all && hold.time_ms >= since_ms && !hold.leaves_first());
        let mut reasons = Vec::from_iter(holds.into_iter().map(|(hold, _)| hold.reason));
        let is_held = reasons.contains(&HoldReason::Temperature);
        if origin == site {
            reasons.clear();
        }
        let location = Location::of((origin != self.store).then_some(origin.0));
        if !is_held
            && (spoiled::has_units(self.tx, &batch.key(member), since_ms)?
                || has_excursion(&self.index, (member, location), &batch.product, since_ms)?
                || !stock_holds::emptied(self.tx, &batch.key(member), origin, since_ms)?.is_empty())
        {
            reasons.push(HoldReason::Temperature);
        }
        Ok(reasons)
    }
}
