//! Sums of a batch's journal entries.

use super::{journal, journal::BATCH_ENTRIES};
use crate::domain::stock::counted::types::EntryKind;
use medproof_basics::{db::Readable, error::Result};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use std::collections::BTreeMap;

/// Sums the changes of the entries of `lots`, by kind. `product` must be the canonical code.
pub(crate) fn totals(
    rows: &impl Readable,
    member: MemberId,
    product: &ProductCode,
    lots: &[Lot],
) -> Result<BTreeMap<EntryKind, i64>> {
    let mut sums = BTreeMap::<EntryKind, i64>::new();
    for lot in lots {
        for key in BATCH_ENTRIES.under(rows, &(member, product.clone(), lot.clone())).keys() {
            let entry = journal::entry(rows, member, key?.3)?;
            *sums.entry(entry.kind).or_default() += entry.change;
        }
    }
    Ok(sums)
}
