//! Puts receipts that are on the ledger on the order that they did not name. The seller learns of it from the buyer's statement.

use super::{
    compare::{Allowance, Direction},
    movement_reader::MovementReader,
    open,
    receipts::Purchase,
    store::{self, ASSIGNED, Booking},
    tally::Tally,
    unordered,
};
use medproof_basics::db::{Readable, Transaction};
use medproof_core::{hash::Digest, log::LeafIndex};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_rules::body::TradeId;
use std::collections::BTreeSet;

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
            return Err(problem);
        }
        self.book(tx, &Digest::ZERO, &Booking { assigned: new, ..self.booking(&[]) }).map(drop)
    }

    /// Reverses [`Self::assign`]. Refuses receipts that the ledger itself has on an order.
    pub(crate) fn unassign(&self, tx: &Transaction<'_>, receipts: &BTreeSet<LeafIndex>) -> Result<(), Problem> {
        let head = &self.order.head;
        let assigned = Vec::from_iter(assigned_to(tx, head.id)?.intersection(receipts).map(|at| at.0));
        if assigned.is_empty() {
            return Err(self.refusal("invalid.order-unassign"));
        }
        let booking = Booking { assigned, is_return: true, is_correction: true, ..self.booking(&[]) };
        Ok(open::mark(tx, head, self.book(tx, &Digest::ZERO, &booking)?)?)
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
