//! Reads the movements that decide a medicine's costs in a period, and replays them in order.
//!
//! A batch's average starts anew with a purchase into empty stock. Reading stops there, so a report costs as much as
//! the history of the batches that it shows.

use super::{
    batch_account::BatchAccount,
    books::{Books, LateSale, position},
    handovers::{self, Handover},
    holding::{Amount, Holding, difference},
    origin::{Origin, OriginReader, Purchase},
    removals::{Removal, RemovalKind},
    resized::LineSize,
    types::SaleKind,
};
use crate::domain::{
    medicines::types::quantity::PackContents,
    money::UnitValue,
    prices::{
        Position, Price,
        costs::{Amendment, CostChange, EnteredCosts, OPENING_RECEIPTS, ReceivedBatch},
        selling::PriceHistory,
    },
    stock::{
        counted::service::batch::signed,
        inventory::{
            service::book::{CardRow, StockKey},
            types::balance::StockFlows,
        },
    },
};
use medproof_core::{
    coverage::{LotKey, is_same_lot},
    header::UnixMillis,
    identity::{PackId, ProductCode},
};
use medproof_platform::api::problem::Problem;
use std::{
    collections::{BTreeMap, BTreeSet, btree_map::Entry},
    mem::discriminant,
};

/// A batch under any of its medicine's codes: the number in upper case, and the pack size.
pub(super) type BatchKey = (String, u64);

/// The history of one medicine.
pub(super) struct MedicineHistory<'a> {
    books: &'a Books,
    /// The start of the replay, which is the period's or later.
    start: UnixMillis,
    /// The only batches to replay.
    only: Option<BTreeSet<BatchKey>>,
    costs: EnteredCosts,
    prices: BTreeMap<ProductCode, PriceHistory>,
    sizes: BTreeMap<StockKey, LineSize>,
    pub(super) batches: BTreeMap<BatchKey, Batch>,
    /// The movements, oldest last.
    movements: Vec<Movement>,
    /// The late sales, oldest last.
    late_sales: Vec<&'a LateSale>,
    /// The number of cost changes that the replay has passed.
    applied: usize,
    /// The costs that corrections have given receipts so far.
    corrected: BTreeMap<ReceivedBatch, Price>,
    /// The packs that were taken back from each receipt.
    taken_back: BTreeMap<ReceivedBatch, BTreeSet<PackId>>,
}

/// One batch at the moment that the replay has reached.
pub(super) struct Batch {
    pub(super) lot: String,
    pub(super) contents: PackContents,
    pub(super) account: BatchAccount,
    /// The units and the cost of each receipt.
    receipts: BTreeMap<ReceivedBatch, Holding>,
    /// Whether the cost depends on earlier movements than those read so far.
    needs_history: bool,
    /// The units that came back from each removal that has not been read yet.
    restored: BTreeMap<Position, i64>,
    /// The cost of the dispensings from each position on.
    sale_costs: Vec<(Position, Option<UnitValue>)>,
    /// The cost of each dispensing that a correction moved to this batch.
    moved_costs: BTreeMap<Position, Option<UnitValue>>,
}

/// One row of the stock card.
pub(super) struct Movement {
    pub(super) row: CardRow,
    pub(super) size: LineSize,
    /// The base units, without moves between locations and without `removals`.
    pub(super) flows: StockFlows,
    removals: Vec<Removal>,
    origin: Origin,
}

/// One change of a batch, with the signs of a change in stock.
pub(super) enum Posting<'a> {
    Opening(i64, Amount),
    Purchase(i64, Amount),
    Return(i64, Amount),
    /// A dispensing or a reversal, with the average cost.
    Sale(&'a Movement, Amount, Option<UnitValue>),
    /// A dispensing or a reversal that has no units under a corrected pack size. It keeps its line in the list.
    VoidSale(&'a Movement),
    /// A sale to a member or its reversal, with the price of one base unit.
    Shipment(i64, Amount, Option<UnitValue>),
    Loss(i64, Amount),
    Correction(i64, Amount),
}

impl Books {
    /// Chooses the column for a receipt's goods. A change to the opening stock of an earlier period is a correction.
    fn received(
        &self,
        receipt: Option<&ReceivedBatch>,
        units: i64,
        amount: Amount,
    ) -> Result<Posting<'static>, Problem> {
        Ok(match receipt.map_or(Ok(None), |(id, ..)| OPENING_RECEIPTS.get(self.book.rows(), &(self.member, *id)))? {
            None => Posting::Purchase(units, amount),
            Some(time) if time >= self.times.start => Posting::Opening(units, amount),
            Some(_) => Posting::Correction(units, amount),
        })
    }
}

