//! Finds out whether a member has ever had a medicine, of any kind of stock.

use super::counted::service::journal;
use medproof_basics::error::Result;
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;

/// Returns true if the member has or had packs of a product, or of one of its batches in any spelling.
pub fn has_had(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode, lot: Option<&Lot>) -> Result<bool> {
    let is_batch = |other: &Lot| lot.is_none_or(|lot| lot.is_same(other));
    Ok(journal::received_lots(index.view(), member, product)?.iter().any(is_batch)
        || index.stock(Some(product), None)?.iter().any(|row| row.member == member && is_batch(&row.lot)))
}
