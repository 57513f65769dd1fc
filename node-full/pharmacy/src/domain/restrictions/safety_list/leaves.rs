//! Reads the leaves of the safety list.

use crate::domain::{medicines::service::own, restrictions::letters::orders};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    search::medicine_keys::of_name,
};
use medproof_core::{
    identity::{Day, MemberId, ProductCode},
    info::ProductInfo,
    leaf::{Leaf, SafetyDirectory, SafetyEntry, SafetyKey, SafetyMeasure, SafetyScope, State},
    state::Prefix,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_rules::safety::{ReportQuota, Supporters};

/// Lists the entries under a prefix, also the ended ones.
pub(crate) fn entries(index: &LedgerIndex<'_>, prefix: &Prefix) -> Result<Vec<SafetyEntry>> {
    // Most products have no entry, so the first read is of one leaf.
    let mut limit = 1;
    let mut leaves = index.view().leaves_from(prefix.first(), limit)?;
    while leaves.get(limit - 1).is_some_and(|(path, _)| prefix.contains(path)) {
        limit *= 4;
        leaves = index.view().leaves_from(prefix.first(), limit)?;
    }
    let own = leaves.iter().filter(|(path, _)| prefix.contains(path)).map(|(_, value)| Leaf::from_value(value));
    Ok(own.filter_map(|leaf| if let Ok(Leaf::SafetyEntry(entry)) = leaf { Some(entry) } else { None }).collect())
}

pub(super) fn entry(index: &LedgerIndex<'_>, key: &SafetyKey) -> Result<Option<SafetyEntry>> {
    let leaf = index.leaf(&index.paths().safety_entry(key))?;
    Ok(if let Some(Leaf::SafetyEntry(entry)) = leaf { Some(entry) } else { None })
}

pub(super) fn directory(index: &LedgerIndex<'_>) -> Result<Option<SafetyDirectory>> {
    let leaf = index.leaf(&index.paths().safety_directory())?;
    Ok(if let Some(Leaf::SafetyDirectory(directory)) = leaf { Some(directory) } else { None })
}

pub(crate) fn names(index: &LedgerIndex<'_>, product: &ProductCode) -> Result<Option<ProductInfo>> {
    let leaf = index.leaf(&index.paths().safety_name(product))?;
    Ok(if let Some(Leaf::SafetyName(_, info)) = leaf { Some(*info) } else { None })
}

/// Returns the names in the list, if the member has no details of the product, or those of another medicine.
pub(crate) fn stand_in_names(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
) -> Result<Option<ProductInfo>> {
    let Some(listed) = names(index, product)? else { return Ok(None) };
    let known = own::info(index, member, product)?.unwrap_or_default();
    let is_typed = own::product_recorder(index, product)?.is_some();
    Ok(Some(listed).filter(|listed| known == ProductInfo::default() || (is_typed && is_other_medicine(listed, &known))))
}

/// Returns true if both have a name in one language, and no such names start alike.
pub(super) fn is_other_medicine(one: &ProductInfo, other: &ProductInfo) -> bool {
    let start = |name| of_name(name).into_iter().next();
    let pairs = [(&one.name_zh, &other.name_zh), (&one.name_en, &other.name_en)];
    pairs.into_iter().filter_map(|(one, other)| Some(start(one)? != start(other)?)).min().unwrap_or(false)
}

pub(crate) fn supporters(index: &LedgerIndex<'_>, key: &SafetyKey) -> Result<Supporters> {
    let leaf = index.leaf(&index.paths().safety_supporters(key))?;
    Supporters::from_leaf(leaf.as_ref()).ok_or_else(|| NodeError::new(Code::NodeState).with("leaf", "supporters"))
}

/// Returns the number of reports that the member may still add.
pub(crate) fn remaining_reports(node: &Node, index: &LedgerIndex<'_>, member: MemberId) -> Result<u32> {
    let today = Day((node.clock().now().0 / Day(0).end_ms()) as u32);
    Ok(ReportQuota::from_leaf(index.leaf(&index.paths().safety_quota(member))?.as_ref(), today).remaining())
}

/// Returns true if the leaf of a lot or product shows the entry too.
pub(crate) fn is_mirrored(index: &LedgerIndex<'_>, key: &SafetyKey) -> Result<bool> {
    let lot = match &key.scope {
        _ if key.linked_order().is_some() => return Ok(false),
        SafetyScope::Lot(lot) if key.is_report() => {
            let is_reported = index.recall_reports(&key.product, lot)?.open().next().is_some();
            return Ok(is_reported && key.measure == SafetyMeasure::Recall);
        }
        SafetyScope::Lot(lot) => Some(lot.clone()),
        SafetyScope::All if !key.is_report() => None,
        _ => return Ok(false),
    };
    Ok(orders::state(index, &(key.product.clone(), lot))?.and_then(|it| it.known()) == state_of(key.measure))
}

pub(super) const fn state_of(measure: SafetyMeasure) -> Option<State> {
    match measure {
        SafetyMeasure::Recall => Some(State::Recalled),
        SafetyMeasure::Withdrawal => Some(State::Withdrawn),
        SafetyMeasure::Lock => Some(State::Locked),
        SafetyMeasure::Quarantine => Some(State::Quarantined),
        SafetyMeasure::Expiry(_) => None,
    }
}
