//! Envelope checks, which run on every event before its body is decoded (`docs/reference/events.md` section 2).

use crate::{
    body::{Capacity, EventBody, approval_of},
    context::ExecutionContext,
    contract::ContractAttachment,
    event_numbers, kind,
    refusal::{ExecutionError, Rule, refuse, require},
};
use medproof_core::{
    event::Event,
    keys::PublicKey,
    leaf::{self, Leaf, MemberState},
    state::Path,
};

/// One week. It limits how long an event stays valid, and how far a member can backdate a compromise of its own key.
pub(crate) const WEEK_MS: u64 = 7 * 86_400_000;
const WEEK_DAYS: u32 = 7;

/// An event whose signature has been verified against a key, so it need not be verified again.
///
/// The rules skip verification only if that key matches the sender's key in the ledger.
#[derive(Clone, Copy, Debug)]
pub struct VerifiedEvent<'e> {
    event: &'e Event,
    key: PublicKey,
}

impl<'e> VerifiedEvent<'e> {
    /// Checks that `key` signed the event.
    pub fn check(event: &'e Event, key: PublicKey) -> Option<Self> {
        event.is_signed_by(&key).then_some(Self { event, key })
    }

    /// Returns the event.
    pub const fn event(&self) -> &'e Event {
        self.event
    }

    pub(crate) const fn key(&self) -> PublicKey {
        self.key
    }
}

/// Checks the envelope, marks the event number as used and decodes the body.
pub(crate) fn check_and_decode(
    context: &mut ExecutionContext<'_, '_>,
    event: &Event,
    signed: Option<PublicKey>,
) -> Result<(EventBody, ContractAttachment), ExecutionError> {
    let head = context.head;
    require(head.chain_id == *context.chain_id, Rule::EventChain)?;
    let member = acting_member(context)?;
    let key = acting_key(context)?;
    require(signed == Some(key) || event.is_signed_by(&key), Rule::EventSignature)?;
    require(member.has_role(head.role), Rule::EventRole)?;
    require(context.now <= head.not_after, Rule::EventLate)?;
    require(head.not_after.0 <= context.now.0.saturating_add(WEEK_MS), Rule::EventEarly)?;
    let is_near =
        head.day.0 <= context.today.0.saturating_add(1) && head.day.0 >= context.today.0.saturating_sub(WEEK_DAYS);
    require(is_near, Rule::EventDay)?;
    consume_event_number(context)?;
    let Some(kind) = kind::find(head.kind) else { return refuse(Rule::EventKind) };
    require(kind.rules_version <= context.rules_version()?, Rule::EventKind)?;
    require(!kind.senders_of(head.role).is_empty(), Rule::EventSender)?;
    require(kind.sender_since(head.role) <= context.rules_version()?, Rule::EventSender)?;
    let (mut body, attachment) =
        EventBody::decode_with_attachment(head.kind, event.body()).or_else(|_| refuse(Rule::EventBody))?;
    require(attachment.is_empty() || context.rules_version()? >= 3, Rule::EventBody)?;
    // A suspended member may still submit an event that the validators approved. Otherwise a thief with a regulator's
    // key could suspend every other member, and nobody could reverse it.
    let is_approved = approval_of(&mut body.act).is_some_and(|approval| approval.is_some());
    require(is_approved || member.known_state() == Some(MemberState::Admitted), Rule::EventSuspended)?;
    match body.act.items() {
        Some(items) if !kind.allows(head.role, items.capacity) => refuse(wrong_capacity(items.capacity)),
        _ => Ok((body, attachment)),
    }
}

/// Returns the sender's member leaf. Refuses the event unless the member is admitted or suspended.
fn acting_member(context: &mut ExecutionContext<'_, '_>) -> Result<leaf::Member, ExecutionError> {
    let member = context.member_at(&context.paths.member(context.sender()))?;
    let acting =
        |member: &leaf::Member| matches!(member.known_state(), Some(MemberState::Admitted | MemberState::Suspended));
    member.filter(acting).map_or_else(|| refuse(Rule::EventMember), Ok)
}

fn acting_key(context: &mut ExecutionContext<'_, '_>) -> Result<PublicKey, ExecutionError> {
    let key = context.key_at(&context.paths.key(context.sender(), context.head.key_number))?;
    let valid = key.filter(|key| key.valid_from <= context.now && !key.is_revoked_at(context.now));
    valid.map_or_else(|| refuse(Rule::EventKey), |key| Ok(key.key))
}

fn consume_event_number(context: &mut ExecutionContext<'_, '_>) -> Result<(), ExecutionError> {
    let path: Path = context.paths.counter(context.sender(), context.head.key_number, context.head.lane);
    let counter = context.counter_at(&path)?;
    let counter = event_numbers::mark_used(counter, context.head.counter)?;
    context.put(path, Leaf::Counter(counter));
    Ok(())
}

const fn wrong_capacity(capacity: Capacity) -> Rule {
    match capacity {
        Capacity::Regulator => Rule::RegulatorOnly,
        _ => Rule::EventSender,
    }
}
