//! Finds or checks the orders of a return, so that the member who shipped the goods learns of it.

use super::{
    Delivery,
    batch::{Amount, Batch},
    booking::{BookedLine, append_return, numbered},
    totals,
    writer::JournalWriter,
};
use crate::domain::{
    restrictions::stock_holds,
    stock::{
        counted::types::{EntryKind, JournalEntry},
        late::LateEntry,
        notes::{CORRECTED_ORDERS, CORRECTED_SUPPLIERS, RECEIPT_OF_ENTRY},
    },
    trade::service::orders::{is_same_name, receipts::Purchase, transit},
};
use medproof_basics::{db::Readable, keyring::to_hex};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_rules::body::number;
use std::collections::BTreeMap;

/// The orders under which a batch came, newest first, each with its number.
type Purchases = Vec<(String, Purchase)>;

/// Lists each line's orders to the named supplier. Without a name, the batch must have had only one supplier.
pub(super) fn find(
    node: &Node,
    member: MemberId,
    delivery: &Delivery,
    lines: &[BookedLine],
) -> Result<Vec<Purchases>, Problem> {
    let of_line = |line: &BookedLine| {
        let (numbers, is_from_patients) = sources(node, member, line)?;
        let mut found = Purchases::new();
        for number in numbers.iter().rev().flatten() {
            let Ok(purchase) = Purchase::find(node, member, number) else { continue };
            if purchase.takes_counted_returns(delivery.supplier.as_deref())? {
                found.push((number.clone(), purchase));
            }
        }
        // Their orders can have different prices, and units are not interchangeable between boxes.
        if is_from_patients && found.len() > 1 {
            let names = Vec::from_iter(found.iter().take(MAX_NAMED_ORDERS).map(|(name, _)| name.as_str()));
            return Err(invalid::value("order", &names.join(", "), "invalid.return-order"));
        }
        let seller = found.first().map(|(_, it)| it.seller());
        let is_only = found.len() == numbers.len() && found.iter().all(|(_, it)| Some(it.seller()) == seller);
        Ok(if is_only || delivery.supplier.is_some() { found } else { Vec::new() })
    };
    lines.iter().map(of_line).collect()
}

/// Lists the orders under which a line's units can have come, with `None` for a receipt without one. Also returns whether
/// the units have come back from patients.
fn sources(node: &Node, member: MemberId, line: &BookedLine) -> Result<(Vec<Option<String>>, bool), Problem> {
    let mut numbers = Vec::new();
    for entry in totals::of_batch(&node.view(), (member, line.product.clone(), line.lot.clone())) {
        let entry = entry?;
        if entry.kind == EntryKind::Receipt && entry.details.serial.is_none() {
            let order = order_of(&node.view(), member, entry)?;
            numbers.extend((!numbers.contains(&order)).then_some(order));
        }
    }
    let origin = origin(node, member, line)?;
    if origin.as_ref().map_or(Ok(false), |pack| came_on_ledger(node, member, pack))? {
        numbers.clear();
    }
    // Stock that never arrived by count has come back from patients.
    let is_from_patients = numbers.is_empty();
    if is_from_patients {
        let names = Purchase::with_dispensed(node, member, (&line.product, &line.lot), origin.as_ref())?;
        numbers.extend(names.into_iter().rev().map(Some));
    }
    Ok((numbers, is_from_patients))
}

/// Returns true if a line's units, which go to `recipient`, have come from a member.
pub(super) fn is_from_member(
    node: &Node,
    member: MemberId,
    line: &BookedLine,
    recipient: Option<&str>,
) -> Result<bool, Problem> {
    let (numbers, _) = sources(node, member, line)?;
    if numbers.contains(&None) && has_missed_order(node, member, line, recipient)? {
        return Ok(true);
    }
    let has_seller = |number: &String| Purchase::find(node, member, number).is_ok_and(|it| it.seller().is_some());
    Ok((!numbers.is_empty() && numbers.iter().all(|it| it.as_ref().is_some_and(has_seller)))
        || origin(node, member, line)?.map_or(Ok(false), |pack| came_on_ledger(node, member, &pack))?)
}

