//! Copies the orders for one code of a medicine to the codes that a hospital has linked with it.

use super::{leaves, orders};
use medproof_basics::error::Result;
use medproof_core::{
    identity::{MemberId, ProductCode},
    leaf::{SafetyEntry, SafetyKey, SafetyScope, SafetySource, SafetyStatus},
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::safety::NoticeDetails;
use std::collections::BTreeSet;

/// Lists a product's orders, also the ended ones.
pub(super) fn orders_of(index: &LedgerIndex<'_>, product: &ProductCode) -> Result<Vec<SafetyEntry>> {
    Ok(orders::entries_of(index, product)?.into_iter().filter(|it| !it.key.is_report()).collect())
}

/// Lists the links under `code` for the active orders of one product, and for the released lots that they no longer cover.
pub(super) fn keys(orders: &[SafetyEntry], code: &ProductCode) -> Vec<SafetyKey> {
    let active = || orders.iter().filter(|it| it.status == SafetyStatus::Active);
    let restricted: BTreeSet<_> = active().map(|it| &it.key.scope).collect();
    let exempt: BTreeSet<_> = active().flat_map(|it| it.exempt_lots(orders)).collect();
    let is_copied = |it: &&SafetyEntry| match (&it.key.scope, it.status) {
        (SafetyScope::Lot(lot), SafetyStatus::Exempt) => exempt.contains(lot) && !restricted.contains(&it.key.scope),
        (_, status) => status == SafetyStatus::Active,
    };
    let keys = orders.iter().filter(is_copied).map(|it| it.key.clone()).filter(|key| key.product != *code);
    keys.map(|key| SafetyKey { product: code.clone(), source: SafetySource::Link(key.product), ..key }).collect()
}

/// Returns true if a link lacks its order's latest change or the member's support.
pub(super) fn is_missing(
    index: &LedgerIndex<'_>,
    member: MemberId,
    key: &SafetyKey,
    order: &SafetyKey,
) -> Result<bool> {
    let Some((link, order)) = leaves::entry(index, key)?.zip(leaves::entry(index, order)?) else { return Ok(true) };
    if link.status == SafetyStatus::Dismissed {
        return Ok(NoticeDetails::of(&order).has_new_cause(&link));
    }
    Ok((link.status, link.order_changed) != (order.status, order.changed)
        || leaves::supporters(index, key)?.can_add(member))
}
