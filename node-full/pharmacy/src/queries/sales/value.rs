//! The month-end report: each batch's opening stock, purchases, sales, losses and closing stock, in units and money.

use super::{
    handovers,
    holding::Amount,
    movements::{BatchKey, Books, MedicineHistory, Posting},
    types::{StockValue, ValueColumns, ValueFigure, ValueRow, ValueSum},
};
use crate::domain::{
    money::format_amount,
    stock::inventory::service::balance::{BalanceQuery, Period, name_with_strength},
};
use medproof_basics::{clock::format_day, identifiers::product_text};
use medproof_core::{
    coverage::is_same_lot,
    identity::{Day, Lot, MemberId, ProductCode},
};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use std::collections::BTreeMap;

/// The running sum of a figure.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Sum {
    units: i64,
    known: i128,
    missing: usize,
}

/// Builds the report of `member`.
pub fn report(node: &Node, member: MemberId, query: &BalanceQuery) -> Result<StockValue, Problem> {
    let period = Period::new(node, query.from, query.to)?;
    let books = Books::open(node, member, period, query.product.as_ref())?;
    let format = |amount| format_amount(amount, &books.currency);
    let (mut rows, mut sum) = (Vec::new(), ValueColumns::<Sum>::default());
    for medicine in books.medicines.keys() {
        let mut history = MedicineHistory::until_opening(&books, medicine)?;
        let name = name_with_strength(&books.book.index(), member, medicine, query.language)?;
        for (key, figures) in figures(&books, &mut history)? {
            let Some(batch) = history.batches.get(&key).filter(|_| !figures.is_empty()) else { continue };
            sum.all_mut().into_iter().zip(figures.all()).for_each(|(sum, figure)| sum.add(0, figure.amount()));
            let figures =
                figures.map(|figure| ValueFigure { units: figure.units, amount: figure.amount().map(format) });
            let product = product_text(medicine);
            rows.push(ValueRow {
                product,
                name: name.clone(),
                lot: batch.lot.clone(),
                contents: batch.contents,
                figures,
            });
        }
    }
    rows.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(StockValue {
        from: format_day(period.from),
        to: format_day(period.to),
        total: rows.len(),
        sum: sum.map(|sum| ValueSum {
            amount: sum.amount().map(format),
            known: format(sum.known),
            missing: sum.missing,
        }),
        rows: query.page.of(rows).collect(),
        currency: books.currency.clone(),
    })
}

/// Returns true if a batch, or without `lot` any batch of the medicine, has ever had stock without a cost.
pub fn lacks_cost(node: &Node, member: MemberId, product: &ProductCode, lot: Option<&Lot>) -> Result<bool, Problem> {
    let books = Books::open(node, member, Period::new(node, Some(Day(0)), None)?, Some(product))?;
    let Some(medicine) = books.medicines.keys().next() else { return Ok(false) };
    let mut figures = figures(&books, &mut MedicineHistory::until_opening(&books, medicine)?)?;
    figures.retain(|(number, _), _| lot.is_none_or(|lot| is_same_lot(lot.as_str(), number)));
    Ok(figures
        .values()
        .any(|row| [row.purchases, row.sales, row.losses, row.closing].iter().any(|sum| sum.missing > 0)))
}

fn figures(books: &Books, history: &mut MedicineHistory<'_>) -> Result<BTreeMap<BatchKey, ValueColumns<Sum>>, Problem> {
    let mut figures = BTreeMap::<_, ValueColumns<Sum>>::new();
    for (key, batch) in &history.batches {
        figures.entry(key.clone()).or_default().opening.add(batch.holding.units, batch.holding.value());
    }
    history.replay(&mut |key, prices, posting| {
        let Some(row) = figures.get_mut(key) else { return Ok(()) };
        match posting {
            Posting::Purchase(units, amount) => row.purchases.add(units, amount),
            Posting::Correction(units, amount) => row.corrections.add(units, amount),
            Posting::Return(units, amount) => row.returns.subtract(units, amount),
            Posting::Loss(units, amount) => row.losses.subtract(units, amount),
            Posting::Sale(movement, amount, _) => {
                let (units, position) = (movement.flows.dispensed, handovers::sold_at(books, movement)?);
                let price =
                    prices.and_then(|prices| prices.at(position)?.unit_value(movement.contents, &books.currency));
                row.sales.subtract(-units, amount);
                row.revenue.add(units, price.map(|price| price.times(units)));
            }
        }
        Ok(())
    })?;
    for (key, batch) in &history.batches {
        figures.entry(key.clone()).or_default().closing.add(batch.holding.units, batch.holding.value());
    }
    Ok(figures)
}

impl Sum {
    fn add(&mut self, units: i64, amount: Amount) {
        self.units += units;
        self.known = self.known.saturating_add(amount.unwrap_or(0));
        self.missing += usize::from(amount.is_none());
    }

    fn subtract(&mut self, units: i64, amount: Amount) {
        self.add(-units, amount.map(i128::saturating_neg));
    }

    fn amount(self) -> Amount {
        (self.missing == 0).then_some(self.known)
    }
}

impl ValueColumns<Sum> {
    fn is_empty(&self) -> bool {
        self.all().iter().all(|sum| (sum.units, sum.known) == (0, 0))
    }
}

impl<T> ValueColumns<T> {
    /// Returns the figures in the order of their fields.
    pub const fn all(&self) -> [&T; 8] {
        let Self { opening, purchases, returns, sales, losses, corrections, closing, revenue } = self;
        [opening, purchases, returns, sales, losses, corrections, closing, revenue]
    }

    const fn all_mut(&mut self) -> [&mut T; 8] {
        let Self { opening, purchases, returns, sales, losses, corrections, closing, revenue } = self;
        [opening, purchases, returns, sales, losses, corrections, closing, revenue]
    }

    fn map<U>(&self, convert: impl Fn(&T) -> U) -> ValueColumns<U> {
        let [opening, purchases, returns, sales, losses, corrections, closing, revenue] = self.all().map(convert);
        ValueColumns { opening, purchases, returns, sales, losses, corrections, closing, revenue }
    }
}
