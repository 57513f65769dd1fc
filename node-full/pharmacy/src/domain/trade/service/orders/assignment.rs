//! Puts packs on the order that neither their shipment nor their receipt names. The seller learns of it from the buyer's
//! statement.

use super::{
    agreed_price,
    compare::{Allowance, Direction},
    document::checked_text,
    invoices,
    movement_reader::MovementReader,
    open,
    receipts::Purchase,
    store::{self, ASSIGNED, AssignedPacks, Booking, ReceivedPacks},
    tally::Tally,
    unordered, view,
};
use crate::domain::{money::Money, trade::types::orders::OrderLine};
use medproof_basics::db::{Readable, Transaction};
use medproof_core::{
    hash::Digest,
    identity::{Lot, PackId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::items::affected_by;
use medproof_platform::{
    api::{invalid, names::product_text, problem::Problem},
    history,
};
use medproof_rules::body::{Act, TradeId};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet, btree_map::Entry};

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
            open::mark(tx, &order.head, self.book(tx, &Digest::ZERO, &booking)?)?;
            self.require_unbilled(&before, &lines()?)?;
        }
        Ok(assigned.len())
    }

    /// Returns the average ordered price of each batch in the buyer's `receipts`, if all its packs have one.
    pub(crate) fn batch_costs(
        &self,
        rows: &impl Readable,
        receipts: &BTreeSet<LeafIndex>,
        currency: &str,
    ) -> Result<BTreeMap<(ProductCode, Lot), Money>, Problem> {
        let index = &self.orders.index();
        let mut reader = MovementReader::new(index);
        let mut known = BTreeMap::new();
        let mut prices = BTreeMap::<_, Vec<_>>::new();
        for at in receipts.iter().copied() {
            let assigned = assignments(rows, at)?;
            for item in affected_by(&reader.event(at)?.body.act) {
                let shipment = history::last_journey(index, &item.path(&index.paths()), at)?;
                let shipment = shipment.map(|(at, _)| reader.event(at)).transpose()?;
                let shipped_on =
                    shipment.and_then(|it| if let Act::Ship(ship) = &it.body.act { ship.trade } else { None });
                for pack in reader.packs_at(item, at)? {
                    let Some(leaf) = index.lot_of(&pack)? else { continue };
                    let step = assigned.get(&pack).copied().or(shipped_on);
                    let price = match known.entry((step, pack.product.clone())) {
                        Entry::Occupied(price) => *price.get(),
                        Entry::Vacant(new) => *new.insert(self.price_under(step, &pack.product, currency)?),
                    };
                    prices.entry((pack.product, leaf.lot)).or_default().push(price);
                }
            }
        }
        let average = |prices: Vec<_>| Money::average(&prices.into_iter().collect::<Option<Vec<_>>>()?, currency);
        Ok(prices.into_iter().filter_map(|(batch, prices)| Some((batch, average(prices)?))).collect())
    }

    /// Builds a refusal whose text names the order.
    pub(crate) fn refusal(&self, cause: &'static str) -> Problem {
        invalid::parameter("order").because(cause).with("number", self.order.label())
    }

    fn price_under(
        &self,
        step: Option<TradeId>,
        product: &ProductCode,
        currency: &str,
    ) -> Result<Option<Money>, Problem> {
        step.map_or(Ok(None), |step| agreed_price(&self.orders, (self.order.head.buyer, step), product, currency))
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
fn assignments(rows: &impl Readable, at: LeafIndex) -> Result<HashMap<PackId, TradeId>, Problem> {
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
