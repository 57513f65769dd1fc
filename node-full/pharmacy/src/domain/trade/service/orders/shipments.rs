//! Lists an order's counted shipments and its returns by batch.

use super::{
    Order, OrderRole, disputes, find,
    flows::{FlowsByBatch, sum_flows},
    index::{OrderHead, Orders},
    open, product_key,
    statement::{FLOWS, StatementDelivery},
    tally::Tally,
    view,
};
use crate::domain::trade::{
    service::parties,
    types::orders::{ShippedBatch, ShippedBatches, UnshippedReceipt},
};
use medproof_core::{coverage::is_same_lot, identity::MemberId};
use medproof_ledger::node::Node;
use medproof_platform::api::{names::product_text, problem::Problem};
use medproof_platform::job::Job;

/// Lists the batches of the order with this number or ID.
pub fn of_order(node: &Node, member: MemberId, name: &str) -> Result<ShippedBatches, Problem> {
    let orders = &Orders::read(node)?;
    let order = Order::load(orders, find(orders, member, name, OrderRole::Either)?)?;
    let is_shared = order.head.parties().all(|it| node.author().members().contains(&it));
    let is_unsent = !is_shared && StatementDelivery::PENDING.contains(&node.view(), &(member, order.head.id))?;
    let tally = Tally::of(orders, &order)?;
    Ok(ShippedBatches { is_unsent, ..describe(orders, &order, &tally, &sum_flows(orders, &tally)?)? })
}

/// Lists the batches that are on their way to a member: from its suppliers, and back from its customers. Must not be
/// called inside a transaction.
pub fn incoming(node: &Node, member: MemberId) -> Result<ShippedBatches, Problem> {
    underway(node, member, true)
}

/// Like [`incoming`]. Without `with_serials`, it skips the orders that have no counted goods, and adds the
/// batches that both parties count.
pub(crate) fn underway(node: &Node, member: MemberId, with_serials: bool) -> Result<ShippedBatches, Problem> {
    let orders = &Orders::read(node)?;
    let mut all = ShippedBatches::default();
    let mut closed = Vec::new();
    for head in open::newest(orders, member, None) {
        let head = head?;
        let is_buyer = head.buyer == member;
        if !has_counted_goods(orders, &head)? && (is_buyer || !with_serials) {
            continue;
        }
        let order = Order::load(orders, head)?;
        let tally = Tally::of(orders, &order)?;
        let found = describe(orders, &order, &tally, &sum_flows(orders, &tally)?)?;
        all.is_outdated |= found.is_outdated;
        all.disputes.extend(found.disputes);
        all.unshipped.extend(found.unshipped.into_iter().filter(|_| !found.is_outdated));
        let is_twice = |it: &ShippedBatch| !with_serials && !found.is_outdated && it.counted_twice > 0;
        let is_incoming = |it: &ShippedBatch| if is_buyer { it.in_transit > 0 } else { it.returning > 0 };
        all.batches.extend(found.batches.into_iter().filter(|it| is_incoming(it) || is_twice(it)));
        if !view::is_open(view::describe_tally(orders, &order, &tally)?.status) {
            closed.extend(open::ClosedOrder::new(orders, order.head, &tally)?);
        }
    }
    open::close(node, orders, member, closed)?;
    Ok(all)
}

pub(super) fn has_counted_goods(orders: &Orders, head: &OrderHead) -> Result<bool, Problem> {
    Ok(head.steps.iter().copied().any(parties::is_statement) || FLOWS.under(&orders.rows, &head.id).first()?.is_some())
}

pub(super) fn describe(
    orders: &Orders,
    order: &Order,
    tally: &Tally,
    flows: &FlowsByBatch,
) -> Result<ShippedBatches, Problem> {
    let Some(seller) = order.head.seller else { return Ok(ShippedBatches::default()) };
    let index = &orders.index();
    let progress = tally.progress(index, order.head.buyer, &|_| true)?;
    let opened = tally.opened_returns()?;
    let mut batches = Vec::new();
    for ((product, _, has_serials), it) in flows {
        // The product's totals are the limit, because the parties may disagree about the batch.
        let total = progress.get(&product_key(index, order.head.buyer, product)?).copied().unwrap_or_default();
        let opened = opened.iter().find(|one| !has_serials && one.product == *product && is_same_lot(one.lot, &it.lot));
        let returning = it.returning() + u64::from(opened.is_some_and(|it| it.is_extra));
        batches.extend((it.shipped + it.taken_back + returning > 0).then(|| ShippedBatch {
            order: order.id_text(),
            number: order.label(),
            buyer: order.head.buyer.0,
            seller: seller.0,
            product: product_text(product),
            has_serials: *has_serials,
            shipped: it.shipped,
            in_transit: it.lacking().min(total.in_transit),
            returning: if *has_serials { returning } else { returning.min(total.counted_returning).max(it.not_back()) },
            returning_units: opened.and_then(|it| u64::try_from(it.loose).ok()).filter(|units| *units > 0),
            taken_back: it.taken_back,
            counted_twice: it.unannounced().min(total.counted_not_back.min(0).unsigned_abs()),
            lot: it.lot.clone(),
        }));
    }
    let is_outdated = tally.seller.is_outdated || tally.buyer.is_outdated;
    let unshipped = disputes::unshipped(orders, &order.head, flows)?
        .into_iter()
        .map(|(product, packs)| UnshippedReceipt { number: order.label(), product: product_text(&product), packs });
    let disputes = disputes::list(order, flows);
    Ok(ShippedBatches { batches, is_unsent: false, is_outdated, disputes, unshipped: unshipped.collect() })
}
