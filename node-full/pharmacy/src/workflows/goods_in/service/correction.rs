//! Corrects a goods receipt. Stock, costs, the order and the receipt change in one transaction.
//!
//! A request states the right values, so sending it again changes nothing.

use super::{costs, receipts::RECEIPTS};
use crate::{
    domain::{
        controlled,
        medicines::{service::own, types::quantity::PackContents},
        money::Money,
        prices::{
            Price,
            costs::{AMENDMENTS, Amendment, RECEIPT_OF_ENTRY},
        },
        restrictions::usability::{Restriction, Usability},
        settings,
        stock::{
            counted::{
                service::{
                    Booking,
                    batch::{Amount, Batch, signed},
                    checked_text,
                    delivery_note::{IMPORT_NOTE, NotedBatch},
                    location,
                    writer::{self, JournalWriter},
                },
                types::{EntryDetails, EntryKind, JournalEntry},
            },
            notes::CORRECTED_SUPPLIERS,
        },
        trade::service::orders::receipts::Purchase,
    },
    workflows::goods_in::types::{
        GoodsReceipt, NewReceiptCorrection, ReceiptAction, ReceiptCorrection, ReceiptLine, ReceiptLineChange,
    },
};
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, ProductCode},
};
use medproof_ledger::{local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    countersigner,
};
use medproof_rules::body::SiteId;
use std::collections::{BTreeMap, BTreeSet};

/// A correction that is being booked.
struct Correcting<'a, 'b> {
    node: &'a Node,
    caller: &'a Caller,
    journal: &'a mut JournalWriter<'b>,
    id: Digest,
    /// The receipt before the correction.
    earlier: &'a GoodsReceipt,
    currency: String,
    reason: &'a str,
}

/// Corrects the receipt `number`, and returns it.
pub fn correct(node: &Node, caller: &Caller, number: u64, new: &NewReceiptCorrection) -> Result<GoodsReceipt, Problem> {
    let member = caller.member;
    let key = (member, number);
    let reason = &checked_text("reason", Some(&new.reason))?.ok_or_else(|| invalid::missing("reason"))?;
    let found = RECEIPTS.get(&node.view(), &key)?.ok_or_else(|| Problem::new(Code::RequestNotFound))?.receipt;
    if !found.is_complete {
        return Err(invalid::parameter("number").because("invalid.receipt-incomplete"));
    }
    let purchase = found.order.map(|order| Purchase::find(node, member, &order)).transpose()?;
    let booking = Booking { member, staff: &caller.subject, request: Digest::ZERO };
    writer::commit(node, booking, EntryKind::Receipt, |journal| {
        let mut stored = RECEIPTS.require(journal.tx, &key)?;
        let currency = settings::read(journal.tx, member)?.currency;
        let run =
            Correcting { node, caller, journal, id: Digest(stored.id), earlier: &stored.receipt, currency, reason };
        stored.receipt = run.apply(new, purchase.as_ref())?;
        stored.resumed_ms = None;
        Ok(RECEIPTS.insert(journal.tx, &key, &stored)?)
    })?;
    node.local_changes().note(member, LocalChange::Orders);
    Ok(RECEIPTS.require(&node.view(), &key)?.receipt)
}

impl Correcting<'_, '_> {
    fn apply(mut self, new: &NewReceiptCorrection, purchase: Option<&Purchase>) -> Result<GoodsReceipt, Problem> {
        let mut receipt = self.corrected(new)?;
        let correction = self.describe(&receipt);
        if correction.supplier.is_none() && correction.lines.is_empty() {
            let is_repeat = receipt.corrections.last().is_some_and(|last| last.reason == self.reason);
            let unchanged = || invalid::parameter("lines").because("invalid.receipt-unchanged");
            return is_repeat.then(|| self.earlier.clone()).ok_or_else(unchanged);
        }
        self.require_countersigner(&correction)?;
        let member = self.caller.member;
        let mut originals = BTreeMap::new();
        for entry in writer::booked_under(self.journal.tx, member, &self.id, EntryKind::Receipt)? {
            // Early releases did not store this.
            RECEIPT_OF_ENTRY.insert(self.journal.tx, &(member, entry.number), &self.id)?;
            originals.entry((entry.product.clone(), entry.lot.clone(), entry.site)).or_insert(entry);
        }
        // Reductions go first, so that they make room in the order.
        let mut changed = Vec::from_iter(&correction.lines);
        changed.sort_by_key(|[before, after]| after.packs > before.packs);
        for lines @ [before, after] in changed {
            self.save_amendment(lines)?;
            if amount(before) != amount(after) {
                let key =
                    (after.product.clone(), after.lot.clone(), after.ward.unwrap_or(location::store(self.node).0));
                let original = originals.get(&key).ok_or_else(|| refusal(after, "invalid.receipt-old"))?;
                self.book(original, lines, &receipt)?;
                if let Some(purchase) = purchase {
                    let change = (names::product(&after.product)?, signed(after.packs) - signed(before.packs));
                    purchase.book_correction(self.journal.tx, change)?;
                }
            }
        }
        if let Some([_, supplier]) = &correction.supplier {
            CORRECTED_SUPPLIERS.insert(self.journal.tx, &(member, self.id), supplier)?;
        }
        receipt.corrections.push(correction);
        Ok(receipt)
    }

