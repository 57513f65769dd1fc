//! Checks whether a pack's last event can be undone, using a dry run of the rules.

use medproof_basics::error::Result;
use medproof_core::{
    event::EventKind,
    hash::Digest,
    identity::PackId,
    leaf::{Leaf, State, StateCode},
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
    node::Node,
};
use medproof_platform::submit::call::MemberRequest;
use medproof_rules::body::{Act, Capacity, EventBody, SiteId, Undo, number};

/// Checks whether the caller may now undo the event that took all or part of a pack out of stock. If so, returns that
/// event's kind.
pub(crate) fn undoable(node: &Node, call: &MemberRequest<'_>, pack: &PackId) -> Result<Option<EventKind>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let Some(Leaf::Pack(leaf)) = index.leaf(&index.paths().pack(pack))? else { return Ok(None) };
    let Some(undone) = undoable_kind(leaf.state) else { return Ok(None) };
    // If the caller lacks the role, report nothing to undo. An actual undo request would return the error.
    let Ok(role) = call.role(node, number::UNDO, Some(Capacity::Shipper)) else { return Ok(None) };
    let named = items::resolve(&index, Capacity::Shipper, &[ItemReference::Pack(pack.clone())])?;
    let site = SiteId(node.config().member.site);
    let body = EventBody::new(Digest::ZERO, Act::Undo(Undo { undone, site, items: named.items }));
    let checked = node.check_each(call.caller.member, role, &[body])?;
    Ok(checked.first().is_some_and(std::result::Result::is_ok).then_some(undone))
}

/// Returns the event kind that puts a pack into `state`, or `None` if that kind cannot be undone.
fn undoable_kind(state: StateCode) -> Option<EventKind> {
    Some(match state.known()? {
        State::PartlyDispensed => number::DISPENSE_PARTLY,
        State::Dispensed => number::DISPENSE,
        State::Sample => number::SAMPLE,
        State::Exported => number::EXPORT,
        _ => return None,
    })
}
