//! An in-memory index of trade steps by member, including expected deliveries and unshipped orders.
//!
//! The ledger indexes steps by event kind only. A hospital lists its own steps on every visit to the home page, and
//! scanning the steps of all members each time would get slower with every trade. The node therefore caches log indexes
//! by member and updates them incrementally.

use super::orders::index::{OrderIndex, cancellation_id};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    event::{Event, EventKind},
    hash::Digest,
    identity::MemberId,
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::body::{Act, EventBody, TradeId, TradeStep, number};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Mutex,
};

/// The indexes of each member's trade steps and orders.
#[derive(Debug, Default)]
pub struct TradeIndex {
    steps: Mutex<IndexedTradeSteps>,
    pub(super) orders: OrderIndex,
}

#[derive(Debug, Default)]
struct IndexedTradeSteps {
    /// All steps before this log index have been processed.
    next: u64,
    /// The log indexes of each member's steps, oldest first.
    steps: HashMap<MemberId, Vec<LeafIndex>>,
    /// The despatch advices sent to each member for which no delivery has been recorded yet.
    awaited: HashMap<MemberId, BTreeMap<LeafIndex, TradeId>>,
    /// The orders that each member has received but not yet despatched. Each order lists its trade steps so far.
    unsent: HashMap<MemberId, BTreeMap<LeafIndex, Vec<TradeId>>>,
    /// The seller and the order's log index, for each step listed in `unsent`.
    order_of: HashMap<TradeId, (MemberId, LeafIndex)>,
    /// The buyer of each order in `unsent`.
    buyers: HashMap<LeafIndex, MemberId>,
}

/// A filter for trade steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TradeStepFilter {
    /// Steps that the member sent, or in which it is the counterparty.
    All,
    /// Despatches to the member with no recorded delivery.
    Awaited,
    /// Orders to the member that have been neither shipped nor cancelled.
    Unsent,
}

impl TradeIndex {
    /// Returns up to `limit` of a member's matching steps before `before`, newest first.
    pub(crate) fn steps(
        &self,
        index: &LedgerIndex<'_>,
        (member, filter): (MemberId, TradeStepFilter),
        before: LeafIndex,
        limit: usize,
    ) -> Result<Vec<LeafIndex>> {
        let mut indexed = self.steps.lock().map_err(|_| NodeError::new(Code::NodeIndex))?;
        indexed.catch_up(index)?;
        match filter {
            TradeStepFilter::Awaited => return Ok(newest(indexed.awaited.get(&member), before, limit)),
            TradeStepFilter::Unsent => return Ok(newest(indexed.unsent.get(&member), before, limit)),
            TradeStepFilter::All => {}
        }
        let steps = indexed.steps.get(&member).map_or(&[][..], Vec::as_slice);
        let end = steps.partition_point(|place| place.0 < before.0);
        Ok(steps.iter().take(end).rev().take(limit).copied().collect())
    }
}

impl IndexedTradeSteps {
    fn catch_up(&mut self, index: &LedgerIndex<'_>) -> Result {
        for place in index.of_kinds_since(&KINDS, LeafIndex(self.next), usize::MAX)? {
            if let Some(event) = index.event(place)? {
                self.add(place, &event);
            }
            self.next = place.0 + 1;
        }
        Ok(())
    }

    fn add(&mut self, log_index: LeafIndex, event: &Event) {
        let (head, Some((fields, _))) = (event.head(), read(event)) else { return };
        for party in BTreeSet::from([head.member, fields.counterparty]) {
            self.steps.entry(party).or_default().push(log_index);
        }
        if head.kind == number::DESPATCH_ADVICE {
            self.awaited.entry(fields.counterparty).or_default().insert(log_index, fields.trade);
        } else if head.kind == number::DELIVERY
            && let Some(coming) = self.awaited.get_mut(&head.member)
        {
            coming.retain(|_, trade| Some(*trade) != fields.follows);
        }
        self.add_order(log_index, event, &fields);
    }

    fn add_order(&mut self, log_index: LeafIndex, event: &Event, fields: &TradeStep) {
        let head = event.head();
        if head.kind == number::ORDER {
            self.unsent.entry(fields.counterparty).or_default().insert(log_index, vec![fields.trade]);
            self.order_of.insert(fields.trade, (fields.counterparty, log_index));
            self.buyers.insert(log_index, head.member);
            return;
        }
        let Some((seller, order)) = fields.follows.and_then(|step| self.order_of.get(&step).copied()) else { return };
        let Some(orders) = self.unsent.get_mut(&seller) else { return };
        let is_cancellation = orders.get(&order).and_then(|steps| steps.first()).is_some_and(|id| {
            fields.trade == cancellation_id(*id)
                && self.buyers.get(&order).is_some_and(|buyer| [seller, *buyer].contains(&head.member))
        });
        if is_cancellation || (head.kind == number::DESPATCH_ADVICE && head.member == seller) {
            self.buyers.remove(&order);
            for step in orders.remove(&order).into_iter().flatten() {
                self.order_of.remove(&step);
            }
        } else if let Some(steps) = orders.get_mut(&order) {
            steps.push(fields.trade);
            self.order_of.insert(fields.trade, (seller, order));
        }
    }
}

/// Returns up to `limit` log indexes below `before`, newest first.
fn newest<T>(steps: Option<&BTreeMap<LeafIndex, T>>, before: LeafIndex, limit: usize) -> Vec<LeafIndex> {
    steps.into_iter().flat_map(|places| places.range(..before).rev()).take(limit).map(|(place, _)| *place).collect()
}

/// Decodes a trade step and its document commitments. Returns `None` for other events.
pub(crate) fn read(event: &Event) -> Option<(TradeStep, Vec<Digest>)> {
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

/// The event kinds of trade steps.
pub(super) const KINDS: [EventKind; 6] =
    [number::ORDER, number::CONFIRMATION, number::SALE, number::DESPATCH_ADVICE, number::DELIVERY, number::DISCREPANCY];
