//! The quantity that an order still allows, in all and in the current fill.

use super::orders::{Line, Order, Orders};
use medproof_basics::{error::Result, identifiers::parse_typed_product};
use medproof_records::{Fill, UnorderedFill};

/// The quantities in the line's unit.
#[derive(Clone, Copy)]
pub(super) struct Remainder {
    /// The rest of all fills.
    pub(super) total: f64,
    /// The part of it that may leave now.
    pub(super) available: f64,
    /// The size of the current fill, or of the whole order.
    pub(super) fill: f64,
}

impl Orders<'_> {
    /// Returns `None` if the line has no quantity, or a dispensing cannot be converted into its unit.
    pub(super) fn remainder(&self, order: &Order<'_>, line: &Line<'_>) -> Result<Option<Remainder>> {
        let terms = &line.request.order;
        let given = line.coverage.sum(order.fills.iter().map(|it| &it.fill))?;
        let Some((quantity, given)) = terms.quantity.zip(given) else { return Ok(None) };
        let total = rounded(quantity - given).max(0.0);
        let Some(limits) = terms.fill_limits else {
            return Ok(Some(Remainder { total, available: total, fill: quantity }));
        };
        let start = self.validity.fill_start(limits.interval_s);
        let recent = line.coverage.sum(order.fills.iter().filter(|it| it.time >= start).map(|it| &it.fill))?;
        let recent = recent.unwrap_or(given);
        let fill = if rounded(given - recent) > 0.0 { limits.later } else { limits.first };
        Ok(Some(Remainder { total, available: rounded(fill - recent).min(total).max(0.0), fill }))
    }

    /// Lists the dispensings without a valid order that this one may be meant to cover, as after a verbal order.
    pub(super) fn advances<'o>(&self, order: &Order<'o>, line: &Line<'_>) -> Vec<&'o Fill> {
        let is_meant = |given: &&UnorderedFill| {
            let Some(product) = given.fill.product.as_deref().and_then(parse_typed_product) else { return false };
            let is_issued = |it: &Line<'_>| {
                it.coverage.covers(&product) && matches!(it.request.order.status.as_str(), "active" | "completed")
            };
            // Only the first order that follows a dispensing can be meant for it.
            let is_earlier = |other: &Order<'_>| {
                (given.time..order.received()).contains(&other.received())
                    && other.is_order()
                    && !other.is_replaced
                    && other.in_force().any(is_issued)
                    && self.parents(order).all(|(_, parent)| !other.has(parent.request.id))
            };
            line.coverage.covers(&product)
                && given.counted.is_none_or(|id| !order.has(id))
                && !self.all.iter().any(is_earlier)
        };
        let first = order.copies.iter().map(|copy| copy.request).min_by_key(|it| it.received);
        first.into_iter().flat_map(|it| &it.unordered_fills).filter(is_meant).map(|it| &it.fill).collect()
    }
}

/// Rounds so that thirds of a pack add up to a whole one.
pub(super) fn rounded(quantity: f64) -> f64 {
    (quantity * PRECISION).round() / PRECISION + 0.0
}

const PRECISION: f64 = 1e6;
