//! Sums of a batch's journal entries.

use super::journal::{self, BATCH_ENTRIES, PAGE_SIZE, decode_u64};
use crate::bulk::types::EntryKind;
use medproof_basics::{error::Result, rows::RowStore};
use medproof_core::{
    encoding::WireFormat,
    identity::{Lot, MemberId, ProductCode},
};
use std::collections::BTreeMap;

/// Sums the changes of the entries of `lots`, by kind. `product` must be the canonical code.
pub(crate) fn totals(
    rows: &dyn RowStore,
    member: MemberId,
    product: &ProductCode,
    lots: &[Lot],
) -> Result<BTreeMap<EntryKind, i64>> {
    let mut sums = BTreeMap::<EntryKind, i64>::new();
    for lot in lots {
        let prefix = [&member.0.to_be_bytes()[..], &product.to_wire(), &lot.to_wire()].concat();
        let mut from = Some(prefix.clone());
        while let Some(start) = from {
            let page = rows.under(BATCH_ENTRIES, &prefix, &start, PAGE_SIZE)?;
            from = page.last().map(|(key, _)| [&key[..], &[0]].concat());
            for (key, _) in page {
                let entry = journal::entry(rows, member, decode_u64(key.get(prefix.len()..).unwrap_or_default())?)?;
                *sums.entry(entry.kind).or_default() += entry.change;
            }
        }
    }
    Ok(sums)
}
