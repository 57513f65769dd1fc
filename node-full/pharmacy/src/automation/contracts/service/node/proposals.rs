//! Lists, accepts, declines and sends proposals.
//!
//! A proposal is marked as in flight before it is sent, and removed afterwards. After a crash or without a quorum, the
//! scheduler sends it again with the same request ID.

use super::{
    is_frozen, lock, report, require_not_frozen,
    runner::Runner,
    save,
    store::{self, NodeContract, Proposal, Stage},
    today,
};
use crate::{
    automation::contracts::types::{
        ActivityEntry, ActivityKind, ContractProposal, ContractProposalList, DeclineRequest, ProposedOrder,
    },
    domain::trade::{
        service::orders::{amount, checked_text},
        types::orders::{NewOrder, NewOrderLine, OrderLine},
    },
};
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    db::Transaction,
    error::NodeError,
};
use medproof_core::{hash::Digest, identity::MemberId};
use medproof_ledger::{local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::problem::Problem,
    audit::service::{AuditEntry, AuditLog, AuditOutcome, actor, details},
    permission::READ_ORDERS,
    submit::{Submitter, call::MemberRequest},
};
use tokio::task::block_in_place;

/// Lists the proposals that wait for a person, oldest first.
pub fn list(node: &Node, caller: &Caller) -> Result<ContractProposalList, Problem> {
    let (rows, mut proposals) = (&node.view(), Vec::new());
    let has_prices = READ_ORDERS.check(caller, &node.roles(caller.member)?).is_ok();
    for proposal in Proposal::all(rows, caller.member)?.into_iter().filter(|it| it.stage == Stage::Waiting) {
        let contract = NodeContract::load(rows, caller.member, proposal.contract)?;
        proposals.push(ContractProposal {
            number: proposal.number,
            contract: contract.key().to_string(),
            title: report::title(node, &contract),
            time_ms: proposal.time_ms,
            action: proposal.action.kind(),
            order: proposal.action.order().map(|order| describe_order(order, has_prices)),
            text: proposal.text,
        });
    }
    Ok(ContractProposalList { proposals })
}

/// Sends a proposal as the caller's request. Withdraws it instead if the contract no longer asks for it.
pub async fn accept(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    number: &str,
) -> Result<ActivityEntry, Problem> {
    let member = call.caller.member;
    let _guard = lock(submitter.node, member).await?;
    if let Some(entry) = store::decision(&submitter.node.view(), member, &call.id)? {
        return Ok(entry);
    }
    let (contract, mut proposal) = open_for(submitter.node, call.caller, number)?;
    if !proposal.is_in_flight() {
        require_not_frozen(submitter.node, &contract)?;
        if !contract.is_on || !block_in_place(|| Runner::new(submitter.node, &contract)?.confirms(&proposal))? {
            save(submitter.node, member, |tx| {
                report::withdraw(submitter.node, tx, &contract, &proposal, "contract.withdrawn")
            })?;
            return Err(Problem::new(Code::NodeContractProposalDecided));
        }
        (proposal.stage, proposal.accepted_by) = (Stage::Accepted, Some(call.id.0));
        submitter.node.db().write(member, |tx| proposal.save(tx, member))?;
    }
    match send(submitter, call, &contract, &proposal).await {
        Ok(entry) => save(submitter.node, member, |tx| close_sent(submitter.node, tx, &contract, &proposal, &entry))
            .map(|()| entry),
        Err(problem) if problem.is_server_error() => {
            submitter.node.local_changes().note(member, LocalChange::Contracts);
            Err(problem)
        }
        // The proposal stays open, so that the person can remove the cause or override a ledger contract.
        Err(problem) => {
            submitter.node.db().write(member, |tx| Proposal { stage: Stage::Waiting, ..proposal }.save(tx, member))?;
            Err(problem)
        }
    }
}

/// Declines a proposal. Its key stays used, so the contract does not make it again.
pub async fn decline(
    node: &Node,
    call: &MemberRequest<'_>,
    number: &str,
    request: &DeclineRequest,
) -> Result<ActivityEntry, Problem> {
    let caller = call.caller;
    let reason = request.reason.as_deref().map(|reason| checked_text("reason", reason)).transpose()?;
    let _guard = lock(node, caller.member).await?;
    if let Some(entry) = store::decision(&node.view(), caller.member, &call.id)? {
        return Ok(entry);
    }
    let (contract, proposal) = open_for(node, caller, number)?;
    if proposal.is_in_flight() {
        return Err(Problem::new(Code::NodeContractProposalDecided));
    }
    let entry =
        ActivityEntry { reason, ..report::entry(node, &contract, ActivityKind::Declined, proposal.text.clone()) };
    node.db().write(caller.member, |tx| {
        report::record(node, tx, &contract, &entry)?;
        proposal.remove(tx, caller.member)?;
        store::save_decision(tx, caller.member, call.id, &entry)
    })?;
    Ok(entry)
}

