//! Finds the goods that an order's seller and buyer have booked under different batch numbers.

use super::{
    Order,
    flows::{FlowsByBatch, sum_flows},
    index::Orders,
    tally::Tally,
};
use crate::domain::trade::types::orders::BatchDispute;
use medproof_core::identity::{MemberId, PackId, ProductCode};
use medproof_ledger::node::Node;
use medproof_platform::api::{names::product_text, problem::Problem};
use medproof_rules::body::TradeId;

/// An order's disputes, with what the buyer needs to find their goods.
pub(crate) struct DisputedPurchase {
    pub(crate) buyer: MemberId,
    pub(crate) ordered_ms: u64,
    pub(crate) disputes: Vec<BatchDispute>,
    /// The packs that the buyer has recorded under the order.
    pub(crate) packs: Vec<PackId>,
}

/// Reads the disputes of an order. Returns `None` unless this node serves its buyer and has the newest figures.
pub(crate) fn of_purchase(node: &Node, id: TradeId) -> Result<Option<DisputedPurchase>, Problem> {
    let orders = &Orders::read(node)?;
    let order = Order::with_id(orders, id)?;
    let (buyer, ordered_ms) = (order.head.buyer, order.head.time_ms);
    if !node.author().members().contains(&buyer) {
        return Ok(None);
    }
    let tally = Tally::of(orders, &order)?;
    let disputes = list(&order, &sum_flows(orders, &tally)?);
    let is_outdated = tally.seller.is_outdated || tally.buyer.is_outdated;
    Ok((!is_outdated).then(|| DisputedPurchase {
        buyer,
        ordered_ms,
        disputes,
        packs: tally.recorded_packs().collect(),
    }))
}

/// Returns true if the parties disagree about a batch.
pub(super) fn has_disputes(orders: &Orders, tally: &Tally) -> Result<bool, Problem> {
    Ok(!tally.seller.batches.is_empty() && disputed_lots(&sum_flows(orders, tally)?).next().is_some())
}

/// Lists the disputes in an order's flows.
pub(super) fn list(order: &Order, flows: &FlowsByBatch) -> Vec<BatchDispute> {
    Vec::from_iter(disputed_lots(flows).filter(|_| order.head.seller.is_some()).map(
        |(product, [shipped, received])| BatchDispute {
            number: order.label(),
            buyer: order.head.buyer.0,
            product: product_text(product),
            shipped_lot: shipped.to_owned(),
            received_lot: received.to_owned(),
        },
    ))
}

/// Pairs each batch that the buyer lacks with each one of which it has more than was shipped.
fn disputed_lots(all: &FlowsByBatch) -> impl Iterator<Item = (&ProductCode, [&str; 2])> {
    all.iter().filter(|(_, it)| it.received > it.shipped).flat_map(|((product, ..), received)| {
        let lacking = all.iter().filter(move |((other, ..), it)| other == product && it.lacking() > 0);
        lacking.map(move |(_, shipped)| (product, [shipped.lot.as_str(), received.lot.as_str()]))
    })
}
