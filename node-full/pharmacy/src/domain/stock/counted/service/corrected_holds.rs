//! Stops counting held units as collected when a count or a correction may have taken them.
//!
//! These name no hold, and many book entries that cancel each other, so only the result of a whole booking matters.

use super::{
    batch::{Batch, LineStock},
    corrections::Correction,
    writer::JournalWriter,
};
use crate::domain::stock::counted::types::{EntryKind, JournalEntry};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;
use std::collections::BTreeMap;

/// The lines of one booking that had units set aside, each with its stock at that time.
#[derive(Default)]
pub(super) struct WatchedLines(BTreeMap<LineKey, (Batch, LineStock)>);

/// A product code, a batch number and a location.
type LineKey = (String, String, u64);

impl WatchedLines {
    /// Notes the stock `before` an entry, unless its line is noted already.
    pub(super) fn watch(&mut self, entry: &JournalEntry, batch: &Batch, before: LineStock) {
        if before.set_aside > 0 {
            self.0.entry(key(entry)).or_insert_with(|| (batch.clone(), before));
        }
    }

    /// Applies [`JournalWriter::doubt_holds`] to what the booking's `entries` have taken by counts and corrections.
    pub(super) fn doubt_holds(&self, journal: &JournalWriter<'_>, entries: &[JournalEntry]) -> Result<(), Problem> {
        let mut changes = BTreeMap::<LineKey, i64>::new();
        for entry in entries.iter().filter(|it| it.details.serial.is_none() && self.0.contains_key(&key(it))) {
            let names_no_hold = match entry.kind {
                EntryKind::Receipt | EntryKind::Adjustment => true,
                EntryKind::WriteOff | EntryKind::SupplierReturn => {
                    Correction::root(journal.tx, journal.booking.member, entry.number)? < entry.number
                }
                EntryKind::Move | EntryKind::Dispense | EntryKind::Undo | EntryKind::PatientReturn => false,
            };
            *changes.entry(key(entry)).or_default() += entry.units.filter(|_| names_no_hold).map_or(0, |it| it.change);
        }
        for (key, (batch, before)) in &self.0 {
            let site = SiteId(key.2);
            let after = journal.stock(batch, site)?;
            // A corrected pack size changes the units, but not the packs.
            if after.contents.size() == before.contents.size() {
                let taken = changes.get(key).map_or(0, |change| change.min(&0).unsigned_abs());
                let taken = taken.min(before.units.saturating_sub(after.units));
                journal.doubt_holds((batch, site), *before, taken, |_| true)?;
            }
        }
        Ok(())
    }
}

fn key(entry: &JournalEntry) -> LineKey {
    (entry.product.clone(), entry.lot.clone(), entry.site)
}
