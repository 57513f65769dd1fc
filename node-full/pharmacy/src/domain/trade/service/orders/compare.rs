//! Compares products and quantities with the outstanding part of an order.

use super::{Order, product_key, tally::Tally};
use medproof_basics::code::Code;
use medproof_core::identity::{PackId, ProductCode};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::problem::Problem;
use std::collections::{BTreeMap, HashSet};

/// The side that compares. The seller also counts packs in transit; the buyer counts only what it has received.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Direction {
    Shipping,
    Receiving,
}

/// The quantities that an order still allows. Each accepted item reduces them.
pub(super) struct Allowance<'a> {
    index: &'a LedgerIndex<'a>,
    order: &'a Order,
    /// The ordered quantities, if this node has the lines.
    ordered: Option<BTreeMap<ProductCode, u64>>,
    used: BTreeMap<ProductCode, u64>,
    accepted: HashSet<PackId>,
}

impl<'a> Allowance<'a> {
    /// Computes the allowance. `is_compared` selects the packs that will be passed to [`Self::take_packs`], so that
    /// they do not count twice if they are already in the tally.
    pub(super) fn new(
        index: &'a LedgerIndex<'a>,
        order: &'a Order,
        tally: &Tally,
        direction: Direction,
        is_compared: &dyn Fn(&PackId) -> bool,
    ) -> Result<Self, Problem> {
        let used = tally.progress(index, order.head.buyer, is_compared)?.into_iter().map(|(product, progress)| {
            (product, progress.received + if direction == Direction::Shipping { progress.in_transit } else { 0 })
        });
        Ok(Self { index, order, ordered: order.quantities(index)?, used: used.collect(), accepted: HashSet::new() })
    }

    /// Accepts a pack or a case's contents as a whole, or returns the reason why they do not fit.
    pub(super) fn take_packs(&mut self, packs: &[PackId]) -> Result<Option<Problem>, Problem> {
        let mut counts: BTreeMap<ProductCode, u64> = BTreeMap::new();
        for pack in packs.iter().filter(|pack| !self.accepted.contains(*pack)) {
            *counts.entry(pack.product.clone()).or_default() += 1;
        }
        let problem = self.take(&counts.into_iter().collect::<Vec<_>>())?;
        if problem.is_none() {
            self.accepted.extend(packs.iter().cloned());
        }
        Ok(problem)
    }

    /// Accepts quantities of products as a whole, or returns the reason why they do not fit.
    pub(super) fn take(&mut self, goods: &[(ProductCode, u64)]) -> Result<Option<Problem>, Problem> {
        if self.order.cancellation.is_some() {
            return Ok(Some(self.order.problem(Code::RequestOrderCancelled)));
        }
        let Some(ordered) = &self.ordered else { return Ok(None) };
        let mut totals = BTreeMap::new();
        for (code, quantity) in goods {
            let product = product_key(self.index, self.order.head.buyer, code)?;
            let problem = |code: Code| self.order.problem(code).with("product", product.code());
            let Some(limit) = ordered.get(&product) else {
                return Ok(Some(problem(Code::RequestOrderProduct)));
            };
            let total = totals.get(&product).or(self.used.get(&product)).copied().unwrap_or(0) + quantity;
            if total > *limit {
                return Ok(Some(problem(Code::RequestOrderQuantity).with("ordered", limit).with("total", total)));
            }
            totals.insert(product, total);
        }
        self.used.extend(totals);
        Ok(None)
    }
}
