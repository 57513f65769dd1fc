//! Turns the API's requests into bookings.

use super::{Booking, Delivery, StockLine, booking, booking::Booked, location, scan, writer};
use crate::domain::{
    stock::counted::types::{
        BatchName, CountedLine, EntryKind, StockDeliveryRequest, StockMoveRequest, StockWriteOffRequest,
    },
    trade::service::{orders, orders::receipts::Purchase},
};
use medproof_core::identity::ProductCode;
use medproof_ledger::{index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::api::{invalid, problem::Problem};
use tokio::task::block_in_place;

/// Books a receipt, also on its order. Refuses goods that differ from the order; goods-in can accept those.
pub async fn receive(node: &Node, origin: Booking<'_>, request: &StockDeliveryRequest) -> Booked {
    if request.reason.is_some() {
        return Err(invalid::parameter("reason"));
    }
    let lines = block_in_place(|| resolve(node, origin, request.location.as_deref(), &request.lines))?;
    let delivery = delivery(request).checked()?;
    let Some(order) = &delivery.order else { return booking::receive(node, origin, &delivery, &lines) };
    let goods = ordered_goods(&lines)?;
    // A shipment from a member may be using up the same order.
    let _guard = orders::lock(node, origin.member).await?;
    let purchase = block_in_place(|| Purchase::find(node, origin.member, order))?;
    let entries = writer::commit(node, origin, EntryKind::Receipt, |journal| {
        let check = purchase.check(journal.tx, &origin.request, &goods)?;
        if !check.is_compared {
            return Err(invalid::parameter("order").because("invalid.order-unread"));
        }
        if let Some((item, problem)) = check.problems.into_iter().enumerate().find_map(|(at, found)| Some((at, found?)))
        {
            return Err(problem.advise("advice.order-goods-in").extra("item", item));
        }
        booking::append_receipt(node, journal, &delivery, &lines)?;
        purchase.book_receipt(journal.tx, &origin.request, &goods, None)
    })?;
    node.local_changes().note(origin.member, LocalChange::Orders);
    Ok(entries)
}

/// Books a move.
pub fn transfer(node: &Node, origin: Booking<'_>, request: &StockMoveRequest) -> Booked {
    let lines = resolve(node, origin, request.from.as_deref(), &request.lines)?;
    booking::transfer(node, origin, location(node, origin.member, request.to.as_deref())?, &lines)
}

/// Books a write-off.
pub fn write_off(node: &Node, origin: Booking<'_>, request: &StockWriteOffRequest) -> Booked {
    let lines = resolve(node, origin, request.location.as_deref(), &request.lines)?;
    booking::write_off(node, origin, &request.reason, &lines)
}

/// Books a return to the supplier. The goods are outstanding on their order again.
pub fn return_to_supplier(node: &Node, origin: Booking<'_>, request: &StockDeliveryRequest) -> Booked {
    let lines = resolve(node, origin, request.location.as_deref(), &request.lines)?;
    let (delivery, goods) = (delivery(request).checked()?, ordered_goods(&lines)?);
    let purchase = delivery.order.as_ref().map(|order| Purchase::find(node, origin.member, order)).transpose()?;
    let entries = writer::commit(node, origin, EntryKind::SupplierReturn, |journal| {
        booking::append_return(node, journal, &delivery, request.reason.as_deref(), &lines)?;
        purchase.as_ref().map_or(Ok(()), |purchase| {
            purchase.check_return(journal.tx, &goods)?;
            purchase.book_return(journal.tx, &origin.request, &goods)
        })
    })?;
    if purchase.is_some() {
        node.local_changes().note(origin.member, LocalChange::Orders);
    }
    Ok(entries)
}

fn ordered_goods(lines: &[StockLine]) -> Result<Vec<(ProductCode, u32)>, Problem> {
    let packs = |line: &StockLine| u32::try_from(line.quantity).map_err(|_| invalid::parameter("quantity"));
    lines.iter().map(|line| Ok((line.product.clone(), packs(line)?))).collect()
}

fn delivery(request: &StockDeliveryRequest) -> Delivery {
    let StockDeliveryRequest { supplier, delivery_note, order, .. } = request;
    Delivery { supplier: supplier.clone(), delivery_note: delivery_note.clone(), order: order.clone() }
}

fn resolve(
    node: &Node,
    origin: Booking<'_>,
    place: Option<&str>,
    lines: &[CountedLine],
) -> Result<Vec<StockLine>, Problem> {
    if !(1..=MAX_LINES).contains(&lines.len()) {
        return Err(invalid::parameter("lines").because("invalid.stock-lines").with("max", MAX_LINES));
    }
    let (site, view) = (location(node, origin.member, place)?, node.view());
    let index = LedgerIndex::new(&view);
    let stock_line = |line: &CountedLine| -> Result<StockLine, Problem> {
        let name = BatchName { code: line.code.as_deref(), product: line.product.as_deref(), lot: line.lot.as_deref() };
        let scan::NamedBatch { batch, printed_expiry } = name.find(&index)?.ok_or_else(scan::has_serial_error)?;
        Ok(StockLine { product: batch.product, lot: batch.lot, site, quantity: line.quantity, expiry: printed_expiry })
    };
    lines.iter().enumerate().map(|(item, line)| stock_line(line).map_err(|error| error.extra("item", item))).collect()
}

const MAX_LINES: usize = 1_000;
