//! The second person for a delivery with controlled medicines.

use super::plan::Plan;
use crate::domain::{controlled, medicines::service::own};
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use std::collections::BTreeMap;

/// Refuses the delivery if it lacks the second person, also for a new code that it links to a controlled medicine.
pub(super) fn require_countersigner(node: &Node, member: MemberId, plan: &Plan) -> Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    if !controlled::lacks_countersigner(&index, member)? {
        return Ok(());
    }
    let mut batches = BTreeMap::new();
    for line in &plan.lines {
        for (product, lot, packs) in &line.contents {
            let known =
                plan.own.linked_to(product).find(|_| plan.new_products.contains_key(product)).unwrap_or(product);
            let contents = own::contents(&index, member, known)?;
            let contents = line.units.map_or(contents, |size| contents.with_size(size));
            batches.entry((known, lot)).or_insert((contents, 0)).1 += u64::from(*packs) * contents.size() + line.loose;
        }
    }
    let goods = batches
        .into_iter()
        .map(|((product, lot), (contents, units))| (product, Some(lot), Some(contents.quantity(units))));
    controlled::require_countersigner_for(&index, member, goods)
}
