//! Stops counting held units as collected when a count or a correction may have taken them.
//!
//! These name no hold, and many book entries that cancel each other, so only the result of a whole booking matters.

use super::{
    batch::{Batch, LineStock},
    corrections::Correction,
    writer::{JournalWriter, LineKey},
};
use crate::domain::stock::counted::types::{EntryKind, JournalEntry};
use medproof_platform::api::{names::product_text, problem::Problem};
use medproof_rules::body::SiteId;
use std::collections::BTreeMap;

impl JournalWriter<'_> {
    /// Like [`Self::stock`], for a line whose units or holds are about to shrink. Notes the first result for
    /// [`Self::doubt_corrected_holds`].
    pub(super) fn stock_before(&mut self, batch: &Batch, site: SiteId) -> Result<LineStock, Problem> {
        let stock = self.stock(batch, site)?;
        if stock.set_aside > 0 {
            let key = (product_text(&batch.product), batch.lot.as_str().to_owned(), site.0);
            self.watched.entry(key).or_insert_with(|| (batch.clone(), stock));
        }
        Ok(stock)
    }

    /// Applies [`Self::doubt_holds`] to what the booking's `entries` have taken by counts and corrections.
    pub(super) fn doubt_corrected_holds(&self, entries: &[JournalEntry]) -> Result<(), Problem> {
        let mut changes = BTreeMap::<LineKey, Changes>::new();
        for entry in entries.iter().filter(|it| it.details.serial.is_none() && self.watched.contains_key(&key(it))) {
            let correction = Correction::of_entry(self.tx, self.booking.member, entry.number)?;
            let names_no_hold = match entry.kind {
                EntryKind::Receipt | EntryKind::Adjustment => true,
                EntryKind::WriteOff | EntryKind::SupplierReturn => {
                    correction.is_some_and(|it| it.original < entry.number)
                }
                EntryKind::Move | EntryKind::Dispense | EntryKind::Undo | EntryKind::PatientReturn => false,
            };
            let (sums, change) = (changes.entry(key(entry)).or_default(), entry.units.map_or(0, |it| it.change));
            sums.unnamed += if names_no_hold { change } else { 0 };
            sums.past += if names_no_hold || correction.is_some() { change } else { 0 };
        }
        for (key, (batch, before)) in &self.watched {
            let site = SiteId(key.2);
            let after = self.stock(batch, site)?;
            // A corrected pack size changes the units, but not the packs.
            if let Some(sums) = changes.get(key).filter(|_| after.contents.size() == before.contents.size()) {
                let taken = |change: i64| change.min(0).unsigned_abs().min(before.units.saturating_sub(after.units));
                self.doubt_holds((batch, site), *before, taken(sums.unnamed), |_| true)?;
                // A hold on everything has its size from the books, which had too much.
                self.doubt_holds((batch, site), *before, taken(sums.past), |hold| hold.covered_all)?;
            }
        }
        Ok(())
    }
}

/// The net changes of one line in a booking, in base units.
#[derive(Default)]
struct Changes {
    /// The changes that may be about held units.
    unnamed: i64,
    /// Those, and all others that are late or corrected.
    past: i64,
}

fn key(entry: &JournalEntry) -> LineKey {
    (entry.product.clone(), entry.lot.clone(), entry.site)
}
