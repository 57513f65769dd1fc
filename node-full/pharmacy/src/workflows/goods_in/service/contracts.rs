//! Shows on each line of a delivery what the member's ledger contracts will say, before anything is received.
//!
//! Counted goods never reach the ledger, so this is the only check for them. They are treated like recorded packs.

use super::plan::{Plan, PlannedLine};
use crate::{
    domain::{contract_checks as preview, medicines::service::units_per_pack},
    workflows::goods_in::types::ReceiptAction,
};
use medproof_basics::error::Result;
use medproof_core::{identity::MemberId, leaf::Leaf};
use medproof_ledger::{contracts::OverrideRequest, index::LedgerIndex, node::Node};
use medproof_platform::contract_log::record_refusal;
use medproof_rules::{
    body::number,
    contract::{ContractLeaves, TriggerLot},
};
use std::collections::{BTreeMap, btree_map::Entry};

/// Marks the lines that a contract refuses or will quarantine, and collects the overrides for counted goods.
pub(super) fn check(node: &Node, member: MemberId, plan: &mut Plan) -> Result {
    let view = node.view();
    let mut index = LedgerIndex::new(&view);
    if index.follows(member)?.is_empty() {
        return Ok(());
    }
    let mut known = BTreeMap::new();
    for line in &mut plan.lines {
        let (kind, is_counted) = match line.outcome {
            Ok(ReceiptAction::Receive) => (number::RECEIVE, false),
            Ok(action @ (ReceiptAction::Record | ReceiptAction::Count)) => {
                (number::PACK_RECORD, action == ReceiptAction::Count)
            }
            _ => continue,
        };
        let objections = match known.entry((kind, line.contents.clone())) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                entry.insert(preview::objections(node, index, member, (kind, None), lots(index, line)?)?)
            }
        };
        for objection in objections.iter() {
            let reason = OverrideRequest::reason_for(objection.contract);
            if objection.quarantine.is_some() {
                line.quarantine.clone_from(&objection.quarantine);
            } else if reason.is_none() {
                record_refusal(node, member, &objection.error)?;
                line.outcome = Err(objection.error.clone().into());
                break;
            } else if is_counted {
                plan.overridden.push((objection.error.clone(), reason));
            }
        }
    }
    Ok(())
}

fn lots(index: LedgerIndex<'_>, line: &PlannedLine) -> Result<Vec<TriggerLot>> {
    let mut lots = Vec::new();
    for (product, lot, packs) in line.contents.iter().cloned() {
        let expiry = match index.leaf(&index.paths().lot(&product, &lot))? {
            Some(Leaf::Lot(leaf)) => Some(leaf.expiry),
            _ => line.goods.as_ref().and_then(|goods| goods.expiry),
        };
        let pack_size = line.units.or(index.product_info(&product)?.as_ref().map(units_per_pack));
        let units = packs.saturating_mul(pack_size.map_or(1, |size| size.get().into()));
        lots.extend(expiry.map(|expiry| TriggerLot { product, lot, expiry, packs, units }));
    }
    Ok(lots)
}

/// Returns true if any contract would refuse or quarantine the recording of the plan's packs. It logs nothing.
pub(super) fn objects(node: &Node, member: MemberId, plan: &Plan) -> Result<bool> {
    let view = node.view();
    let mut index = LedgerIndex::new(&view);
    if index.follows(member)?.is_empty() {
        return Ok(false);
    }
    let lots = plan.lines.iter().map(|line| lots(index, line)).collect::<Result<Vec<_>>>()?.concat();
    Ok(!preview::objections(node, index, member, (number::PACK_RECORD, None), lots)?.is_empty())
}
