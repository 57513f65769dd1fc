//! Counts the packs of some batches that travel by count between the parties of an order, and so are in nobody's stock.

use super::{
    Order,
    flows::sum_flows,
    index::Orders,
    open, product_key, product_key_text,
    shipments::{describe, has_counted_goods},
    statement::{SALES, Statement},
    tally::Tally,
};
use crate::domain::trade::types::orders::ShippedBatches;
use medproof_core::{
    coverage::is_same_lot,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::node::Node;
use medproof_platform::api::{names, names::product_text, problem::Problem};
use medproof_rules::body::TradeId;
use std::collections::{BTreeMap, BTreeSet};

/// The counted packs of one order, as far as one party knows of them.
pub(crate) struct Transit {
    pub(crate) order: TradeId,
    pub(crate) seller: MemberId,
    /// On their way to the buyer.
    pub(crate) outbound: u64,
    /// On their way back to the seller.
    pub(crate) returning: u64,
    /// All returns, including those that the seller has taken back.
    pub(crate) returned: u64,
    /// Whether the buyer has newer figures, which may have a return.
    pub(crate) is_outdated: bool,
}

/// Lists a member's purchases and sales that may have moved these batches by count.
pub(crate) fn of_batches(
    node: &Node,
    member: MemberId,
    batches: &[(ProductCode, Vec<Lot>)],
) -> Result<Vec<Transit>, Problem> {
    let orders = &Orders::read(node)?;
    let lots = || batches.iter().flat_map(|(product, lots)| lots.iter().map(move |lot| (product, lot)));
    let mut found = BTreeMap::<TradeId, Batches<'_>>::new();
    for (product, lot) in lots() {
        for key in SALES.under(&node.view(), &(member, product.clone(), lot.clone())).keys() {
            found.entry(key?.3).or_default().insert((product, lot));
        }
    }
    for head in open::newest(orders, member, None) {
        let head = head?;
        let Some(seller) = head.seller else { continue };
        if !has_counted_goods(orders, &head)? {
            continue;
        }
        let order = Order::load(orders, head)?;
        // Packs that were sold with serials come back by count if patients have returned them.
        let Statement { batches: mut sent, is_outdated, .. } =
            Statement::of(orders, &orders.rows, &order, order.head.buyer)?;
        if seller != member {
            sent.extend(Statement::of(orders, &orders.rows, &order, seller)?.batches);
        }
        let mut moved = Vec::from_iter(sent.into_iter().filter(|it| it.sent > 0).map(|it| it.lot));
        if is_outdated {
            for pack in Tally::of(orders, &order)?.counted_packs() {
                moved.extend(orders.index().lot_of(&pack)?.map(|leaf| leaf.lot.as_str().to_owned()));
            }
            moved.sort();
            moved.dedup();
        }
        for batch in lots().filter(|(_, lot)| moved.iter().any(|it| is_same_lot(it, lot.as_str()))) {
            found.entry(order.head.id).or_default().insert(batch);
        }
    }
    found.iter().filter_map(|(id, batches)| count(orders, *id, batches).transpose()).collect()
}

type Batches<'a> = BTreeSet<(&'a ProductCode, &'a Lot)>;

fn count(orders: &Orders, id: TradeId, wanted: &Batches<'_>) -> Result<Option<Transit>, Problem> {
    let index = &orders.index();
    let order = Order::with_id(orders, id)?;
    let Some(seller) = order.head.seller else { return Ok(None) };
    let mut keys = Vec::new();
    for (product, lot) in wanted {
        keys.push((product_text(&product_key(index, order.head.buyer, &order.as_ordered(index, product)?)?), lot));
    }
    let tally = Tally::of(orders, &order)?;
    let flows = sum_flows(orders, &tally)?;
    let ShippedBatches { batches, disputes, .. } = describe(orders, &order, &tally, &flows)?;
    let progress = tally.progress(index, order.head.buyer, &|_| false)?;
    let is_traded = |product: &ProductCode| keys.iter().any(|(key, _)| *key == product_text(product));
    let is_outdated = tally.buyer.is_outdated && progress.keys().any(is_traded);
    let mut transit = Transit { order: id, seller, outbound: 0, returning: 0, returned: 0, is_outdated };
    for batch in batches.iter().filter(|it| !it.has_serials) {
        let code = product_key_text(index, order.head.buyer, &batch.product)?;
        let is_wanted = keys.iter().any(|(key, lot)| *key == code && is_same_lot(&batch.lot, lot.as_str()));
        let own = flows.get(&(names::product(&batch.product)?, batch.lot.to_ascii_uppercase(), false));
        let Some(own) = own.filter(|_| is_wanted) else { continue };
        let is_disputed =
            disputes.iter().any(|it| !it.is_return && (&it.product, &it.shipped_lot) == (&batch.product, &batch.lot));
        let unreceived = own.shipped.saturating_sub(own.received);
        // Packs that only seem refused at the door may be a return that the seller has not heard of.
        let (outbound, refused) = if tally.buyer.is_outdated || own.unannounced() > 0 {
            (unreceived - own.refused(), own.refused())
        } else {
            (if is_disputed { own.lacking() } else { batch.in_transit }, unreceived - own.lacking())
        };
        transit.outbound += outbound;
        transit.returning += batch.returning;
        transit.returned += batch.returning + own.taken_back - refused;
    }
    Ok(Some(transit))
}
