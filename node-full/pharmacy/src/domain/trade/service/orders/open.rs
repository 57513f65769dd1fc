//! The orders that may still be open, so that listing them does not read the closed ones.
//!
//! An order's status is derived from its packs' histories, which is too much work to repeat for every event. So an order
//! gets a mark when it is placed, and again when goods are returned. A list removes the marks of the orders that it
//! finds closed.

use super::{
    disputes,
    index::{self, OrderHead, Orders, RETURNS, SCOPE},
    store,
    tally::Tally,
};
use medproof_basics::{
    db::{Table, Transaction},
    error::Result,
};
use medproof_core::{
    event::Event,
    hash::Digest,
    identity::{MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, items, node::Node};
use medproof_platform::{api::problem::Problem, history};
use medproof_rules::body::TradeId;
use std::collections::BTreeSet;

/// An order that a list found delivered or cancelled.
pub(super) struct ClosedOrder {
    pub(super) head: OrderHead,
    /// The packs whose return would reopen it.
    pub(super) packs: Vec<PackId>,
}

impl ClosedOrder {
    /// Describes a closed order. Returns `None` if something other than a return could still reopen it, or goods are
    /// underway or in dispute.
    pub(super) fn new(orders: &Orders, head: OrderHead, tally: &Tally) -> std::result::Result<Option<Self>, Problem> {
        if tally.has_goods_underway(&orders.index(), head.buyer)? || disputes::has_disputes(orders, &head, tally)? {
            return Ok(None);
        }
        for shipment in store::shipments(&orders.rows, head.id)? {
            // The shipment's despatch advice may yet assign it to another order.
            if orders.id_of(shipment)?.is_none() {
                return Ok(None);
            }
        }
        Ok(Some(Self { head, packs: tally.counted_packs() }))
    }
}

/// Iterates over the member's marked orders that are older than `before`, newest first.
pub(super) fn newest<'a>(
    orders: &'a Orders,
    member: MemberId,
    before: Option<&OrderHead>,
) -> impl Iterator<Item = Result<OrderHead>> + use<'a> {
    let cursor = before.map(|head| (member, head.time_ms, head.id, Digest::ZERO));
    let keys = MARKS.under(&orders.rows, &member).descending().after(cursor.as_ref()).keys();
    let mut previous = None;
    let ids = keys.map(|key| key.map(|(_, _, id, _)| id));
    ids.filter(move |id| id.as_ref().map_or(true, |id| previous.replace(*id) != Some(*id)))
        .map(|id| index::head(&orders.rows, id?))
}

/// Marks an order as possibly open. Each cause adds its own mark, so that a list cannot remove one that it has not seen.
pub(super) fn mark(tx: &Transaction<'_>, head: &OrderHead, cause: Digest) -> Result {
    head.parties().try_for_each(|party| MARKS.insert(tx, &(party, head.time_ms, head.id, cause), &()))
}

/// Marks the closed orders whose packs `event` returns or takes back.
pub(super) fn reopen_for_return(
    tx: &Transaction<'_>,
    index: &LedgerIndex<'_>,
    position: LeafIndex,
    event: &Event,
) -> Result {
    let buyer = event.head().member;
    if PACKS.under(tx, &buyer).first()?.is_none() {
        return Ok(());
    }
    let mut ids = BTreeSet::new();
    for pack in history::packs_at(index, items::affected_by(&history::act_of(event)?), position)? {
        for key in PACKS.under(tx, &(buyer, pack)).keys() {
            ids.insert(key?.2);
        }
    }
    ids.into_iter().try_for_each(|id| mark(tx, &index::head(tx, id)?, event.head().id()))
}

/// Removes the member's marks on orders that were closed at the moment of `orders`.
pub(super) fn close(node: &Node, orders: &Orders, member: MemberId, closed: Vec<ClosedOrder>) -> Result {
    if closed.is_empty() {
        return Ok(());
    }
    node.db().write(SCOPE, |tx| {
        for ClosedOrder { head, packs } in closed {
            // A later return was indexed without the packs that are stored here.
            let since = (head.buyer, LeafIndex(orders.rows.position()));
            if RETURNS.under(tx, &head.buyer).from(&since).first()?.is_some() {
                continue;
            }
            packs.into_iter().try_for_each(|pack| PACKS.insert(tx, &(head.buyer, pack, head.id), &()))?;
            let mut marks = MARKS.under(&orders.rows, &(member, head.time_ms, head.id)).keys();
            marks.try_for_each(|key| MARKS.remove(tx, &key?))?;
        }
        Ok(())
    })
}

/// Marks by party, the order's time and ID, and cause.
const MARKS: Table<(MemberId, u64, TradeId, Digest), ()> = Table::new("order-open");

/// The packs of closed orders, by buyer.
const PACKS: Table<(MemberId, PackId, TradeId), ()> = Table::new("order-closed-pack");
