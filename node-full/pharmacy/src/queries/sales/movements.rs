//! Reads the movements that decide a medicine's costs in a period, and replays them in order.
//!
//! A batch's average starts anew with a purchase into empty stock. Reading stops there, so a report costs as much as
//! the history of the batches that it shows.

use super::{
    handovers,
    holding::{Amount, Holding},
};
use crate::domain::{
    medicines::{service::links, types::quantity::PackContents},
    money::UnitValue,
    prices::{
        Position, Price,
        costs::{EnteredCosts, RECEIPT_COSTS, RECEIPT_OF_ENTRY},
        selling::PriceHistory,
    },
    settings,
    stock::{
        counted::service::journal,
        inventory::{
            service::{
                balance::{self, Period},
                book::{CardRow, StockBook, StockKey},
            },
            types::balance::StockFlows,
        },
        notes::MovementNote,
    },
    trade::service::orders::{self, index::Orders},
};
use medproof_core::{
    coverage::LotKey,
    hash::Digest,
    header::UnixMillis,
    identity::{MemberId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::node::Node;
use medproof_platform::{api::problem::Problem, history};
use medproof_rules::body::Act;
use std::{
    collections::{BTreeMap, btree_map::Entry},
    mem::discriminant,
    ops::Range,
};

/// A member's books for one period.
pub(super) struct Books {
    pub(super) book: StockBook,
    pub(super) member: MemberId,
    pub(super) currency: String,
    orders: Orders,
    times: Range<UnixMillis>,
    /// The closing stock of each line that had stock or moved, by the medicine's main code.
    pub(super) medicines: BTreeMap<ProductCode, Vec<(StockKey, i64)>>,
}

/// A batch under any of its medicine's codes: the number in upper case, and the pack size.
pub(super) type BatchKey = (String, u64);

/// The history of one medicine.
pub(super) struct MedicineHistory<'a> {
    books: &'a Books,
    costs: EnteredCosts,
    prices: BTreeMap<ProductCode, PriceHistory>,
    contents: BTreeMap<StockKey, PackContents>,
    pub(super) batches: BTreeMap<BatchKey, Batch>,
    /// The movements, oldest last.
    movements: Vec<Movement>,
    revalued: usize,
}

/// One batch at the moment that the replay has reached.
pub(super) struct Batch {
    pub(super) lot: String,
    pub(super) contents: PackContents,
    pub(super) holding: Holding,
    /// Whether the cost depends on earlier movements than those read so far.
    needs_history: bool,
    /// The cost of the dispensings from each position on.
    sale_costs: Vec<(Position, Option<UnitValue>)>,
}

/// One row of the stock card.
pub(super) struct Movement {
    pub(super) row: CardRow,
    pub(super) contents: PackContents,
    /// The base units, without moves between locations.
    pub(super) flows: StockFlows,
    /// The cost of a purchase. Other receipts only rebook stock.
    purchase: Option<Option<UnitValue>>,
    /// Whether it takes back packs that were recorded by mistake.
    is_unpurchased: bool,
}

/// One change of a batch, with the signs of a change in stock.
pub(super) enum Posting<'a> {
    Purchase(i64, Amount),
    Return(i64, Amount),
    /// A dispensing or a reversal, with the average cost.
    Sale(&'a Movement, Amount, Option<UnitValue>),
    Loss(i64, Amount),
    Correction(i64, Amount),
}

impl Books {
    /// Opens the books, for all medicines or for one.
    pub(super) fn open(
        node: &Node,
        member: MemberId,
        period: Period,
        only: Option<&ProductCode>,
    ) -> Result<Self, Problem> {
        let book = StockBook::open(node, member)?;
        let index = book.index();
        let mut medicines = BTreeMap::<_, Vec<_>>::new();
        for (key, [_, units]) in balance::figures(&book, period.from, period.to)? {
            medicines.entry(links::main_code(&index, member, &key.product)?).or_default().push((key, units.on_hand));
        }
        if let Some(product) = only {
            index.product(product)?.ok_or_else(|| Problem::new(medproof_rules::Rule::ProductAbsent))?;
            let main = links::main_code(&index, member, product)?;
            medicines.retain(|code, _| *code == main);
        }
        let currency = settings::read(book.rows(), member)?.currency;
        Ok(Self { orders: Orders::read(node)?, times: period.times(node), book, member, currency, medicines })
    }
}

impl<'a> MedicineHistory<'a> {
    /// Reads a medicine's movements, and replays those before the period.
    pub(super) fn until_opening(books: &'a Books, medicine: &ProductCode) -> Result<Self, Problem> {
        let codes = links::products(&books.book.index(), books.member, medicine)?;
        let costs = EnteredCosts::read(&books.book.index(), books.member, &codes, &books.currency)?;
        let (prices, contents, batches, movements) = Default::default();
        let mut history = Self { books, costs, prices, contents, batches, movements, revalued: 0 };
        for code in &codes {
            history.prices.insert(code.clone(), PriceHistory::read(&books.book.index(), books.member, code)?);
        }
        for (key, units) in books.medicines.get(medicine).into_iter().flatten() {
            history.batch(key)?.holding.units += units;
        }
        history.read_back(&codes)?;
        history.replay_before(books.times.start, &mut |_, _, _| Ok(()))?;
        Ok(history)
    }

    /// Replays the period.
    pub(super) fn replay(&mut self, post: &mut Post<'_>) -> Result<(), Problem> {
        self.replay_before(self.books.times.end, post)
    }

    fn replay_before(&mut self, end: UnixMillis, post: &mut Post<'_>) -> Result<(), Problem> {
        while let Some(movement) = self.movements.pop_if(|movement| movement.row.time < end) {
            self.revalue_before(movement.row.time, post)?;
            let key = batch_key(&movement.row.key, movement.contents);
            let Some(batch) = self.batches.get_mut(&key) else { continue };
            let holding = &mut batch.holding;
            let prices = self.prices.get(&movement.row.key.product);
            let mut post = |posting| post(&key, prices, posting);
            let StockFlows { received, dispensed, written_off, returned, adjusted, .. } = movement.flows;
            if let Some(cost) = movement.purchase {
                let (amount, correction) = holding.purchase(received, cost);
                post(Posting::Purchase(received, amount))?;
                post(Posting::Correction(0, correction))?;
            } else {
                post(Posting::Correction(received, holding.change(received)))?;
            }
            let (lost, amount) = (adjusted - written_off, holding.change(adjusted - written_off));
            post(if movement.is_unpurchased { Posting::Purchase(lost, amount) } else { Posting::Loss(lost, amount) })?;
            post(Posting::Return(-returned, holding.change(-returned)))?;
            if dispensed != 0 {
                let (change, cost) = (holding.change(-dispensed), batch.sale_cost(self.books, &movement)?);
                if cost == batch.holding.cost {
                    post(Posting::Sale(&movement, change, cost))?;
                } else {
                    let amount = cost.map(|cost| cost.times(-dispensed));
                    post(Posting::Sale(&movement, amount, cost))?;
                    post(Posting::Correction(0, change.zip(amount).map(|(change, amount)| change - amount)))?;
                }
            }
        }
        self.revalue_before(end, post)
    }

    fn revalue_before(&mut self, end: UnixMillis, post: &mut Post<'_>) -> Result<(), Problem> {
        while let Some((_, lot, price)) = self.costs.revaluations.get(self.revalued).filter(|(time, ..)| *time < end) {
            for (key, batch) in self.batches.iter_mut().filter(|((number, _), _)| lot.is_empty() || number == lot) {
                let change = batch.holding.revalue(price.unit_value(batch.contents, &self.books.currency));
                post(key, None, Posting::Correction(0, change))?;
            }
            self.revalued += 1;
        }
        Ok(())
    }

    /// Reads the cards backwards from the end of the period, and takes each movement off its batch's stock.
    fn read_back(&mut self, codes: &[ProductCode]) -> Result<(), Problem> {
        let Books { book, times, .. } = self.books;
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
            if row.time < times.start {
                if self.batches.values().all(|batch| !batch.needs_history) {
                    return Ok(());
                }
                let key = batch_key(&row.key, self.contents(&row.key)?);
                if self.batches.get(&key).is_none_or(|batch| !batch.needs_history) {
                    continue;
                }
            }
            self.take_back(row)?;
        }
    }

    fn take_back(&mut self, row: CardRow) -> Result<(), Problem> {
        let contents = self.contents(&row.key)?;
        let flows = StockFlows { moved_in: 0, moved_out: 0, ..row.movements.units(&row.key, contents) };
        let purchase = if flows.received > 0 { self.purchase(&row, contents)? } else { None };
        let is_unpurchased = row.key.is_serialised
            && flows.adjusted < 0
            && matches!(history::act_at(&self.books.book.index(), LeafIndex(row.position))?, Act::TakeBack(_));
        let batch = self.batch(&row.key)?;
        batch.holding.units -= flows.net();
        batch.needs_history = purchase.is_none() || batch.holding.units != 0;
        self.movements.push(Movement { row, contents, flows, purchase, is_unpurchased });
        Ok(())
    }

    /// Returns the cost of a receipt, or `None` if it is no purchase.
    fn purchase(&self, row: &CardRow, contents: PackContents) -> Result<Option<Option<UnitValue>>, Problem> {
        let Books { book, member, currency, orders, .. } = self.books;
        let (rows, product) = (book.rows(), &row.key.product);
        let (receipt, trade) = if row.key.is_serialised {
            let body = history::body_at(&book.index(), LeafIndex(row.position))?;
            let trade = if let Act::Receive(receive) = &body.act { receive.trade } else { None };
            match MovementNote::find(rows, *member, &body.idempotency)? {
                Some(MovementNote::Identification) => return Ok(None),
                _ if matches!(body.act, Act::PackLotCorrect(_)) => return Ok(None),
                Some(MovementNote::Receipt(_, id)) => (Some(Digest(id)), trade),
                _ => (None, trade),
            }
        } else if journal::entry(rows, *member, row.position)?.details.serial.is_some() {
            return Ok(None);
        } else {
            (RECEIPT_OF_ENTRY.get(rows, &(*member, row.position))?, None)
        };
        let mut price = receipt.map_or(Ok(None), |id| RECEIPT_COSTS.get(rows, &(*member, id, product.clone())))?;
        if let Some(step) = trade.filter(|_| price.is_none()) {
            price = orders::agreed_price(orders, (*member, step), product, currency)?
                .map(|it| Price::new(it, currency, None));
        }
        let stated = price.and_then(|price| price.unit_value(contents, currency));
        Ok(Some(stated.or_else(|| self.late_cost(&row.key, contents, Some(position(row))))))
    }

    fn late_cost(&self, key: &StockKey, contents: PackContents, receipt: Option<Position>) -> Option<UnitValue> {
        self.costs.of_batch(&key.lot.as_str().to_ascii_uppercase(), receipt)?.unit_value(contents, &self.books.currency)
    }

    fn batch(&mut self, key: &StockKey) -> Result<&mut Batch, Problem> {
        let contents = self.contents(key)?;
        let holding = Holding { units: 0, cost: self.late_cost(key, contents, None) };
        let new = || Batch {
            lot: key.lot.as_str().to_owned(),
            contents,
            holding,
            needs_history: true,
            sale_costs: Vec::new(),
        };
        Ok(self.batches.entry(batch_key(key, contents)).or_insert_with(new))
    }

    fn contents(&mut self, key: &StockKey) -> Result<PackContents, Problem> {
        Ok(match self.contents.entry(key.clone()) {
            Entry::Occupied(known) => *known.get(),
            Entry::Vacant(new) => *new.insert(self.books.book.contents(key)?),
        })
    }
}

