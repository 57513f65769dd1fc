//! Finds the orders of a shipment that named none: those that it was received on, and those that the buyer has put its
//! receipt on afterwards.

use super::{
    index::{OrderHead, Orders},
    movement_reader::{LoggedEvent, MovementReader},
    statement::Statement,
    store::{self, ReceivedPacks},
};
use medproof_core::{
    header::UnixMillis,
    identity::{MemberId, PackId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::items::{CanonicalItem, affected_by};
use medproof_platform::{api::problem::Problem, history};
use medproof_rules::body::{Act, EventBody, TradeId};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap, hash_map::Entry},
    ops::Range,
};

/// Returns the packs of `product` in the shipment `at` that were received on an order to their sender, each with that
/// order. Only receipts and corrections before the log index `end` count. The result is empty if the shipment has an order of its own.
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
    let mut sales = HashMap::<LeafIndex, (Option<TradeId>, HashMap<PackId, TradeId>)>::new();
    for item in affected_by(&shipment.body.act) {
        if matches!(&item, CanonicalItem::Pack(pack) if pack.product != *product) {
            continue;
        }
        let Some(next) = reader.next_movement(&item, at)?.filter(|it| it.position.0 < end) else { continue };
        let Act::Receive(receive) = &next.body.act else { continue };
        if let Entry::Vacant(new) = sales.entry(next.position) {
            let is_sale = |head: &OrderHead| head.buyer == next.member && head.seller == Some(shipment.member);
            let named = receive.trade.map_or(Ok(None), |step| orders.of_step(step))?;
            let assigned =
                if named.is_none() { assigned_orders(orders, next.position, end, is_sale)? } else { HashMap::new() };
            new.insert((named.filter(is_sale).map(|head| head.id), assigned));
        }
        let Some((named, assigned)) = sales.get(&next.position).filter(|it| it.0.is_some() || !it.1.is_empty()) else {
            continue;
        };
        for pack in history::packs_at(index, vec![item], at)?.into_iter().filter(|pack| pack.product == *product) {
            found.extend(named.or_else(|| assigned.get(&pack).copied()).map(|order| (pack, order)));
        }
    }
    Ok(found)
}

/// Lists the events within `times` that may have changed the order of the seller's shipments, each with those shipments.
pub(crate) fn reassignments(
    orders: &Orders,
    seller: MemberId,
    times: &Range<UnixMillis>,
) -> Result<BTreeMap<LeafIndex, BTreeSet<LeafIndex>>, Problem> {
    let index = &orders.index();
    let mut found = BTreeMap::<_, BTreeSet<_>>::new();
    for key in store::REASSIGNMENTS.under(&orders.rows, &seller).descending().keys() {
        let (_, at, receipt) = key?;
        match history::block_time(index, at)? {
            time if time < times.start => break,
            time if time >= times.end => continue,
            _ => {}
        }
        for shipment in history::last_journeys(index, &affected_by(&history::act_at(index, receipt)?), receipt)? {
            if history::event_at(index, shipment)?.head().member == seller {
                found.entry(at).or_default().insert(shipment);
            }
        }
    }
    Ok(found)
}

/// Finds the orders to which the packs of the receipt `at` were assigned, as of the log index `end`.
fn assigned_orders(
    orders: &Orders,
    at: LeafIndex,
    end: u64,
    is_sale: impl Fn(&OrderHead) -> bool,
) -> Result<HashMap<PackId, TradeId>, Problem> {
    let mut found = HashMap::new();
    for key in store::ASSIGNED.under(&orders.rows, &at).keys() {
        let Some(head) = orders.of_step(key?.1)?.filter(&is_sale) else { continue };
        let mut bookings = Vec::from_iter(store::bookings(&orders.rows, head.id)?.into_iter().map(|(_, it)| it));
        // Only a statement has a place in the log.
        if bookings.is_empty() || end < u64::MAX {
            bookings = Statement::received(orders, &head, head.buyer, end)?.bookings;
        }
        found.extend(store::assigned(&bookings).into_iter().filter(|it| it.0 == at).map(|(_, pack)| (pack, head.id)));
    }
    Ok(found)
}

/// Lists the packs of `receipt` that the buyer can put on an order: those that came from its supplier, unless
/// their shipment or the receipt names an order.
pub(super) fn assignable(
    orders: &Orders,
    reader: &mut MovementReader<'_>,
    head: &OrderHead,
    receipt: &LoggedEvent,
) -> Result<ReceivedPacks, Problem> {
    let mut packs = ReceivedPacks::new();
    let Act::Receive(receive) = &receipt.body.act else { return Ok(packs) };
    if receipt.member != head.buyer || has_order(orders, receive.trade)? {
        return Ok(packs);
    }
    for item in affected_by(&receipt.body.act) {
        let path = item.path(&reader.index.paths());
        let is_supplied = if history::receipts_from_outside(reader.index, &path)?.contains(&receipt.position) {
            head.seller.is_none()
        } else if let Some((at, _)) = history::last_journey(reader.index, &path, receipt.position)?
            && let LoggedEvent { member, body: EventBody { act: Act::Ship(ship), .. }, .. } = &*reader.event(at)?
        {
            head.seller == Some(*member) && !has_order(orders, ship.trade)?
        } else {
            false
        };
        if is_supplied {
            packs.extend(reader.packs_at(item, receipt.position)?.into_iter().map(|pack| (receipt.position, pack)));
        }
    }
    Ok(packs)
}

/// Returns true if a movement's trade step belongs to an order. A despatch advice can stand alone.
pub(super) fn has_order(orders: &Orders, step: Option<TradeId>) -> Result<bool, Problem> {
    Ok(step.map_or(Ok(None), |step| orders.id_of(step))?.is_some())
}