/// Returns true if the `recipient` of a return is a member whose shipment of that batch has no receipt on its order.
fn has_missed_order(
    node: &Node,
    member: MemberId,
    line: &BookedLine,
    recipient: Option<&str>,
) -> Result<bool, Problem> {
    for it in transit::of_batches(node, member, &[(line.product.clone(), vec![line.lot.clone()])])? {
        if it.seller != member
            && it.outbound > 0
            && Purchase::find(node, member, &to_hex(&it.order.0))?.takes_counted_returns(recipient)?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Counts the packs among a batch's `returns` on no order, each with its recipient, that must be a member's goods: no
/// receipt from that recipient explains them.
pub(crate) fn unannounced(
    node: &Node,
    batch: (MemberId, ProductCode, Lot),
    returns: BTreeMap<Option<String>, i64>,
) -> Result<i64, Problem> {
    let (member, product, lot) = &batch;
    if returns.values().all(|packs| *packs <= 0) {
        return Ok(0);
    }
    let view = node.view();
    let has_seller = |number: &String| Purchase::find(node, *member, number).is_ok_and(|it| it.seller().is_some());
    let mut has_members_goods = false;
    let mut others = BTreeMap::<Option<String>, i64>::new();
    for entry in totals::of_batch(&view, batch.clone()) {
        let entry = entry?;
        if entry.kind != EntryKind::Receipt || entry.details.serial.is_some() {
            continue;
        }
        let receipt = RECEIPT_OF_ENTRY.get(&view, &(*member, entry.number))?;
        let corrected = receipt.map_or(Ok(None), |id| CORRECTED_SUPPLIERS.get(&view, &(*member, id)))?;
        let supplier = corrected.or_else(|| entry.details.supplier.clone());
        let packs = entry.change;
        if order_of(&view, *member, entry)?.as_ref().is_some_and(has_seller) {
            has_members_goods = true;
        } else {
            *others.entry(supplier).or_default() += packs;
        }
    }
    if !has_members_goods
        && (!others.is_empty()
            || !Purchase::with_dispensed(node, *member, (product, lot), None)?.iter().any(has_seller))
    {
        return Ok(0);
    }
    let mut unexplained = 0;
    // Returns that name their recipient come first.
    for (recipient, mut packs) in returns.into_iter().rev() {
        for (supplier, left) in others.iter_mut().rev() {
            if recipient.as_ref().zip(supplier.as_ref()).is_none_or(|(one, other)| is_same_name(one, other)) {
                let explained = packs.min(*left).max(0);
                *left -= explained;
                packs -= explained;
            }
        }
        unexplained += packs;
    }
    Ok(unexplained)
}

/// Returns the order of a receipt's entry, which a correction may have changed.
pub(super) fn order_of(rows: &impl Readable, member: MemberId, entry: JournalEntry) -> Result<Option<String>, Problem> {
    let receipt = RECEIPT_OF_ENTRY.get(rows, &(member, entry.number))?;
    let corrected = receipt.map_or(Ok(None), |id| CORRECTED_ORDERS.get(rows, &(member, id)))?;
    Ok(corrected.map_or(entry.details.order, |order| Some(order).filter(|it| !it.is_empty())))
}

/// Returns the box that a line's units are from, if it was scanned or their hold names it.
fn origin(node: &Node, member: MemberId, line: &BookedLine) -> Result<Option<PackId>, Problem> {
    let holds = line.hold.as_ref().map(|_| stock_holds::all(&node.view(), member)).transpose()?.unwrap_or_default();
    let hold = holds.iter().find(|(_, it)| Some(&it.id) == line.hold.as_ref());
    Ok(hold.and_then(|(_, it)| it.held_box()).or_else(|| line.scanned_box.clone()))
}

/// Returns true if the member has dispensed from a pack that another member had put on the ledger.
fn came_on_ledger(node: &Node, member: MemberId, pack: &PackId) -> Result<bool, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut is_dispensed = false;
    for (at, step) in index.custody(&index.paths().pack(pack))? {
        match step.entry().kind {
            kind @ number::PACK_RECORD if index.sender(kind, at)? == member => return Ok(false),
            kind @ (number::DISPENSE | number::DISPENSE_PARTLY) => is_dispensed |= index.sender(kind, at)? == member,
            _ => {}
        }
    }
    Ok(is_dispensed)
}

/// Refuses to count a batch or a box against an order under which it never arrived.
pub(super) fn require_ordered(
    node: &Node,
    journal: &JournalWriter<'_>,
    purchase: &Purchase,
    lines: &[BookedLine],
) -> Result<(), Problem> {
    let member = journal.booking.member;
    for (item, ref line) in numbered(lines) {
        let entries = journal.live_entries(&Batch::find(&journal.index, &line.product, &line.lot)?)?.into_iter();
        let receipts = entries.filter(|it| it.kind == EntryKind::Receipt);
        let orders = receipts.map(|it| order_of(journal.tx, member, it)).collect::<Result<Vec<_>, _>>()?;
        let has_counted = orders.iter().flatten().any(|order| purchase.is_named(order));
        if !has_counted && purchase.dispensed_of(&line.product, &line.lot)? == 0 {
            return Err(invalid::value("order", line.lot.as_str(), "invalid.order-batch").extra("item", item));
        }
        if let Some(pack) = origin(node, member, line)?
            && (!has_counted || came_on_ledger(node, member, &pack)?)
            && !purchase.has_pack(&pack)?
        {
            let problem = invalid::parameter("order").because("invalid.order-return-pack");
            return Err(problem.with("number", purchase.name()).extra("item", item));
        }
    }
    Ok(())
}

/// Books each line's packs under its orders, as far as they came under them, and the rest under none.
pub(super) fn append(
    journal: &mut JournalWriter<'_>,
    (delivery, reason, late): (&Delivery, Option<&str>, Option<&LateEntry>),
    lines: &[BookedLine],
    found: &[Purchases],
) -> Result<(), Problem> {
    let mut book = |line: &BookedLine, purchases: &Purchases| -> Result<(), Problem> {
        let mut rest = line.clone();
        for (number, purchase) in purchases {
            let kept = u64::from(purchase.kept_packs(journal.tx, &line.product, &line.lot)?);
            let packs = kept.min(rest.amount.packs);
            let room =
                if packs < kept { u64::MAX } else { purchase.kept_units(journal.tx, &line.product, &line.lot)? };
            let loose = rest.amount.loose.min(room);
            if packs + loose > 0 {
                let part = BookedLine { amount: Amount { packs, loose }, ..line.clone() };
                let delivery = Delivery { order: Some(number.clone()), ..delivery.clone() };
                let goods = append_under(journal, purchase, (&delivery, reason, late), &[part])?;
                purchase.book_return(journal.tx, &Digest::ZERO, &goods)?;
                rest.amount = Amount { packs: rest.amount.packs - packs, loose: rest.amount.loose - loose };
            }
        }
        let is_empty = |amount: Amount| amount.packs + amount.loose == 0;
        let is_done = is_empty(rest.amount) && !is_empty(line.amount);
        if is_done { Ok(()) } else { append_return(journal, delivery, reason, &[rest], late) }
    };
    numbered(lines)
        .zip(found)
        .try_for_each(|((item, line), it)| book(&line, it).map_err(|problem| problem.extra("item", item)))
}

/// Books a return under an order, and lists the packs that it takes off that order. An opened pack is one of them only if
/// the supplier is a member, which must look out for it.
pub(super) fn append_under(
    journal: &mut JournalWriter<'_>,
    purchase: &Purchase,
    (delivery, reason, late): (&Delivery, Option<&str>, Option<&LateEntry>),
    lines: &[BookedLine],
) -> Result<Vec<(ProductCode, u32)>, Problem> {
    let mut goods = Vec::new();
    for (item, ref line) in numbered(lines) {
        let batch = Batch::find(&journal.index, &line.product, &line.lot).map_err(|it| it.extra("item", item))?;
        let before = purchase.sent_packs(journal.tx, &batch.product, &batch.lot)?;
        append_return(journal, delivery, reason, std::slice::from_ref(line), late)
            .map_err(|it| it.extra("item", item))?;
        let sent = purchase.sent_packs(journal.tx, &batch.product, &batch.lot)?.zip(before);
        let packs = sent.map_or(line.amount.packs, |(after, before)| after.abs_diff(before));
        goods.push((line.product.clone(), u32::try_from(packs).map_err(|_| invalid::parameter("quantity"))?));
    }
    Ok(goods)
}

/// Maximum number of orders that a refusal names.
const MAX_NAMED_ORDERS: usize = 5;
