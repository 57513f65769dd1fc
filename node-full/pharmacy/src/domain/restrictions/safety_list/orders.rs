//! Reads the orders in the safety list. They also cover goods whose own leaves do not show them.

use medproof_basics::error::Result;
use medproof_core::{
    identity::ProductCode,
    leaf::{Leaf, SafetyEntry, SafetyMeasure, SafetyStatus, State},
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::safety::owner_prefix;

/// Lists the active orders for a product, each with the state that it gives to goods.
pub(crate) fn of_product(index: &LedgerIndex<'_>, product: &ProductCode) -> Result<Vec<(SafetyEntry, State)>> {
    let prefix = owner_prefix(&index.paths().safety_alias(product));
    // Most products have no entry, so the first read is of one leaf.
    let mut limit = 1;
    let mut leaves = index.view().leaves_from(prefix.first(), limit)?;
    while leaves.get(limit - 1).is_some_and(|(path, _)| prefix.contains(path)) {
        limit *= 4;
        leaves = index.view().leaves_from(prefix.first(), limit)?;
    }
    let order = |(_, value): (_, Vec<u8>)| {
        let Ok(Leaf::SafetyEntry(entry)) = Leaf::from_value(&value) else { return None };
        let state = match entry.key.measure {
            SafetyMeasure::Recall => State::Recalled,
            SafetyMeasure::Withdrawal => State::Withdrawn,
            SafetyMeasure::Lock => State::Locked,
            SafetyMeasure::Quarantine => State::Quarantined,
            SafetyMeasure::Expiry(_) => return None,
        };
        let applies = entry.key.product == *product && entry.status == SafetyStatus::Active && !entry.key.is_report;
        applies.then_some((entry, state))
    };
    Ok(leaves.into_iter().filter_map(order).collect())
}