impl<'a> MedicineHistory<'a> {
    /// Reads a medicine's movements, and replays those before the period.
    pub(super) fn until_opening(books: &'a Books, medicine: &ProductCode) -> Result<Self, Problem> {
        Self::until(books, medicine, books.times.start, None)
    }

    /// Like [`Self::until_opening`], up to a later `start` and for `only` some batches. A dispensing's cost does not
    /// depend on that, but a reversal's does if its dispensing is before `start`.
    pub(super) fn until(
        books: &'a Books,
        medicine: &ProductCode,
        start: UnixMillis,
        only: Option<BTreeSet<BatchKey>>,
    ) -> Result<Self, Problem> {
        let codes = books.links.products(medicine);
        let costs = EnteredCosts::read(&books.book.index(), books.member, &codes, &books.currency)?;
        let (prices, sizes, batches, movements, applied, corrected, taken_back) = Default::default();
        let late_sales = books.late_sales.iter().filter(|it| codes.contains(&it.key.product)).collect();
        let mut history = Self {
            books,
            start,
            only,
            costs,
            prices,
            sizes,
            batches,
            movements,
            late_sales,
            applied,
            corrected,
            taken_back,
        };
        for code in &codes {
            history.prices.insert(code.clone(), books.prices(code)?);
        }
        history.add_closing_stock(medicine)?;
        history.read_back(&codes)?;
        history.replay_before(start, &mut |_, _, _| Ok(()))?;
        Ok(history)
    }

    fn is_wanted(&mut self, key: &StockKey) -> Result<bool, Problem> {
        let Some(only) = &self.only else { return Ok(true) };
        if !only.iter().any(|(lot, _)| is_same_lot(lot, key.lot.as_str())) {
            return Ok(false);
        }
        let key = batch_key(key, self.size(key)?.contents);
        Ok(self.only.as_ref().is_some_and(|only| only.contains(&key)))
    }

    fn add_closing_stock(&mut self, medicine: &ProductCode) -> Result<(), Problem> {
        let books = self.books;
        let mut resized = BTreeSet::new();
        for (key, units) in books.medicines.get(medicine).into_iter().flatten() {
            if !self.is_wanted(key)? {
                continue;
            }
            self.batch(key)?.account.holding.units += units;
            let size = self.size(key)?;
            if size.is_resized && resized.insert((&key.product, &key.lot)) {
                for row in books.book.card_before(&key.product, books.times.end) {
                    let row = row?;
                    if row.key.is_serialised && row.key.lot == key.lot {
                        self.batch(key)?.account.holding.units += size.differences(books, &row)?.net();
                    }
                }
            }
        }
        Ok(())
    }

    /// Replays the period.
    pub(super) fn replay(&mut self, post: &mut Post<'_>) -> Result<(), Problem> {
        self.replay_before(self.books.times.end, post)
    }

    fn replay_before(&mut self, end: UnixMillis, post: &mut Post<'_>) -> Result<(), Problem> {
        while let Some(movement) = self.movements.pop_if(|movement| movement.row.time < end) {
            self.change_costs_before(movement.row.time, post)?;
            self.sell_late_before(UnixMillis(movement.row.time.0 + 1), post)?;
            self.apply(&movement, post)?;
        }
        self.sell_late_before(end, post)?;
        self.change_costs_before(end, post)
    }

    /// Moves packs between the returns and the sales, at the cost at which they were shipped.
    fn sell_late_before(&mut self, end: UnixMillis, post: &mut Post<'_>) -> Result<(), Problem> {
        let currency = &self.books.currency;
        while let Some(sale) = self.late_sales.pop_if(|sale| sale.time < end) {
            let key = batch_key(&sale.key, self.size(&sale.key)?.contents);
            let Some(Batch { contents, account, .. }) = self.batches.get(&key) else { continue };
            let units = sale.packs * signed(contents.size());
            let amount = account.removed_value(Position::Log(sale.shipment.0), units);
            let price = sale.price.and_then(|it| Price::new(it, currency, None).unit_value(*contents, currency));
            post(&key, None, Posting::Return(units, difference(Some(0), amount)))?;
            post(&key, None, Posting::Shipment(-units, amount, price))?;
        }
        Ok(())
    }

