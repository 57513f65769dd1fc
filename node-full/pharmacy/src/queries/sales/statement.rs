//! The exact figures of each batch in a period, and the joining of periods.

use super::{
    books::Books,
    holding::{Amount, difference},
    movements::{self, BatchKey, MedicineHistory, Posting},
    types::ValueColumns,
};
use crate::domain::{
    medicines::{service::past_links::PastLinks, types::quantity::PackContents},
    money::UnitValue,
    stock::inventory::service::balance::name_with_strength,
};
use medproof_basics::messages::Language;
use medproof_core::identity::ProductCode;
use medproof_platform::api::problem::Problem;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The rows of a period, by the medicine's main code and the batch.
#[derive(Default)]
pub(super) struct Statement(pub(super) BTreeMap<(ProductCode, BatchKey), StatementRow>);

/// The figures of one batch. Closed months store this.
#[derive(Clone, Deserialize, Serialize)]
pub(super) struct StatementRow {
    pub(super) name_en: String,
    pub(super) name_zh: String,
    pub(super) lot: String,
    pub(super) contents: PackContents,
    pub(super) figures: ValueColumns<Sum>,
    /// The opening stock that was imported in the period. It stays apart, so that periods can be joined.
    #[serde(default)]
    pub(super) imported: Sum,
}

/// The running sum of a figure.
#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize, Serialize)]
pub(super) struct Sum {
    pub(super) units: i64,
    pub(super) known: i128,
    pub(super) missing: usize,
}

impl Statement {
    /// Computes the figures from the books.
    pub(super) fn compute(books: &Books) -> Result<Self, Problem> {
        let mut rows = BTreeMap::new();
        for medicine in books.medicines.keys() {
            let mut history = MedicineHistory::until_opening(books, medicine)?;
            let name = |language| name_with_strength(&books.book.index(), books.member, medicine, language);
            let name_en = name(Language::English)?;
            let name_zh = name(Language::Chinese)?;
            for (key, (figures, imported)) in figures(books, &mut history)? {
                let Some(batch) = history.batches.get(&key) else { continue };
                let row = StatementRow {
                    name_en: name_en.clone(),
                    name_zh: name_zh.clone(),
                    lot: batch.lot.clone(),
                    contents: batch.contents,
                    figures,
                    imported,
                };
                rows.insert((medicine.clone(), key), row);
            }
        }
        Ok(Self(rows))
    }

    /// Sums the rows of the codes that `links` treats as one medicine.
    pub(super) fn regrouped(self, links: &PastLinks) -> Self {
        let mut rows = BTreeMap::<_, StatementRow>::new();
        for ((product, batch), row) in self.0 {
            let entry = rows.entry((links.main_code(&product).clone(), batch));
            let add = |sum: &mut StatementRow| {
                sum.figures.add(&row.figures);
                sum.imported = sum.imported.plus(row.imported);
            };
            entry.and_modify(add).or_insert(row);
        }
        Self(rows)
    }

    /// Adds the period that follows.
    pub(super) fn followed_by(mut self, next: Self) -> Self {
        for (_, row) in self.0.iter_mut().filter(|(key, _)| !next.0.contains_key(key)) {
            row.figures.append(&ValueColumns::default());
        }
        for (key, row) in next.0 {
            let (mut figures, imported) = self.0.remove(&key).map(|it| (it.figures, it.imported)).unwrap_or_default();
            figures.append(&row.figures);
            self.0.insert(key, StatementRow { figures, imported: imported.plus(row.imported), ..row });
        }
        self
    }

    /// Makes the period open with the closing stock of the `previous` one. A cost that was missing then is taken from today.
    pub(super) fn opened_with(self, mut previous: Self) -> Self {
        for (key, row) in &mut previous.0 {
            let closed = row.figures.closing;
            let own = self.0.get(key).map(|own| own.figures.opening);
            let opening = own.filter(|own| closed.missing > 0 && own.units == closed.units).unwrap_or(closed);
            row.imported = Sum::default();
            row.figures = ValueColumns { opening, closing: opening, ..ValueColumns::default() };
        }
        previous.followed_by(self)
    }
}

