//! Finds the receipt and the cost behind a row of the stock card.

use super::books::{Books, position};
use crate::domain::{
    medicines::types::quantity::PackContents,
    money::UnitValue,
    prices::{
        Position, Price,
        costs::{BATCH_COSTS, EnteredCosts, RECEIPT_COSTS, ReceivedBatch, event_receipt},
    },
    stock::{
        counted::service::{batch::signed, corrections::Correction, journal, restatement::SHIFTS},
        inventory::{service::book::CardRow, types::balance::StockFlows},
        notes::{MovementNote, RECEIPT_OF_ENTRY},
    },
    trade::service::orders,
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, PackId},
    log::LeafIndex,
};
use medproof_ledger::items;
use medproof_platform::{
    api::{names, problem::Problem},
    history,
};
use medproof_rules::body::{Act, TradeId, number};
use std::collections::BTreeMap;

/// The meaning of a movement for the costs.
pub(super) enum Origin {
    Purchase(Purchase),
    /// A pack that was recorded under another batch brings its cost along.
    Transfer(Purchase),
    /// The quantity of a receipt is corrected.
    Amendment(ReceivedBatch),
    /// Packs that were recorded by mistake are taken back from these receipts.
    TakeBack(Vec<(ReceivedBatch, PackId)>),
    /// A correction reverses an earlier adjustment.
    ReversedAdjustment,
    /// Units move between two batches that were taken for each other.
    Shift,
    Other,
}

/// The receipt of some goods, with the cost that it first had.
pub(super) struct Purchase {
    pub(super) receipt: Option<ReceivedBatch>,
    pub(super) cost: Option<UnitValue>,
}

/// One row, with the books in which to look it up.
pub(super) struct OriginReader<'a> {
    pub(super) books: &'a Books,
    pub(super) costs: &'a EnteredCosts,
    pub(super) row: &'a CardRow,
    pub(super) contents: PackContents,
}

