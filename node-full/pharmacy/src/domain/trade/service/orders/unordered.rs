//! Finds the orders on which a buyer has received a shipment that named none.

use super::{index::Orders, movement_reader::MovementReader};
use medproof_core::{
    identity::{PackId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::items::{CanonicalItem, affected_by};
use medproof_platform::{api::problem::Problem, history};
use medproof_rules::body::{Act, TradeId};
use std::collections::{HashMap, hash_map::Entry};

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
    if ship.trade.map_or(Ok(None), |step| orders.id_of(step))?.is_some()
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
