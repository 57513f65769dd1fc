//! A batch's stock and cost, with the steps behind its average.
//!
//! Correcting a receipt changes its step and computes the average again. The stock on hand is then worth what it would
//! have been without the mistake.

use super::holding::{Amount, Holding, difference};
use crate::domain::{
    money::UnitValue,
    prices::{Position, costs::ReceivedBatch},
};

pub(super) struct BatchAccount {
    pub(super) holding: Holding,
    /// The stock before the first step.
    start: Holding,
    /// The steps since the last purchase into empty stock.
    steps: Vec<Step>,
    /// The cost at the last surplus or loss among them.
    adjusted_cost: Option<UnitValue>,
    /// The earlier values of `start` and `steps`. Reversing a removal can show that the stock was never empty.
    earlier: Vec<(Holding, Vec<Step>)>,
}

enum Step {
    Purchase(Option<ReceivedBatch>, Holding),
    Change(i64),
    Adjustment(i64),
    /// The place of a write-off, return or shipment, with the changes in stock and value that still stand.
    Removal(Position, i64, Amount),
    Revaluation(Option<UnitValue>),
}

impl BatchAccount {
    pub(super) const fn new(holding: Holding) -> Self {
        Self { holding, start: holding, steps: Vec::new(), adjusted_cost: None, earlier: Vec::new() }
    }

    /// Like [`Holding::purchase`].
    pub(super) fn purchase(&mut self, receipt: Option<ReceivedBatch>, goods: Holding) -> (Amount, Amount) {
        if self.holding.units == 0 {
            self.earlier.push((self.start, std::mem::take(&mut self.steps)));
            self.adjusted_cost = None;
        }
        self.record(Step::Purchase(receipt, goods));
        self.holding.purchase(goods.units, goods.cost)
    }

    /// Like [`Holding::change`].
    pub(super) fn change(&mut self, units: i64) -> Amount {
        match self.steps.last_mut() {
            Some(Step::Change(sum)) => *sum += units,
            _ => self.record(Step::Change(units)),
        }
        self.holding.change(units)
    }

    /// Like [`Self::change`], for a surplus or a loss, or for the reversal of an earlier one at its own cost.
    /// Returns its amount, and the correction of the remaining stock.
    pub(super) fn adjust(&mut self, units: i64, is_reversal: bool) -> (Amount, Amount) {
        let is_opposite = |step: &&mut Step| matches!(step, Step::Adjustment(it) if it.signum() == -units.signum());
        let before = self.holding;
        self.adjusted_cost = self.adjusted_cost.filter(|_| is_reversal).or(before.cost);
        let earlier = self.adjusted_cost.filter(|cost| Some(*cost) != before.cost).map(|cost| cost.times(units));
        if let Some(Step::Adjustment(reversed)) =
            is_reversal.then(|| self.steps.iter_mut().rfind(is_opposite)).flatten()
        {
            *reversed += units;
            self.holding.cost = if earlier.is_some() { self.average() } else { before.cost };
        } else {
            self.record(Step::Adjustment(units));
        }
        self.holding.units += units;
        let change = difference(self.holding.value(), before.value());
        if earlier.is_some() { (earlier, difference(change, earlier)) } else { (change, Some(0)) }
    }

    /// Like [`Self::adjust`], for the removal `entry`. Positive `units` reverse it at its own cost.
    pub(super) fn remove(&mut self, entry: Position, units: i64) -> (Amount, Amount) {
        if units < 0 {
            let amount = { self.holding }.change(units);
            self.record(Step::Removal(entry, units, amount));
            return (self.holding.change(units), Some(0));
        }
        let before = self.holding.value();
        let mut rest = units;
        let mut sum = Some(0);
        while rest > 0
            && let Some(Step::Removal(_, removed, amount)) = self.find_removal(entry)
        {
            let part = rest.min(-*removed);
            let value = amount.map(|amount| amount.saturating_mul(part.into()) / i128::from(-*removed));
            *removed += part;
            *amount = difference(*amount, value);
            sum = difference(sum, value);
            rest -= part;
        }
        if rest < units {
            self.holding = Holding { units: self.holding.units + units - rest, cost: self.average() };
        }
        let sum = sum.zip(self.change(rest)).map(|(own, at_average)| own + at_average);
        let change = difference(self.holding.value(), before);
        (sum, if change == sum { Some(0) } else { difference(change, sum) })
    }

    /// Returns the change in value that `units` of the removal `entry` have made.
    pub(super) fn removed_value(&self, entry: Position, units: i64) -> Amount {
        let mut steps = self.earlier.iter().flat_map(|(_, steps)| steps).chain(&self.steps);
        steps.find_map(|step| match step {
            Step::Removal(it, removed @ ..0, amount) if *it == entry => {
                Some(amount.map(|amount| amount.saturating_mul(units.into()) / i128::from(-*removed)))
            }
            _ => None,
        })?
    }

    /// Finds the newest step that still removes units for `entry`, and makes it a part of the average again.
    fn find_removal(&mut self, entry: Position) -> Option<&mut Step> {
        let is_its = |step: &Step| matches!(step, Step::Removal(it, ..0, _) if *it == entry);
        if !self.steps.iter().any(is_its) {
            let first = self.earlier.iter().rposition(|(_, steps)| steps.iter().any(is_its))?;
            self.start = self.earlier.get(first)?.0;
            self.steps.splice(..0, self.earlier.drain(first..).flat_map(|(_, steps)| steps));
        }
        self.steps.iter_mut().rfind(|step| is_its(step))
    }

    /// Like [`Holding::revalue`].
    pub(super) fn revalue(&mut self, cost: Option<UnitValue>) -> Amount {
        self.record(Step::Revaluation(cost));
        self.holding.revalue(cost)
    }

    /// Adds `units` to a receipt, or gives it another cost. Returns the change in the value of the stock.
    pub(super) fn amend(&mut self, receipt: &ReceivedBatch, units: i64, cost: Option<UnitValue>) -> Amount {
        let mut rest = units;
        let mut is_found = false;
        for step in self.earlier.iter_mut().flat_map(|(_, steps)| steps) {
            if let Step::Purchase(Some(of_step), goods) = step
                && of_step == receipt
            {
                goods.cost = cost.or(goods.cost);
            }
        }
        for step in &mut self.steps {
            if let Step::Purchase(Some(of_step), goods) = step
                && of_step == receipt
            {
                let change = rest.max(-goods.units);
                *goods = Holding { units: goods.units + change, cost: cost.or(goods.cost) };
                rest -= change;
                is_found = true;
            }
        }
        if !is_found {
            return self.change(units);
        }
        self.steps.push(Step::Change(rest));
        let before = self.holding.value();
        self.holding = Holding { units: self.holding.units + units, cost: self.average() };
        Some(self.holding.value()? - before?)
    }

    fn average(&self) -> Option<UnitValue> {
        let mut holding = self.start;
        for (index, step) in self.steps.iter().enumerate() {
            match step {
                Step::Purchase(_, goods) if goods.units == 0 && index > 0 => {}
                Step::Purchase(_, goods) => _ = holding.purchase(goods.units, goods.cost),
                Step::Change(units) | Step::Adjustment(units) | Step::Removal(_, units, _) => holding.units += units,
                Step::Revaluation(cost) => holding.cost = *cost,
            }
        }
        holding.cost
    }

    fn record(&mut self, step: Step) {
        if self.steps.is_empty() {
            self.start = self.holding;
        }
        self.steps.push(step);
    }
}
