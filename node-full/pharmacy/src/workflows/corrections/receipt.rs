//! Corrects a goods receipt. Stock, costs, the order and the receipt change in one transaction, which also
//! stores the jobs for its packs on the ledger.
//!
//! A request states the right values, so sending it again changes nothing.

use super::{
    batch::{BatchChange, entries_of},
    lines::{self, amount, batch, first_counted, refusal, rename},
    order,
    scanned::{self, LineReversal},
};
use crate::{
    domain::{
        controlled,
        medicines::{service::own, types::quantity::PackContents},
        money::Money,
        prices::{
            Price,
            costs::{AMENDMENTS, Amendment},
        },
        restrictions::{enforcement, usability::Usability},
        settings,
        stock::{
            counted::{
                service::{
                    Booking,
                    batch::{Batch, signed},
                    checked_text,
                    corrections::Correction,
                    delivery_note::{IMPORT_NOTE, NotedBatch},
                    location,
                    writer::{self, JournalWriter},
                },
                types::{EntryDetails, EntryKind},
            },
            notes::{CORRECTED_ORDERS, CORRECTED_SUPPLIERS, RECEIPT_OF_ENTRY},
        },
        trade::service::orders::receipts::Purchase,
    },
    workflows::{
        dispensing::service::{batch_correction::BatchCorrection, counted, counted_correction::require_quality_staff},
        goods_in::{
            service::{
                costs,
                receipts::{RECEIPTS, of_batch},
            },
            types::{
                GoodsReceipt, NewReceiptCorrection, ReceiptAction, ReceiptCorrection, ReceiptLine, ReceiptLineChange,
            },
        },
        readings::service::retrace,
    },
};
use medproof_basics::{caller::Caller, code::Code};
use medproof_core::{
    hash::Digest,
    header::UnixMillis,
    identity::{Lot, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    countersigner, job,
    submit::{
        Submitter,
        actor::ensure_request_id,
        call::{MemberRequest, commit_timeout},
    },
};
use medproof_records::PatientRecordStore;
use medproof_rules::body::{Act, LotRelease, SiteId};
use std::collections::{BTreeMap, BTreeSet};
use tokio::{task::block_in_place, time::timeout};

/// A correction that is being booked.
struct Correcting<'a, 'b> {
    node: &'a Node,
    caller: &'a Caller,
    journal: &'a mut JournalWriter<'b>,
    id: Digest,
    /// The receipt before the correction.
    earlier: GoodsReceipt,
    batches: &'a [BatchChange],
    /// The order to put the receipt on.
    new_order: Option<&'a Purchase>,
    /// The order that an earlier correction has taken it off.
    former_order: Option<&'a Purchase>,
    currency: String,
    reason: &'a str,
}

/// Corrects the receipt `number`, and returns it.
pub async fn correct(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    caller: &Caller,
    (number, new): (u64, &NewReceiptCorrection),
) -> Result<GoodsReceipt, Problem> {
    let node = submitter.node;
    let key = (caller.member, number);
    let reason = &checked_text("reason", Some(&new.reason))?.ok_or_else(|| invalid::missing("reason"))?;
    let mut found = RECEIPTS.get(&node.view(), &key)?.ok_or_else(|| Problem::new(Code::RequestNotFound))?.receipt;
    if !found.is_complete {
        return Err(invalid::parameter("number").because("invalid.receipt-incomplete"));
    }
    let batches = lines::batch_changes(node, caller, &mut found, new)?;
    for BatchChange { product, right, expiry, .. } in &batches {
        if LedgerIndex::new(&node.view()).lot(product, right)?.is_none() {
            let act = Act::LotRecord(LotRelease { product: product.clone(), lot: right.clone(), expiry: *expiry });
            ensure_request_id(MemberRequest { caller, role: None, id: Digest::ZERO })?.submit(submitter, act).await?;
        }
    }
    block_in_place(|| commit(node, caller, &found, (new, &batches), reason))?;
    block_in_place(|| retrace(node))?;
    let follow_up = async {
        let catch_up = || block_in_place(|| counted::catch_up(node, records)).is_ok();
        let is_recorded = catch_up();
        let is_moved = job::resume_all(node.db(), &BatchCorrection::new(submitter, records)).await && catch_up();
        enforcement::enforce_now(submitter, caller.member).await;
        job::resume_all(node.db(), &LineReversal(submitter)).await && is_recorded && is_moved
    };
    if timeout(commit_timeout(node), follow_up).await != Ok(true) {
        tracing::info!(receipt = number, "the packs and records of a correction follow in the background");
    }
    Ok(RECEIPTS.require(&node.view(), &key)?.receipt)
}

fn commit(
    node: &Node,
    caller: &Caller,
    found: &GoodsReceipt,
    (new, batches): (&NewReceiptCorrection, &[BatchChange]),
    reason: &str,
) -> Result<(), Problem> {
    let key @ (member, _) = (caller.member, found.number);
    let purchase = found.order.as_ref().map(|order| Purchase::find(node, member, order)).transpose()?;
    let new_order = new.order.as_ref().map(|order| Purchase::find(node, member, order.trim())).transpose()?;
    let former_order = found.corrections.iter().rev().find_map(|it| it.order.as_ref());
    let former_order = former_order.and_then(|order| Purchase::find(node, member, order).ok());
    let booking = Booking { member, staff: &caller.subject, request: Digest::ZERO };
    writer::commit(node, booking, EntryKind::Receipt, |journal| {
        let mut stored = RECEIPTS.require(journal.tx, &key)?;
        // The new batch numbers were checked against the lines as they were.
        if !batches.is_empty() {
            if stored.receipt.corrections.len() != found.corrections.len() {
                return Err(Problem::new(Code::NodeBusy).retry_after_s(1));
            }
            stored.receipt.lines.clone_from(&found.lines);
        }
        let purchase = purchase.as_ref().filter(|_| stored.receipt.order.is_some());
        let currency = settings::read(journal.tx, member)?.currency;
        let run = Correcting {
            node,
            caller,
            journal,
            id: Digest(stored.id),
            earlier: stored.receipt,
            batches,
            new_order: new_order.as_ref(),
            former_order: former_order.as_ref(),
            currency,
            reason,
        };
        stored.receipt = run.apply(new, purchase)?;
        stored.resumed_ms = None;
        Ok(RECEIPTS.insert(journal.tx, &key, &stored)?)
    })?;
    node.local_changes().note(member, LocalChange::Orders);
    Ok(())
}

impl Correcting<'_, '_> {
    fn apply(mut self, new: &NewReceiptCorrection, purchase: Option<&Purchase>) -> Result<GoodsReceipt, Problem> {
        let mut shipped = order::BatchCosts::new();
        if self.corrected_order(new)? != self.earlier.order {
            shipped = order::move_shipped(
                self.journal,
                (&self.id, &self.earlier),
                [purchase, self.new_order],
                &self.currency,
            )?;
        }
        let mut receipt = self.corrected(new, purchase, &shipped)?;
        let correction = self.describe(&receipt);
        if correction.supplier.is_none() && receipt.order == self.earlier.order && correction.lines.is_empty() {
            let is_repeat = receipt.corrections.last().is_some_and(|last| last.reason == self.reason);
            let unchanged = || invalid::parameter("lines").because("invalid.receipt-unchanged");
            return is_repeat.then(|| self.earlier.clone()).ok_or_else(unchanged);
        }
        self.require_countersigner(&correction)?;
        let member = self.caller.member;
        for entry in writer::booked_under(self.journal.tx, member, &self.id, EntryKind::Receipt)? {
            // Early releases did not store this.
            RECEIPT_OF_ENTRY.insert(self.journal.tx, &(member, entry.number), &self.id)?;
        }
        self.batches.iter().try_for_each(|change| self.change_batch(change))?;
        // Reductions go first, so that they make room in the order.
        let mut changed = Vec::from_iter(&correction.lines);
        changed.sort_by_key(|[before, after]| after.packs > before.packs);
        for lines @ [before, after] in changed {
            self.save_amendment(lines)?;
            if amount(before) != amount(after) && after.action == ReceiptAction::Record {
                self.take_back(lines, &receipt)?;
            } else if amount(before) != amount(after) {
                self.book(lines, &receipt)?;
                if let Some(purchase) = purchase {
                    let change = (names::product(&after.product)?, signed(after.packs) - signed(before.packs));
                    purchase.book_correction(self.journal.tx, change)?;
                }
            }
        }
        if let Some([_, supplier]) = &correction.supplier {
            CORRECTED_SUPPLIERS.insert(self.journal.tx, &(member, self.id), supplier)?;
        }
        if let Some(purchase) = purchase.filter(|_| correction.order.is_some()) {
            order::take_off(self.journal, (&self.id, &receipt), purchase)?;
        }
        if let Some(purchase) = self.new_order.filter(|_| correction.new_order.is_some()) {
            order::put_on(self.journal, (&self.id, &receipt), purchase)?;
        }
        if receipt.order != self.earlier.order {
            CORRECTED_ORDERS.insert(self.journal.tx, &(member, self.id), &receipt.order.clone().unwrap_or_default())?;
        }
        receipt.corrections.push(correction);
        Ok(receipt)
    }

    fn corrected_order(&self, new: &NewReceiptCorrection) -> Result<Option<String>, Problem> {
        match (self.earlier.order.clone().filter(|_| !new.without_order), self.new_order) {
            (Some(old), Some(new)) if !new.is_named(&old) => {
                Err(invalid::value("order", &old, "invalid.receipt-has-order"))
            }
            (old, new) => Ok(old.or_else(|| new.map(Purchase::name))),
        }
    }

    /// Returns the receipt with the requested values. `shipped` has the new costs of members' packs.
    fn corrected(
        &self,
        new: &NewReceiptCorrection,
        old_order: Option<&Purchase>,
        shipped: &order::BatchCosts,
    ) -> Result<GoodsReceipt, Problem> {
        let mut receipt = self.earlier.clone();
        receipt.supplier = checked_text("supplier", new.supplier.as_deref())?.or(receipt.supplier);
        receipt.order = self.corrected_order(new)?;
        let is_received = |line: &&mut ReceiptLine| line.action != ReceiptAction::InStock;
        let mut prices = BTreeMap::new();
        let mut seen = BTreeSet::new();
        for typed @ ReceiptLineChange { line: number, price, .. } in &new.lines {
            let line = receipt.lines.get_mut(number.wrapping_sub(1)).filter(is_received);
            let line = line.filter(|_| seen.insert(number) && !new.reverse);
            let line = line.ok_or_else(|| invalid::value("line", &number.to_string(), "invalid.receipt-line"))?;
            lines::set_amount(line, lines::typed_amount(line, typed), self.contents(line)?)?;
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
                lines::set_amount(line, (0, 0), self.contents(line)?)?;
            }
            let goods = batch(line)?;
            let price_on = |order: Option<&Purchase>| -> Result<_, Problem> {
                let price = order.map(|it| it.price(&goods.0, &self.currency)).transpose()?.flatten();
                Ok(price.map(|it| Price::new(it, &self.currency, None).price))
            };
            // A price that came from the wrong order goes with it.
            let is_ordered = line.price.is_none() || line.price == price_on(old_order.or(self.former_order))?;
            let ordered = match line.action {
                _ if !is_ordered => None,
                ReceiptAction::Receive => shipped.get(&goods).map(|it| Price::new(*it, &self.currency, None).price),
                _ => price_on(self.new_order)?,
            };
            let Some(price) = prices.get(&goods).or(ordered.as_ref()) else { continue };
            if currency != self.currency || (line.expiry.is_none() && line.action != ReceiptAction::Count) {
                return Err(refusal(line, "invalid.receipt-old"));
            }
            line.price = Some(price.clone());
        }
        self.batches.iter().try_for_each(|change| rename(&mut receipt, change).map(drop))?;
        costs::add_amounts(&mut receipt, currency);
        Ok(receipt)
    }

    fn describe(&self, receipt: &GoodsReceipt) -> ReceiptCorrection {
        let lines = self.earlier.lines.iter().zip(&receipt.lines);
        let changed = lines.filter(|(before, after)| {
            amount(before) != amount(after) || before.price != after.price || before.lot != after.lot
        });
        let suppliers = [&self.earlier, receipt].map(|it| it.supplier.clone().unwrap_or_default());
        ReceiptCorrection {
            time_ms: self.journal.now.0,
            staff: self.caller.subject.clone(),
            countersigner: countersigner::current(),
            reason: self.reason.to_owned(),
            supplier: (self.earlier.supplier != receipt.supplier).then_some(suppliers),
            order: self.earlier.order.clone().filter(|_| receipt.order != self.earlier.order),
            new_order: receipt.order.clone().filter(|_| receipt.order != self.earlier.order),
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
        // The purchase of scanned packs stays under their first number.
        let earlier = self.earlier.corrections.iter().rev().flat_map(|it| &it.lines);
        let is_same = |one: &ReceiptLine, other: &ReceiptLine| (&one.product, &one.lot) == (&other.product, &other.lot);
        let first = earlier.fold(before, |line, [old, new]| if is_same(new, line) { old } else { line });
        let (product, lot) = batch(if after.action == ReceiptAction::Record { first } else { after })?;
        let price = after.price.as_deref().filter(|_| before.price != after.price).and_then(Money::parse);
        let price = price.map(|price| Price::new(price, &self.currency, None));
        let order = (self.journal.now, self.earlier.corrections.len() as u64);
        let amendment = Amendment { received_ms: self.earlier.time_ms, price };
        Ok(AMENDMENTS.insert(self.journal.tx, &(self.caller.member, product, order, self.id, lot), &amendment)?)
    }

    /// Moves the goods of one batch, with their cost and their delivery note.
    fn change_batch(&mut self, change: &BatchChange) -> Result<(), Problem> {
        let BatchChange { product, wrong, right, .. } = change;
        let member = self.caller.member;
        let is_right = |line: &&ReceiptLine| batch(line).is_ok_and(|it| (&it.0, &it.1) == (product, right));
        let sibling = self.earlier.lines.iter().find(is_right).cloned();
        let lines = rename(&mut self.earlier, change)?;
        for (position, line) in lines.iter().enumerate() {
            if sibling.as_ref().is_some_and(|it| it.price != line.price) {
                return Err(refusal(line, "invalid.receipt-prices"));
            }
            let price = line.price.as_deref().and_then(Money::parse).map(|it| Price::new(it, &self.currency, None));
            // The cost must apply before the new entries.
            let order = (UnixMillis(self.journal.now.0 - 1), self.earlier.corrections.len() as u64);
            let key = (member, product.clone(), order, self.id, right.clone());
            AMENDMENTS.insert(self.journal.tx, &key, &Amendment { received_ms: self.earlier.time_ms, price })?;
            let Some(noted) = self.noted(line, (product, right)).filter(|_| amount(line) != (0, 0)) else { continue };
            let mut former = self.earlier.corrections.iter().flat_map(|it| &it.lines).map(|[before, _]| before);
            if sibling.is_none() && !former.any(|it| is_right(&it)) && position == 0 && noted.note != IMPORT_NOTE {
                NotedBatch { lot: wrong, ..noted }.unmark(self.journal.tx)?;
                noted.require_new(self.journal.tx, &self.journal.index)?;
            }
            // The uncorrected paper must not bring the same goods again.
            NotedBatch { lot: wrong, ..noted }.mark(self.journal.tx)?;
            noted.mark(self.journal.tx)?;
        }
        change.book((self.node, self.caller), self.journal, (self.id, self.earlier.number), self.reason)
    }

    fn noted<'n>(&'n self, line: &ReceiptLine, (product, lot): (&'n ProductCode, &'n Lot)) -> Option<NotedBatch<'n>> {
        let is_counted = line.action == ReceiptAction::Count;
        let site = is_counted.then(|| lines::site(self.node, line));
        Some(NotedBatch {
            member: self.caller.member,
            note: self.earlier.delivery_note.as_ref()?,
            product,
            lot,
            is_counted,
            site,
        })
    }

    /// Takes back the packs of a scanned line.
    fn take_back(&self, [before, after]: &[ReceiptLine; 2], receipt: &GoodsReceipt) -> Result<(), Problem> {
        let goods @ (product, lot) = &batch(before)?;
        let is_left = |it: &ReceiptLine| {
            (&it.product, &it.lot, it.action) == (&after.product, &after.lot, after.action) && it.packs > 0
        };
        if before.lot != after.lot || receipt.lines.iter().any(is_left) {
            return Err(refusal(before, "invalid.receipt-serials"));
        }
        self.require_quality_staff(&Batch::find(&self.journal.index, product, lot)?, location::store(self.node))?;
        self.noted(before, (product, lot)).iter().try_for_each(|noted| noted.unmark(self.journal.tx))?;
        let packs = scanned::packs(self.journal, receipt.number, goods)?;
        if packs.is_empty()
            && !of_batch(self.journal.tx, &(self.caller.member, product.clone(), lot.clone()))?
                .iter()
                .any(|it| it.number == receipt.number)
        {
            return Err(refusal(before, "invalid.receipt-old"));
        }
        scanned::reverse(self.node, self.journal, self.caller, &packs, format!("#{} {}", receipt.number, self.reason))
    }

    /// Books the change in a line's quantity.
    fn book(&mut self, lines: &[ReceiptLine; 2], receipt: &GoodsReceipt) -> Result<(), Problem> {
        let member = self.caller.member;
        let [_, line] = lines;
        let (product, lot) = &batch(line)?;
        let batch = Batch::find(&self.journal.index, product, lot)?;
        let site = lines::site(self.node, line);
        let original = entries_of(self.journal, self.id, &batch)?.into_iter().find(|entry| entry.site == site.0);
        let original = original.ok_or_else(|| refusal(line, "invalid.receipt-old"))?;
        let size = self.contents(line)?.size();
        let [before, after] = lines.each_ref().map(amount).map(|(packs, loose)| signed(packs * size + loose));
        if after < before {
            self.require_quality_staff(&batch, site)?;
        } else {
            location::require_known(self.node, self.journal.tx, member, site)?;
        }
        if let Some(noted) = self.noted(line, (product, lot)) {
            let first = first_counted(receipt, line);
            // A reversed batch may have been received again since.
            if first_counted(&self.earlier, line).is_none() && first.is_some_and(|first| first.ward == line.ward) {
                noted.require_new(self.journal.tx, &self.journal.index)?;
            }
            if first.is_some() { noted.mark(self.journal.tx) } else { noted.unmark(self.journal.tx) }?;
        }
        let reason = Some(format!("#{} {}", receipt.number, self.reason));
        let details = EntryDetails { reason, order: self.earlier.order.clone(), ..original.details };
        let root = (Correction::root(self.journal.tx, member, original.number)?, receipt.time_ms);
        let number = self.journal.correct_quantity(
            EntryKind::Receipt,
            (&batch, site),
            root,
            (after - before, after > 0),
            details,
        );
        let number = number.map_err(|problem| match problem.known() {
            Some(Code::RequestStockShort) => problem.advise("advice.receipt-short"),
            _ => problem,
        })?;
        Ok(RECEIPT_OF_ENTRY.insert(self.journal.tx, &(member, number), &self.id)?)
    }

    /// Refuses to let recalled or held stock leave the books without quality assurance.
    fn require_quality_staff(&self, batch: &Batch, site: SiteId) -> Result<(), Problem> {
        let usability = Usability::new(self.node, self.journal.index, self.caller.member);
        if usability.is_restricted(&batch.product, &batch.lot)? || self.journal.stock(batch, site)?.held > 0 {
            require_quality_staff(self.caller, &batch.lot)?;
        }
        Ok(())
    }

    fn contents(&self, line: &ReceiptLine) -> Result<PackContents, Problem> {
        let (product, lot) = batch(line)?;
        Ok(own::batch_contents(self.journal.tx, &self.journal.index, &(self.caller.member, product, lot))?)
    }
}