impl Batch {
    /// Returns the cost of a dispensing, which is the current one, or for a reversal that of its dispensing.
    fn sale_cost(&mut self, books: &Books, movement: &Movement) -> Result<Option<UnitValue>, Problem> {
        let (sold_at, current) = (handovers::sold_at(books, movement)?, self.holding.cost);
        let is_earlier = |at: &Position| discriminant(at) == discriminant(&sold_at) && *at <= sold_at;
        let earlier = self.sale_costs.iter().rfind(|(at, _)| is_earlier(at)).map(|(_, cost)| *cost);
        if movement.flows.dispensed < 0 {
            return Ok(earlier.unwrap_or(current));
        }
        self.sale_costs.extend((earlier != Some(current)).then_some((sold_at, current)));
        Ok(current)
    }
}

/// Returns the place of a row in the books.
pub(super) const fn position(row: &CardRow) -> Position {
    if row.key.is_serialised { Position::Log(row.position) } else { Position::Journal(row.position) }
}

/// A receiver of each posting, with its batch and its product's selling prices.
pub(super) type Post<'a> = dyn FnMut(&BatchKey, Option<&PriceHistory>, Posting<'_>) -> Result<(), Problem> + 'a;

fn batch_key(key: &StockKey, contents: PackContents) -> BatchKey {
    (LotKey::from(&key.lot).as_str().into(), contents.size())
}
