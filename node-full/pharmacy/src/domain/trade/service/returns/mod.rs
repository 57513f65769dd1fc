//! Checks that a return goes back to where the packs came from.
//!
//! Ledger contracts never run on returns, so that no contract can hold up a recall. A "return" to any other member would
//! be a shipment that no contract sees. The node refuses it, and alerts its regulators if another node has sent one.

mod alerts;
mod origin;

use super::{
    delivery,
    orders::movement::{self, Differences},
};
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
    state::Path,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem},
    node::Node,
};
use medproof_platform::{
    api::{invalid, problem::Problem},
    history,
};
use medproof_rules::body::{Act, Return, Ship, number};
pub(crate) use origin::OriginCheck;
use std::collections::BTreeMap;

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
    let view = node.view();
    let index = &LedgerIndex::new(&view);
    if kind == number::RETURN_OUTSIDE {
        return outside_refusals(node, index, sender, items);
    }
    if kind != number::RETURN || items.is_empty() {
        return Ok(Vec::new());
    }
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

/// Returns true if the return `at` has packs that its sender bought on an order from another member than the consignee.
pub(crate) fn skips_supplier(node: &Node, sender: MemberId, at: LeafIndex) -> std::result::Result<bool, Problem> {
    let view = node.view();
    let index = &LedgerIndex::new(&view);
    let act @ Act::Return(fields) = &history::act_at(index, at)? else { return Ok(false) };
    let mut origin = OriginCheck::new(index, fields.consignee, at);
    let mut by_sending = BTreeMap::<_, Vec<_>>::new();
    for pack in history::packs_at(index, items::affected_by(act), at)? {
        by_sending.entry(origin.last_sending(&pack)?).or_default().push(pack);
    }
    let mut others = Vec::new();
    for (sent, packs) in by_sending {
        match sent.map(|sent| history::act_at(index, LeafIndex(sent))).transpose()? {
            Some(Act::Ship(Ship { consignee, .. }) | Act::Return(Return { consignee, .. })) if consignee == sender => {}
            _ => others.extend(packs),
        }
    }
    let bought = movement::bought_from_members(node, sender, others.iter().map(|pack| &pack.product))?;
    Ok(others.iter().any(|pack| bought.contains(pack)))
}

/// Returns true if the holder of a pack has neither put it on the ledger, nor received it from outside the network.
pub(crate) fn came_from_member(index: &LedgerIndex<'_>, holder: MemberId, pack: &Path) -> Result<bool> {
    let from_outside = history::receipts_from_outside(index, pack)?;
    for (count, (at, step)) in index.custody(pack)?.into_iter().enumerate() {
        let kind = step.entry().kind;
        if (count == 0 || kind == number::PACK_RECORD || from_outside.contains(&at))
            && index.sender(kind, at)? == holder
        {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Refuses packs that a member has supplied, if a member has registered them or their order would not learn of the return.
fn outside_refusals(
    node: &Node,
    index: &LedgerIndex<'_>,
    sender: MemberId,
    items: &[(usize, CanonicalItem)],
) -> std::result::Result<Differences, Problem> {
    let mut supplied = Vec::new();
    for (position, item) in items {
        if let CanonicalItem::Pack(pack) = item
            && delivery::item_holder(index, item)? == Some(sender)
            && came_from_member(index, sender, &index.paths().pack(pack))?
        {
            supplied.push((*position, pack));
        }
    }
    let bought = movement::bought_from_members(node, sender, supplied.iter().map(|(_, pack)| &pack.product))?;
    let mut refused = Vec::new();
    for (position, pack) in supplied {
        if bought.contains(pack) || !index.is_recorded(&index.paths().product(&pack.product))? {
            refused.push((position, invalid::parameter("supplier").because("invalid.return-member")));
        }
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
