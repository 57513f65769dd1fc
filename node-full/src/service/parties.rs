//! Whom the steps of trades concern, what is on its way to whom, and which orders wait for a seller.
//!
//! The ledger's index has the steps by kind alone. A hospital asks for its own at each visit of the first page, and looking
//! through those of a whole region would take longer with every trade of others. So the node remembers the places by member,
//! and reads on from where it was.

use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::index::Index,
};
use medproof_core::{
    event::{Event, EventKind},
    hash::Digest,
    identity::MemberId,
    log::LeafIndex,
};
use medproof_rules::body::{Act, Body, TradeId, TradeStep, number};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Mutex,
};

/// Where the steps of each member stand in the log.
#[derive(Debug, Default)]
pub struct Parties(Mutex<Known>);

#[derive(Debug, Default)]
struct Known {
    /// Every step before this place is known.
    next: u64,
    /// Oldest first.
    steps: HashMap<MemberId, Vec<LeafIndex>>,
    /// Despatch advices to each member, until a delivery follows them.
    awaited: HashMap<MemberId, BTreeMap<LeafIndex, TradeId>>,
    /// Orders to each member, until a despatch advice follows them: each with the steps that it has so far.
    unsent: HashMap<MemberId, BTreeMap<LeafIndex, Vec<TradeId>>>,
    /// The order to which each of these steps belongs.
    order_of: HashMap<TradeId, (MemberId, LeafIndex)>,
}

/// Which steps are asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Which {
    /// Those that the member took or that name it.
    All,
    /// Despatches to the member of which nobody said that they arrived.
    Awaited,
    /// Orders to the member for which nothing was sent.
    Unsent,
}

impl Parties {
    /// The `most` newest steps before `before` that a member asks for, the last one first.
    pub(crate) fn steps(
        &self,
        index: &Index<'_>,
        (member, which): (MemberId, Which),
        before: LeafIndex,
        most: usize,
    ) -> Result<Vec<LeafIndex>> {
        let mut known = self.0.lock().map_err(|_| Fault::new(Code::NodeIndex))?;
        known.read_on(index)?;
        match which {
            Which::Awaited => return Ok(newest(known.awaited.get(&member), before, most)),
            Which::Unsent => return Ok(newest(known.unsent.get(&member), before, most)),
            Which::All => {}
        }
        let steps = known.steps.get(&member).map_or(&[][..], Vec::as_slice);
        let end = steps.partition_point(|place| place.0 < before.0);
        Ok(steps.iter().take(end).rev().take(most).copied().collect())
    }
}

impl Known {
    fn read_on(&mut self, index: &Index<'_>) -> Result {
        for place in index.of_kinds_since(&KINDS, LeafIndex(self.next), usize::MAX)? {
            if let Some(event) = index.event(place)? {
                self.add(place, &event);
            }
            self.next = place.0 + 1;
        }
        Ok(())
    }

    fn add(&mut self, place: LeafIndex, event: &Event) {
        let (head, Some((fields, _))) = (event.head(), read(event)) else { return };
        for party in BTreeSet::from([head.member, fields.counterparty]) {
            self.steps.entry(party).or_default().push(place);
        }
        if head.kind == number::DESPATCH_ADVICE {
            self.awaited.entry(fields.counterparty).or_default().insert(place, fields.trade);
        } else if head.kind == number::DELIVERY
            && let Some(coming) = self.awaited.get_mut(&head.member)
        {
            coming.retain(|_, trade| Some(*trade) != fields.follows);
        }
        self.add_order(place, event, &fields);
    }

    fn add_order(&mut self, place: LeafIndex, event: &Event, fields: &TradeStep) {
        let head = event.head();
        if head.kind == number::ORDER {
            self.unsent.entry(fields.counterparty).or_default().insert(place, vec![fields.trade]);
            self.order_of.insert(fields.trade, (fields.counterparty, place));
            return;
        }
        let Some((seller, order)) = fields.follows.and_then(|step| self.order_of.get(&step).copied()) else { return };
        let Some(orders) = self.unsent.get_mut(&seller) else { return };
        if head.kind == number::DESPATCH_ADVICE && head.member == seller {
            for step in orders.remove(&order).into_iter().flatten() {
                self.order_of.remove(&step);
            }
        } else if let Some(steps) = orders.get_mut(&order) {
            steps.push(fields.trade);
            self.order_of.insert(fields.trade, (seller, order));
        }
    }
}

/// The last of these places, the newest first.
fn newest<T>(places: Option<&BTreeMap<LeafIndex, T>>, before: LeafIndex, most: usize) -> Vec<LeafIndex> {
    places.into_iter().flat_map(|places| places.range(..before).rev()).take(most).map(|(place, _)| *place).collect()
}

/// What a step of a trade says, with the commitments to its documents; nothing where the event is none.
pub(crate) fn read(event: &Event) -> Option<(TradeStep, Vec<Digest>)> {
    let body = Body::decode(event.head().kind, event.body()).ok()?;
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

const KINDS: [EventKind; 6] =
    [number::ORDER, number::CONFIRMATION, number::SALE, number::DESPATCH_ADVICE, number::DELIVERY, number::DISCREPANCY];
