//! Finds the orders of a shipment that named none: those that it was received on, and those that it may be meant for.

use super::{Order, expected, index::Orders, movement_reader::MovementReader};
use medproof_core::{
    identity::{MemberId, PackId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::{
    items::{CanonicalItem, affected_by},
    node::Node,
};
use medproof_platform::{api::problem::Problem, history};
use medproof_rules::body::{Act, TradeId};
use std::collections::{BTreeMap, BTreeSet, HashMap, hash_map::Entry};

/// Returns the packs of `product` in the shipment `at` that were received on an order to their sender, each with that
/// order. Only receipts before the log index `end` count. The result is empty if the shipment has an order of its own.
pub(crate) fn received_on_order(
    orders: &Orders,
    at: LeafIndex,
    product: &ProductCode,
    end: u64,
) -> Result<HashMap<PackId, TradeId>, Problem> {
    let index = &orders.index();
    let mut reader = MovementReader::new(index);
    let mut found = HashMap::new();
    let shipment = reader.event(at)?;
    let Act::Ship(ship) = &shipment.body.act else { return Ok(found) };
    if has_order(orders, ship.trade)?
        || ship.consignee == shipment.member
        || orders.newest(shipment.member, None).next().transpose()?.is_none()
    {
        return Ok(found);
    }
    let mut sales = HashMap::<LeafIndex, Option<TradeId>>::new();
    for item in affected_by(&shipment.body.act) {
        if matches!(&item, CanonicalItem::Pack(pack) if pack.product != *product) {
            continue;
        }
        let Some(next) = reader.next_movement(&item, at)?.filter(|it| it.position.0 < end) else { continue };
        let Act::Receive(receive) = &next.body.act else { continue };
        if let Entry::Vacant(new) = sales.entry(next.position) {
            let head = receive.trade.map_or(Ok(None), |step| orders.of_step(step))?;
            let sale = head.filter(|head| head.buyer == next.member && head.seller == Some(shipment.member));
            new.insert(sale.map(|head| head.id));
        }
        if let Some(Some(order)) = sales.get(&next.position) {
            let packs = history::packs_at(index, vec![item], at)?.into_iter();
            found.extend(packs.filter(|pack| pack.product == *product).map(|pack| (pack, *order)));
        }
    }
    Ok(found)
}

/// Returns the numbers of the member's open orders that expect `items`, as far as those were last shipped without an
/// order. Must not be called inside a transaction.
pub(crate) fn open_orders(node: &Node, member: MemberId, items: Vec<CanonicalItem>) -> Result<Vec<String>, Problem> {
    let orders = &Orders::read(node)?;
    if items.is_empty() || orders.newest(member, None).next().transpose()?.is_none() {
        return Ok(Vec::new());
    }
    let index = &orders.index();
    let mut reader = MovementReader::new(index);
    let mut shipped = BTreeMap::<_, Vec<_>>::new();
    for item in items {
        let last = history::last_journey(index, &item.path(&index.paths()), LeafIndex(u64::MAX))?;
        last.into_iter().for_each(|(at, _)| shipped.entry(at).or_default().push(item.clone()));
    }
    let mut found = Vec::new();
    for (at, items) in shipped {
        let shipment = reader.event(at)?;
        let Act::Ship(ship) = &shipment.body.act else { continue };
        if !has_order(orders, ship.trade)? {
            let products = BTreeSet::from_iter(history::packs_at(index, items, at)?.into_iter().map(|it| it.product));
            let parties = [member, ship.consignee];
            let is_seller = |order: &Order| Ok(order.head.seller == Some(shipment.member));
            found.extend(expected::expecting(node, orders, parties, &Vec::from_iter(products), is_seller)?);
        }
    }
    Ok(found)
}

/// Returns true if a movement's trade step belongs to an order. A despatch advice can stand alone.
fn has_order(orders: &Orders, step: Option<TradeId>) -> Result<bool, Problem> {
    Ok(step.map_or(Ok(None), |step| orders.id_of(step))?.is_some())
}
