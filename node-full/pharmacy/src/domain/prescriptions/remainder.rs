//! The quantity that an order still allows, in all and in the current fill.

use super::orders::{Line, Order, Orders};
use medproof_basics::error::Result;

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
}

/// Rounds so that thirds of a pack add up to a whole one.
pub(super) fn rounded(quantity: f64) -> f64 {
    (quantity * PRECISION).round() / PRECISION + 0.0
}

const PRECISION: f64 = 1e6;
