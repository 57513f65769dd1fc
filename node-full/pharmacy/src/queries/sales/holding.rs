//! The moving average cost of one batch.
//!
//! Only a purchase or a revaluation changes the average. Any other movement is worth the difference between the rounded
//! values before and after it, so the amounts add up exactly and an empty batch is worth nothing.

use crate::domain::money::UnitValue;

/// An amount in the currency's minor unit, or `None` if a price is missing.
pub(super) type Amount = Option<i128>;

/// The stock of a batch with its cost.
#[derive(Clone, Copy, Debug)]
pub(super) struct Holding {
    pub(super) units: i64,
    pub(super) cost: Option<UnitValue>,
}

impl Holding {
    pub(super) fn value(self) -> Amount {
        if self.units == 0 { Some(0) } else { self.cost.map(|cost| cost.times(self.units)) }
    }

    /// Adds or removes units at the average cost, and returns the change in value.
    pub(super) fn change(&mut self, units: i64) -> Amount {
        let before = self.value();
        self.units += units;
        if units == 0 { Some(0) } else { Some(self.value()? - before?) }
    }

    /// Adds purchased units, and returns their amount and the correction. There is a correction only if the books
    /// have a dispensing just before its receipt, because the clocks of ledger and journal differ.
    pub(super) fn purchase(&mut self, units: i64, cost: Option<UnitValue>) -> (Amount, Amount) {
        let (before, amount) = (*self, cost.map(|cost| cost.times(units)));
        let sum = before.value().zip(amount).map(|(value, amount)| value.saturating_add(amount));
        self.units += units;
        self.cost = if before.units > 0 { sum.map(|sum| UnitValue::of_amount(sum, self.units)) } else { cost };
        (amount, Some(self.value().zip(sum).map_or(0, |(value, sum)| value - sum)))
    }

    /// Sets the cost, and returns the change in value.
    pub(super) fn revalue(&mut self, cost: Option<UnitValue>) -> Amount {
        let before = self.value();
        self.cost = cost;
        Some(self.value()? - before?)
    }
}

/// Subtracts `other` from `one`.
pub(super) fn difference(one: Amount, other: Amount) -> Amount {
    Some(one?.saturating_sub(other?))
}
