//! Finds the shipments of closed months that the buyer has put on an order since, or taken off one.
//!
//! Their own month cannot change. So they move between "returned or shipped" and "sales" in the month of the correction.

use super::books::{Books, LateSale};
use crate::{
    domain::{
        stock::inventory::service::book::{Location, StockKey},
        trade::service::orders::{self, unordered},
    },
    workflows::recalls::service::journeys::Journeys,
};
use medproof_core::{identity::PackId, log::LeafIndex};
use medproof_ledger::items::affected_by;
use medproof_platform::{api::problem::Problem, history};
use medproof_rules::body::{Act, number};
use std::collections::{BTreeMap, BTreeSet};

/// Adds the late sales of their period to the books, and the medicines that have any.
pub(super) fn add_to(books: &mut Books) -> Result<(), Problem> {
    let mut sales = Vec::new();
    for (at, shipments) in unordered::reassignments(&books.orders, books.member, &books.times)?.into_iter().rev() {
        for shipment in shipments {
            if books.closed_at(shipment)?.is_some_and(|log_size| (1..=at.0).contains(&log_size)) {
                sales.extend(of_shipment(books, shipment, at)?);
            }
        }
    }
    for sale in &sales {
        books.medicines.entry(books.main_code(&sale.key.product)?).or_default();
    }
    books.late_sales = sales;
    Ok(())
}

/// Returns the event with which a shipped pack first came back to the seller. Later changes of its order do not count.
pub(super) fn came_back_at(books: &Books, pack: &PackId, shipment: LeafIndex) -> Result<Option<LeafIndex>, Problem> {
    let index = &books.orders.index();
    let mut events = Journeys::new(index).events(&index.paths().pack(pack))?;
    events
        .retain(|(at, kind)| *at > shipment && matches!(*kind, number::RETURN | number::RECEIVE | number::SHIP_CANCEL));
    let mut events = events.into_iter().peekable();
    while let Some((at, kind)) = events.next() {
        let is_back = match kind {
            number::RETURN if events.next_if(|(_, next)| *next == number::SHIP_CANCEL).is_some() => false,
            number::RETURN => matches!(history::act_at(index, at)?, Act::Return(it) if it.consignee == books.member),
            _ => index.sender(kind, at)? == books.member,
        };
        if is_back {
            return Ok(Some(at));
        }
    }
    Ok(None)
}

/// Compares the orders of a shipment's packs before and after the event `at`.
fn of_shipment(books: &Books, shipment: LeafIndex, at: LeafIndex) -> Result<Vec<LateSale>, Problem> {
    let index = &books.orders.index();
    let act @ Act::Ship(ship) = &history::act_at(index, shipment)? else { return Ok(Vec::new()) };
    let packs = history::packs_at(index, affected_by(act), shipment)?;
    let mut changes = BTreeMap::<_, i64>::new();
    for product in BTreeSet::from_iter(packs.into_iter().map(|pack| pack.product)) {
        for (end, sign) in [(at.0, -1), (at.0 + 1, 1)] {
            for (pack, order) in unordered::received_on_order(&books.orders, shipment, &product, end)? {
                if came_back_at(books, &pack, shipment)?.is_none_or(|back| back > at)
                    && let Some(leaf) = index.lot_of(&pack)?
                {
                    *changes.entry((pack.product, leaf.lot, order)).or_default() += sign;
                }
            }
        }
    }
    changes.retain(|_, packs| *packs != 0);
    let time = history::block_time(index, at)?;
    let shipped = history::block_time(index, shipment)?;
    let sale = |((product, lot, order), packs)| {
        let price = orders::agreed_price(&books.orders, (ship.consignee, order), &product, &books.currency)?;
        let key = StockKey { product, lot, location: Location::of(None), is_serialised: true };
        Ok(LateSale { time, shipment, shipped, key, packs, price })
    };
    changes.into_iter().map(sale).collect()
}
