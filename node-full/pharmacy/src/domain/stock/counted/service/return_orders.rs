//! Finds the orders for a return that names none, so that the member who shipped the goods learns of it.

use super::{
    Delivery,
    batch::Amount,
    booking::{BookedLine, append_return},
    totals,
    writer::JournalWriter,
};
use crate::domain::{
    stock::{counted::types::EntryKind, late::LateEntry},
    trade::service::orders::receipts::Purchase,
};
use medproof_core::{hash::Digest, identity::MemberId};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;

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
        let mut numbers = Vec::new();
        for entry in totals::of_batch(&node.view(), (member, line.product.clone(), line.lot.clone())) {
            let entry = entry?;
            if entry.kind == EntryKind::Receipt
                && entry.details.serial.is_none()
                && !numbers.contains(&entry.details.order)
            {
                numbers.push(entry.details.order);
            }
        }
        let mut found = Purchases::new();
        for number in numbers.iter().rev().flatten() {
            let Ok(purchase) = Purchase::find(node, member, number) else { continue };
            if purchase.is_shipped_by_count(delivery.supplier.as_deref())? {
                found.push((number.clone(), purchase));
            }
        }
        let seller = found.first().map(|(_, it)| it.seller());
        let is_only = found.len() == numbers.len() && found.iter().all(|(_, it)| Some(it.seller()) == seller);
        Ok(if is_only || delivery.supplier.is_some() { found } else { Vec::new() })
    };
    lines.iter().map(of_line).collect()
}

/// Books each line's whole packs under its orders, as far as they came under them, and the rest under none.
pub(super) fn append(
    journal: &mut JournalWriter<'_>,
    (delivery, reason, late): (&Delivery, Option<&str>, Option<&LateEntry>),
    lines: &[BookedLine],
    found: &[Purchases],
) -> Result<(), Problem> {
    let mut book = |line: &BookedLine, purchases: &Purchases| -> Result<(), Problem> {
        let mut rest = line.clone();
        for (number, purchase) in purchases {
            let kept = purchase.kept_packs(journal.tx, &line.product, &line.lot)?;
            let packs = kept.min(u32::try_from(rest.amount.packs).unwrap_or(u32::MAX));
            if packs > 0 {
                let part = BookedLine { amount: Amount::packs(packs.into()), ..line.clone() };
                append_return(
                    journal,
                    &Delivery { order: Some(number.clone()), ..delivery.clone() },
                    reason,
                    &[part],
                    late,
                )?;
                purchase.book_return(journal.tx, &Digest::ZERO, &[(line.product.clone(), packs)])?;
                rest.amount.packs -= u64::from(packs);
            }
        }
        let is_done = line.amount.packs > 0 && rest.amount.packs == 0 && rest.amount.loose == 0;
        if is_done { Ok(()) } else { append_return(journal, delivery, reason, &[rest], late) }
    };
    lines
        .iter()
        .zip(found)
        .enumerate()
        .try_for_each(|(item, (line, it))| book(line, it).map_err(|problem| problem.extra("item", item)))
}
