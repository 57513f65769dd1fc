//! Turns the API's requests into bookings.

use super::{
    Booking, Delivery,
    batch::{Amount, Batch},
    booking,
    booking::{Booked, BookedLine},
    box_lines, location, return_orders, scan, writer,
};
use crate::domain::{
    controlled,
    restrictions::{
        stock_holds,
        usability::{Restriction, Usability},
    },
    stock::counted::types::{
        EntryKind, JournalEntry, RequestLine, StockDeliveryRequest, StockMoveRequest, StockWriteOffRequest,
    },
    stock::late::LateEntry,
    trade::service::orders::receipts::Purchase,
};
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::api::{invalid, names, problem::Problem, warning::Warning};
use medproof_rules::body::SiteId;
use std::collections::BTreeSet;

/// Books a move.
pub fn transfer(node: &Node, origin: Booking<'_>, request: &StockMoveRequest<RequestLine>) -> Booked {
    let lines = resolve_leaving(node, origin, request.from.as_deref(), &request.lines)?;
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
    let lines = resolve_leaving(node, origin, request.location.as_deref(), &request.lines)?;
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
    let lines = resolve_leaving(node, origin, request.location.as_deref(), &request.lines)?;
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
        return_orders::require_ordered(node, journal, purchase, &lines)?;
        purchase.book_return(journal.tx, &origin.request, &goods)
    })?;
    if entries.iter().any(|it| it.details.order.is_some()) {
        node.local_changes().note(origin.member, LocalChange::Orders);
    }
    Ok(entries)
}

pub(super) fn require_countersigner(node: &Node, origin: Booking<'_>, lines: &[BookedLine]) -> Result<(), Problem> {
    let products = lines.iter().map(|line| &line.product);
    controlled::require_countersigner(&LedgerIndex::new(&node.view()), origin.member, products)
}

fn delivery(request: &StockDeliveryRequest<RequestLine>) -> Delivery {
    let StockDeliveryRequest { supplier, delivery_note, order, .. } = request;
    Delivery { supplier: supplier.clone(), delivery_note: delivery_note.clone(), order: order.clone() }
}

/// Warns if a line takes free units and leaves held ones, which staff are more likely to remove. Call it before booking.
pub fn hold_warning(node: &Node, origin: Booking<'_>, place: Option<&str>, lines: &[RequestLine]) -> Option<Warning> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let leaves_held = |line: &BookedLine| -> Result<bool, Problem> {
        let batch = Batch::find(&index, &line.product, &line.lot)?;
        let stock = batch.stock(&view, &index, origin.member, line.site)?;
        let holds = stock_holds::at_site(&view, &batch.key(origin.member), line.site, stock.contents.size())?;
        let stays = holds.iter().any(|(hold, _)| !(line.is_recalled && hold.leaves_first()));
        Ok(stays && stock.free() > 0 && stock.taken(line.amount)?.unsigned_abs() < stock.units)
    };
    let lines = resolve_leaving(node, origin, place, lines).ok()?;
    let mut unnamed = lines.iter().filter(|line| line.hold.is_none() && line.scanned_box.is_none());
    unnamed.any(|line| leaves_held(line).unwrap_or(false)).then_some(Warning::PartOnHold)
}

/// Like [`return_as_of`], with a warning if goods from a member leave under no order.
pub fn return_with_warning(
    node: &Node,
    origin: Booking<'_>,
    request: &StockDeliveryRequest<RequestLine>,
    late: Option<&LateEntry>,
) -> Result<(Vec<JournalEntry>, Option<Warning>), Problem> {
    let mut from_members = BTreeSet::new();
    for line in resolve_leaving(node, origin, request.location.as_deref(), &request.lines)? {
        if request.order.is_none()
            && return_orders::is_from_member(node, origin.member, &line, request.supplier.as_deref())?
        {
            from_members.insert((names::product_text(&line.product), line.lot.as_str().to_owned()));
        }
    }
    let entries = return_as_of(node, origin, request, late)?;
    let mut unordered = entries.iter().filter(|it| it.kind == EntryKind::SupplierReturn && it.details.order.is_none());
    let is_unannounced = unordered.any(|it| from_members.contains(&(it.product.clone(), it.lot.clone())));
    Ok((entries, is_unannounced.then_some(Warning::ReturnedWithoutOrder)))
}

