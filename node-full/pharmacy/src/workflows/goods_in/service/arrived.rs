//! Finds the packs that a receipt's own events have brought into stock.
//!
//! A receipt lists its goods before it sends those events. Another receipt may take some packs first, and the rules may
//! refuse a later step.

use super::{
    costs::add_amounts,
    line::{ParsedLine, parse_line},
    receipts::StoredReceipt,
};
use crate::{
    domain::stock::notes::MovementNote,
    workflows::goods_in::types::{DeliveryLine, NewDelivery, ReceiptAction, ReceiptLine},
};
use medproof_basics::error::Result;
use medproof_core::{
    identity::{Lot, MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
};
use medproof_platform::{api::names::product_text, history};
use medproof_rules::body::{Act, Capacity, number};
use std::collections::{BTreeMap, HashMap, HashSet};

/// The packs of a receipt, each with the way in which it arrived.
#[derive(Default)]
pub(super) struct ArrivedPacks {
    all: HashMap<PackId, ReceiptAction>,
    /// Those that did not come in a member's case.
    pub(super) scanned: Vec<PackId>,
}

impl ArrivedPacks {
    /// Reads the histories of the delivery's items, until it has found as many packs as the receipt lists.
    pub(super) fn find(
        index: &LedgerIndex<'_>,
        member: MemberId,
        delivery: &NewDelivery,
        stored: &StoredReceipt,
    ) -> Result<Self> {
        let expected = listed_packs(stored);
        let mut arrived = Self::default();
        let mut seen = HashSet::new();
        for line in &delivery.lines {
            if arrived.count() >= expected {
                break;
            }
            let Some(item) = item_of(index, line) else { continue };
            for item in items::resolve(index, Capacity::Holder, &[item])?.found.into_iter().flatten() {
                for (at, step) in index.custody(&item.path(&index.paths()))? {
                    if matches!(step.entry().kind, number::RECEIVE | number::PACK_RECORD) && seen.insert(at.0) {
                        arrived.add_event(index, (member, stored.id), at)?;
                    }
                }
            }
        }
        Ok(arrived)
    }

    pub(super) fn count(&self) -> u64 {
        self.all.len() as u64
    }

    /// Lists the packs that another request has received as "already in stock".
    pub(super) fn mark_others(&self, index: &LedgerIndex<'_>, stored: &mut StoredReceipt) -> Result {
        if self.count() < listed_packs(stored) {
            let others = self.limit(index, stored)?;
            let in_stock = |line| ReceiptLine { action: ReceiptAction::InStock, price: None, amount: None, ..line };
            stored.receipt.lines.extend(others.into_iter().map(in_stock));
        }
        Ok(())
    }

    /// Removes everything else from a receipt.
    pub(super) fn remove_others(&self, index: &LedgerIndex<'_>, stored: &mut StoredReceipt) -> Result {
        stored.receipt.lines.retain(|line| has_serials(line.action));
        self.limit(index, stored).map(drop)
    }

    /// Limits the receipt's lines of packs to these, and returns the rest of each.
    fn limit(&self, index: &LedgerIndex<'_>, stored: &mut StoredReceipt) -> Result<Vec<ReceiptLine>> {
        let mut counts = BTreeMap::<_, u64>::new();
        for (pack, action) in &self.all {
            let lot = index.lot_of(pack)?.map(|leaf| leaf.lot);
            let key = (product_text(&pack.product), lot.as_ref().map_or("", Lot::as_str).to_owned(), *action);
            *counts.entry(key).or_default() += 1;
        }
        let mut others = Vec::new();
        for line in stored.receipt.lines.iter_mut().filter(|line| has_serials(line.action)) {
            let left = counts.entry((line.product.clone(), line.lot.clone(), line.action)).or_default();
            let packs = line.packs.min(*left);
            *left -= packs;
            others.extend((packs < line.packs).then(|| with_packs(line, line.packs - packs)));
            *line = with_packs(line, packs);
        }
        stored.receipt.lines.retain(|line| line.packs > 0 || !has_serials(line.action));
        let own: HashSet<_> =
            self.all.keys().map(|it| (product_text(&it.product), it.serial.as_str().to_owned())).collect();
        stored.ordered_packs.retain(|pack| own.contains(pack));
        if let Some(currency) = stored.receipt.currency.take() {
            stored.receipt.total = None;
            add_amounts(&mut stored.receipt, currency);
        }
        Ok(others)
    }

    fn add_event(&mut self, index: &LedgerIndex<'_>, (member, receipt): (MemberId, [u8; 32]), at: LeafIndex) -> Result {
        let body = history::body_at(index, at)?;
        let note = MovementNote::find(index.view(), member, &body.idempotency)?;
        if !matches!(note, Some(MovementNote::Receipt(_, id)) if id == receipt) {
            return Ok(());
        }
        if let Act::PackRecord(new) = body.act {
            let packs = new.serials.into_iter().map(|serial| PackId { product: new.product.clone(), serial });
            self.scanned.extend(packs.clone());
            self.all.extend(packs.map(|pack| (pack, ReceiptAction::Record)));
        } else {
            let packs = history::packs_at(index, items::affected_by(&body.act), at)?;
            self.scanned.extend(history::packs_of(&body.act));
            self.all.extend(packs.into_iter().map(|pack| (pack, ReceiptAction::Receive)));
        }
        Ok(())
    }
}

/// Returns the pack or the case that a line names, if any.
fn item_of(index: &LedgerIndex<'_>, line: &DeliveryLine) -> Option<ItemReference> {
    match parse_line(index, line).ok()? {
        ParsedLine::Unit(sscc) => Some(ItemReference::Unit(sscc)),
        ParsedLine::Goods(goods) => goods.pack().map(ItemReference::Pack),
    }
}

fn listed_packs(stored: &StoredReceipt) -> u64 {
    stored.receipt.lines.iter().filter(|line| has_serials(line.action)).map(|line| line.packs).sum()
}

const fn has_serials(action: ReceiptAction) -> bool {
    matches!(action, ReceiptAction::Record | ReceiptAction::Receive)
}

fn with_packs(line: &ReceiptLine, packs: u64) -> ReceiptLine {
    let quantity = line.quantity.as_ref().map(|it| it.contents.quantity(packs * it.contents.size()));
    ReceiptLine { packs, quantity, ..line.clone() }
}
