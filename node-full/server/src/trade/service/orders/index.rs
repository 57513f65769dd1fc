//! An in-memory index of orders by member, number and trade step. It follows the ledger incrementally.

use super::{document::OrderDocument, store, summary::ClosedOrder};
use crate::{
    services::Services,
    trade::service::parties::{self, KINDS},
};
use medproof_basics::{
    clock,
    code::Code,
    error::{NodeError, Result},
    keyring::to_hex,
    rows::RowStore,
};
use medproof_core::{
    event::Event,
    hash::{Digest, sha256},
    header::UnixMillis,
    identity::{Day, MemberId},
    log::LeafIndex,
};
use medproof_ledger::{documents, index::LedgerIndex};
use medproof_rules::body::{TradeId, number};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::{Arc, Mutex, PoisonError},
};

/// The index, and the locks that serialise each member's changes to its orders.
#[derive(Debug, Default)]
pub(crate) struct OrderIndex {
    indexed: Mutex<IndexedOrders>,
    locks: Mutex<HashMap<MemberId, Arc<tokio::sync::Mutex<()>>>>,
}

/// The facts about an order that the index holds. The lines are loaded on demand.
#[derive(Clone, Debug)]
pub(super) struct OrderHead {
    pub(super) id: TradeId,
    pub(super) buyer: MemberId,
    /// The supplier, if it is a member.
    pub(super) seller: Option<MemberId>,
    pub(super) time_ms: u64,
    pub(super) day: Day,
    /// The commitment to the document of an order between members.
    pub(super) commitment: Option<Digest>,
    /// The IDs of the order and of the steps that follow it.
    pub(super) steps: Vec<TradeId>,
    /// The log index of the step that cancelled an order between members.
    pub(super) cancelled_at: Option<LeafIndex>,
    /// The seller's `sale` steps that have a document, oldest first.
    pub(super) sales: Vec<SaleStep>,
}

/// A `sale` step, which may be an invoice.
#[derive(Clone, Copy, Debug)]
pub(super) struct SaleStep {
    pub(super) id: TradeId,
    pub(super) day: Day,
    pub(super) commitment: Digest,
}

#[derive(Debug, Default)]
pub(super) struct IndexedOrders {
    /// All events before this log index have been processed.
    next: u64,
    has_outside_orders: bool,
    orders: HashMap<TradeId, OrderHead>,
    /// The order of each trade step.
    order_of: HashMap<TradeId, TradeId>,
    /// Each member's purchases and sales, by time.
    by_member: HashMap<MemberId, BTreeSet<(u64, TradeId)>>,
    /// The orders with each number, in upper case.
    by_number: HashMap<String, BTreeSet<TradeId>>,
    /// The log indexes of returns and take-backs, by sender.
    returns: HashMap<MemberId, Vec<LeafIndex>>,
    /// For each party, the orders, cancellations and sales whose documents this node lacks, with the order's ID.
    missing: HashMap<MemberId, BTreeMap<LeafIndex, TradeId>>,
    pub(super) closed: HashMap<TradeId, ClosedOrder>,
}

impl OrderIndex {
    /// Returns the lock that a request holds from comparing with one of the member's orders until its change is stored.
    pub(super) fn lock_of(&self, member: MemberId) -> Arc<tokio::sync::Mutex<()>> {
        Arc::clone(self.locks.lock().unwrap_or_else(PoisonError::into_inner).entry(member).or_default())
    }
}

/// Brings the index up to date, and calls `action` with it.
pub(super) fn with_orders<T>(services: &Services, action: impl FnOnce(&mut IndexedOrders) -> T) -> Result<T> {
    let mut indexed = services.parties.orders.indexed.lock().map_err(|_| NodeError::new(Code::NodeIndex))?;
    indexed.catch_up(&LedgerIndex::new(&services.node.view()), &*services.rows)?;
    Ok(action(&mut indexed))
}

