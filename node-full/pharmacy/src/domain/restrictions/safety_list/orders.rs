//! Reads the orders in the safety list. They also cover goods whose own leaves do not show them.

use super::leaves::{self, state_of};
use crate::domain::restrictions::{letters::types::LineRule, matching::Matcher, restricted::RestrictedBatch};
use medproof_basics::error::Result;
use medproof_core::{
    coverage::{Coverage, LotKey},
    identity::{MemberId, ProductCode},
    leaf::{SafetyEntry, SafetyStatus, State},
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::safety::owner_prefix;

/// Lists the active orders for a product, each with the state that it gives to goods.
pub(crate) fn of_product(index: &LedgerIndex<'_>, product: &ProductCode) -> Result<Vec<(SafetyEntry, State)>> {
    of_batch(index, product, None)
}

/// Lists a product's entries, also reports and ended ones.
pub(super) fn entries_of(index: &LedgerIndex<'_>, product: &ProductCode) -> Result<Vec<SafetyEntry>> {
    let mut entries = leaves::entries(index, &owner_prefix(&index.paths().safety_alias(product)))?;
    entries.retain(|it| it.key.product == *product);
    Ok(entries)
}

/// Like [`of_product`], without the orders that a regulator has taken the batch out of.
pub(crate) fn of_batch(
    index: &LedgerIndex<'_>,
    product: &ProductCode,
    lot: Option<&LotKey>,
) -> Result<Vec<(SafetyEntry, State)>> {
    let entries = entries_of(index, product)?;
    let applies = |it: &&SafetyEntry| {
        it.status == SafetyStatus::Active
            && !it.key.is_report()
            && it.exempt_lots(&entries).into_iter().all(|exempt| lot != Some(&exempt.into()))
    };
    Ok(entries.iter().filter(applies).filter_map(|it| Some((it.clone(), state_of(it.key.measure)?))).collect())
}

/// Returns true if another member's letter orders a batch, or without a number the whole product.
pub(crate) fn has_foreign_order(
    index: &LedgerIndex<'_>,
    member: MemberId,
    (product, lot): &RestrictedBatch,
) -> Result<bool> {
    let matcher = Matcher::new(*index, member);
    let goods = matcher.goods(product, lot.as_ref())?;
    for (order, _) in of_product(index, product)? {
        if leaves::supporters(index, &order.key)?.members().iter().any(|other| *other != member)
            && matcher.coverage(&goods, &LineRule::from(&order.key.scope).scope())? == Coverage::Covered
        {
            return Ok(true);
        }
    }
    Ok(false)
}
