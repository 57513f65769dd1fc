//! Refuses actions on stock that is under one of the member's recall notices.

use super::notices::{covering, has_any};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    event::EventKind,
    identity::{Lot, MemberId, PackId, ProductCode},
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem},
    node::Node,
};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::{Act, number};

/// Fails if `member` has a recall notice in force for the lot or its product. `product` may be any code of the product,
/// and neither has to be on the ledger.
pub fn require_no_notice(
    node: &Node,
    member: MemberId,
    product: &ProductCode,
    lot: &Lot,
) -> std::result::Result<(), Problem> {
    match covering(&LedgerIndex::new(&node.view()), member, (product, Some(lot)))? {
        Some(id) => Err(Problem::new(Code::NodeNoticeRecalled).extra("notice", id)),
        None => Ok(()),
    }
}

/// Fails if a notice forbids the action.
pub fn check_act(index: &LedgerIndex<'_>, member: MemberId, act: &Act) -> Result {
    let mut is_refused = match act {
        Act::PackRecord(packs) => covering(index, member, (&packs.product, Some(&packs.lot)))?.is_some(),
        _ => false,
    };
    for item in items::affected_by(act) {
        is_refused = is_refused || is_blocked(index, member, act.kind(), &item)?;
    }
    if is_refused { Err(NodeError::new(Code::NodeNoticeRecalled)) } else { Ok(()) }
}

/// Returns true if a notice forbids an event of `kind` on the item. Returning and destroying stay possible.
pub(crate) fn is_blocked(
    index: &LedgerIndex<'_>,
    member: MemberId,
    kind: EventKind,
    item: &CanonicalItem,
) -> Result<bool> {
    if !BLOCKED.contains(&kind) || !has_any(index.view(), member)? {
        return Ok(false);
    }
    let unit = match item {
        CanonicalItem::Pack(pack) => return is_recalled(index, member, pack),
        CanonicalItem::Unit(unit) => *unit,
    };
    let (contents, mut recalled) = (index.contents(unit)?, 0);
    for (product, lot, _) in &contents {
        recalled += usize::from(covering(index, member, (product, Some(lot)))?.is_some());
    }
    // A unit cannot be opened in transit, so refusing a mixed one would also block its other goods. Its recalled packs
    // stay in quarantine.
    Ok(recalled > 0 && (kind != number::RECEIVE || recalled == contents.len()))
}

/// Returns true if a notice covers a registered pack.
pub(super) fn is_recalled(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<bool> {
    let lot = index.lot_of(pack)?.map(|leaf| leaf.lot);
    Ok(covering(index, member, (&pack.product, lot.as_ref()))?.is_some())
}

const BLOCKED: [EventKind; 7] = [
    number::RECEIVE,
    number::WARD_ISSUE,
    number::DISPENSE,
    number::DISPENSE_PARTLY,
    number::SHIP,
    number::EXPORT,
    number::RELEASE,
];