/// Returns the ID of the step that cancels `order`.
///
/// The ledger has no event kind for cancellations. A cancellation is a discrepancy step with this derived ID, so the
/// other party's node recognises it without needing its document.
pub(crate) fn cancellation_id(order: TradeId) -> TradeId {
    TradeId(sha256(&[&b"medproof order cancellation"[..], &order.0].concat()).0)
}

impl OrderHead {
    pub(super) fn has_party(&self, member: MemberId) -> bool {
        self.buyer == member || self.seller == Some(member)
    }

    /// Returns the number in `document`, or else one that is derived from the order's day and ID.
    pub(super) fn number(&self, document: &OrderDocument) -> String {
        let [a, b, c, d, ..] = self.id.0;
        let generated =
            || format!("PO-{}-{}", clock::format_day(self.day).replace('-', ""), to_hex(&[a, b, c, d]).to_uppercase());
        document.number.clone().unwrap_or_else(generated)
    }

    /// Loads the document of an order between members, if this node has it.
    pub(super) fn document(&self, rows: &dyn RowStore) -> Result<Option<OrderDocument>> {
        let document = self.commitment.map(|commitment| documents::find(rows, &commitment)).transpose()?;
        Ok(document.flatten().as_ref().map(OrderDocument::read))
    }
}

impl IndexedOrders {
    /// Returns the order that a trade step belongs to.
    pub(super) fn of_step(&self, step: TradeId) -> Option<&OrderHead> {
        self.orders.get(self.order_of.get(&step)?)
    }

    /// Returns the member's purchases and sales with this number.
    pub(super) fn with_number(&self, member: MemberId, number: &str) -> Vec<OrderHead> {
        let ids = self.by_number.get(&number.trim().to_uppercase()).into_iter().flatten();
        ids.filter_map(|id| self.orders.get(id)).filter(|head| head.has_party(member)).cloned().collect()
    }

    /// Returns the member's purchases and sales whose number contains `part`.
    pub(super) fn with_number_part(&self, member: MemberId, part: &str) -> Vec<&OrderHead> {
        let part = part.to_uppercase();
        let ids = self.by_number.iter().filter(|(number, _)| number.contains(&part)).flat_map(|(_, ids)| ids);
        ids.filter_map(|id| self.orders.get(id)).filter(|head| head.has_party(member)).collect()
    }

    /// Returns the member's purchases and sales that are older than `before`, newest first.
    pub(super) fn newest(&self, member: MemberId, before: Option<&OrderHead>) -> impl Iterator<Item = &OrderHead> {
        let end = before.map_or((u64::MAX, TradeId([0xff; 32])), |head| (head.time_ms, head.id));
        let keys = self.by_member.get(&member).into_iter().flat_map(move |keys| keys.range(..end).rev());
        keys.filter_map(|(_, id)| self.orders.get(id))
    }

    /// Returns the log indexes of the returns and take-backs that `member` sent after `first`.
    pub(super) fn returns_after(&self, member: MemberId, first: LeafIndex) -> Vec<LeafIndex> {
        let returns = self.returns.get(&member).into_iter().flatten();
        returns.rev().take_while(|position| **position > first).copied().collect()
    }

    /// Returns the log indexes of the member's steps whose documents are missing, newest first.
    pub(super) fn missing(&self, member: MemberId) -> Vec<LeafIndex> {
        self.missing.get(&member).into_iter().flat_map(|missing| missing.keys().rev()).copied().collect()
    }

    /// Notes that the document of the event at `position` has been stored.
    pub(super) fn document_arrived(&mut self, rows: &dyn RowStore, position: LeafIndex) -> Result {
        let orders: Vec<_> = self.missing.values_mut().filter_map(|missing| missing.remove(&position)).collect();
        let Some(head) = orders.first().and_then(|id| self.orders.get(id)).cloned() else { return Ok(()) };
        if let Some(document) = head.document(rows)? {
            self.add_number(&head, &document);
        }
        Ok(())
    }

