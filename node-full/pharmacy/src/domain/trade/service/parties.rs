//! An index of trade steps by member, including expected deliveries and unshipped orders.
//!
//! The ledger indexes steps by event kind only, and a hospital lists its own on every visit to the home page.

use super::orders::index::cancellation_id;
use medproof_basics::{
    db::{Json, Rows, Table, Transaction, Value},
    error::Result,
};
use medproof_core::{
    event::{Event, EventKind},
    hash::Digest,
    identity::MemberId,
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::{
    history,
    projection::{Cursor, Projected, Projection, events_of},
};
use medproof_rules::body::{Act, EventBody, TradeId, TradeStep, number};
use serde::{Deserialize, Serialize};

/// A filter for trade steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TradeStepFilter {
    /// Steps that the member sent, or in which it is the counterparty.
    All,
    /// Despatches to the member with no recorded delivery.
    Awaited,
    /// Orders to the member that have been neither shipped nor cancelled.
    Unsent,
}

/// The projection of trade steps by member.
pub struct StepsByMember;

/// An order that its seller has not despatched yet.
#[derive(Deserialize, Serialize)]
struct UnsentOrder {
    buyer: u32,
    /// The IDs of the order and of the steps that follow it.
    steps: Vec<[u8; 32]>,
}

/// Returns up to `limit` of a member's matching steps before `before`, newest first.
pub(crate) fn steps(
    rows: &Projected,
    member: MemberId,
    filter: TradeStepFilter,
    before: LeafIndex,
    limit: usize,
) -> Result<Vec<LeafIndex>> {
    fn newest<V: Value>(
        rows: Rows<'_, (MemberId, LeafIndex), V, Projected>,
        end: &(MemberId, LeafIndex),
        limit: usize,
    ) -> Result<Vec<LeafIndex>> {
        rows.before(end).descending().limit(limit).keys().map(|key| Ok(key?.1)).collect()
    }
    let end = (member, before);
    match filter {
        TradeStepFilter::All => newest(STEPS.under(rows, &member), &end, limit),
        TradeStepFilter::Awaited => newest(AWAITED.under(rows, &member), &end, limit),
        TradeStepFilter::Unsent => newest(UNSENT.under(rows, &member), &end, limit),
    }
}

impl Projection for StepsByMember {
    fn cursor(&self) -> Cursor {
        Cursor::new("trade-step-cursor", STEPS.name())
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &KINDS, first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let position = LeafIndex(position);
        let event = history::event_at(index, position)?;
        let (head, Some((step, _))) = (event.head(), read(&event)) else { return Ok(()) };
        for party in [head.member, step.counterparty] {
            STEPS.insert(tx, &(party, position), &())?;
        }
        match (head.kind, step.follows) {
            (number::DESPATCH_ADVICE, _) => AWAITED.insert(tx, &(step.counterparty, position), &step.trade)?,
            (number::DELIVERY, Some(advice)) => {
                let delivered = AWAITED_BY_ID.under(tx, &(head.member, advice)).keys().collect::<Result<Vec<_>>>()?;
                delivered.into_iter().try_for_each(|(member, _, advised)| AWAITED.remove(tx, &(member, advised)))?;
            }
            _ => {}
        }
        update_unsent(tx, position, &event, &step)
    }
}

fn update_unsent(tx: &Transaction<'_>, position: LeafIndex, event: &Event, step: &TradeStep) -> Result {
    let head = event.head();
    if head.kind == number::ORDER {
        let order = UnsentOrder { buyer: head.member.0, steps: vec![step.trade.0] };
        return UNSENT.insert(tx, &(step.counterparty, position), &order);
    }
    let Some(follows) = step.follows else { return Ok(()) };
    let Some((_, seller, ordered_at)) = UNSENT_BY_STEP.under(tx, &follows).keys().next().transpose()? else {
        return Ok(());
    };
    let mut order = UNSENT.require(tx, &(seller, ordered_at))?;
    let is_party = [seller.0, order.buyer].contains(&head.member.0);
    let is_cancellation = is_party && order.steps.first().is_some_and(|id| step.trade == cancellation_id(TradeId(*id)));
    let is_sent = is_cancellation
        || (is_party && is_statement(step.trade))
        || (head.kind == number::DESPATCH_ADVICE && head.member == seller);
    order.steps.push(step.trade.0);
    UNSENT.set(tx, &(seller, ordered_at), (!is_sent).then_some(&order))
}

/// Decodes a trade step and its document commitments. Returns `None` for other events.
pub fn read(event: &Event) -> Option<(TradeStep, Vec<Digest>)> {
    let body = EventBody::decode(event.head().kind, event.body()).ok()?;
    let fields = match body.act {
        Act::Order(fields)
        | Act::Confirmation(fields)
        | Act::Sale(fields)
        | Act::DespatchAdvice(fields)
        | Act::Delivery(fields)
        | Act::Discrepancy(fields) => fields,
        _ => return None,
    };
    Some((fields, body.documents))
}

/// Derives the ID of a step that has a party's statement of counted goods.
pub(super) fn statement_id(request: &Digest) -> TradeId {
    let mut id = request.0;
    id.iter_mut().zip(STATEMENT_PREFIX).for_each(|(byte, fixed)| *byte = *fixed);
    TradeId(id)
}

pub(super) fn is_statement(step: TradeId) -> bool {
    step.0.starts_with(STATEMENT_PREFIX)
}

const STATEMENT_PREFIX: &[u8] = b"counted1";

/// The event kinds of trade steps.
pub(super) const KINDS: [EventKind; 6] =
    [number::ORDER, number::CONFIRMATION, number::SALE, number::DESPATCH_ADVICE, number::DELIVERY, number::DISCREPANCY];

/// The steps that each member sent, or in which it is the counterparty.
const STEPS: Table<(MemberId, LeafIndex), ()> = Table::new("trade-step");

/// The despatch advices to each member for which no delivery has been recorded yet.
const AWAITED: Table<(MemberId, LeafIndex), TradeId> = Table::new("trade-awaited")
    .with_indexes(|(member, position), id, entries| entries.add(AWAITED_BY_ID, &(*member, *id, *position), &()));
const AWAITED_BY_ID: Table<(MemberId, TradeId, LeafIndex), ()> = Table::new("trade-awaited-id");

/// The orders that each seller has received but not despatched.
const UNSENT: Table<(MemberId, LeafIndex), Json<UnsentOrder>> =
    Table::new("trade-unsent").with_indexes(|(seller, position), order: &UnsentOrder, entries| {
        order.steps.iter().for_each(|step| entries.add(UNSENT_BY_STEP, &(TradeId(*step), *seller, *position), &()));
    });
const UNSENT_BY_STEP: Table<(TradeId, MemberId, LeafIndex), ()> = Table::new("trade-unsent-step");
