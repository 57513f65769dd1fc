//! Turns the API's requests into bookings.

use super::{
    Booking, Delivery,
    batch::{Amount, Batch},
    booking,
    booking::{Booked, BookedLine},
    location, return_orders, scan,
    writer::{self, JournalWriter},
};
use crate::domain::{
    controlled,
    restrictions::stock_holds,
    stock::counted::types::{EntryKind, RequestLine, StockDeliveryRequest, StockMoveRequest, StockWriteOffRequest},
    stock::late::LateEntry,
    trade::service::orders::receipts::Purchase,
};
use medproof_ledger::{index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::api::{invalid, problem::Problem};

/// Books a move.
pub fn transfer(node: &Node, origin: Booking<'_>, request: &StockMoveRequest<RequestLine>) -> Booked {
    let lines = resolve(node, origin, request.from.as_deref(), &request.lines)?;
    booking::transfer(node, origin, location(node, origin.member, request.to.as_deref())?, &lines)
}

/// Books a write-off.
pub fn write_off(node: &Node, origin: Booking<'_>, request: &StockWriteOffRequest<RequestLine>) -> Booked {
    write_off_as_of(node, origin, request, None)
}

/// Like [`write_off`], for a request that may be a late entry.
pub fn write_off_as_of(
    node: &Node,
    origin: Booking<'_>,
    request: &StockWriteOffRequest<RequestLine>,
    late: Option<&LateEntry>,
) -> Booked {
    let lines = resolve(node, origin, request.location.as_deref(), &request.lines)?;
    require_countersigner(node, origin, &lines)?;
    writer::commit(node, origin, EntryKind::WriteOff, |journal| {
        booking::append_write_off(journal, &request.reason, &lines, late)
    })
}

/// Books a return to the supplier. The goods are outstanding on their order again.
pub fn return_to_supplier(node: &Node, origin: Booking<'_>, request: &StockDeliveryRequest<RequestLine>) -> Booked {
    return_as_of(node, origin, request, None)
}

/// Like [`return_to_supplier`], for a request that may be a late entry.
pub fn return_as_of(
    node: &Node,
    origin: Booking<'_>,
    request: &StockDeliveryRequest<RequestLine>,
    late: Option<&LateEntry>,
) -> Booked {
    let lines = resolve(node, origin, request.location.as_deref(), &request.lines)?;
    require_countersigner(node, origin, &lines)?;
    let delivery = delivery(request).checked()?;
    let purchase = delivery.order.as_ref().map(|order| Purchase::find(node, origin.member, order)).transpose()?;
    let found =
        if purchase.is_none() { return_orders::find(node, origin.member, &delivery, &lines)? } else { Vec::new() };
    let entries = writer::commit(node, origin, EntryKind::SupplierReturn, |journal| {
        if found.iter().any(|it| !it.is_empty()) {
            return return_orders::append(journal, (&delivery, request.reason.as_deref(), late), &lines, &found);
        }
        let reason = request.reason.as_deref();
        let Some(purchase) = &purchase else { return booking::append_return(journal, &delivery, reason, &lines, late) };
        let goods = return_orders::append_under(journal, purchase, (&delivery, reason, late), &lines)?;
        purchase.check_return(journal.tx, &goods)?;
        require_ordered(journal, purchase, &lines)?;
        purchase.book_return(journal.tx, &origin.request, &goods)
    })?;
    if entries.iter().any(|it| it.details.order.is_some()) {
        node.local_changes().note(origin.member, LocalChange::Orders);
    }
    Ok(entries)
}

/// Refuses to count a batch against an order under which it never arrived.
fn require_ordered(journal: &JournalWriter<'_>, purchase: &Purchase, lines: &[BookedLine]) -> Result<(), Problem> {
    for (item, line) in lines.iter().enumerate() {
        let entries = journal.live_entries(&Batch::find(&journal.index, &line.product, &line.lot)?)?.into_iter();
        let receipts = entries.filter(|it| it.kind == EntryKind::Receipt);
        let orders = receipts.map(|it| return_orders::order_of(journal.tx, journal.booking.member, it));
        let orders = orders.collect::<Result<Vec<_>, _>>()?;
        if !orders.iter().flatten().any(|order| purchase.is_named(order))
            && purchase.dispensed_of(&line.product, &line.lot)? == 0
        {
            return Err(invalid::value("order", line.lot.as_str(), "invalid.order-batch").extra("item", item));
        }
    }
    Ok(())
}

pub(super) fn require_countersigner(node: &Node, origin: Booking<'_>, lines: &[BookedLine]) -> Result<(), Problem> {
    let products = lines.iter().map(|line| &line.product);
    controlled::require_countersigner(&LedgerIndex::new(&node.view()), origin.member, products)
}

fn delivery(request: &StockDeliveryRequest<RequestLine>) -> Delivery {
    let StockDeliveryRequest { supplier, delivery_note, order, .. } = request;
    Delivery { supplier: supplier.clone(), delivery_note: delivery_note.clone(), order: order.clone() }
}

/// Finds the batch of each line.
pub(crate) fn resolve(
    node: &Node,
    origin: Booking<'_>,
    place: Option<&str>,
    lines: &[RequestLine],
) -> Result<Vec<BookedLine>, Problem> {
    if !(1..=MAX_LINES).contains(&lines.len()) {
        return Err(invalid::parameter("lines").because("invalid.stock-lines").with("max", MAX_LINES));
    }
    let (site, view) = (location(node, origin.member, place)?, node.view());
    let index = LedgerIndex::new(&view);
    let stock_line = |line: &RequestLine| -> Result<BookedLine, Problem> {
        let named = line.name().find_counted(&index, origin.member, site)?;
        let amount = Amount { packs: line.quantity, loose: line.loose_units.unwrap_or(0).into() };
        let scanned = line.name().code.map(|code| scan::unrecorded_pack(&index, code)).transpose()?.flatten();
        let scanned_box = scanned.map(|(pack, _)| pack);
        let on_box =
            scanned_box.as_ref().map(|pack| stock_holds::on_box(&index, origin.member, pack)).transpose()?.flatten();
        let hold = line.hold.clone().or(on_box.map(|hold| hold.id));
        let Batch { product, lot, .. } = named.batch;
        Ok(BookedLine { product, lot, site, amount, expiry: named.printed_expiry, hold, scanned_box })
    };
    lines.iter().enumerate().map(|(item, line)| stock_line(line).map_err(|error| error.extra("item", item))).collect()
}

const MAX_LINES: usize = 1_000;
