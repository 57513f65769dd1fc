//! Checks the counted goods that a seller ships under an order, or takes back.

use super::{
    Order, OrderRole,
    compare::{Allowance, Direction},
    disputes, find,
    flows::{held_twice, sum_flows},
    index::Orders,
    movement::wrong_supplier,
    product_key,
    statement::{REFUSED, SaleReference, Statement},
    tally::Tally,
};
use medproof_basics::db::{Readable, Transaction};
use medproof_core::{
    identity::{MemberId, ProductCode},
    leaf::{Leaf, MemberState},
};
use medproof_ledger::node::Node;
use medproof_platform::api::{invalid, names, names::product_text, problem::Problem};
use medproof_rules::Rule;
use std::collections::BTreeMap;

/// An order that a member fills, read before a transaction in that member's scope.
pub(crate) struct Sale {
    orders: Orders,
    order: Order,
}

impl Sale {
    /// Finds an order to `member` by its number or ID.
    pub(crate) fn find(node: &Node, member: MemberId, name: &str) -> Result<Self, Problem> {
        let orders = Orders::read(node)?;
        let order = Order::load(&orders, find(&orders, member, name, OrderRole::Seller)?)?;
        if order.head.seller != Some(member) {
            return Err(wrong_supplier(order.label(), member));
        }
        Ok(Self { orders, order })
    }

    /// Reads the order of a journal entry.
    pub(crate) fn of_entry(node: &Node, reference: SaleReference) -> Result<Self, Problem> {
        let orders = Orders::read(node)?;
        Ok(Self { order: Order::with_id(&orders, reference.order)?, orders })
    }

    pub(crate) const fn buyer(&self) -> MemberId {
        self.order.head.buyer
    }

    pub(crate) const fn reference(&self, is_return: bool) -> SaleReference {
        SaleReference { order: self.order.head.id, is_return }
    }

    /// Returns the buyer's name and the order's number, for the stock card.
    pub(crate) fn label(&self) -> Result<String, Problem> {
        let names =
            self.orders.index().member(self.order.head.buyer)?.into_iter().flat_map(|it| [it.name_zh, it.name_en]);
        let mut parts: Vec<_> = names.chain([self.order.label()]).filter(|it| !it.is_empty()).collect();
        parts.dedup();
        Ok(parts.join(" · "))
    }

    /// Refuses a buyer that is suspended or excluded, as the ledger does for packs with serials.
    pub(crate) fn require_admitted_buyer(&self) -> Result<(), Problem> {
        let index = self.orders.index();
        match index.leaf(&index.paths().member(self.order.head.buyer))? {
            Some(Leaf::Member(leaf)) if leaf.known_state() == Some(MemberState::Admitted) => Ok(()),
            _ => Err(Problem::new(Rule::MemberAbsent)),
        }
    }

    /// Refuses packs that the order does not allow.
    pub(crate) fn check_shipment(&self, rows: &impl Readable, goods: &[(ProductCode, u64)]) -> Result<(), Problem> {
        let Self { orders, order } = self;
        let index = &orders.index();
        order.lines().ok_or_else(|| invalid::parameter("order").because("invalid.order-unread"))?;
        let tally = Tally::with_reserved(orders, rows, order)?;
        let mut progress = tally.progress(index, order.head.buyer, &|_| true)?;
        let mut allowance = Allowance::new(index, order, &tally, Direction::Shipping, &|_| false)?;
        for (item, (code, packs)) in goods.iter().enumerate() {
            let product = product_key(index, order.head.buyer, &order.as_ordered(index, code)?)?;
            // The buyer may have booked these packs first.
            let in_transit = &mut progress.entry(product.clone()).or_default().counted_in_transit;
            *in_transit = in_transit.saturating_add_unsigned(*packs);
            let new = u64::try_from(*in_transit).unwrap_or(0).min(*packs);
            if let Some(problem) = allowance.take(&[(product, new)])?.filter(|_| new > 0) {
                return Err(problem.extra("item", item));
            }
        }
        Ok(())
    }

