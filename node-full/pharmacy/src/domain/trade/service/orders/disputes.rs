//! Finds the goods that an order's seller and buyer have booked under different batch numbers, on their way out or back,
//! and those that only the buyer has booked.

use super::{
    Order,
    flows::{Flows, FlowsByBatch, sum_flows},
    index::{OrderHead, Orders},
    product_key,
    statement::SALES,
    tally::Tally,
};
use crate::domain::trade::types::orders::BatchDispute;
use medproof_core::identity::{MemberId, PackId, ProductCode};
use medproof_ledger::node::Node;
use medproof_platform::api::{names, names::product_text, problem::Problem};
use medproof_rules::body::TradeId;
use std::collections::BTreeMap;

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

/// Returns true if the parties disagree about a batch, or about the quantity that has arrived.
pub(super) fn has_disputes(orders: &Orders, head: &OrderHead, tally: &Tally) -> Result<bool, Problem> {
    if head.seller.is_none() {
        return Ok(false);
    }
    let flows = sum_flows(orders, tally)?;
    Ok(disputed_lots(&flows).next().is_some() || !unshipped(orders, head, &flows)?.is_empty())
}

/// Counts the packs of each product that the buyer has received beyond those that were shipped and not refused. Finds none
/// unless the seller has shipped by count: on this order, or else one of the received batches.
pub(super) fn unshipped(
    orders: &Orders,
    head: &OrderHead,
    flows: &FlowsByBatch,
) -> Result<BTreeMap<ProductCode, u64>, Problem> {
    let Some(seller) = head.seller else { return Ok(BTreeMap::new()) };
    let mut is_comparable = false;
    let mut totals = BTreeMap::<_, [u64; 2]>::new();
    for ((product, ..), it) in flows.iter().filter(|((.., has_serials), _)| !has_serials) {
        let batch = (seller, product.clone(), names::lot(&it.lot)?);
        is_comparable |= it.shipped > 0 || SALES.under(&orders.rows, &batch).first()?.is_some();
        let [received, shipped] = totals.entry(product_key(&orders.index(), head.buyer, product)?).or_default();
        *received += it.received;
        *shipped += it.shipped - it.refused();
    }
    let surplus = totals.into_iter().map(|(product, [received, shipped])| (product, received.saturating_sub(shipped)));
    Ok(surplus.filter(|(_, packs)| is_comparable && *packs > 0).collect())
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
