//! Sums of a batch's journal entries.

use super::{journal, journal::BATCH_ENTRIES};
use crate::domain::stock::counted::types::{EntryKind, JournalEntry};
use medproof_basics::{db::Readable, error::Result};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use std::collections::BTreeMap;

/// Sums the changes of the batches' entries in packs, by kind. Each product must be given by its canonical code.
pub(crate) fn totals(
    rows: &impl Readable,
    member: MemberId,
    batches: &[(ProductCode, Vec<Lot>)],
) -> Result<BTreeMap<EntryKind, i64>> {
    let mut sums = BTreeMap::<EntryKind, i64>::new();
    for (product, lots) in batches {
        for entry in lots.iter().flat_map(|lot| of_batch(rows, (member, product.clone(), lot.clone()))) {
            let entry = entry?;
            // Sold goods are in the buyer's figures.
            *sums.entry(if entry.sale().is_some() { EntryKind::Move } else { entry.kind }).or_default() += entry.change;
        }
    }
    Ok(sums)
}

/// Iterates over the entries of a batch, oldest first.
pub(crate) fn of_batch(
    rows: &impl Readable,
    batch: (MemberId, ProductCode, Lot),
) -> impl Iterator<Item = Result<JournalEntry>> {
    BATCH_ENTRIES.under(rows, &batch).keys().map(move |key| journal::entry(rows, batch.0, key?.3))
}
