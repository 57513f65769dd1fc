//! A batch's stock and cost, with the steps behind its average.
//!
//! Correcting a receipt changes its step and computes the average again. The stock on hand is then worth what it would
//! have been without the mistake.

use super::holding::{Amount, Holding, difference};
use crate::domain::{money::UnitValue, prices::costs::ReceivedBatch};

pub(super) struct BatchAccount {
    pub(super) holding: Holding,
    /// The stock before the first step.
    start: Holding,
    /// The steps since the last purchase into empty stock.
    steps: Vec<Step>,
    /// The cost at the last surplus or loss among them.
    adjusted_cost: Option<UnitValue>,
}

enum Step {
    Purchase(Option<ReceivedBatch>, Holding),
    Change(i64),
    Adjustment(i64),
    Revaluation(Option<UnitValue>),
}

impl BatchAccount {
    pub(super) const fn new(holding: Holding) -> Self {
        Self { holding, start: holding, steps: Vec::new(), adjusted_cost: None }
    }

    /// Like [`Holding::purchase`].
    pub(super) fn purchase(&mut self, receipt: Option<ReceivedBatch>, goods: Holding) -> (Amount, Amount) {
        if self.holding.units == 0 {
            self.steps.clear();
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

    /// Like [`Holding::revalue`].
    pub(super) fn revalue(&mut self, cost: Option<UnitValue>) -> Amount {
        self.record(Step::Revaluation(cost));
        self.holding.revalue(cost)
    }

    /// Adds `units` to a receipt, or gives it another cost. Returns the change in the value of the stock.
    pub(super) fn amend(&mut self, receipt: &ReceivedBatch, units: i64, cost: Option<UnitValue>) -> Amount {
        let mut rest = units;
        let mut is_found = false;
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
                Step::Change(units) | Step::Adjustment(units) => holding.units += units,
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
