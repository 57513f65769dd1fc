//! Limits how many held units count as set aside, which a recall reports as collected.
//!
//! Counted units have no identity. Where staff may have meant other units than the books, a hold keeps blocking its
//! units, but they need collecting again.

use super::{
    batch::{Batch, LineStock},
    writer::JournalWriter,
};
use crate::domain::restrictions::{
    stock_holds::{self, HeldPart, StoredHold},
    types::HoldReason,
};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;

impl JournalWriter<'_> {
    /// Limits what a new `hold` on `units` sets aside, because staff may be giving held units a second reason. Collecting for
    /// a recall says that the units come off the shelf.
    pub(super) fn doubt_overlap(
        &self,
        (batch, site): (&Batch, SiteId),
        units: u64,
        hold: StoredHold,
    ) -> Result<StoredHold, Problem> {
        let stock = self.stock(batch, site)?;
        if hold.reason == HoldReason::Recall || units == stock.units {
            return Ok(hold);
        }
        let (holds, size) = (self.holds_at(batch, site)?, stock.contents.size());
        let may_overlap =
            |other: &StoredHold| other.reason != hold.reason && (hold.pack.is_none() || other.held_box().is_none());
        let overlap: u64 = stock_holds::set_aside(&holds, size).filter(|(it, _)| may_overlap(it)).map(|it| it.1).sum();
        let confirmed = (overlap > 0).then(|| HeldPart::new(site, units.saturating_sub(overlap), size));
        Ok(StoredHold { confirmed, ..hold })
    }

    /// Stops counting units as set aside if they may be among the `units` that leave the stock `before`. Otherwise their
    /// holds would count the units on the shelf as collected.
    pub(super) fn doubt_holds(
        &self,
        line: (&Batch, SiteId),
        before: LineStock,
        units: u64,
        may_leave: impl Fn(&StoredHold) -> bool,
    ) -> Result<(), Problem> {
        if units == 0 {
            return Ok(());
        }
        self.limit_set_aside(line, (before.set_aside.saturating_sub(units), units), may_leave, false)
    }

    /// Counts at most `remaining` units as set aside, as far as the `units` that leave fit the holds that `may_leave` selects.
    ///
    /// The holds still block all of their units. Only one for a recall shrinks, if `stays_blocked` without it.
    pub(super) fn limit_set_aside(
        &self,
        (batch, site): (&Batch, SiteId),
        (remaining, units): (u64, u64),
        may_leave: impl Fn(&StoredHold) -> bool,
        stays_blocked: bool,
    ) -> Result<(), Problem> {
        let size = self.stock(batch, site)?.contents.size();
        // A limited hold no longer stands for those that it includes, so they need another pass.
        let mut has_changed = true;
        while std::mem::take(&mut has_changed) {
            let holds = self.holds_at(batch, site)?;
            let set_aside: Vec<_> = stock_holds::set_aside(&holds, size).collect();
            let mut excess = set_aside.iter().map(|(_, held)| held).sum::<u64>().saturating_sub(remaining);
            let candidates: Vec<_> =
                set_aside.into_iter().filter(|(hold, held)| *held > 0 && may_leave(hold)).collect();
            let shared_loss_ms = (candidates.len() > 1).then_some(self.now.0);
            for (hold, held) in candidates {
                // Whole packs do not come from loose units.
                let lost = excess.min(if units.is_multiple_of(size) { held - held % size } else { held });
                if lost == 0 {
                    continue;
                }
                let hold = StoredHold { shared_loss_ms: shared_loss_ms.or(hold.shared_loss_ms), ..hold.clone() };
                if stays_blocked && hold.leaves_first() && hold.confirmed.is_none() {
                    self.set_held(batch, site, hold, held - lost)?;
                } else {
                    let confirmed = Some(HeldPart::new(site, held - lost, size));
                    StoredHold { confirmed, ..hold }.save(self.tx, self.booking.member, &batch.product)?;
                }
                (excess, has_changed) = (excess - lost, true);
            }
        }
        Ok(())
    }
}
