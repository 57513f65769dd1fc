//! Prices the batches of a receipt by the orders that its packs are on.

use super::{agreed_price, assignment::assignments, movement_reader::MovementReader, receipts::Purchase};
use crate::domain::money::Money;
use medproof_basics::db::Readable;
use medproof_core::{
    identity::{Lot, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::items::affected_by;
use medproof_platform::{api::problem::Problem, history};
use medproof_rules::body::{Act, TradeId};
use std::collections::{BTreeMap, BTreeSet, btree_map::Entry};

impl Purchase {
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

    fn price_under(
        &self,
        step: Option<TradeId>,
        product: &ProductCode,
        currency: &str,
    ) -> Result<Option<Money>, Problem> {
        step.map_or(Ok(None), |step| agreed_price(&self.orders, (self.order.head.buyer, step), product, currency))
    }
}
