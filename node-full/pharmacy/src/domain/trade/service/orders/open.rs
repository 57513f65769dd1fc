//! The orders that may still be open, so that listing them does not read the closed ones.
//!
//! An order's status is derived from its packs' histories, which is too much work to repeat for every event. So an order
//! gets a mark when it is placed, and again when goods are returned. A list removes the marks of the orders that it
//! finds closed.

use super::{
    disputes,
    index::{self, CLOSED_PACKS, OPEN_MARKS, OrderHead, Orders, RETURNS, SCOPE},
    store,
    tally::Tally,
};
use medproof_basics::error::Result;
use medproof_core::{
    hash::Digest,
    identity::{MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;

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
    let keys = OPEN_MARKS.under(&orders.rows, &member).descending().after(cursor.as_ref()).keys();
    let mut previous = None;
    let ids = keys.map(|key| key.map(|(_, _, id, _)| id));
    ids.filter(move |id| id.as_ref().map_or(true, |id| previous.replace(*id) != Some(*id)))
        .map(|id| index::head(&orders.rows, id?))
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
            packs.into_iter().try_for_each(|pack| CLOSED_PACKS.insert(tx, &(head.buyer, pack, head.id), &()))?;
            let mut marks = OPEN_MARKS.under(&orders.rows, &(member, head.time_ms, head.id)).keys();
            marks.try_for_each(|key| OPEN_MARKS.remove(tx, &key?))?;
        }
        Ok(())
    })
}
