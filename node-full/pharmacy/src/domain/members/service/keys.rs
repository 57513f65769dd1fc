//! Member key rotation, and protection of a member's last key.

use crate::domain::members::types::KeyUpdate;
use medproof_basics::{caller::Caller, code::Code};
use medproof_core::{header::UnixMillis, identity::MemberId, keys::KeyNumber, leaf::Leaf};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::{KeyRotate, NewKey};

/// Checks, before the event is signed, that a member is not giving up its own last key.
///
/// Revoking the last key is always refused here, because rules versions before 3 do not refuse it themselves.
///
/// Marking the last key as compromised is refused only if the chain has no other member. In that case nobody would be
/// left to submit the event that registers a replacement key.
pub(crate) fn protect_last(index: &LedgerIndex<'_>, member: MemberId, update: &KeyUpdate) -> Result<(), Problem> {
    let number = match update {
        KeyUpdate::Revoke { number } => *number,
        KeyUpdate::Compromised { number, .. } if index.members()?.len() == 1 => *number,
        _ => return Ok(()),
    };
    if is_last(index, member, KeyNumber(number))? { Err(Problem::new(Code::RequestLastKey)) } else { Ok(()) }
}

/// Returns true if key `number` is the member's only unrevoked key.
fn is_last(index: &LedgerIndex<'_>, member: MemberId, number: KeyNumber) -> Result<bool, Problem> {
    let Some(Leaf::Member(leaf)) = index.leaf(&index.paths().member(member))? else { return Ok(false) };
    let mut valid = Vec::new();
    for known in (1..=leaf.newest_key.0).map(KeyNumber) {
        if let Some(Leaf::Key(key)) = index.leaf(&index.paths().key(member, known))?
            && key.revoked_at.is_none()
        {
            valid.push(known);
        }
    }
    Ok(valid == [number])
}

/// Generates and stores the member's next key. Allowed only for the caller's own member.
pub(crate) fn rotation(node: &Node, caller: &Caller, member: MemberId) -> Result<KeyRotate, Problem> {
    if caller.member != member {
        return Err(Problem::new(Code::AccessMemberOther));
    }
    let (old, new) = node.next_key(member)?;
    let key_signature = new.register(&node.genesis().chain_id());
    Ok(KeyRotate { new: NewKey { member, key: new.public(), key_signature, valid_from: UnixMillis(0) }, old })
}