    fn apply(&mut self, movement: &Movement, post: &mut Post<'_>) -> Result<(), Problem> {
        let key = batch_key(&movement.row.key, movement.size.contents);
        let Some(batch) = self.batches.get_mut(&key) else { return Ok(()) };
        let prices = self.prices.get(&movement.row.key.product);
        let mut post = |posting| post(&key, prices, posting);
        for Removal { left_at, units, kind } in &movement.removals {
            let (amount, correction) = batch.account.remove(*left_at, *units);
            post(match *kind {
                RemovalKind::Loss => Posting::Loss(*units, amount),
                RemovalKind::Return => Posting::Return(*units, amount),
                RemovalKind::Sale(price) => Posting::Shipment(*units, amount, price),
                RemovalKind::OutsideSale => {
                    Posting::Shipment(*units, amount, self.books.price(prices, *left_at, movement.size.contents)?)
                }
            })?;
            post(Posting::Correction(0, correction))?;
        }
        let StockFlows { received, dispensed, written_off, returned, adjusted, .. } = movement.flows;
        match &movement.origin {
            Origin::Purchase(Purchase { receipt, cost }) | Origin::Transfer(Purchase { receipt, cost }) => {
                let corrected = receipt.as_ref().and_then(|receipt| self.corrected.get(receipt));
                let cost = corrected.and_then(|it| it.unit_value(batch.contents, &self.books.currency)).or(*cost);
                let (amount, correction) = batch.account.purchase(receipt.clone(), Holding { units: received, cost });
                let is_bought = matches!(movement.origin, Origin::Purchase(_));
                if let Some(receipt) = receipt.clone().filter(|_| is_bought) {
                    let earlier = batch.receipts.get(&receipt).map_or(0, |goods| goods.units);
                    batch.receipts.insert(receipt, Holding { units: earlier + received, cost });
                }
                post(if is_bought {
                    self.books.received(receipt.as_ref(), received, amount)?
                } else {
                    Posting::Correction(received, amount)
                })?;
                post(Posting::Correction(0, correction))?;
            }
            Origin::Amendment(receipt) => {
                let amount = batch.receipts.get_mut(receipt).and_then(|goods| goods.change(received));
                post(self.books.received(Some(receipt), received, amount)?)?;
                post(Posting::Correction(0, difference(batch.account.amend(receipt, received, None), amount)))?;
            }
            Origin::Shift => return post(Posting::Correction(adjusted, batch.account.change(adjusted))),
            _ => post(Posting::Correction(received, batch.account.change(received)))?,
        }
        if let Origin::TakeBack(packs) = &movement.origin {
            for (receipt, pack) in packs {
                self.taken_back.entry(receipt.clone()).or_default().insert(pack.clone());
            }
            let receipt = packs.iter().map(|(receipt, _)| receipt).find(|(.., lot)| *lot == movement.row.key.lot);
            let (amount, change) =
                batch.take_back(receipt.filter(|it| self.costs.is_amended(it, movement.row.time)), adjusted);
            post(self.books.received(receipt, adjusted, amount)?)?;
            post(Posting::Correction(0, change))?;
        } else if adjusted != 0 {
            let is_reversal = matches!(movement.origin, Origin::ReversedAdjustment);
            let (amount, correction) = batch.account.adjust(adjusted, is_reversal);
            post(Posting::Loss(adjusted, amount))?;
            post(Posting::Correction(0, correction))?;
        }
        post(Posting::Loss(-written_off, batch.account.change(-written_off)))?;
        post(Posting::Return(-returned, batch.account.change(-returned)))?;
        if dispensed == 0 {
            return if self.books.book.sale_lines(&movement.row)? > 0 {
                post(Posting::VoidSale(movement))
            } else {
                Ok(())
            };
        }
        batch.sell(self.books, movement)?.into_iter().try_for_each(post)
    }

