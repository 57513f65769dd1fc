//! Puts receipts that are on the ledger on the order that they did not name. The seller learns of it from the buyer's statement.

use super::{
    compare::{Allowance, Direction},
    invoices,
    movement_reader::MovementReader,
    open,
    receipts::Purchase,
    store::{self, ASSIGNED, Booking},
    tally::Tally,
    unordered, view,
};
use crate::domain::trade::types::orders::OrderLine;
use medproof_basics::db::{Readable, Transaction};
use medproof_core::{
    hash::Digest,
    identity::{Lot, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::items::affected_by;
use medproof_platform::{
    api::{invalid, problem::Problem},
    history,
};
use medproof_rules::body::TradeId;
use std::collections::{BTreeMap, BTreeSet, HashSet};

impl Purchase {
    /// Counts the supplier's packs among the buyer's `receipts` for the order. Refuses those that it does not expect.
    pub(crate) fn assign(&self, tx: &Transaction<'_>, receipts: &BTreeSet<LeafIndex>) -> Result<(), Problem> {
        let Self { orders, order } = self;
        let index = &orders.index();
        let mut reader = MovementReader::new(index);
        let mut packs = Vec::new();
        let mut new = Vec::new();
        let earlier = assigned_to(tx, order.head.id)?;
        for at in receipts.difference(&earlier) {
            let receipt = reader.event(*at)?;
            let found = unordered::assignable(orders, &mut reader, &order.head, &receipt)?;
            if !found.is_empty() && !self.is_on_other_order(tx, *at)? {
                packs.extend(found);
                new.push(at.0);
                ASSIGNED.insert(tx, &(*at, order.head.id), &())?;
            }
        }
        if new.is_empty() {
            return if receipts.is_disjoint(&earlier) { Err(self.refusal("invalid.order-assign")) } else { Ok(()) };
        }
        let tally = Tally::with_reserved(orders, tx, order)?;
        if let Some(problem) =
            Allowance::new(index, order, &tally, Direction::Receiving, &|_| false)?.take_packs(&packs)?
        {
            return Err(problem.advise("advice.order-assign"));
        }
        self.book(tx, &Digest::ZERO, &Booking { assigned: new, ..self.booking(&[]) }).map(drop)
    }

    /// Reverses [`Self::assign`]. Refuses receipts that the ledger itself has on an order, and packs that are billed.
    pub(crate) fn unassign(&self, tx: &Transaction<'_>, receipts: &BTreeSet<LeafIndex>) -> Result<(), Problem> {
        let head = &self.order.head;
        let assigned = Vec::from_iter(assigned_to(tx, head.id)?.intersection(receipts).map(|at| at.0));
        if assigned.is_empty() {
            return Err(self.refusal("invalid.order-unassign"));
        }
        let booking = Booking { assigned, is_return: true, is_correction: true, ..self.booking(&[]) };
        let lines =
            || view::lines(&self.orders.index(), &self.order, &Tally::with_reserved(&self.orders, tx, &self.order)?);
        let before = lines()?;
        open::mark(tx, head, self.book(tx, &Digest::ZERO, &booking)?)?;
        self.require_unbilled(&before, &lines()?)
    }

    /// Lists the batches of `receipts` whose packs would all count for the order, so that its price applies to them.
    pub(crate) fn whole_batches(&self, receipts: &BTreeSet<LeafIndex>) -> Result<Vec<(ProductCode, Lot)>, Problem> {
        let index = &self.orders.index();
        let mut reader = MovementReader::new(index);
        let mut batches = BTreeMap::new();
        for at in receipts {
            let receipt = reader.event(*at)?;
            let own =
                HashSet::<_>::from_iter(unordered::assignable(&self.orders, &mut reader, &self.order.head, &receipt)?);
            for pack in history::packs_at(index, affected_by(&receipt.body.act), *at)? {
                let Some(leaf) = index.lot_of(&pack)? else { continue };
                *batches.entry((pack.product.clone(), leaf.lot)).or_insert(true) &= own.contains(&pack);
            }
        }
        Ok(batches.into_iter().filter_map(|(batch, is_whole)| is_whole.then_some(batch)).collect())
    }

    /// Fails if the invoices cover packs that have left the order, because the right order would bill them again.
    /// Invoices in advance wait for other packs.
    fn require_unbilled(&self, before: &[OrderLine], after: &[OrderLine]) -> Result<(), Problem> {
        let invoices = invoices::net(&self.orders, &self.order.head)?;
        invoices::require_documents(&self.order, &invoices)?;
        let billed = invoices::billed_packs(&invoices);
        let kept = |line: &OrderLine| line.in_transit + line.received;
        let is_billed = |old: &OrderLine| {
            let left = after.iter().find(|it| it.product == old.product).map_or(0, kept);
            left < kept(old)
                && billed.get(&old.product).is_some_and(|it| (left + 1..=kept(old) + old.returned).contains(it))
        };
        if before.iter().any(is_billed) { Err(self.refusal("invalid.order-unassign-billed")) } else { Ok(()) }
    }

    /// Returns true if the receipt is on another order to the same supplier.
    fn is_on_other_order(&self, rows: &impl Readable, at: LeafIndex) -> Result<bool, Problem> {
        for key in ASSIGNED.under(rows, &at).keys() {
            let Some(other) = self.orders.of_step(key?.1)? else { continue };
            if other.seller == self.seller() && assigned_to(rows, other.id)?.contains(&at) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn refusal(&self, cause: &'static str) -> Problem {
        invalid::parameter("order").because(cause).with("number", self.order.label())
    }
}

fn assigned_to(rows: &impl Readable, order: TradeId) -> Result<BTreeSet<LeafIndex>, Problem> {
    Ok(store::assigned(store::bookings(rows, order)?.iter().map(|(_, it)| it)))
}
