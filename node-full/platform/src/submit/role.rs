//! Chooses the member role (manufacturer, pharmacy and so on) under which a caller's event is sent.

use crate::permission::role_name;
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    error::{NodeError, Result},
    phrases::CAUSE_PHRASE,
};
use medproof_core::{
    event::{EventKind, MemberRole},
    identity::MemberId,
};
use medproof_ledger::{genesis_file::Role, node::Node};
use medproof_rules::{Rule, body::Capacity, kind};

/// Returns true if `caller` has the regulator staff role and belongs to a member that is a regulator.
pub fn is_regulator(node: &Node, caller: &Caller) -> Result<bool> {
    Ok(caller.staff.contains(&StaffRole::Regulator) && node.roles(caller.member)?.contains(&Role::Regulator))
}

/// Returns the member role called `name`, or the role that [`default_role`] selects if `name` is `None`.
pub fn requested_or_default_role(
    node: &Node,
    caller: &Caller,
    name: Option<&str>,
    kind: EventKind,
    capacity: Option<Capacity>,
) -> Result<Role> {
    let Some(name) = name else { return default_role(node, caller, kind, capacity) };
    let roles = node.roles(caller.member)?;
    let named = roles.iter().copied().find(|role| role_name(*role) == name).ok_or_else(|| {
        let choices = roles.iter().map(|role| role_name(*role)).collect::<Vec<_>>().join(", ");
        NodeError::new(Code::RequestParameter)
            .with("name", "as")
            .with(CAUSE_PHRASE, "invalid.choice")
            .with("expected", choices)
    })?;
    // Acting as the regulator also requires the regulator staff role.
    let is_allowed = named != Role::Regulator || caller.staff.contains(&StaffRole::Regulator);
    if is_allowed { Ok(named) } else { Err(NodeError::new(Code::AccessStaffRole)) }
}

/// Returns the member role in which `caller` may send an event of `kind`.
///
/// Not all staff of a regulator member are regulators. Actions reserved for the regulator also need the regulator staff
/// role.
pub fn default_role(node: &Node, caller: &Caller, kind: EventKind, capacity: Option<Capacity>) -> Result<Role> {
    // A lifted recall leaves its batch in quarantine, and an outside batch has no issuer to release it.
    if kind == medproof_rules::body::number::LOT_RELEASE_QUARANTINE && is_regulator(node, caller)? {
        return Ok(Role::Regulator);
    }
    let Some(kind) = kind::find(kind) else { return Err(NodeError::new(Rule::EventKind)) };
    let allows = |role: &Role| {
        let number = MemberRole(*role as u8);
        capacity.map_or_else(|| !kind.senders_of(number).is_empty(), |capacity| kind.allows(number, capacity))
    };
    // Try the regulator role last. A member with a second role, such as pharmacy, then acts in that role by default.
    let mut roles = node.roles(caller.member)?;
    let since = |role: &Role| kind.sender_since(MemberRole(*role as u8));
    if roles.iter().any(|role| since(role) > 0) {
        // A hospital needs none of the roles that a later rules version has added.
        let version = if roles.contains(&Role::Hospital) { 0 } else { node.ledger().rules_version(&node.view())? };
        roles.retain(|role| since(role) <= version);
    }
    let mut roles = roles.into_iter().rev().filter(allows).peekable();
    if roles.peek().is_none() {
        return Err(NodeError::new(Rule::EventSender));
    }
    let needs_regulator = |role: &Role| *role == Role::Regulator && kind.senders_of(MemberRole(1)).contains('r');
    let is_allowed = |role: &Role| !needs_regulator(role) || caller.staff.contains(&StaffRole::Regulator);
    roles.find(is_allowed).ok_or_else(|| NodeError::new(Code::AccessStaffRole))
}

/// Returns true if a member may record goods whose manufacturer is not a member.
pub fn may_record(node: &Node, member: MemberId) -> Result<bool> {
    let caller = Caller { subject: String::new(), member, staff: Vec::new(), purpose: None };
    match default_role(node, &caller, medproof_rules::body::number::PACK_RECORD, None) {
        Err(error) if error.code() == Rule::EventSender.into() => Ok(false),
        role => role.map(|_| true),
    }
}
