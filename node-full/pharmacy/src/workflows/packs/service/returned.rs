//! Tells a seller, through the reason of a return, that the goods must not be sold again.

use crate::domain::restrictions::{
    arrivals::{self, is_fault},
    usability::{Restriction, Usability},
};
use medproof_core::{identity::MemberId, log::LeafIndex};
use medproof_ledger::{index::LedgerIndex, items, node::Node};
use medproof_platform::{api::problem::Problem, history};
use medproof_rules::body::{Act, Return, ReturnOutside, ReturnReason};
use std::collections::BTreeSet;

/// Gives a return the reason "quality" if its sender has blocked one of its batches or packs, because the seller cannot see that.
/// A company that is not a member cannot see the ledger's restrictions either.
pub(super) fn state_hold(node: &Node, member: MemberId, act: &mut Act) -> Result<(), Problem> {
    let returned = items::affected_by(act);
    let is_outside = matches!(act, Act::ReturnOutside(_));
    let (Act::Return(Return { reason, .. }) | Act::ReturnOutside(ReturnOutside { reason, .. })) = act else {
        return Ok(());
    };
    if is_fault(*reason) {
        return Ok(());
    }
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut batches = BTreeSet::new();
    let doubtful = arrivals::awaiting_quarantine(&index, member)?;
    for pack in history::packs_at(&index, returned, LeafIndex(u64::MAX))? {
        if doubtful.contains(&pack) {
            *reason = ReturnReason::Quality;
        }
        batches.extend(index.lot_of(&pack)?.map(|leaf| (pack.product, leaf.lot)));
    }
    for (product, lot) in batches {
        let found = Usability::new(node, index, member).restrictions(&product, &lot)?;
        if found.iter().any(|it| !matches!(it, Restriction::Ledger { .. })) {
            *reason = ReturnReason::Quality;
        } else if is_outside && !found.is_empty() && !is_fault(*reason) {
            *reason = ReturnReason::Recall;
        }
    }
    Ok(())
}
