//! Puts packs on the order that neither their shipment nor their receipt names. The seller learns of it from the buyer's
//! statement.

use super::{
    compare::{Allowance, Direction},
    document::checked_text,
    index::mark_open,
    invoices,
    movement_reader::MovementReader,
    receipts::Purchase,
    store::{self, ASSIGNED, AssignedPacks, Booking, ReceivedPacks},
    tally::Tally,
    unordered, view,
};
use crate::domain::trade::types::orders::OrderLine;
use medproof_basics::db::{Readable, Transaction};
use medproof_core::{hash::Digest, identity::PackId, log::LeafIndex};
use medproof_platform::api::{invalid, names::product_text, problem::Problem};
use medproof_rules::body::TradeId;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

impl Purchase {
    /// Puts those `packs` on the order that came from its supplier and have none. Returns the number that are assigned to
    /// it then. Refuses packs that it does not expect, unless there is a reason to accept them.
    pub(crate) fn assign(
        &self,
        tx: &Transaction<'_>,
        packs: &ReceivedPacks,
        reason: Option<&str>,
    ) -> Result<usize, Problem> {
        let Self { orders, order } = self;
        let index = &orders.index();
        let mut reader = MovementReader::new(index);
        let mut new = ReceivedPacks::new();
        for at in BTreeSet::from_iter(packs.iter().map(|(at, _)| *at)) {
            let receipt = reader.event(at)?;
            let taken = assignments(tx, at)?;
            let supplied = unordered::assignable(orders, &mut reader, &order.head, &receipt)?;
            new.extend(supplied.intersection(packs).filter(|(_, pack)| !taken.contains_key(pack)).cloned());
            ASSIGNED.insert(tx, &(at, order.head.id), &())?;
        }
        if !new.is_empty() {
            let override_reason = reason.map(|reason| checked_text("override", reason)).transpose()?;
            self.book(tx, &Digest::ZERO, &Booking { override_reason, ..self.assignment(&new) })?;
            if reason.is_none() {
                self.require_expected(tx, &new)?;
            }
        }
        Ok(assigned_to(tx, order.head.id)?.intersection(packs).count())
    }

    /// Reverses [`Self::assign`], and returns the number of packs that it has taken off. Refuses packs that are billed.
    pub(crate) fn unassign(&self, tx: &Transaction<'_>, packs: &ReceivedPacks) -> Result<usize, Problem> {
        let Self { orders, order } = self;
        let assigned = &assigned_to(tx, order.head.id)? & packs;
        if !assigned.is_empty() {
            let lines = || view::lines(&orders.index(), order, &Tally::with_reserved(orders, tx, order)?);
            let before = lines()?;
            let booking = Booking { is_return: true, is_correction: true, ..self.assignment(&assigned) };
            mark_open(tx, &order.head, self.book(tx, &Digest::ZERO, &booking)?)?;
            self.require_unbilled(&before, &lines()?)?;
        }
        Ok(assigned.len())
    }

    /// Builds a refusal whose text names the order.
    pub(crate) fn refusal(&self, cause: &'static str) -> Problem {
        invalid::parameter("order").because(cause).with("number", self.order.label())
    }

    fn assignment(&self, packs: &ReceivedPacks) -> Booking {
        let mut groups = BTreeMap::<_, Vec<_>>::new();
        for (at, pack) in packs {
            groups.entry((at.0, product_text(&pack.product))).or_default().push(pack.serial.as_str().to_owned());
        }
        let assigned =
            groups.into_iter().map(|((receipt, product), serials)| AssignedPacks { receipt, product, serials });
        Booking { assigned: assigned.collect(), ..self.booking(&[]) }
    }

    /// Fails if the order has no room for those of its `new` packs that have not gone back.
    fn require_expected(&self, rows: &impl Readable, new: &ReceivedPacks) -> Result<(), Problem> {
        let tally = Tally::with_reserved(&self.orders, rows, &self.order)?;
        let new = HashSet::<_>::from_iter(new.iter().map(|(_, pack)| pack));
        let kept = Vec::from_iter(tally.counted_packs().into_iter().filter(|pack| new.contains(pack)));
        let index = &self.orders.index();
        let mut allowance =
            Allowance::new(index, &self.order, &tally, Direction::Receiving, &|pack| new.contains(pack))?;
        allowance.take_packs(&kept)?.map_or(Ok(()), |problem| Err(problem.advise("advice.order-assign")))
    }

    /// Fails if the invoices cover packs that have left the order, because the right order would bill them again.
    /// Invoices in advance wait for other packs.
    fn require_unbilled(&self, before: &[OrderLine], after: &[OrderLine]) -> Result<(), Problem> {
        let invoices = invoices::net(&self.orders, &self.order.head)?;
        if invoices.iter().any(|it| it.lines.is_none()) {
            return Err(self.refusal("invalid.order-unassign-unknown"));
        }
        let billed = invoices::billed_packs(&invoices);
        let kept = |line: &OrderLine| line.in_transit + line.received;
        let is_billed = |old: &OrderLine| {
            let left = after.iter().find(|it| it.product == old.product).map_or(0, kept);
            left < kept(old)
                && billed.get(&old.product).is_some_and(|it| (left + 1..=kept(old) + old.returned).contains(it))
        };
        if before.iter().any(is_billed) { Err(self.refusal("invalid.order-unassign-billed")) } else { Ok(()) }
    }
}

/// Returns the order of each assigned pack of the receipt `at`.
pub(super) fn assignments(rows: &impl Readable, at: LeafIndex) -> Result<HashMap<PackId, TradeId>, Problem> {
    let mut found = HashMap::new();
    for key in ASSIGNED.under(rows, &at).keys() {
        let (_, order) = key?;
        found.extend(assigned_to(rows, order)?.into_iter().filter(|it| it.0 == at).map(|(_, pack)| (pack, order)));
    }
    Ok(found)
}

fn assigned_to(rows: &impl Readable, order: TradeId) -> Result<ReceivedPacks, Problem> {
    Ok(store::assigned(store::bookings(rows, order)?.iter().map(|(_, it)| it)))
}