/// Like [`resolve`], where the code of a box that a patient has brought back means the units in it. A box with several holds
/// gets a line for each.
pub(crate) fn resolve_leaving(
    node: &Node,
    origin: Booking<'_>,
    place: Option<&str>,
    lines: &[RequestLine],
) -> Result<Vec<BookedLine>, Problem> {
    let resolved = map_lines(node, (origin.member, place), lines, |index, site, (item, line)| {
        let named_site = place.and(Some(site));
        let book = |line: &RequestLine| -> Result<BookedLine, Problem> {
            Ok(BookedLine { item: Some(item), ..resolve_line(index, (origin.member, site), line)? })
        };
        let mut parts = Vec::new();
        for ((pack, found), part) in box_lines::read(index, origin.member, line, named_site)? {
            let site = named_site.or(found).unwrap_or(site);
            parts.push(BookedLine { scanned_box: Some(pack), site, ..book(&part)? });
        }
        if parts.is_empty() {
            let mut booked = book(line)?;
            if let Some(pack) = booked.scanned_box.clone() {
                let batch = Batch::find(index, &booked.product, &booked.lot)?;
                let (amount, found) = box_lines::rest_of_box(index, &(origin.member, pack), &batch, booked.amount)?;
                (booked.amount, booked.site) = (amount, named_site.or(found).unwrap_or(site));
            }
            let restrictions =
                Usability::new(node, *index, origin.member).restrictions(&booked.product, &booked.lot)?;
            parts.push(BookedLine { is_recalled: restrictions.iter().any(Restriction::is_recall), ..booked });
        }
        Ok(parts)
    })?;
    Ok(resolved.concat())
}

/// Finds the batch of each line.
pub(crate) fn resolve(
    node: &Node,
    origin: Booking<'_>,
    place: Option<&str>,
    lines: &[RequestLine],
) -> Result<Vec<BookedLine>, Problem> {
    map_lines(node, (origin.member, place), lines, |index, site, (_, line)| {
        resolve_line(index, (origin.member, site), line)
    })
}

/// Checks the number of lines and their location, and converts each line. An error names its line.
fn map_lines<T>(
    node: &Node,
    (member, place): (MemberId, Option<&str>),
    lines: &[RequestLine],
    convert: impl Fn(&LedgerIndex<'_>, SiteId, (usize, &RequestLine)) -> Result<T, Problem>,
) -> Result<Vec<T>, Problem> {
    if !(1..=MAX_LINES).contains(&lines.len()) {
        return Err(invalid::parameter("lines").because("invalid.stock-lines").with("max", MAX_LINES));
    }
    let (site, view) = (location(node, member, place)?, node.view());
    let index = LedgerIndex::new(&view);
    lines.iter().enumerate().map(|line| convert(&index, site, line).map_err(|it| it.extra("item", line.0))).collect()
}

fn resolve_line(
    index: &LedgerIndex<'_>,
    (member, site): (MemberId, SiteId),
    line: &RequestLine,
) -> Result<BookedLine, Problem> {
    let named = line.name().find_counted(index, member, site)?;
    let amount = Amount { packs: line.quantity, loose: line.loose_units.unwrap_or(0).into() };
    let unrecorded = line.name().code.map(|code| scan::unrecorded_pack(index, code)).transpose()?.flatten();
    let scanned_box = unrecorded.map(|(pack, _)| pack);
    let on_box = scanned_box.as_ref().map(|pack| stock_holds::on_box(index, member, pack)).transpose()?.flatten();
    let hold = line.hold.clone().or(on_box.map(|hold| hold.id));
    let Batch { product, lot, .. } = named.batch;
    Ok(BookedLine {
        product,
        lot,
        site,
        amount,
        expiry: named.printed_expiry,
        hold,
        scanned_box,
        item: None,
        is_recalled: false,
    })
}

const MAX_LINES: usize = 1_000;
