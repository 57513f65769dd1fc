//! The quantity that an order still allows, in all and in the current fill.

use super::{
    orders::{Line, Order, Orders},
    types::LineState,
};
use medproof_basics::{error::Result, identifiers::parse_typed_product};
use medproof_records::UnorderedFill;
use std::collections::BTreeSet;

/// The quantities in the line's unit.
#[derive(Clone, Copy)]
pub(super) struct Remainder {
    /// The rest of all fills.
    pub(super) total: f64,
    /// The part of it that may leave now.
    pub(super) available: f64,
    /// The size of the current fill, or of the whole order.
    pub(super) fill: f64,
    /// The quantity that has left beyond the order.
    pub(super) excess: f64,
}

impl Orders<'_> {
    /// Returns `None` if the line has no quantity, or a dispensing cannot be converted into its unit.
    pub(super) fn remainder(&self, order: &Order<'_>, line: &Line<'_>) -> Result<Option<Remainder>> {
        let terms = &line.request.order;
        let given = line.coverage.sum(order.fills.iter().map(|it| &it.fill))?;
        let Some((quantity, given)) = terms.quantity.zip(given) else { return Ok(None) };
        let total = rounded(quantity - given).max(0.0);
        let excess = rounded(given - quantity).max(0.0);
        let Some(limits) = terms.fill_limits else {
            return Ok(Some(Remainder { total, available: total, fill: quantity, excess }));
        };
        let start = self.validity.fill_start(limits.interval_s);
        let recent = line.coverage.sum(order.fills.iter().filter(|it| it.time >= start).map(|it| &it.fill))?;
        let recent = recent.unwrap_or(given);
        let fill = if rounded(given - recent) > 0.0 { limits.later } else { limits.first };
        Ok(Some(Remainder { total, available: rounded(fill - recent).min(total).max(0.0), fill, excess }))
    }

    /// Returns the quantity that left without a valid order and that this one may be meant to cover, as after a verbal
    /// order: in all, and during the current fill. Orders that arrived in between take their share first. Returns `None`
    /// if it cannot be converted.
    pub(super) fn advance(&self, order: &Order<'_>, line: &Line<'_>) -> Result<Option<(f64, f64)>> {
        let is_meant = |given: &&UnorderedFill| {
            let product = given.fill.product.as_deref().and_then(parse_typed_product);
            product.is_some_and(|it| line.coverage.covers(&it)) && given.counted.is_none_or(|id| !order.has(id))
        };
        let first = order.copies.iter().map(|copy| copy.request).min_by_key(|it| it.received);
        for given in first.into_iter().flat_map(|it| &it.unordered_fills) {
            if self.may_be_substitute(order, line, given)? {
                return Ok(None);
            }
        }
        let given: Vec<_> = first
            .into_iter()
            .flat_map(|it| &it.unordered_fills)
            .filter(is_meant)
            .filter(|it| !self.is_corrected(it))
            .collect();
        let Some(start) = given.iter().map(|it| it.time).min() else { return Ok(Some((0.0, 0.0))) };
        let sum = |line: &Line<'_>| line.coverage.sum(given.iter().map(|it| &it.fill));
        let parents: BTreeSet<_> =
            self.all.iter().flat_map(|it| self.parents(it)).map(|(_, it)| it.request.id).collect();
        let is_issued = |it: &&Line<'_>| {
            it.coverage.has_medicine_of(&line.coverage)
                && matches!(it.request.order.status.as_str(), "active" | "completed")
                && !self.may_be_copies(line, it)
                && !parents.contains(&it.request.id)
        };
        let mut uncovered = 1.0_f64;
        let between = self.all.iter().filter(|it| (start..order.received()).contains(&it.received()));
        for other in between.filter(|it| it.is_order() && !it.is_replaced) {
            let Some(cover) = other.in_force().find(is_issued) else { continue };
            uncovered -= self.remainder(other, cover)?.zip(sum(cover)?).map_or(0.0, |(left, all)| left.total / all);
        }
        let since = line.request.order.fill_limits.map(|limits| self.validity.fill_start(limits.interval_s));
        let recent = line.coverage.sum(given.iter().filter(|it| Some(it.time) >= since).map(|it| &it.fill))?;
        let total = sum(line)?.map(|all| all * uncovered.max(0.0));
        Ok(total.zip(recent).map(|(total, recent)| (total, recent.min(total))))
    }

    /// Returns true for another product of the line's substance, unless staff have filled the line since.
    fn may_be_substitute(&self, order: &Order<'_>, line: &Line<'_>, given: &UnorderedFill) -> Result<bool> {
        let Some(product) = given.fill.product.as_deref().and_then(parse_typed_product) else { return Ok(false) };
        let is_its_substitute = |other: &Order<'_>| {
            given.counted.is_some_and(|id| other.has(id)) && !other.in_force().any(|it| it.coverage.covers(&product))
        };
        if line.coverage.covers(&product)
            || given.fill.value <= 0.0
            || self.all.iter().any(is_its_substitute)
            || order.fills.iter().any(|it| it.time >= given.time)
        {
            return Ok(false);
        }
        let name = line.coverage.medicine(&product)?.name();
        Ok(line.coverage.medicines()?.iter().any(|own| own.has_substance_of(&name) == Some(true)))
    }

    /// Returns true if the line that a dispensing counts against has been typed again, and now covers it.
    fn is_corrected(&self, given: &UnorderedFill) -> bool {
        self.all.iter().filter(|it| given.counted.is_some_and(|id| it.has(id))).any(|order| {
            order.in_force().filter(|it| it.is_typed() && it.request.received > given.time).any(|line| {
                self.state(order, line) == LineState::Open
                    && matches!(self.remainder(order, line), Ok(Some(left)) if left.excess <= 0.0)
            })
        })
    }
}

/// Rounds so that thirds of a pack add up to a whole one.
pub(super) fn rounded(quantity: f64) -> f64 {
    (quantity * PRECISION).round() / PRECISION + 0.0
}

const PRECISION: f64 = 1e6;
