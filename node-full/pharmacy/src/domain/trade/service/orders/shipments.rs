//! Lists an order's counted shipments and its returns by batch.

use super::{
    Order, OrderRole, find,
    index::Orders,
    open, product_key, product_key_text,
    statement::{FLOWS, SALES, StatementDelivery},
    tally::Tally,
    view,
};
use crate::domain::trade::{
    service::parties,
    types::orders::{BatchDispute, ShippedBatch, ShippedBatches},
};
use medproof_core::{
    coverage::is_same_lot,
    identity::{Lot, MemberId, PackId, ProductCode},
};
use medproof_ledger::node::Node;
use medproof_platform::api::{names, names::product_text, problem::Problem};
use medproof_platform::job::Job;
use medproof_rules::body::TradeId;
use std::collections::{BTreeMap, BTreeSet};

/// Lists the batches of the order with this number or ID.
pub fn of_order(node: &Node, member: MemberId, name: &str) -> Result<ShippedBatches, Problem> {
    let orders = &Orders::read(node)?;
    let order = Order::load(orders, find(orders, member, name, OrderRole::Either)?)?;
    let is_shared = order.head.parties().all(|it| node.author().members().contains(&it));
    let is_unsent = !is_shared && StatementDelivery::PENDING.contains(&node.view(), &(member, order.head.id))?;
    Ok(ShippedBatches { is_unsent, ..describe(orders, &order, &Tally::of(orders, &order)?)? })
}

/// Lists the batches that are on their way to a member: from its suppliers, and back from its customers. Must not be
/// called inside a transaction.
pub fn incoming(node: &Node, member: MemberId) -> Result<ShippedBatches, Problem> {
    underway(node, member, true)
}

/// Like [`incoming`]. Without `with_serials`, it skips the orders that have no counted goods.
pub(crate) fn underway(node: &Node, member: MemberId, with_serials: bool) -> Result<ShippedBatches, Problem> {
    let orders = &Orders::read(node)?;
    let mut all = ShippedBatches::default();
    let mut closed = Vec::new();
    for head in open::newest(orders, member, None) {
        let head = head?;
        let is_buyer = head.buyer == member;
        let is_counted = head.steps.iter().copied().any(parties::is_statement)
            || FLOWS.under(&orders.rows, &head.id).first()?.is_some();
        if !is_counted && (is_buyer || !with_serials) {
            continue;
        }
        let order = Order::load(orders, head)?;
        let tally = Tally::of(orders, &order)?;
        let found = describe(orders, &order, &tally)?;
        all.is_outdated |= found.is_outdated;
        all.disputes.extend(found.disputes);
        all.batches
            .extend(found.batches.into_iter().filter(|it| if is_buyer { it.in_transit > 0 } else { it.returning > 0 }));
        if !view::is_open(view::describe_tally(orders, &order, &tally)?.status) {
            closed.extend(open::ClosedOrder::new(orders, order.head, &tally)?);
        }
    }
    open::close(node, orders, member, closed)?;
    Ok(all)
}

/// Counts the packs of some batches that a member has sold by count, and that are in nobody's stock under that number.
pub(crate) fn between_parties(
    node: &Node,
    seller: MemberId,
    batches: &[(ProductCode, Vec<Lot>)],
) -> Result<u64, Problem> {
    let mut sales = Vec::new();
    for (product, lot) in batches.iter().flat_map(|(product, lots)| lots.iter().map(move |lot| (product, lot))) {
        sales.extend(SALES.under(&node.view(), &(seller, product.clone(), lot.clone())).keys());
    }
    let Some(orders) = &(!sales.is_empty()).then(|| Orders::read(node)).transpose()? else { return Ok(0) };
    let mut found = BTreeSet::new();
    for sale in sales {
        let (_, product, lot, id) = sale?;
        let order = Order::with_id(orders, id)?;
        let code = product_key(&orders.index(), order.head.buyer, &order.as_ordered(&orders.index(), &product)?)?;
        let tally = Tally::of(orders, &order)?;
        let flows = sum_flows(orders, &tally)?;
        let ShippedBatches { batches, disputes, .. } = describe(orders, &order, &tally)?;
        for it in batches {
            let is_its = product_key_text(&orders.index(), order.head.buyer, &it.product)? == product_text(&code);
            if is_its && !it.has_serials && is_same_lot(&it.lot, lot.as_str()) {
                let is_disputed = disputes.iter().any(|one| (&one.product, &one.shipped_lot) == (&it.product, &it.lot));
                let own = flows.get(&(names::product(&it.product)?, it.lot.to_ascii_uppercase(), false));
                let lacking = own.filter(|_| is_disputed).map_or(it.in_transit, Flows::lacking);
                found.insert((id, it.product, it.lot, lacking + it.returning));
            }
        }
    }
    Ok(found.iter().map(|it| it.3).sum())
}

/// An order's disputes, with what the buyer needs to find their goods.
pub(crate) struct DisputedPurchase {
    pub(crate) buyer: MemberId,
    pub(crate) ordered_ms: u64,
    pub(crate) disputes: Vec<BatchDispute>,
    /// The packs that the buyer has recorded under the order.
    pub(crate) packs: Vec<PackId>,
}