    /// Runs a booking, and notes the packs in transit that it has taken back. Forgets the refusals that a receipt has disproved.
    pub(crate) fn note_refusals(
        &self,
        tx: &Transaction<'_>,
        book: impl FnOnce() -> Result<(), Problem>,
    ) -> Result<(), Problem> {
        let Self { orders, order } = self;
        let before = sum_flows(orders, &Tally::with_reserved(orders, tx, order)?)?;
        book()?;
        let tally = Tally::with_reserved(orders, tx, order)?;
        let mut after = sum_flows(orders, &tally)?;
        for batch in tally.seller.batches.iter().filter(|it| it.received > 0) {
            let key = (tally.seller.as_ordered(&batch.product)?, batch.lot.to_ascii_uppercase(), false);
            let flows = before.get(&key).zip(after.remove(&key));
            let refused = flows.map_or(0, |(old, new)| {
                // Such packs may be a return that the seller has not heard of.
                let is_unclear = tally.buyer.is_outdated || new.unannounced() > old.unannounced();
                old.refused() + if is_unclear { 0 } else { old.lacking().saturating_sub(new.lacking()) }
            });
            let (Some(seller), Ok(refused)) = (order.head.seller, u32::try_from(refused)) else { continue };
            let key = (order.head.id, seller, names::product(&batch.product)?, names::lot(&batch.lot)?);
            REFUSED.set(tx, &key, (refused > 0).then_some(&refused))?;
        }
        Ok(())
    }

    /// Returns true if the buyer has newer figures that have not arrived.
    pub(crate) fn is_outdated(&self, rows: &impl Readable) -> Result<bool, Problem> {
        Ok(Statement::of(&self.orders, rows, &self.order, self.buyer())?.is_outdated)
    }

    /// Counts the packs that are on the books of both parties.
    pub(crate) fn counted_twice(&self, rows: &impl Readable) -> Result<i64, Problem> {
        Tally::with_reserved(&self.orders, rows, &self.order)?.counted_twice(&self.orders.index(), self.buyer())
    }

    /// Like [`Self::counted_twice`], but only under the same batch number.
    pub(crate) fn held_twice(&self, rows: &impl Readable) -> Result<u64, Problem> {
        held_twice(&self.orders, rows, &self.order)
    }

    /// Pairs each batch that the seller has taken back unannounced with each one that is still on its way back.
    pub(crate) fn disputed_returns(&self, rows: &impl Readable) -> Result<Vec<(String, String)>, Problem> {
        let tally = Tally::with_reserved(&self.orders, rows, &self.order)?;
        let all = disputes::list(&self.order, &sum_flows(&self.orders, &tally)?).into_iter();
        Ok(all.filter(|it| it.is_return).map(|it| (it.shipped_lot, it.received_lot)).collect())
    }

    /// Lists the batches of which the seller has taken back more units than the buyer's opened pack had.
    pub(crate) fn overfilled_lots(&self, rows: &impl Readable) -> Result<Vec<(String, i64)>, Problem> {
        let tally = Tally::with_reserved(&self.orders, rows, &self.order)?;
        Ok(tally.opened_returns()?.iter().filter(|it| it.loose < 0).map(|it| (it.lot.to_owned(), it.loose)).collect())
    }

    /// Fails if `rows` take back more of a product than was shipped, or more of a batch than either party has sent. Packs
    /// with serials count once they have been dispensed, because the ledger cannot return those.
    pub(crate) fn check_returns(&self, rows: &impl Readable) -> Result<(), Problem> {
        let tally = Tally::with_reserved(&self.orders, rows, &self.order)?;
        let Tally { seller, buyer, .. } = &tally;
        let mut kept = BTreeMap::<_, i64>::new();
        for it in &seller.batches {
            *kept.entry(seller.as_ordered(&it.product)?).or_default() += i64::from(it.sent) - i64::from(it.received);
        }
        for batch in seller.batches.iter().filter(|it| it.received > it.sent) {
            let mut dispensed = tally.dispensed_packs(&self.orders.index())?;
            dispensed.retain(|(pack, lot)| product_text(&pack.product) == batch.product && lot.as_str() == batch.lot);
            if dispensed.len() as u64 >= (batch.received - batch.sent).into() {
                continue;
            }
            let is_announced = buyer.batches.iter().any(|it| it.lot == batch.lot && it.sent >= batch.received);
            if !is_announced || kept.get(&seller.as_ordered(&batch.product)?) < Some(&0) {
                let problem = invalid::value("quantity", &batch.lot, "invalid.sale-return");
                return Err(problem.with("expected", batch.sent).with("found", batch.received));
            }
        }
        Ok(())
    }
}