/// Sends a contract's oldest proposal that is at one of `stages`. Returns false if there is none to send.
pub(super) async fn send_next(
    submitter: Submitter<'_>,
    audit: &AuditLog,
    (member, number): (MemberId, u32),
    stages: &[Stage],
) -> Result<bool, Problem> {
    let _guard = lock(submitter.node, member).await?;
    let contract = NodeContract::load(&submitter.node.view(), member, number)?;
    let mut due = contract.proposals(&submitter.node.view())?;
    due.retain(|proposal| stages.contains(&proposal.stage));
    let Some(mut proposal) = due.first().cloned() else { return Ok(false) };
    if !proposal.is_in_flight() {
        if contract.sent_on(today(submitter.node)) >= contract.daily_limit || is_frozen(submitter.node, &contract)? {
            hand_over(submitter.node, &contract, due)?;
            return Ok(false);
        }
        proposal.stage = Stage::Sending;
        submitter.node.db().write(member, |tx| proposal.save(tx, member))?;
    }
    send_as_contract(submitter, audit, &contract, proposal).await.map(|()| true)
}

/// Sends a proposal that is in flight, and writes its audit entry. A refused one is left to a person.
async fn send_as_contract(
    submitter: Submitter<'_>,
    audit: &AuditLog,
    contract: &NodeContract,
    proposal: Proposal,
) -> Result<(), Problem> {
    let (member, subject) = (contract.member(), format!("contract {}", contract.key()));
    let caller = Caller { subject, member, staff: vec![StaffRole::Machine], purpose: None };
    let call = MemberRequest { caller: &caller, role: None, id: Digest::ZERO };
    let (sent, mut details) = details::collect(send(submitter, &call, contract, &proposal)).await;
    let (action, time_ms) = (proposal.action.route().to_owned(), submitter.node.clock().now().0);
    let view = submitter.node.view();
    let (decision, code, changes) = match sent {
        Ok(entry) => {
            let changes =
                Transaction::collect(&view, |tx| close_sent(submitter.node, tx, contract, &proposal, &entry))?;
            details.target = entry.order;
            (AuditOutcome::Done, String::new(), changes)
        }
        Err(problem) if problem.is_server_error() => return Err(problem),
        Err(problem) => {
            let text = report::rejection(&proposal.text, &problem);
            let entry = report::entry(submitter.node, contract, ActivityKind::Failed, text);
            let changes = Transaction::collect(&view, |tx| {
                report::record(submitter.node, tx, contract, &entry)?;
                Proposal { stage: Stage::Waiting, ..proposal }.save(tx, member)
            })?;
            (AuditOutcome::Refused, problem.code().to_owned(), changes)
        }
    };
    let entry = AuditEntry { time_ms, actor: actor(&caller), action, decision, code, count: 1, request: String::new() };
    Ok(audit.record_details(entry, &details, changes)?)
}

/// Sends a proposal's action, and returns its activity entry.
async fn send(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    contract: &NodeContract,
    proposal: &Proposal,
) -> Result<ActivityEntry, Problem> {
    let sent = proposal.action.send(submitter, &MemberRequest { id: Digest(proposal.request), ..*call }).await?;
    let entry = report::entry(submitter.node, contract, ActivityKind::Sent, proposal.text.clone());
    Ok(ActivityEntry { event_index: sent.event_index, order: sent.order, ..entry })
}

/// Closes a proposal whose action has been sent.
fn close_sent(
    node: &Node,
    tx: &Transaction<'_>,
    contract: &NodeContract,
    proposal: &Proposal,
    entry: &ActivityEntry,
) -> Result<(), NodeError> {
    report::record(node, tx, contract, entry)?;
    proposal.remove(tx, contract.member())?;
    if let Some(request) = proposal.accepted_by {
        store::save_decision(tx, contract.member(), Digest(request), entry)?;
    }
    if proposal.stage == Stage::Sending {
        let day = today(node);
        NodeContract { sent: (day.0, contract.sent_on(day) + 1), ..contract.clone() }.save(tx)?;
    }
    Ok(())
}

/// Leaves queued proposals to a person.
fn hand_over(node: &Node, contract: &NodeContract, queued: Vec<Proposal>) -> Result<(), Problem> {
    node.db().write(contract.member(), |tx| {
        for proposal in queued {
            let entry = report::entry(node, contract, ActivityKind::Proposed, proposal.text.clone());
            report::record(node, tx, contract, &entry)?;
            Proposal { stage: Stage::Waiting, ..proposal }.save(tx, contract.member())?;
        }
        Ok(())
    })
}

/// Loads an open proposal that `caller` may decide, and names its contract in the request's audit entry.
fn open_for(node: &Node, caller: &Caller, number: &str) -> Result<(NodeContract, Proposal), Problem> {
    let number = number.parse().map_err(|_| Problem::new(Code::NodeContractProposalAbsent))?;
    let proposal = Proposal::load(&node.view(), caller.member, number)?;
    proposal.action.require_permission(node, caller)?;
    let contract = NodeContract::load(&node.view(), caller.member, proposal.contract)?;
    details::note_target(&format!("{number} ({})", contract.key()));
    Ok((contract, proposal))
}

fn describe_order(order: &NewOrder, has_prices: bool) -> ProposedOrder {
    let line = |line: &NewOrderLine| OrderLine {
        product: line.product.clone(),
        name: line.name.clone(),
        ordered: Some(line.quantity.get().into()),
        outstanding: Some(line.quantity.get().into()),
        price: line.price.clone().filter(|_| has_prices),
        amount: amount(line, order.currency.as_deref()).filter(|_| has_prices).map(|amount| amount.to_string()),
        ..OrderLine::default()
    };
    ProposedOrder {
        supplier: order.supplier.clone(),
        lines: order.lines.iter().map(line).collect(),
        currency: order.currency.clone().filter(|_| has_prices),
    }
}
