//! Takes a receipt off its order, or puts it on one.

use super::{lines::refusal, scanned};
use crate::{
    domain::{
        stock::counted::service::{batch::signed, writer::JournalWriter},
        trade::service::orders::receipts::Purchase,
    },
    workflows::goods_in::{
        service::execution::packs_id,
        types::{GoodsReceipt, ReceiptAction},
    },
};
use medproof_core::hash::Digest;
use medproof_platform::api::{names, problem::Problem};
use std::collections::{BTreeMap, BTreeSet};

/// Makes the goods of the receipt with this ID outstanding again.
pub(super) fn take_off(
    journal: &JournalWriter<'_>,
    (id, receipt): (&Digest, &GoodsReceipt),
    purchase: &Purchase,
) -> Result<(), Problem> {
    let scanned = purchase.unlink_packs(journal.tx, &packs_id(journal.booking.member, id))?;
    scanned.into_iter().try_for_each(|(product, packs)| purchase.book_correction(journal.tx, (product, -packs)))?;
    book_counted(journal, receipt, purchase, -1)
}

/// Counts the goods of the receipt with this ID for an order. Refuses those that the order does not expect.
pub(super) fn put_on(
    journal: &JournalWriter<'_>,
    (id, receipt): (&Digest, &GoodsReceipt),
    purchase: &Purchase,
) -> Result<(), Problem> {
    book_counted(journal, receipt, purchase, 1)?;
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

/// Adds the counted lines to the order, or with the sign -1 takes them off.
fn book_counted(
    journal: &JournalWriter<'_>,
    receipt: &GoodsReceipt,
    purchase: &Purchase,
    sign: i64,
) -> Result<(), Problem> {
    for line in receipt.lines.iter().filter(|line| line.packs > 0) {
        if line.action == ReceiptAction::Receive {
            return Err(refusal(line, "invalid.receipt-order-serials"));
        }
        if line.action == ReceiptAction::Count {
            let batch = (names::product(&line.product)?, names::lot(&line.lot)?);
            purchase.book_batch_correction(journal.tx, batch, sign * signed(line.packs))?;
        }
    }
    Ok(())
}
