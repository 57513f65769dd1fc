//! Events that register, rotate and revoke members' keys, or mark them as compromised.

use super::{
    governance::{Approval, require_approval},
    members::load_unless_excluded,
};
use crate::{
    body::{EventBody, field::fields},
    context::ExecutionContext,
    effect::LeafEffect,
    envelope::WEEK_MS,
    refusal::{ExecutionError, Rule, refuse, require},
};
use medproof_core::{
    header::UnixMillis,
    identity::MemberId,
    keys::{KeyNumber, PublicKey, Signature},
    leaf::{Leaf, Member, MemberKeyLeaf},
};

fields! {
    /// A key to register under the member's next key number.
    NewKey {
        /// The key's owner.
        member: MemberId,
        /// The key.
        key: PublicKey,
        /// The key's own signature over its registration message, which includes the new key number.
        key_signature: Signature,
        /// The start of its validity, or 0 for immediately.
        valid_from: UnixMillis,
    }
}

fields! {
    /// Registration of an additional key.
    KeyRegister {
        /// The key.
        new: NewKey,
        /// The validators' approval, required if and only if the sender is changing another member's keys.
        approval: Option<Approval>,
    }
}

fields! {
    /// Replacement of a key by a new one.
    KeyRotate {
        /// The new key.
        new: NewKey,
        /// The key to revoke.
        old: KeyNumber,
    }
}

fields! {
    /// Revocation of a key.
    KeyRevoke {
        /// The key's owner.
        member: MemberId,
        /// The key's number.
        number: KeyNumber,
        /// The validators' approval. Required if the key belongs to another member. From rules version 3, also required
        /// if this is the member's only usable key. In all other cases it must be absent.
        approval: Option<Approval>,
    }
}

fields! {
    /// A report that a key was compromised.
    KeyCompromised {
        /// The key's owner.
        member: MemberId,
        /// The key's number.
        number: KeyNumber,
        /// The start of the compromise.
        since: UnixMillis,
        /// The validators' approval, required if and only if the key belongs to another member or `since` is more than
        /// a week ago.
        approval: Option<Approval>,
    }
}

pub(crate) fn register(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &KeyRegister,
) -> Result<(), ExecutionError> {
    add(context, &fields.new)?;
    let is_own = context.sender() == fields.new.member;
    require_own_or_approved(context, body, is_own, fields.approval.as_ref())
}

pub(crate) fn rotate(context: &mut ExecutionContext<'_, '_>, fields: &KeyRotate) -> Result<(), ExecutionError> {
    let member = fields.new.member;
    require(context.sender() == member, Rule::MemberOther)?;
    let old = unrevoked(context, member, fields.old)?;
    add(context, &fields.new)?;
    require(!is_last_key(context, fields.old)?, Rule::KeyLast)?;
    let revoked_at = Some(context.now);
    put(context, member, fields.old, MemberKeyLeaf { revoked_at, ..old });
    Ok(())
}

pub(crate) fn revoke(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &KeyRevoke,
) -> Result<(), ExecutionError> {
    let key = unrevoked(context, fields.member, fields.number)?;
    let is_own = context.sender() == fields.member;
    let is_last = is_own && is_last_key(context, fields.number)?;
    require(!is_last || fields.approval.is_some(), Rule::KeyLast)?;
    require_own_or_approved(context, body, is_own && !is_last, fields.approval.as_ref())?;
    let revoked_at = Some(context.now);
    put(context, fields.member, fields.number, MemberKeyLeaf { revoked_at, ..key });
    Ok(())
}

/// Marks a key as compromised since a given time. Every lot released with the key after that time becomes permanently
/// unusable, because the mark can never be removed or moved to a later time. Backdating by more than a week needs the
/// validators' approval, because the sender's key could itself be stolen.
pub(crate) fn mark_compromised(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &KeyCompromised,
) -> Result<(), ExecutionError> {
    let key = context.key(fields.member, fields.number)?;
    let is_past = fields.since.0 >= 1 && fields.since <= context.now;
    let is_earlier = key.compromised_since.is_none_or(|since| fields.since < since);
    require(is_past && is_earlier, Rule::KeyTime)?;
    let is_own = context.sender() == fields.member && fields.since.0 >= context.now.0.saturating_sub(WEEK_MS);
    require_own_or_approved(context, body, is_own, fields.approval.as_ref())?;
    let revoked_at = key.revoked_at.or(Some(context.now));
    let compromised_since = Some(fields.since);
    put(context, fields.member, fields.number, MemberKeyLeaf { revoked_at, compromised_since, ..key });
    Ok(())
}

/// Writes a key's leaf and records the effect.
pub(crate) fn put(context: &mut ExecutionContext<'_, '_>, member: MemberId, number: KeyNumber, after: MemberKeyLeaf) {
    context.put(context.paths.key(member, number), Leaf::Key(after.clone()));
    context.effects.push(LeafEffect::Key { member, number, after });
}

/// Requires the validators' approval unless the key is the sender's own. Key changes are final, so even a regulator
/// needs approval to change another member's keys.
///
/// Call this last, so that a node can dry-run the other checks before it asks the validators.
fn require_own_or_approved(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    is_own: bool,
    approval: Option<&Approval>,
) -> Result<(), ExecutionError> {
    if is_own && approval.is_none() { Ok(()) } else { require_approval(context, body, approval, !is_own) }
}

/// Returns true if key `number` is the sender's only usable key. Always false before rules version 3.
fn is_last_key(context: &mut ExecutionContext<'_, '_>, number: KeyNumber) -> Result<bool, ExecutionError> {
    // The key that signed this event is usable, so revoking any other key still leaves one.
    if number != context.head.key_number || context.rules_version()? < LAST_KEY_RULE_VERSION {
        return Ok(false);
    }
    let member = context.sender();
    let newest = load_unless_excluded(context, member)?.newest_key;
    for other in (1..=newest.0).rev().map(KeyNumber).filter(|other| *other != number) {
        let key = context.key(member, other)?;
        if key.valid_from <= context.now && key.revoked_at.is_none() {
            return Ok(false);
        }
    }
    Ok(true)
}

fn add(context: &mut ExecutionContext<'_, '_>, fields: &NewKey) -> Result<(), ExecutionError> {
    let before = load_unless_excluded(context, fields.member)?;
    let Some(number) = before.newest_key.0.checked_add(1).map(KeyNumber) else { return refuse(Rule::KeyFull) };
    require(fields.valid_from.0 == 0 || fields.valid_from >= context.now, Rule::KeyTime)?;
    let registration = fields.key.check_registration(context.chain_id, fields.member, number, &fields.key_signature);
    require(registration.is_ok(), Rule::KeyRefused)?;
    let valid_from = fields.valid_from.max(context.now);
    put(
        context,
        fields.member,
        number,
        MemberKeyLeaf { key: fields.key, valid_from, revoked_at: None, compromised_since: None },
    );
    let after = Member { newest_key: number, ..before.clone() };
    super::members::put(context, fields.member, Some(before), after, None);
    Ok(())
}

fn unrevoked(
    context: &mut ExecutionContext<'_, '_>,
    member: MemberId,
    number: KeyNumber,
) -> Result<MemberKeyLeaf, ExecutionError> {
    let key = context.key(member, number)?;
    require(key.revoked_at.is_none(), Rule::KeyRevoked)?;
    Ok(key)
}

/// The first rules version in which a member needs approval to revoke its only usable key.
const LAST_KEY_RULE_VERSION: u32 = 3;
