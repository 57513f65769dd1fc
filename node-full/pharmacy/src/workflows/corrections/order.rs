//! Takes a delivery off its order, or puts it on one.

use super::scanned;
use crate::{
    domain::{
        prices::{
            Price,
            costs::{AMENDMENTS, Amendment, event_receipt},
        },
        settings,
        stock::{
            counted::service::{batch::signed, writer::JournalWriter},
            notes::MovementNote,
        },
        trade::{
            service::orders::{self, receipts::Purchase},
            types::orders::{OrderAssignment, PurchaseOrder},
        },
    },
    workflows::{
        goods_in::{
            service::{arrived::item_of, execution::packs_id},
            types::{DeliveryLine, GoodsReceipt, ReceiptAction},
        },
        recalls::service::journeys::Journeys,
    },
};
use medproof_core::{hash::Digest, identity::MemberId, log::LeafIndex};
use medproof_ledger::{index::LedgerIndex, items::ItemReference, local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    history,
};
use medproof_rules::body::number;
use std::collections::{BTreeMap, BTreeSet};

/// Puts a delivery that has no goods receipt on the order with this number or ID, or takes it off again.
/// Its packs get the order's price as their cost.
pub fn assign(node: &Node, member: MemberId, name: &str, request: &OrderAssignment) -> Result<PurchaseOrder, Problem> {
    let purchase = Purchase::find(node, member, name)?;
    let view = node.view();
    let index = &LedgerIndex::new(&view);
    let refusal = |cause| invalid::value("code", &request.code, cause);
    let line = DeliveryLine { code: request.code.clone(), ..DeliveryLine::default() };
    let Some(ItemReference::Pack(pack)) = item_of(index, &line) else {
        return Err(refusal("invalid.order-assign-pack"));
    };
    let mut last = None;
    for (at, kind) in Journeys::new(index).events(&index.paths().pack(&pack))? {
        if kind == number::RECEIVE && index.sender(kind, at)? == member {
            last = Some(at);
        }
    }
    let at = last.ok_or_else(|| refusal("invalid.order-assign-pack"))?;
    if goods_receipt_of(index, member, at)?.is_some() {
        return Err(invalid::parameter("code").because("invalid.order-assign-receipt"));
    }
    let events = &BTreeSet::from([at]);
    node.db().write(member, |tx| {
        if request.undo {
            return purchase.unassign(tx, events);
        }
        purchase.assign(tx, events)?;
        let currency = settings::read(tx, member)?.currency;
        let received_ms = history::block_time(index, at)?.0;
        for (product, lot) in purchase.whole_batches(events)? {
            let price = purchase.price(&product, &currency)?.map(|it| Price::new(it, &currency, None));
            let key = (member, product, (node.clock().now(), 0), event_receipt(at), lot);
            AMENDMENTS.insert(tx, &key, &Amendment { received_ms, price })?;
        }
        Ok(())
    })?;
    node.local_changes().note(member, LocalChange::Orders);
    orders::show(node, member, name)
}

/// Makes the goods of the receipt with this ID outstanding again.
pub(super) fn take_off(
    journal: &JournalWriter<'_>,
    (id, receipt): (&Digest, &GoodsReceipt),
    purchase: &Purchase,
) -> Result<(), Problem> {
    let scanned = purchase.unlink_packs(journal.tx, &packs_id(journal.booking.member, id))?;
    scanned.into_iter().try_for_each(|(product, packs)| purchase.book_correction(journal.tx, (product, -packs)))?;
    ledger_receipts(journal, (id, receipt))?.map_or(Ok(()), |events| purchase.unassign(journal.tx, &events))?;
    book_counted(journal, receipt, purchase, -1)
}

/// Counts the goods of the receipt with this ID for an order. Refuses those that the order does not expect.
pub(super) fn put_on(
    journal: &JournalWriter<'_>,
    (id, receipt): (&Digest, &GoodsReceipt),
    purchase: &Purchase,
) -> Result<(), Problem> {
    ledger_receipts(journal, (id, receipt))?.map_or(Ok(()), |events| purchase.assign(journal.tx, &events))?;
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
    for line in receipt.lines.iter().filter(|line| line.action == ReceiptAction::Count && line.packs > 0) {
        let batch = (names::product(&line.product)?, names::lot(&line.lot)?);
        purchase.book_batch_correction(journal.tx, batch, sign * signed(line.packs))?;
    }
    Ok(())
}

/// Finds the events with which a goods receipt has received members' packs, if it lists any.
pub(super) fn ledger_receipts(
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

/// Returns the ID of the member's goods receipt that has sent the event `at`.
fn goods_receipt_of(index: &LedgerIndex<'_>, member: MemberId, at: LeafIndex) -> Result<Option<Digest>, Problem> {
    let note = MovementNote::find(index.view(), member, &history::body_at(index, at)?.idempotency)?;
    Ok(if let Some(MovementNote::Receipt(_, id)) = note { Some(Digest(id)) } else { None })
}