    /// Returns the receipt with the requested values.
    fn corrected(&self, new: &NewReceiptCorrection) -> Result<GoodsReceipt, Problem> {
        let mut receipt = self.earlier.clone();
        receipt.supplier = checked_text("supplier", new.supplier.as_deref())?.or(receipt.supplier);
        let is_received = |line: &&mut ReceiptLine| line.action != ReceiptAction::InStock;
        let mut prices = BTreeMap::new();
        let mut seen = BTreeSet::new();
        for ReceiptLineChange { line: number, quantity, loose_units, price } in &new.lines {
            let line = receipt.lines.get_mut(number.wrapping_sub(1)).filter(is_received);
            let line = line.filter(|_| seen.insert(number) && !new.reverse);
            let line = line.ok_or_else(|| invalid::value("line", &number.to_string(), "invalid.receipt-line"))?;
            let (packs, loose) = amount(line);
            self.set_amount(line, (quantity.map_or(packs, u64::from), loose_units.map_or(loose, u64::from)))?;
            if let Some(price) = price {
                let price = Price::new(Money::typed(price)?, &self.currency, None).price;
                if *prices.entry(batch(line)?).or_insert_with(|| price.clone()) != price {
                    return Err(refusal(line, "invalid.receipt-prices"));
                }
            }
        }
        let currency = receipt.currency.clone().unwrap_or_else(|| self.currency.clone());
        for line in receipt.lines.iter_mut().filter(is_received) {
            if new.reverse {
                self.set_amount(line, (0, 0))?;
            }
            let Some(price) = prices.get(&batch(line)?) else { continue };
            if currency != self.currency || (line.expiry.is_none() && line.action != ReceiptAction::Count) {
                return Err(refusal(line, "invalid.receipt-old"));
            }
            line.price = Some(price.clone());
        }
        costs::add_amounts(&mut receipt, currency);
        Ok(receipt)
    }

    fn set_amount(&self, line: &mut ReceiptLine, (packs, loose): (u64, u64)) -> Result<(), Problem> {
        if (packs, loose) == amount(line) {
            return Ok(());
        }
        if line.action != ReceiptAction::Count {
            return Err(refusal(line, "invalid.receipt-serials"));
        }
        let contents = self.contents(line)?;
        let units = if (packs, loose) == (0, 0) { 0 } else { Amount { packs, loose }.units(contents)? };
        line.packs = packs;
        line.quantity = Some(contents.quantity(units));
        Ok(())
    }

    fn describe(&self, receipt: &GoodsReceipt) -> ReceiptCorrection {
        let lines = self.earlier.lines.iter().zip(&receipt.lines);
        let changed = lines.filter(|(before, after)| amount(before) != amount(after) || before.price != after.price);
        let suppliers = [self.earlier, receipt].map(|it| it.supplier.clone().unwrap_or_default());
        ReceiptCorrection {
            time_ms: self.journal.now.0,
            staff: self.caller.subject.clone(),
            countersigner: countersigner::current(),
            reason: self.reason.to_owned(),
            supplier: (self.earlier.supplier != receipt.supplier).then_some(suppliers),
            lines: changed.map(|(before, after)| [before.clone(), after.clone()]).collect(),
        }
    }

    fn require_countersigner(&self, correction: &ReceiptCorrection) -> Result<(), Problem> {
        let mut goods = BTreeMap::new();
        let supplied = self.earlier.lines.iter().filter(|_| correction.supplier.is_some());
        for line in supplied.chain(correction.lines.iter().map(|[_, after]| after)) {
            goods.insert((batch(line)?, line.ward, line.action), &line.quantity);
        }
        let goods = goods.iter().map(|(((product, lot), ..), quantity)| (product, Some(lot), (*quantity).clone()));
        controlled::require_countersigner_for(&self.journal.index, self.caller.member, goods)
    }