    fn change_costs_before(&mut self, end: UnixMillis, post: &mut Post<'_>) -> Result<(), Problem> {
        let currency = &self.books.currency;
        while let Some((_, change)) = self.costs.changes.get(self.applied).filter(|(time, _)| *time < end) {
            self.applied += 1;
            match change {
                CostChange::Revaluation(lot, price) => {
                    for (key, batch) in
                        self.batches.iter_mut().filter(|((number, _), _)| lot.is_empty() || number == lot)
                    {
                        let change = batch.account.revalue(price.unit_value(batch.contents, currency));
                        post(key, None, Posting::Correction(0, change))?;
                    }
                }
                CostChange::Receipt(receipt, Amendment { price: Some(price), .. }) => {
                    self.corrected.insert(receipt.clone(), price.clone());
                    let taken_back = self.taken_back.get(receipt).map_or(0, BTreeSet::len) as u64;
                    for (key, batch) in &mut self.batches {
                        let cost = price.unit_value(batch.contents, currency);
                        let amount = batch.reprice(receipt, taken_back, cost);
                        post(key, None, self.books.received(Some(receipt), 0, amount)?)?;
                        post(
                            key,
                            None,
                            Posting::Correction(0, difference(batch.account.amend(receipt, 0, cost), amount)),
                        )?;
                    }
                }
                CostChange::Receipt(..) => {}
            }
        }
        Ok(())
    }

    /// Reads the cards backwards from the end of the period, and takes each movement off its batch's stock.
    fn read_back(&mut self, codes: &[ProductCode]) -> Result<(), Problem> {
        let Books { book, times, .. } = self.books;
        // A correction in the period needs its receipt or its shipment, however old that is.
        let amended = self.costs.amendments().filter(|(time, ..)| (self.start..times.end).contains(time));
        let received = amended.map(|(.., it)| UnixMillis(it.received_ms.saturating_sub(MAX_CLOCK_SKEW_MS)));
        let start = received.chain(self.late_sales.iter().map(|it| it.shipped)).fold(self.start, UnixMillis::min);
        let mut cards: Vec<_> = codes.iter().map(|code| book.card_before(code, times.end).peekable()).collect();
        loop {
            // An error has no order and comes first.
            let order = |row: &CardRow| (row.time, row.key.is_serialised, row.position);
            let heads =
                cards.iter_mut().filter_map(|card| Some((card.peek()?.as_ref().map(order).map_err(drop), card)));
            let Some(row) = heads.max_by_key(|(order, _)| *order).and_then(|(_, card)| card.next()) else {
                return Ok(());
            };
            let row = row?;
            if row.time < start {
                if self.batches.values().all(|batch| !batch.needs_history) {
                    return Ok(());
                }
                let key = batch_key(&row.key, self.size(&row.key)?.contents);
                if self.batches.get(&key).is_none_or(|batch| !batch.needs_history) {
                    continue;
                }
            }
            if self.is_wanted(&row.key)? {
                self.take_back(row)?;
            }
        }
    }

    fn take_back(&mut self, row: CardRow) -> Result<(), Problem> {
        let size = self.size(&row.key)?;
        let mut flows = size.flows(self.books, &row)?;
        let change = flows.net();
        let reader = OriginReader { books: self.books, costs: &self.costs, row: &row, contents: size.contents };
        let removals = reader.take_removals(&mut flows)?;
        let origin = reader.read(flows)?;
        let batch = self.batch(&row.key)?;
        batch.account.holding.units -= change;
        for Removal { left_at, units, .. } in &removals {
            let open = batch.restored.remove(left_at).unwrap_or(0) + units;
            batch.restored.extend((open > 0).then_some((*left_at, open)));
        }
        batch.needs_history =
            !matches!(origin, Origin::Purchase(_)) || batch.account.holding.units != 0 || !batch.restored.is_empty();
        self.movements.push(Movement { row, size, flows, removals, origin });
        Ok(())
    }

    fn batch(&mut self, key: &StockKey) -> Result<&mut Batch, Problem> {
        let contents = self.size(key)?.contents;
        let late = self.costs.of_batch(&key.lot.as_str().to_ascii_uppercase(), None, None);
        let cost = late.and_then(|price| price.unit_value(contents, &self.books.currency));
        let new = || Batch {
            lot: key.lot.as_str().to_owned(),
            contents,
            account: BatchAccount::new(Holding { units: 0, cost }),
            receipts: BTreeMap::new(),
            needs_history: true,
            restored: BTreeMap::new(),
            sale_costs: Vec::new(),
            moved_costs: BTreeMap::new(),
        };
        Ok(self.batches.entry(batch_key(key, contents)).or_insert_with(new))
    }

