//! Events that admit, change, suspend and exclude member organizations.

use super::governance::{Approval, require_approval};
use crate::{
    body::{
        EventBody, OUTSIDE,
        field::{fields, words},
    },
    context::{ExecutionContext, REGULATOR},
    effect::LeafEffect,
    refusal::{ExecutionError, Rule, refuse, require},
};
use medproof_core::{
    identity::MemberId,
    info::MemberInfo,
    keys::{KeyNumber, PublicKey, Signature},
    leaf::{Leaf, Member, MemberKeyLeaf, MemberState},
};

words! {
    /// The reason for a change in a member's status.
    MemberReason {
        /// Not stated.
        NotStated = 0,
        /// The member requested it.
        OwnWish = 1,
        /// Its licence ended.
        LicenceEnded = 2,
        /// A security incident involving a key.
        KeyIncident = 3,
        /// An authority ordered it.
        Order = 4,
    }
}

fields! {
    /// A new member with its first key.
    MemberAdmit {
        /// The member's ID, which must never have been used.
        member: MemberId,
        /// Role bitmap: bit r − 1 is set for role r.
        roles: u16,
        /// Names, GLN and web domains.
        info: MemberInfo,
        /// The member's first key (key number 1).
        key: PublicKey,
        /// The key's self-signature over its registration.
        key_signature: Signature,
        /// The validators' approval, required if and only if the new member is a regulator.
        approval: Option<Approval>,
    }
}

fields! {
    /// A change of a member's names, GLN or web domains.
    MemberChange {
        /// The member.
        member: MemberId,
        /// The new information.
        info: MemberInfo,
    }
}

fields! {
    /// A change of a member's roles.
    MemberRoles {
        /// The member.
        member: MemberId,
        /// Role bitmap: bit r − 1 is set for role r.
        roles: u16,
        /// The validators' approval, required if and only if the member gains or loses the regulator role.
        approval: Option<Approval>,
    }
}

fields! {
    /// A member is suspended, resumed or excluded.
    MemberStatusChange {
        /// The member.
        member: MemberId,
        /// The reason.
        reason: MemberReason,
        /// The validators' approval, required if and only if the member is a regulator or is being excluded.
        approval: Option<Approval>,
    }
}

const ADMITTED: u8 = 1;
const SUSPENDED: u8 = 2;
const EXCLUDED: u8 = 3;
const KNOWN_ROLES: u16 = 0b1_1111;
const REGULATOR_BIT: u16 = 1 << (REGULATOR.0 - 1);

pub(crate) fn admit(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &MemberAdmit,
) -> Result<(), ExecutionError> {
    let path = context.paths.member(fields.member);
    let is_reserved = fields.member == OUTSIDE && context.rules_version()? >= 5;
    require(!is_reserved && context.member_at(&path)?.is_none(), Rule::MemberPresent)?;
    require_roles(fields.roles)?;
    let number = KeyNumber(1);
    let registration = fields.key.check_registration(context.chain_id, fields.member, number, &fields.key_signature);
    require(registration.is_ok(), Rule::KeyRefused)?;
    require_approval(context, body, fields.approval.as_ref(), fields.roles & REGULATOR_BIT != 0)?;
    let after = Member { state: ADMITTED, roles: fields.roles, newest_key: number, info_hash: fields.info.hash() };
    put(context, fields.member, None, after, Some(fields.info.clone()));
    let key = MemberKeyLeaf { key: fields.key, valid_from: context.now, revoked_at: None, compromised_since: None };
    super::keys::put(context, fields.member, number, key);
    Ok(())
}

pub(crate) fn change(context: &mut ExecutionContext<'_, '_>, fields: &MemberChange) -> Result<(), ExecutionError> {
    require(context.sender() == fields.member || context.is_regulator(), Rule::MemberOther)?;
    let before = load_unless_excluded(context, fields.member)?;
    let after = Member { info_hash: fields.info.hash(), ..before.clone() };
    put(context, fields.member, Some(before), after, Some(fields.info.clone()));
    Ok(())
}

pub(crate) fn set_roles(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &MemberRoles,
) -> Result<(), ExecutionError> {
    let before = load_unless_excluded(context, fields.member)?;
    let changes_regulators = (before.roles ^ fields.roles) & REGULATOR_BIT != 0;
    require_roles(fields.roles)?;
    require_approval(context, body, fields.approval.as_ref(), changes_regulators)?;
    let after = Member { roles: fields.roles, ..before.clone() };
    put(context, fields.member, Some(before), after, None);
    Ok(())
}

pub(crate) fn suspend(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &MemberStatusChange,
) -> Result<(), ExecutionError> {
    let before = load_unless_excluded(context, fields.member)?;
    require(before.state == ADMITTED, Rule::MemberSuspended)?;
    set_status(context, body, fields, before, SUSPENDED)
}

pub(crate) fn resume(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &MemberStatusChange,
) -> Result<(), ExecutionError> {
    let before = load_unless_excluded(context, fields.member)?;
    require(before.state == SUSPENDED, Rule::MemberNotSuspended)?;
    set_status(context, body, fields, before, ADMITTED)
}

pub(crate) fn exclude(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &MemberStatusChange,
) -> Result<(), ExecutionError> {
    let before = load_unless_excluded(context, fields.member)?;
    set_status(context, body, fields, before, EXCLUDED)
}

fn set_status(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &MemberStatusChange,
    before: Member,
    state: u8,
) -> Result<(), ExecutionError> {
    let is_needed = state == EXCLUDED || before.roles & REGULATOR_BIT != 0;
    require_approval(context, body, fields.approval.as_ref(), is_needed)?;
    let after = Member { state, ..before.clone() };
    put(context, fields.member, Some(before), after, None);
    Ok(())
}

/// Loads a member, which must exist and not be excluded.
pub(crate) fn load_unless_excluded(
    context: &mut ExecutionContext<'_, '_>,
    member: MemberId,
) -> Result<Member, ExecutionError> {
    let Some(leaf) = context.member_at(&context.paths.member(member))? else { return refuse(Rule::MemberAbsent) };
    require(leaf.known_state() != Some(MemberState::Excluded), Rule::MemberExcluded)?;
    Ok(leaf)
}

/// Writes a member's leaf and records the effect.
pub(crate) fn put(
    context: &mut ExecutionContext<'_, '_>,
    member: MemberId,
    before: Option<Member>,
    after: Member,
    info: Option<MemberInfo>,
) {
    context.put(context.paths.member(member), Leaf::Member(after.clone()));
    context.effects.push(LeafEffect::Member { member, before, after, info });
}

fn require_roles(roles: u16) -> Result<(), ExecutionError> {
    require(roles != 0 && roles & !KNOWN_ROLES == 0, Rule::MemberRoles)
}