    /// Tells the month-end report about a changed line.
    fn save_amendment(&self, [before, after]: &[ReceiptLine; 2]) -> Result<(), Problem> {
        let (product, lot) = batch(after)?;
        let price = after.price.as_deref().filter(|_| before.price != after.price).and_then(Money::parse);
        let price = price.map(|price| Price::new(price, &self.currency, None));
        let order = (self.journal.now, self.earlier.corrections.len() as u64);
        let amendment = Amendment { received_ms: self.earlier.time_ms, price };
        Ok(AMENDMENTS.insert(self.journal.tx, &(self.caller.member, product, order, self.id, lot), &amendment)?)
    }

    /// Books the change in a line's quantity.
    fn book(
        &mut self,
        original: &JournalEntry,
        lines: &[ReceiptLine; 2],
        receipt: &GoodsReceipt,
    ) -> Result<(), Problem> {
        let member = self.caller.member;
        let [_, line] = lines;
        let (product, lot) = &batch(line)?;
        let batch = Batch::find(&self.journal.index, product, lot)?;
        let size = self.contents(line)?.size();
        let [before, after] = lines.each_ref().map(amount).map(|(packs, loose)| signed(packs * size + loose));
        if after < before {
            self.require_quality_staff(&batch, SiteId(original.site))?;
        } else {
            location::require_known(self.node, self.journal.tx, member, SiteId(original.site))?;
        }
        if let Some(note) = &receipt.delivery_note {
            let noted = NotedBatch { member, note, product, lot, is_counted: true, site: Some(SiteId(original.site)) };
            let first = first_counted(receipt, line);
            // A reversed batch may have been received again since.
            if first_counted(self.earlier, line).is_none() && first.is_some_and(|first| first.ward == line.ward) {
                noted.require_new(self.journal.tx, &self.journal.index)?;
            }
            if first.is_some() { noted.mark(self.journal.tx) } else { noted.unmark(self.journal.tx) }?;
        }
        let reason = Some(format!("#{} {}", receipt.number, self.reason));
        let details = EntryDetails { reason, ..original.details.clone() };
        let number = self.journal.correct_receipt((&batch, original), (after - before, after > 0), details);
        let number = number.map_err(|problem| match problem.known() {
            Some(Code::RequestStockShort) => problem.advise("advice.receipt-short"),
            _ => problem,
        })?;
        Ok(RECEIPT_OF_ENTRY.insert(self.journal.tx, &(member, number), &self.id)?)
    }

    /// Refuses to let recalled or held stock leave the books without quality assurance.
    fn require_quality_staff(&self, batch: &Batch, site: SiteId) -> Result<(), Problem> {
        let usability = Usability::new(self.node, self.journal.index, self.caller.member);
        let restrictions = usability.restrictions(&batch.product, &batch.lot)?;
        let is_restricted = restrictions.iter().any(|it| !matches!(it, Restriction::Expired { .. }))
            || self.journal.stock(batch, site)?.held > 0;
        if is_restricted && !self.caller.staff.contains(&StaffRole::Qa) {
            return Err(invalid::value("lines", batch.lot.as_str(), "invalid.receipt-restricted"));
        }
        Ok(())
    }

    fn contents(&self, line: &ReceiptLine) -> Result<PackContents, Problem> {
        let (product, lot) = batch(line)?;
        Ok(own::batch_contents(self.journal.tx, &self.journal.index, &(self.caller.member, product, lot))?)
    }
}

/// Returns a line's packs and further base units. Unlike its base units, they survive a corrected pack size.
fn amount(line: &ReceiptLine) -> (u64, u64) {
    let loose =
        line.quantity.as_ref().map(|it| it.value.unsigned_abs().saturating_sub(line.packs * it.contents.size()));
    (line.packs, loose.unwrap_or(0))
}

fn batch(line: &ReceiptLine) -> Result<(ProductCode, Lot), Problem> {
    Ok((names::product(&line.product)?, names::lot(&line.lot)?))
}

/// Finds the receipt's first line with counted stock of the same batch as `line`, and in a list of the same location.
fn first_counted<'a>(receipt: &'a GoodsReceipt, line: &ReceiptLine) -> Option<&'a ReceiptLine> {
    let mut counted = receipt.lines.iter().filter(|it| it.action == ReceiptAction::Count && amount(it) != (0, 0));
    let is_list = receipt.delivery_note.as_deref() == Some(IMPORT_NOTE);
    counted.find(|it| it.lot == line.lot && it.product == line.product && (!is_list || it.ward == line.ward))
}

fn refusal(line: &ReceiptLine, cause: &'static str) -> Problem {
    invalid::value("lines", &line.lot, cause)
}