/// Returns each batch's figures, and its imported opening stock.
fn figures(
    books: &Books,
    history: &mut MedicineHistory<'_>,
) -> Result<BTreeMap<BatchKey, (ValueColumns<Sum>, Sum)>, Problem> {
    let mut figures = BTreeMap::<_, (ValueColumns<Sum>, Sum)>::new();
    for (key, batch) in &history.batches {
        figures
            .entry(key.clone())
            .or_default()
            .0
            .opening
            .add(batch.account.holding.units, batch.account.holding.value());
    }
    let mut unpriced = BTreeMap::<BatchKey, i64>::new();
    let mut uncosted = BTreeMap::<BatchKey, Vec<i64>>::new();
    history.replay(&mut |key, prices, posting| {
        if let Posting::Purchase(units, None) = posting {
            uncosted.entry(key.clone()).or_default().push(units);
        }
        let Some((row, imported)) = figures.get_mut(key) else { return Ok(()) };
        let mut sell = |units: i64, amount, price: Option<UnitValue>| {
            if price.is_none() {
                *unpriced.entry(key.clone()).or_default() += units;
            }
            row.sales.subtract(-units, amount);
            row.revenue.add(units, price.map(|price| price.times(units)));
        };
        match posting {
            Posting::Opening(units, amount) => imported.add(units, amount),
            Posting::Purchase(units, amount) => row.purchases.add(units, amount),
            Posting::Correction(units, amount) => row.corrections.add(units, amount),
            Posting::Return(units, amount) => row.returns.subtract(units, amount),
            Posting::Loss(units, amount) => row.losses.subtract(units, amount),
            Posting::Shipment(units, amount, price) => sell(-units, amount, price),
            Posting::Sale(movement, amount, _) => {
                let price = books.price(prices, movements::sold_at(books, movement)?, movement.size.contents)?;
                sell(movement.flows.dispensed, amount, price);
            }
            Posting::VoidSale(_) => {}
        }
        Ok(())
    })?;
    for (key, batch) in &history.batches {
        let (row, imported) = figures.entry(key.clone()).or_default();
        row.closing.add(batch.account.holding.units, batch.account.holding.value());
        // Sales without a price that were all undone leave nothing missing.
        if unpriced.get(key) == Some(&0) {
            row.revenue.missing = 0;
        }
        // Nor do receipts without a cost that were all reversed. A posting without units is an unknown change of cost.
        if uncosted.get(key).is_some_and(|units| !units.contains(&0) && units.iter().sum::<i64>() == 0) {
            row.purchases.missing = 0;
            row.derive_corrections(*imported);
        }
    }
    Ok(figures)
}

impl Sum {
    pub(super) fn add(&mut self, units: i64, amount: Amount) {
        self.units += units;
        self.known = self.known.saturating_add(amount.unwrap_or(0));
        self.missing += usize::from(amount.is_none());
    }

    pub(super) const fn plus(self, other: Self) -> Self {
        Self {
            units: self.units + other.units,
            known: self.known.saturating_add(other.known),
            missing: self.missing + other.missing,
        }
    }

    fn subtract(&mut self, units: i64, amount: Amount) {
        self.add(-units, amount.map(i128::saturating_neg));
    }

    pub(super) fn amount(self) -> Amount {
        (self.missing == 0).then_some(self.known)
    }
}

impl ValueColumns<Sum> {
    fn add(&mut self, other: &Self) {
        self.all_mut().into_iter().zip(other.all()).for_each(|(sum, figure)| *sum = sum.plus(*figure));
    }

    /// Adds the following period. If that opens with other figures than this one closed with, they are a correction.
    fn append(&mut self, next: &Self) {
        let units = next.opening.units - self.closing.units;
        let amount = difference(next.opening.amount(), self.closing.amount());
        self.corrections.add(units, amount.or((units == 0).then_some(0)));
        self.closing = Sum::default();
        self.add(&Self { opening: Sum::default(), ..next.clone() });
    }

    /// Sets the corrections to the amount that balances the row, if all other amounts are known.
    fn derive_corrections(&mut self, imported: Sum) {
        let added = self.opening.plus(imported).plus(self.purchases);
        let left = self.returns.plus(self.sales).plus(self.losses).plus(self.closing);
        if let Some(known) = difference(left.amount(), added.amount()) {
            self.corrections = Sum { known, missing: 0, ..self.corrections };
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.all().iter().all(|sum| (sum.units, sum.known) == (0, 0))
    }
}

impl<T> ValueColumns<T> {
    /// Returns the figures in the order of their fields.
    pub const fn all(&self) -> [&T; 8] {
        let Self { opening, purchases, returns, sales, losses, corrections, closing, revenue } = self;
        [opening, purchases, returns, sales, losses, corrections, closing, revenue]
    }

    pub(super) const fn all_mut(&mut self) -> [&mut T; 8] {
        let Self { opening, purchases, returns, sales, losses, corrections, closing, revenue } = self;
        [opening, purchases, returns, sales, losses, corrections, closing, revenue]
    }

    pub(super) fn map<U>(&self, convert: impl Fn(&T) -> U) -> ValueColumns<U> {
        let [opening, purchases, returns, sales, losses, corrections, closing, revenue] = self.all().map(convert);
        ValueColumns { opening, purchases, returns, sales, losses, corrections, closing, revenue }
    }
}