    pub(super) fn add_outside(&mut self, id: TradeId, order: &store::OutsideOrder) {
        let head = OrderHead {
            id,
            buyer: MemberId(order.buyer),
            seller: None,
            time_ms: order.time_ms,
            day: clock::day_of(UnixMillis(order.time_ms)),
            commitment: None,
            steps: vec![id],
            cancelled_at: None,
            sales: Vec::new(),
        };
        self.add_number(&head, &order.document);
        self.add_head(head);
    }

    fn catch_up(&mut self, index: &LedgerIndex<'_>, rows: &dyn RowStore) -> Result {
        if !self.has_outside_orders {
            for id in store::order_ids(rows)? {
                self.add_outside(id, &store::order(rows, id)?);
            }
            self.has_outside_orders = true;
        }
        let kinds = [&KINDS[..], &[number::RETURN, number::RETURN_OUTSIDE, number::TAKE_BACK]].concat();
        for position in index.of_kinds_since(&kinds, LeafIndex(self.next), usize::MAX)? {
            if let Some(event) = index.event(position)? {
                self.add_event(rows, position, &event)?;
            }
            self.next = position.0 + 1;
        }
        Ok(())
    }

    fn add_event(&mut self, rows: &dyn RowStore, position: LeafIndex, event: &Event) -> Result {
        let header = event.head();
        let Some((step, commitments)) = parties::read(event) else {
            self.returns.entry(header.member).or_default().push(position);
            return Ok(());
        };
        let (parties, commitment) = ([header.member, step.counterparty], commitments.first().copied());
        let order = step.follows.and_then(|follows| self.order_of.get(&follows));
        let order = order.and_then(|id| self.orders.get_mut(id));
        let order = order.filter(|head| parties.iter().all(|party| head.has_party(*party)));
        match order {
            Some(head) if step.trade == cancellation_id(head.id) => {
                head.cancelled_at.get_or_insert(position);
                let id = head.id;
                if commitment.map(|commitment| documents::find(rows, &commitment)).transpose()?.flatten().is_none() {
                    self.add_missing(parties, position, id);
                }
            }
            // The first use of an ID counts, so that nobody can take over another order's steps.
            _ if self.order_of.contains_key(&step.trade) => {}
            _ if header.kind == number::ORDER => {
                let head = OrderHead {
                    id: step.trade,
                    buyer: header.member,
                    seller: Some(step.counterparty),
                    time_ms: header.time.0,
                    day: header.day,
                    commitment,
                    steps: vec![step.trade],
                    cancelled_at: None,
                    sales: Vec::new(),
                };
                match head.document(rows)? {
                    Some(document) => self.add_number(&head, &document),
                    None => self.add_missing(parties, position, head.id),
                }
                self.add_head(head);
            }
            // A despatch advice from the buyer announces a return, not a delivery of the order.
            Some(head) if header.kind != number::DESPATCH_ADVICE || head.seller == Some(header.member) => {
                head.steps.push(step.trade);
                let id = head.id;
                self.order_of.insert(step.trade, id);
                let is_sale = header.kind == number::SALE && head.seller == Some(header.member);
                if let Some(commitment) = commitment.filter(|_| is_sale) {
                    head.sales.push(SaleStep { id: step.trade, day: header.day, commitment });
                    if documents::find(rows, &commitment)?.is_none() {
                        self.add_missing(parties, position, id);
                    }
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn add_head(&mut self, head: OrderHead) {
        for party in head.seller.into_iter().chain([head.buyer]) {
            self.by_member.entry(party).or_default().insert((head.time_ms, head.id));
        }
        self.order_of.insert(head.id, head.id);
        self.orders.insert(head.id, head);
    }

    fn add_number(&mut self, head: &OrderHead, document: &OrderDocument) {
        self.by_number.entry(head.number(document).to_uppercase()).or_default().insert(head.id);
    }

    fn add_missing(&mut self, parties: [MemberId; 2], position: LeafIndex, order: TradeId) {
        for party in parties {
            self.missing.entry(party).or_default().insert(position, order);
        }
    }
}
