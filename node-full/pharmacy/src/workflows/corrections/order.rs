//! Takes a receipt off its order, or puts it on one.

use super::{
    assignment::{goods_receipt_of, packs_of},
    batch::entries_of,
    lines::refusal,
    scanned,
};
use crate::{
    domain::{
        money::Money,
        stock::counted::{
            service::{
                batch::{Batch, signed},
                corrections::Correction,
                writer::JournalWriter,
            },
            types::EntryKind,
        },
        trade::service::orders::{is_same_name, receipts::Purchase},
    },
    workflows::{
        goods_in::{
            service::execution::packs_id,
            types::{GoodsReceipt, ReceiptAction, ReceiptLine},
        },
        recalls::service::journeys::Journeys,
    },
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, ProductCode},
    log::LeafIndex,
};
use medproof_platform::api::{names, problem::Problem};
use medproof_rules::body::number;
use std::collections::{BTreeMap, BTreeSet};

/// The cost of a pack of each batch.
pub(super) type BatchCosts = BTreeMap<(ProductCode, Lot), Money>;

/// Moves the packs that members have shipped from the receipt's old order to its new one, and returns their new costs.
pub(super) fn move_shipped(
    journal: &JournalWriter<'_>,
    (id, receipt): (&Digest, &GoodsReceipt),
    [old, new]: [Option<&Purchase>; 2],
    currency: &str,
) -> Result<BatchCosts, Problem> {
    let Some(events) = ledger_receipts(journal, (id, receipt))? else { return Ok(BatchCosts::new()) };
    let packs = packs_of(&journal.index, &events)?;
    // The events of a receipt that had its order from the start name it.
    let is_corrected = receipt.corrections.iter().any(|it| it.new_order.is_some());
    if let Some(old) = old
        && old.unassign(journal.tx, &packs)? == 0
        && !is_corrected
    {
        return Err(old.refusal("invalid.order-unassign"));
    }
    let Some(new) = new else { return Ok(BatchCosts::new()) };
    let has_others = receipt.lines.iter().any(|it| matches!(it.action, ReceiptAction::Count | ReceiptAction::Record));
    if new.assign(journal.tx, &packs, None)? == 0 && !has_others {
        return Err(new.refusal("invalid.order-assign"));
    }
    new.batch_costs(journal.tx, &events, currency)
}

/// Makes the other goods of the receipt with this ID outstanding again.
pub(super) fn take_off(
    journal: &JournalWriter<'_>,
    (id, receipt): (&Digest, &GoodsReceipt),
    purchase: &Purchase,
) -> Result<(), Problem> {
    let scanned = purchase.unlink_packs(journal.tx, &packs_id(journal.booking.member, id))?;
    scanned.into_iter().try_for_each(|(product, packs)| purchase.book_correction(journal.tx, (product, -packs)))?;
    book_counted(journal, receipt, purchase, -1)
}

/// Counts the other goods of the receipt with this ID for an order. Refuses those that the order does not expect.
pub(super) fn put_on(
    journal: &JournalWriter<'_>,
    (id, receipt): (&Digest, &GoodsReceipt),
    purchase: &Purchase,
) -> Result<(), Problem> {
    book_counted(journal, receipt, purchase, 1)?;
    for line in receipt.lines.iter().filter(|line| line.action == ReceiptAction::Count && purchase.seller().is_some()) {
        require_no_return(journal, id, line)?;
    }
    let mut packs = BTreeSet::new();
    for line in receipt.lines.iter().filter(|line| line.action == ReceiptAction::Record && line.packs > 0) {
        packs.extend(scanned::packs(
            journal,
            receipt.number,
            &(names::product(&line.product)?, names::lot(&line.lot)?),
        )?);
    }
    let mut counts = BTreeMap::new();
    packs.iter().for_each(|pack| *counts.entry(pack.product.clone()).or_default() += 1);
    counts.into_iter().try_for_each(|goods| purchase.book_correction(journal.tx, goods))?;
    let packs = packs.iter().map(|pack| (names::product_text(&pack.product), pack.serial.as_str().to_owned()));
    purchase.link_packs(journal.tx, &packs_id(journal.booking.member, id), packs.collect())
}

/// Fails if a line's goods may have gone back on no order, because the order would count them as kept. A return to the
/// supplier of another receipt is of that one's goods.
fn require_no_return(journal: &JournalWriter<'_>, id: &Digest, line: &ReceiptLine) -> Result<(), Problem> {
    let batch = Batch::find(&journal.index, &names::product(&line.product)?, &names::lot(&line.lot)?)?;
    let own = Vec::from_iter(entries_of(journal, *id, &batch)?.into_iter().map(|it| it.number));
    let entries = journal.live_entries(&batch)?;
    let others = entries.iter().filter(|it| it.kind == EntryKind::Receipt && !own.contains(&it.number));
    let suppliers = Vec::from_iter(others.filter_map(|it| it.details.supplier.as_deref()));
    let mut returns = BTreeMap::<u64, i64>::new();
    for entry in entries.iter().filter(|it| it.kind == EntryKind::SupplierReturn && it.details.order.is_none()) {
        let is_other = entry.details.supplier.iter().any(|name| suppliers.iter().any(|it| is_same_name(it, name)));
        let root = Correction::root(journal.tx, journal.booking.member, entry.number)?;
        if !is_other && own.first().is_some_and(|first| root > *first) {
            *returns.entry(root).or_default() += entry.units.map_or(entry.change, |it| it.change);
        }
    }
    let standing = returns.into_iter().find(|(_, units)| *units < 0);
    standing.map_or(Ok(()), |(number, _)| Err(refusal(line, "invalid.receipt-returned").with("number", number)))
}

/// Adds the counted lines to the order, or with the sign -1 takes them off.
fn book_counted(
    journal: &JournalWriter<'_>,
    receipt: &GoodsReceipt,
    purchase: &Purchase,
    sign: i64,
) -> Result<(), Problem> {
    for line in receipt.lines.iter().filter(|line| line.action == ReceiptAction::Count && line.packs > 0) {
        let batch = (names::product(&line.product)?, names::lot(&line.lot)?);
        purchase.book_batch_correction(journal.tx, batch, sign * signed(line.packs))?;
    }
    Ok(())
}

/// Finds the events with which a goods receipt has received members' packs, if it lists any.
fn ledger_receipts(
    journal: &JournalWriter<'_>,
    (id, receipt): (&Digest, &GoodsReceipt),
) -> Result<Option<BTreeSet<LeafIndex>>, Problem> {
    let index = &journal.index;
    let lines = receipt.lines.iter().filter(|line| line.action == ReceiptAction::Receive && line.packs > 0);
    let batches = BTreeSet::from_iter(lines.map(|line| (&line.product, &line.lot)));
    let mut journeys = Journeys::new(index);
    let mut events = BTreeSet::new();
    for (product, lot) in &batches {
        index.each_pack(&names::product(product)?, &[names::lot(lot)?], |path, _| {
            events.extend(journeys.events(path)?.into_iter().filter(|it| it.1 == number::RECEIVE).map(|it| it.0));
            Ok(())
        })?;
    }
    let mut own = BTreeSet::new();
    for at in events {
        own.extend((goods_receipt_of(index, journal.booking.member, at)? == Some(*id)).then_some(at));
    }
    Ok((!batches.is_empty()).then_some(own))
}
