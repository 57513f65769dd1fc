//! Checks that a return goes back to where the packs came from.
//!
//! Ledger contracts never run on returns, so that no contract can hold up a recall. A "return" to any other member would
//! be a shipment that no contract sees. The node refuses it, and alerts its regulators if another node has sent one.

mod alerts;
mod origin;

use super::orders::movement::{self, Differences};
use crate::domain::action::ActionParams;
pub use alerts::ReturnAlerts;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    event::EventKind,
    identity::{MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem},
    node::Node,
};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::{Act, number};
pub(crate) use origin::OriginCheck;

/// Fails if `act` returns a pack to a member that neither held it nor issued its product or lot.
pub fn check_act(index: &LedgerIndex<'_>, sender: MemberId, act: &Act) -> Result {
    let Act::Return(fields) = act else { return Ok(()) };
    let Some(mut origin) = new_return(index, sender, fields.consignee)? else { return Ok(()) };
    for item in items::affected_by(act) {
        if !origin.covers_all(&packs_of(index, &item)?)? {
            return Err(NodeError::new(Code::RequestReturnRecipient));
        }
    }
    Ok(())
}

/// Returns the items of a return that did not come from its consignee, or not under the order that it names. Returns
/// none for other kinds of event.
pub(crate) fn refusals(
    node: &Node,
    sender: MemberId,
    kind: EventKind,
    params: &impl ActionParams<Error = Problem>,
    items: &[(usize, CanonicalItem)],
) -> std::result::Result<Differences, Problem> {
    if kind != number::RETURN || items.is_empty() {
        return Ok(Vec::new());
    }
    let view = node.view();
    let index = &LedgerIndex::new(&view);
    let mut origin = new_return(index, sender, params.consignee()?)?;
    let (mut refused, mut others) = (Vec::new(), Vec::new());
    for (position, item) in items {
        let packs = packs_of(index, item)?;
        if origin.as_mut().map_or(Ok(true), |origin| origin.covers_all(&packs))? {
            others.push((*position, packs));
        } else {
            let problem = Problem::new(Code::RequestReturnRecipient);
            let is_recorded =
                packs.first().map_or(Ok(false), |it| index.is_recorded(&index.paths().product(&it.product)))?;
            refused.push((*position, if is_recorded { problem.advise("advice.return-counted") } else { problem }));
        }
    }
    if let Some(trade) = params.trade()? {
        refused.extend(movement::undelivered(node, sender, trade, &others)?);
    }
    Ok(refused)
}

/// Returns true if `member` has sent the pack away before the log index `end`.
pub(crate) fn has_sent(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId, end: LeafIndex) -> Result<bool> {
    Ok(OriginCheck::new(index, member, end).last_sending(pack)?.is_some())
}

/// Starts the check of a return that is not on the ledger yet. Returns `None` if the goods stay with the sender, or if
/// the consignee is no member, which the rules report better.
fn new_return<'a>(
    index: &'a LedgerIndex<'a>,
    sender: MemberId,
    consignee: MemberId,
) -> Result<Option<OriginCheck<'a>>> {
    let is_checked = sender != consignee && index.member(consignee)?.is_some();
    Ok(is_checked.then(|| OriginCheck::new(index, consignee, LeafIndex(u64::MAX))))
}

/// Returns the pack itself, or a unit's contents. The unit's own history says nothing, because it can be refilled.
fn packs_of(index: &LedgerIndex<'_>, item: &CanonicalItem) -> Result<Vec<PackId>> {
    match item {
        CanonicalItem::Pack(pack) => Ok(vec![pack.clone()]),
        CanonicalItem::Unit(unit) => index.packs_in(*unit),
    }
}