    fn size(&mut self, key: &StockKey) -> Result<LineSize, Problem> {
        Ok(match self.sizes.entry(key.clone()) {
            Entry::Occupied(known) => *known.get(),
            Entry::Vacant(new) => *new.insert(LineSize::of(self.books, key)?),
        })
    }
}

impl Batch {
    /// Removes packs that never arrived: at the cost of their corrected receipt, or else at the average. Returns their
    /// amount, and the correction of the remaining stock.
    fn take_back(&mut self, receipt: Option<&ReceivedBatch>, units: i64) -> (Amount, Amount) {
        let Some((receipt, goods)) = receipt.and_then(|it| self.receipts.get_key_value(it)) else {
            return (self.account.change(units), Some(0));
        };
        let amount = goods.cost.map(|cost| cost.times(units));
        (amount, difference(self.account.amend(receipt, units, None), amount))
    }

    /// Gives a receipt another cost, and returns the change in its amount without the packs that were `taken_back`.
    fn reprice(&mut self, receipt: &ReceivedBatch, taken_back: u64, cost: Option<UnitValue>) -> Amount {
        let Some(goods) = self.receipts.get_mut(receipt) else { return Some(0) };
        let mut kept = Holding { units: goods.units - signed(taken_back * self.contents.size()), ..*goods };
        goods.cost = cost;
        kept.revalue(cost)
    }

    /// Books a dispensing or a reversal. Returns the sale, and its difference from the average.
    fn sell<'a>(&mut self, books: &Books, movement: &'a Movement) -> Result<[Posting<'a>; 2], Problem> {
        let units = -movement.flows.dispensed;
        let change = self.account.change(units);
        let cost = self.sale_cost(books, movement)?;
        if cost == self.account.holding.cost {
            return Ok([Posting::Sale(movement, change, cost), Posting::Correction(0, Some(0))]);
        }
        let amount = cost.map(|cost| cost.times(units));
        Ok([Posting::Sale(movement, amount, cost), Posting::Correction(0, difference(change, amount))])
    }

    /// Returns the cost of a dispensing, which is the current one, or for a reversal that of its dispensing.
    fn sale_cost(&mut self, books: &Books, movement: &Movement) -> Result<Option<UnitValue>, Problem> {
        let (sold_at, current) = (sold_at(books, movement)?, self.account.holding.cost);
        let is_earlier = |at: &Position| discriminant(at) == discriminant(&sold_at) && *at <= sold_at;
        let is_return = sold_at != position(&movement.row)
            && of_movement(books, movement)?.iter().any(|it| it.kind == SaleKind::Return);
        // A dispensing from a corrected batch is out of order, and has a cost of its own.
        if movement.flows.dispensed > 0 && sold_at != position(&movement.row) && !is_return {
            self.moved_costs.insert(sold_at, current);
        }
        if let Some(cost) = self.moved_costs.get(&sold_at) {
            return Ok(*cost);
        }
        let earlier = self.sale_costs.iter().rfind(|(at, _)| is_earlier(at)).map(|(_, cost)| *cost);
        if movement.flows.dispensed < 0 || is_return {
            return Ok(earlier.unwrap_or(current));
        }
        self.sale_costs.extend((earlier != Some(current)).then_some((sold_at, current)));
        Ok(current)
    }
}

/// A receiver of each posting, with its batch and its product's selling prices.
pub(super) type Post<'a> = dyn FnMut(&BatchKey, Option<&PriceHistory>, Posting<'_>) -> Result<(), Problem> + 'a;

pub(super) fn batch_key(key: &StockKey, contents: PackContents) -> BatchKey {
    (LotKey::from(&key.lot).as_str().into(), contents.size())
}

/// Maximum time by which the block of a receipt's packs can seem older than the receipt.
const MAX_CLOCK_SKEW_MS: u64 = 24 * 3_600_000;

/// Returns the position that decides a movement's selling price.
pub(super) fn sold_at(books: &Books, movement: &Movement) -> Result<Position, Problem> {
    let own = position(&movement.row);
    if !handovers::refers_back(books, &movement.row, movement.flows.dispensed)? {
        return Ok(own);
    }
    Ok(of_movement(books, movement)?.first().map_or(own, |found| found.sold_at))
}

/// Lists the handovers of a movement.
pub(super) fn of_movement(books: &Books, movement: &Movement) -> Result<Vec<Handover>, Problem> {
    Ok(movement.size.handovers(books, &movement.row, movement.flows.dispensed)?)
}
