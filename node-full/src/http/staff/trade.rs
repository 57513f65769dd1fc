//! Trades: orders, confirmations, sales, despatch advices, deliveries, discrepancies.
//!
//! The ledger holds a step's id, which step it follows, the other party, and a commitment to its document. The
//! document, with its lines and volumes, stays with those who have it.

use super::super::{
    answer,
    app_state::{AppState, Shared},
    ask::{self, Asked, parameter},
};
use super::{call, recorded};
use crate::{
    api::{
        code::Code,
        problem::Problem,
        trade::{KeptDocument, NewStep, Step, TakenStep, TradeStep},
    },
    ledger::{
        clock,
        index::Index,
        keyring::{self, from_hex, to_hex},
    },
    service::{
        call::placed,
        documents,
        parties::{self, Which},
        trade,
    },
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_core::{event::Event, hash::Digest, identity::MemberId, log::LeafIndex};
use medproof_rules::{
    body::{self, Act, TradeId},
    kind,
};
use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};

/// [`Trades`](crate::api::trade::Trades) with each step already serialised: a parsed document can take 80 times its length.
#[derive(Serialize)]
struct Page {
    steps: Vec<Box<RawValue>>,
    next: Option<u64>,
}

/// Takes a step of a trade: keeps its document and puts its commitment on the ledger.
pub(in crate::http) async fn step(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let new: NewStep = ask::json_with_names(&asked, &bytes)?;
    let follows = new.follows.as_deref().map(|text| id(text).ok_or_else(|| parameter("follows"))).transpose()?;
    let call = call(&asked)?;
    let receipt = match call.sent_before(&app)? {
        Some((_, receipt)) => receipt,
        None => {
            let (trade, counterparty) = (new_id(&app, new.trade.as_deref())?, MemberId(new.counterparty));
            let fields = body::TradeStep { trade, follows, counterparty };
            trade::take(&app, &call, act(new.step, fields), &new.document).await?
        }
    };
    let (event, _) = placed(&app, receipt.index)?;
    let (fields, commitments) = parties::read(&event).ok_or_else(|| Problem::new(Code::NodeIndex))?;
    let taken = TakenStep {
        recorded: recorded(&receipt),
        trade: to_hex(&fields.trade.0),
        document: commitments.first().map(|commitment| to_hex(&commitment.0)),
    };
    Ok(answer::with_status(StatusCode::CREATED, &taken))
}

/// The steps that the caller's member took or that name it, newest first, with the documents that this node has: at most
/// `most`, from before the event `before`. With `awaited`, only despatches that nobody said arrived; with `unsent`, only
/// orders for which nothing was sent.
pub(in crate::http) async fn list(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let (view, member) = (app.node.view(), asked.caller()?.member);
    let index = Index::new(&view);
    let before = asked.optional("before")?.map_or(LeafIndex(u64::MAX), LeafIndex);
    let most = asked.optional("most")?.unwrap_or(MOST).clamp(1, MOST);
    let is = |name| Ok::<bool, Problem>(asked.optional(name)?.unwrap_or_default());
    let which = match (is("awaited")?, is("unsent")?) {
        (true, _) => Which::Awaited,
        (_, true) => Which::Unsent,
        _ => Which::All,
    };
    let (mut steps, mut next, mut len_bytes) = (Vec::new(), None, 0);
    for place in app.parties.steps(&index, (member, which), before, most)? {
        let Some(event) = index.event(place)? else { continue };
        let Some((fields, documents)) = parties::read(&event) else { continue };
        let step = to_raw_value(&step_view(&app, place, &event, &fields, &documents)?);
        let step = step.map_err(|_| Problem::new(Code::NodeIndex))?;
        len_bytes += step.get().len();
        steps.push(step);
        if steps.len() >= most || len_bytes > MAX_PAGE_BYTES {
            next = Some(place.0);
            break;
        }
    }
    Ok(answer::json(&Page { steps, next }))
}

/// The id that the caller chose, if no step has it yet, or another one.
fn new_id(app: &AppState, chosen: Option<&str>) -> Result<TradeId, Problem> {
    let Some(text) = chosen else { return Ok(TradeId(keyring::random()?)) };
    let trade = id(text).ok_or_else(|| parameter("trade"))?;
    let view = app.node.view();
    let index = Index::new(&view);
    for place in index.of_trade(&trade.0)? {
        if index.event(place)?.is_some_and(|event| parties::read(&event).is_some()) {
            return Err(parameter("trade"));
        }
    }
    Ok(trade)
}

/// The trade that a movement belongs to, as the query names it.
pub(super) fn named(asked: &Asked) -> Result<Option<TradeId>, Problem> {
    asked.text("trade").map(|text| id(text).ok_or_else(|| parameter("trade"))).transpose()
}

/// A trade id, as answers write it.
pub(super) fn id(text: &str) -> Option<TradeId> {
    from_hex(text).map(TradeId)
}

fn step_view(
    app: &AppState,
    place: LeafIndex,
    event: &Event,
    fields: &body::TradeStep,
    documents: &[Digest],
) -> Result<TradeStep, Problem> {
    let mut kept = Vec::new();
    for commitment in documents {
        let document = documents::find(&*app.rows, commitment)?;
        kept.push(KeptDocument { commitment: to_hex(&commitment.0), document });
    }
    let head = event.head();
    Ok(TradeStep {
        index: place.0,
        step: kind::find(head.kind).map(|kind| kind.name.to_owned()),
        day: clock::written_day(head.day),
        member: head.member.0,
        counterparty: fields.counterparty.0,
        trade: to_hex(&fields.trade.0),
        follows: fields.follows.map(|follows| to_hex(&follows.0)),
        documents: kept,
    })
}

/// The act that a step is on the ledger.
const fn act(step: Step, fields: body::TradeStep) -> Act {
    match step {
        Step::Order => Act::Order(fields),
        Step::Confirmation => Act::Confirmation(fields),
        Step::Sale => Act::Sale(fields),
        Step::DespatchAdvice => Act::DespatchAdvice(fields),
        Step::Delivery => Act::Delivery(fields),
        Step::Discrepancy => Act::Discrepancy(fields),
    }
}

/// The most steps in one answer.
const MOST: usize = 500;

/// Size after which a page ends early.
const MAX_PAGE_BYTES: usize = 32 << 20;
