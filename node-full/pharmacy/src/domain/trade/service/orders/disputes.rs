//! Finds the goods that an order's seller and buyer have booked under different batch numbers, on their way out or back.

use super::{
    Order,
    flows::{Flows, FlowsByBatch, sum_flows},
    index::Orders,
    tally::Tally,
};
use crate::domain::trade::types::orders::BatchDispute;
use medproof_core::identity::{MemberId, PackId, ProductCode};
use medproof_ledger::node::Node;
use medproof_platform::api::{names::product_text, problem::Problem};
use medproof_rules::body::TradeId;

/// The disputes about the goods that one party has received under an order, with what it needs to find them.
pub(crate) struct DisputedArrivals {
    pub(crate) member: MemberId,
    pub(crate) ordered_ms: u64,
    pub(crate) disputes: Vec<BatchDispute>,
    /// The packs that it has recorded under the order.
    pub(crate) packs: Vec<PackId>,
}

/// Reads the disputes of an order, for each party that this node serves. Returns none unless it has the newest figures.
pub(crate) fn of_order(node: &Node, id: TradeId) -> Result<Vec<DisputedArrivals>, Problem> {
    let orders = &Orders::read(node)?;
    let order = Order::with_id(orders, id)?;
    let tally = Tally::of(orders, &order)?;
    if tally.seller.is_outdated || tally.buyer.is_outdated {
        return Ok(Vec::new());
    }
    let all = list(&order, &sum_flows(orders, &tally)?);
    let served = node.author().members();
    let of_party = |member| {
        let is_buyer = member == order.head.buyer;
        DisputedArrivals {
            member,
            ordered_ms: order.head.time_ms,
            disputes: all.iter().filter(|it| it.is_return != is_buyer).cloned().collect(),
            packs: tally.recorded_packs().filter(|_| is_buyer).collect(),
        }
    };
    Ok(order.head.parties().filter(|it| served.contains(it)).map(of_party).collect())
}

/// Returns true if the parties disagree about a batch.
pub(super) fn has_disputes(orders: &Orders, tally: &Tally) -> Result<bool, Problem> {
    Ok(!tally.seller.batches.is_empty() && disputed_lots(&sum_flows(orders, tally)?).next().is_some())
}

/// Lists the disputes in an order's flows.
pub(super) fn list(order: &Order, flows: &FlowsByBatch) -> Vec<BatchDispute> {
    Vec::from_iter(disputed_lots(flows).filter(|_| order.head.seller.is_some()).map(
        |(product, [of_seller, of_buyer], is_return)| BatchDispute {
            number: order.label(),
            buyer: order.head.buyer.0,
            product: product_text(product),
            shipped_lot: of_seller.lot.clone(),
            received_lot: of_buyer.lot.clone(),
            is_return,
        },
    ))
}

/// Pairs each batch that has not arrived with each one of which more has arrived than was sent. The seller's comes first.
fn disputed_lots(all: &FlowsByBatch) -> impl Iterator<Item = (&ProductCode, [&Flows; 2], bool)> {
    let counted = move || all.iter().filter(|((.., has_serials), _)| !has_serials).map(|(key, it)| (&key.0, it));
    let with_surplus = counted().filter(|(_, it)| it.received > it.shipped || it.unannounced() > 0);
    with_surplus.flat_map(move |(product, arrived)| {
        counted().filter(move |(other, _)| *other == product).flat_map(move |(_, sent)| {
            let shipment =
                (arrived.received > arrived.shipped && sent.lacking() > 0).then_some(([sent, arrived], false));
            let back = (arrived.unannounced() > 0 && sent.not_back() > 0).then_some(([arrived, sent], true));
            shipment.into_iter().chain(back).map(move |(lots, is_return)| (product, lots, is_return))
        })
    })
}
