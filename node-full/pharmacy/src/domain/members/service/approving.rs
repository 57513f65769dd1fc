//! Creates approval requests and submits the approved events.

use super::approval::{ApprovalRequest, unsigned};
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    error::NodeError,
    keyring::random,
    text,
};
use medproof_core::{event::MemberRole, hash::Digest, identity::MemberId, validators::ValidatorSet};
use medproof_ledger::{
    author::{EventSequence, EventSigningParams},
    chain,
    genesis_file::Role,
    index::LedgerIndex,
    node::Node,
    pool::EventReceipt,
};
use medproof_platform::{api::problem::Problem, submit::call::event_with_receipt};
use medproof_rules::{Rule, body::EventBody, kind};

/// Creates an approval request for `member` to send `body` in `role`.
pub(crate) fn request(
    node: &Node,
    member: MemberId,
    role: Role,
    mut body: EventBody,
) -> Result<ApprovalRequest, Problem> {
    if body.idempotency == Digest::ZERO {
        // Always set a request ID, so that duplicates are detected even without an idempotency key.
        body.idempotency = Digest(random()?);
    }
    let (node, intent) = (node, EventSigningParams { member, role, kind: body.kind() });
    let view = node.view();
    let set = chain::signing_set(&view)?;
    require_approvable(node, intent, &body, &set)?;
    let at = node.author().next_to_approve(member, &|path| LedgerIndex::new(&view).leaf(path))?;
    Ok(ApprovalRequest::new(&node.genesis().chain_id(), intent, at, node.clock().now(), &body, &set))
}

/// Checks that the change lacks only the validators' signatures. Fails if it breaks another rule or needs no approval.
///
/// The check attaches an unsigned approval, because the rules accept a suspended member's event only if it has an
/// approval.
fn require_approvable(
    node: &Node,
    intent: EventSigningParams,
    body: &EventBody,
    set: &ValidatorSet,
) -> Result<(), Problem> {
    let check = |body: &EventBody| node.check(intent.member, intent.role, body);
    let to_problem = |error| Problem::from(error).of_kind(intent.kind);
    match check(&unsigned(body, set)?) {
        Err(error) if error.code() == Code::Rule(Rule::GovernancePowerShort) => Ok(()),
        Err(error) if error.code() != Code::Rule(Rule::GovernanceApproval) => Err(to_problem(error)),
        _ => Err(check(body).map_or_else(to_problem, |()| Problem::new(Code::ApprovalNotNeeded))),
    }
}

/// Signs and submits an approved event. A retry returns the original receipt.
pub async fn send(node: &Node, caller: &Caller, request: &ApprovalRequest) -> Result<EventReceipt, Problem> {
    let (node, member) = (node, caller.member);
    if request.member() != member {
        return Err(Problem::new(Code::AccessMemberOther));
    }
    let body = request.approved(&request.read(&node.genesis().chain_id())?)?;
    // The validators' signatures do not cover the role named in the request, so check here that the caller may act in
    // that role.
    let needs_regulator = request.role() == Role::Regulator
        && kind::find(body.kind()).is_some_and(|kind| kind.senders_of(MemberRole(1)).contains('r'));
    if needs_regulator && !caller.staff.contains(&StaffRole::Regulator) {
        return Err(Problem::new(Code::AccessStaffRole));
    }
    if let Some(receipt) = existing_receipt(node, request, &body)? {
        return Ok(receipt);
    }
    text::check_act(&body.act)?;
    request.check_not_expired(node.clock().now())?;
    let intent = EventSigningParams { member, role: request.role(), kind: body.kind() };
    let event = node.author().sign_at(request.at(), request.not_after(), intent, body.to_bytes())?;
    match node.submit(event).await {
        Ok(receipt) => Ok(receipt),
        // The submission failed, but a concurrent request may have submitted the same event. If so, return that event's
        // receipt.
        Err(error) => {
            existing_receipt(node, request, &body)?.ok_or_else(|| rejection_problem(error).of_kind(body.kind()))
        }
    }
}

/// Converts the rejection of an approved event to a [`Problem`]. If the rule is one of [`OUTDATED`], reports the
/// request as outdated, since more signatures would not help.
fn rejection_problem(error: NodeError) -> Problem {
    if OUTDATED.map(Code::Rule).contains(&error.code()) { Problem::new(Code::ApprovalOutdated) } else { error.into() }
}

/// The rule violations that mean a request is outdated: the validator set changed, the member's key is no longer valid,
/// or another request used the event's sequence number.
const OUTDATED: [Rule; 4] = [Rule::GovernanceSet, Rule::EventKey, Rule::EventNumberUsed, Rule::EventNumberOld];

/// Returns the receipt of the requested event if it is already on the ledger.
fn existing_receipt(node: &Node, request: &ApprovalRequest, body: &EventBody) -> Result<Option<EventReceipt>, Problem> {
    let index = LedgerIndex::new(&node.view()).find_by_request(request.member(), &body.idempotency)?;
    let Some((event, receipt)) = index.map(|index| event_with_receipt(node, index)).transpose()? else {
        return Ok(None);
    };
    Ok((request.at() == EventSequence::of(event.head())).then_some(receipt))
}