/// Reads the disputes of an order. Returns `None` unless this node serves its buyer and has the newest figures.
pub(crate) fn disputed(node: &Node, id: TradeId) -> Result<Option<DisputedPurchase>, Problem> {
    let orders = &Orders::read(node)?;
    let order = Order::with_id(orders, id)?;
    let (buyer, ordered_ms) = (order.head.buyer, order.head.time_ms);
    if !node.author().members().contains(&buyer) {
        return Ok(None);
    }
    let tally = Tally::of(orders, &order)?;
    let ShippedBatches { disputes, is_outdated, .. } = describe(orders, &order, &tally)?;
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

/// Pairs each batch that the buyer lacks with each one of which it has more than was shipped.
fn disputed_lots(all: &FlowsByBatch) -> impl Iterator<Item = (&ProductCode, [&str; 2])> {
    all.iter().filter(|(_, it)| it.received > it.shipped).flat_map(|((product, ..), received)| {
        let lacking = all.iter().filter(move |((other, ..), it)| other == product && it.lacking() > 0);
        lacking.map(move |(_, shipped)| (product, [shipped.lot.as_str(), received.lot.as_str()]))
    })
}

fn describe(orders: &Orders, order: &Order, tally: &Tally) -> Result<ShippedBatches, Problem> {
    let Some(seller) = order.head.seller else { return Ok(ShippedBatches::default()) };
    let index = &orders.index();
    let progress = tally.progress(index, order.head.buyer, &|_| true)?;
    let flows = sum_flows(orders, tally)?;
    let disputes = Vec::from_iter(disputed_lots(&flows).map(|(product, [shipped, received])| BatchDispute {
        number: order.label(),
        buyer: order.head.buyer.0,
        product: product_text(product),
        shipped_lot: shipped.to_owned(),
        received_lot: received.to_owned(),
    }));
    let mut batches = Vec::new();
    for ((product, _, has_serials), it) in flows {
        // The product's totals are the limit, because the parties may disagree about the batch.
        let total = progress.get(&product_key(index, order.head.buyer, &product)?).copied().unwrap_or_default();
        let returning = it.returned.saturating_sub(it.taken_back);
        batches.extend((it.shipped + it.taken_back + returning > 0).then(|| ShippedBatch {
            order: order.id_text(),
            number: order.label(),
            buyer: order.head.buyer.0,
            seller: seller.0,
            product: product_text(&product),
            has_serials,
            shipped: it.shipped,
            in_transit: it.lacking().min(total.in_transit),
            returning: if has_serials { returning } else { returning.min(total.counted_returning) },
            taken_back: it.taken_back,
            lot: it.lot,
        }));
    }
    let is_outdated = tally.seller.is_outdated || tally.buyer.is_outdated;
    Ok(ShippedBatches { batches, is_unsent: false, is_outdated, disputes })
}

/// Both parties' packs of one batch.
#[derive(Default)]
struct Flows {
    lot: String,
    shipped: u64,
    received: u64,
    returned: u64,
    taken_back: u64,
}

impl Flows {
    /// Returns the shipped packs that have neither arrived nor been refused at the door.
    const fn lacking(&self) -> u64 {
        self.shipped.saturating_sub(self.received + self.taken_back.saturating_sub(self.returned))
    }
}

/// The flows by ordered product, batch number in upper case, and whether the ledger has them.
type FlowsByBatch = BTreeMap<(ProductCode, String, bool), Flows>;

fn sum_flows(orders: &Orders, tally: &Tally) -> Result<FlowsByBatch, Problem> {
    fn line<'a>(all: &'a mut FlowsByBatch, product: ProductCode, lot: &str, has_serials: bool) -> &'a mut Flows {
        let new = || Flows { lot: lot.to_owned(), ..Flows::default() };
        all.entry((product, lot.to_ascii_uppercase(), has_serials)).or_insert_with(new)
    }
    let mut all = FlowsByBatch::new();
    for it in &tally.seller.batches {
        let flows = line(&mut all, tally.seller.as_ordered(&it.product)?, &it.lot, false);
        flows.shipped += u64::from(it.sent);
        flows.taken_back += u64::from(it.received);
    }
    for it in &tally.buyer.batches {
        let flows = line(&mut all, tally.buyer.as_ordered(&it.product)?, &it.lot, false);
        flows.returned += u64::from(it.sent);
        flows.received += u64::from(it.received);
    }
    let mut count = |pack: &PackId, has_serials, add: &dyn Fn(&mut Flows)| -> Result<(), Problem> {
        if let Some(leaf) = orders.index().lot_of(pack)? {
            let product = tally.buyer.as_ordered(&product_text(&pack.product))?;
            add(line(&mut all, product, leaf.lot.as_str(), has_serials));
        }
        Ok(())
    };
    tally.recorded_packs().try_for_each(|pack| count(&pack, false, &|it| it.received += 1))?;
    for (pack, is_return) in &tally.removed {
        count(pack, false, &|it| if *is_return { it.returned += 1 } else { it.received -= 1 })?;
    }
    tally.returning.iter().try_for_each(|pack| count(pack, true, &|it| it.returned += 1))?;
    Ok(all)
}
