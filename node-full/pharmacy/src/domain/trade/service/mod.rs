//! Trade steps. The ledger holds a commitment to each document, and the node stores the document.

pub mod delivery;
pub mod orders;
pub mod parties;
pub mod pending;
pub mod returns;

use crate::domain::trade::types::{NewTradeStep, RecordedTradeStep, TradeDocument, TradeStep, TradeStepKind};
use medproof_basics::{
    clock,
    code::Code,
    keyring::{self, from_hex, to_hex},
};
use medproof_core::{event::Event, hash::Digest, identity::MemberId, log::LeafIndex};
use medproof_ledger::{documents, index::LedgerIndex, node::Node, pool::EventReceipt};
use medproof_platform::{
    api::{names::parameter, problem::Problem},
    projection::Projected,
    submit::{
        Submitter,
        call::{MemberRequest, event_with_receipt, recorded},
    },
};
use medproof_rules::{
    body::{self, Act, EventBody, TradeId},
    kind,
};
pub use orders::{
    exchange::run as run_document_exchange,
    receipts::{ReceiptCheck, book_receipt, book_return, check_receipt},
};
use parties::TradeStepFilter;
use serde::Serialize;
use serde_json::{
    Value,
    value::{RawValue, to_raw_value},
};
use tokio::task::block_in_place;

/// A page of trade steps with the same JSON form as [`TradeStepPage`](crate::domain::trade::types::TradeStepPage). Each step is
/// already serialised, because a parsed document can use 80 times as much memory as its text.
#[derive(Serialize)]
pub struct SerializedTradePage {
    steps: Vec<Box<RawValue>>,
    next: Option<u64>,
}

/// Stores the document of a trade step and records its commitment on the ledger.
pub async fn record_step(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    new: &NewTradeStep,
) -> Result<RecordedTradeStep, Problem> {
    let follows = new.follows.as_deref().map(|text| id(text).ok_or_else(|| parameter("follows"))).transpose()?;
    let receipt = match call.sent_before(submitter.node)? {
        Some((_, receipt)) => receipt,
        None => {
            let (trade, counterparty) = (new_id(submitter.node, new.trade.as_deref())?, MemberId(new.counterparty));
            let fields = body::TradeStep { trade, follows, counterparty };
            if new.step == TradeStepKind::Confirmation && follows.is_some() {
                pending::wait_for_others(submitter.node, call, body::number::CONFIRMATION, follows).await?;
            }
            block_in_place(|| orders::sequence::check(submitter.node, call.caller.member, new.step, &fields))?;
            submit_step(submitter, call, act(new.step, fields), &new.document).await?
        }
    };
    let (event, _) = event_with_receipt(submitter.node, receipt.index)?;
    let (fields, commitments) = parties::read(&event).ok_or_else(|| Problem::new(Code::NodeIndex))?;
    Ok(RecordedTradeStep {
        recorded: recorded(&receipt),
        trade: to_hex(&fields.trade.0),
        document: commitments.first().map(|commitment| to_hex(&commitment.0)),
    })
}

/// Returns one page of a member's trade steps before the log index `before`, newest first.
pub fn list(
    node: &Node,
    member: MemberId,
    filter: TradeStepFilter,
    before: LeafIndex,
    limit: Option<usize>,
) -> Result<SerializedTradePage, Problem> {
    let rows = Projected::read(node, &[&parties::StepsByMember])?;
    let index = rows.index();
    let limit = limit.unwrap_or(MAX_PAGE_STEPS).clamp(1, MAX_PAGE_STEPS);
    let (mut steps, mut next, mut len_bytes) = (Vec::new(), None, 0);
    for place in parties::steps(&rows, member, filter, before, limit)? {
        let Some(event) = index.event(place)? else { continue };
        let Some((fields, documents)) = parties::read(&event) else { continue };
        let step = to_raw_value(&step_view(node, place, &event, &fields, &documents)?);
        let step = step.map_err(|_| Problem::new(Code::NodeIndex))?;
        len_bytes += step.get().len();
        steps.push(step);
        if steps.len() >= limit || len_bytes > MAX_PAGE_BYTES {
            next = Some(place.0);
            break;
        }
    }
    Ok(SerializedTradePage { steps, next })
}

/// Parses a hexadecimal trade id.
pub fn id(text: &str) -> Option<TradeId> {
    from_hex(text).map(TradeId)
}

/// Stores a step's document and submits the step. After an error, the document is deleted unless the step may still
/// reach the ledger.
async fn submit_step(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    act: Act,
    document: &Value,
) -> Result<EventReceipt, Problem> {
    let commitment = documents::store(&**submitter.node.ledger(), document)?;
    let body = EventBody::new(call.id, act).with_documents(vec![commitment]);
    let sent = call.send(submitter, body, None).await;
    if sent.as_ref().is_err_and(|problem| is_permanent_failure(submitter.node, problem)) {
        documents::remove(&**submitter.node.ledger(), &commitment)?;
    }
    sent
}

/// Returns true if a failed step can never be accepted. A rejection by the ledger rules is permanent only on a node
/// without peers, because other validators may have a newer state and still accept the step.
fn is_permanent_failure(node: &Node, problem: &Problem) -> bool {
    match problem.known() {
        Some(Code::NodeStopped | Code::NodeQuorum | Code::NodeSlow) => false,
        Some(Code::Rule(_)) => node.is_alone(),
        _ => true,
    }
}

/// Returns the id that the caller chose, or a random one. Rejects an id that a step already uses.
fn new_id(node: &Node, chosen: Option<&str>) -> Result<TradeId, Problem> {
    let Some(text) = chosen else { return Ok(TradeId(keyring::random()?)) };
    let trade = id(text).ok_or_else(|| parameter("trade"))?;
    let view = node.view();
    let index = LedgerIndex::new(&view);
    for place in index.of_trade(&trade.0)? {
        if index.event(place)?.is_some_and(|event| parties::read(&event).is_some()) {
            return Err(parameter("trade"));
        }
    }
    Ok(trade)
}

fn step_view(
    node: &Node,
    log_index: LeafIndex,
    event: &Event,
    fields: &body::TradeStep,
    documents: &[Digest],
) -> Result<TradeStep, Problem> {
    let mut stored = Vec::new();
    for commitment in documents {
        let document = documents::read(&node.view(), commitment)?;
        stored.push(TradeDocument { commitment: to_hex(&commitment.0), document });
    }
    let head = event.head();
    Ok(TradeStep {
        index: log_index.0,
        step: kind::find(head.kind).map(|kind| kind.name.to_owned()),
        day: clock::format_day(head.day),
        member: head.member.0,
        counterparty: fields.counterparty.0,
        trade: to_hex(&fields.trade.0),
        follows: fields.follows.map(|follows| to_hex(&follows.0)),
        documents: stored,
    })
}

/// Builds the ledger action for a step.
const fn act(step: TradeStepKind, fields: body::TradeStep) -> Act {
    match step {
        TradeStepKind::Order => Act::Order(fields),
        TradeStepKind::Confirmation => Act::Confirmation(fields),
        TradeStepKind::Sale => Act::Sale(fields),
        TradeStepKind::DespatchAdvice => Act::DespatchAdvice(fields),
        TradeStepKind::Delivery => Act::Delivery(fields),
        TradeStepKind::Discrepancy => Act::Discrepancy(fields),
    }
}

/// Maximum number of steps in one page.
const MAX_PAGE_STEPS: usize = 500;

/// Size limit for a page, in bytes. A page ends once it passes this limit, even if it has fewer steps than requested.
const MAX_PAGE_BYTES: usize = 32 << 20;