impl OriginReader<'_> {
    pub(super) fn read(&self, flows: StockFlows) -> Result<Origin, Problem> {
        match position(self.row) {
            Position::Journal(number) => self.of_entry(number, flows),
            Position::Log(index) if flows.received > 0 || flows.adjusted != 0 => self.of_event(LeafIndex(index), flows),
            Position::Log(_) => Ok(Origin::Other),
        }
    }

    fn of_entry(&self, number: u64, flows: StockFlows) -> Result<Origin, Problem> {
        let Books { book, member, .. } = self.books;
        if flows.adjusted != 0 && SHIFTS.contains(book.rows(), &(*member, number))? {
            return Ok(Origin::Shift);
        }
        if flows.received == 0 {
            let is_reversal = flows.adjusted != 0 && Correction::of_entry(book.rows(), *member, number)?.is_some();
            return Ok(if is_reversal { Origin::ReversedAdjustment } else { Origin::Other });
        }
        let entry = journal::entry(book.rows(), *member, number)?;
        if entry.details.serial.is_some() {
            return Ok(Origin::Other);
        }
        let receipt = RECEIPT_OF_ENTRY.get(book.rows(), &(*member, number))?;
        let root = Correction::root(book.rows(), *member, number)?;
        let mut purchase = self.purchase(Position::Journal(root), &self.row.key.lot, receipt, None)?;
        if purchase.cost.is_none() && root != number {
            let first_lot = names::lot(&journal::entry(book.rows(), *member, root)?.lot)?;
            purchase.cost = self.purchase(Position::Journal(root), &first_lot, receipt, None)?.cost;
        }
        Ok(match purchase {
            Purchase { receipt: Some(batch), .. } if entry.corrects_receipt() => Origin::Amendment(batch),
            purchase => Origin::Purchase(purchase),
        })
    }

    fn of_event(&self, at: LeafIndex, flows: StockFlows) -> Result<Origin, Problem> {
        let is_of_row = |pack: &&PackId| pack.product == self.row.key.product;
        Ok(match history::act_at(&self.books.book.index(), at)? {
            Act::TakeBack(fields) => {
                let mut packs = Vec::new();
                for pack in fields.items.packs.iter().map(|item| &item.pack).filter(is_of_row) {
                    packs.extend(self.purchase_of(pack)?.and_then(|it| Some((it.receipt?, pack.clone()))));
                }
                Origin::TakeBack(packs)
            }
            // Only the units that a stocktake has missed are left of it.
            Act::PackSizeCorrect(_) => Origin::ReversedAdjustment,
            _ if flows.received <= 0 => Origin::Other,
            Act::PackLotCorrect(fields) => {
                let pack = fields.items.packs.iter().map(|item| &item.pack).find(is_of_row);
                let purchase = pack.map_or(Ok(None), |pack| self.purchase_of(pack))?;
                purchase.filter(|it| it.cost.is_some()).map_or(Origin::Other, Origin::Transfer)
            }
            _ => self.purchase_at(at)?.map_or(Origin::Other, Origin::Purchase),
        })
    }

    /// Finds the purchase that last recorded a pack before this row.
    fn purchase_of(&self, pack: &PackId) -> Result<Option<Purchase>, Problem> {
        let index = self.books.book.index();
        let steps = index.custody(&index.paths().pack(pack))?;
        let last =
            steps.iter().rfind(|(at, step)| at.0 < self.row.position && step.entry().kind == number::PACK_RECORD);
        last.map_or(Ok(None), |(at, _)| self.purchase_at(*at))
    }

    /// Reads an event that receives packs. Returns `None` if it only gives a counted box its serial.
    fn purchase_at(&self, at: LeafIndex) -> Result<Option<Purchase>, Problem> {
        let Books { book, member, .. } = self.books;
        let body = history::body_at(&book.index(), at)?;
        let receipt = match MovementNote::find(book.rows(), *member, &body.idempotency)? {
            Some(MovementNote::Identification) => return Ok(None),
            Some(MovementNote::Receipt(_, id)) => Some(Digest(id)),
            _ => matches!(body.act, Act::Receive(_)).then(|| event_receipt(at)),
        };
        let trade = if let Act::Receive(receive) = &body.act { receive.trade } else { None };
        let lot = if let Act::PackRecord(record) = &body.act { &record.lot } else { &self.row.key.lot };
        let purchase = self.purchase(Position::Log(at.0), lot, receipt, trade)?;
        if matches!(body.act, Act::Receive(_)) && self.stated_cost(lot, receipt, trade)?.is_none() {
            let cost = self.shipped_cost(&body.act, at, receipt)?.or(purchase.cost);
            return Ok(Some(Purchase { cost, ..purchase }));
        }
        Ok(Some(purchase))
    }

    /// Returns the average cost of the row's packs, each at the price of its shipment's order or else at a late cost.
    fn shipped_cost(&self, act: &Act, at: LeafIndex, receipt: Option<Digest>) -> Result<Option<UnitValue>, Problem> {
        let index = self.books.book.index();
        let [mut of_batch, mut of_others] = [BTreeMap::<_, i64>::new(), BTreeMap::new()];
        for item in items::affected_by(act) {
            let Some((shipment, _)) = history::last_journey(&index, &item.path(&index.paths()), at)? else { continue };
            for pack in
                history::packs_at(&index, vec![item], at)?.iter().filter(|it| it.product == self.row.key.product)
            {
                let is_its = index.lot_of(pack)?.is_some_and(|it| it.lot == self.row.key.lot);
                let units = if is_its { &mut of_batch } else { &mut of_others };
                *units.entry(shipment).or_default() += signed(self.contents.size());
            }
        }
        // The packs may have changed their batch since.
        let shipments = if of_batch.is_empty() { of_others } else { of_batch };
        let mut costs = Vec::new();
        for (shipment, units) in shipments {
            let Act::Ship(fields) = history::act_at(&index, shipment)? else { continue };
            let Some(cost) = self.purchase(Position::Log(at.0), &self.row.key.lot, receipt, fields.trade)?.cost else {
                return Ok(None);
            };
            costs.push((cost, units));
        }
        let Some((first, _)) = costs.first().copied() else { return Ok(None) };
        let average = || {
            let amount = costs.iter().map(|(cost, units)| cost.times(*units)).sum();
            UnitValue::of_amount(amount, costs.iter().map(|it| it.1).sum())
        };
        Ok(Some(if costs.iter().all(|it| it.0 == first) { first } else { average() }))
    }

    fn purchase(
        &self,
        at: Position,
        lot: &Lot,
        id: Option<Digest>,
        trade: Option<TradeId>,
    ) -> Result<Purchase, Problem> {
        let receipt = id.map(|id| (id, self.row.key.product.clone(), lot.clone()));
        let late = self.costs.of_batch(&lot.as_str().to_ascii_uppercase(), Some(at), receipt.as_ref());
        let late = late.and_then(|price| price.unit_value(self.contents, &self.books.currency));
        Ok(Purchase { receipt, cost: self.stated_cost(lot, id, trade)?.or(late) })
    }

    /// Returns the cost that the receipt `id` or its order gives a batch.
    fn stated_cost(&self, lot: &Lot, id: Option<Digest>, trade: Option<TradeId>) -> Result<Option<UnitValue>, Problem> {
        let Books { book, member, currency, orders, .. } = self.books;
        let product = &self.row.key.product;
        let mut price = id.map_or(Ok(None), |id| RECEIPT_COSTS.get(book.rows(), &(*member, id, product.clone())))?;
        if let Some(step) = trade.filter(|_| price.is_none()) {
            price = orders::agreed_price(orders, (*member, step), product, currency)?
                .map(|it| Price::new(it, currency, None));
        }
        let own =
            id.map_or(Ok(None), |id| BATCH_COSTS.get(book.rows(), &(*member, (id, product.clone(), lot.clone()))))?;
        Ok(own.iter().chain(&price).find_map(|price| price.unit_value(self.contents, currency)))
    }
}
