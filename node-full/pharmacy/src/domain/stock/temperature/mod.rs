//! Storage limits, and the stored temperature readings.

pub(crate) mod late;
pub(crate) mod limits;
pub(crate) mod storage;

use crate::domain::stock::inventory::service::book::Location;
use medproof_basics::error::Result;
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;

/// Returns true if a location has been outside a medicine's limits for too long since `since_ms`.
pub(crate) fn has_excursion(
    index: &LedgerIndex<'_>,
    location: (MemberId, Location),
    product: &ProductCode,
    since_ms: u64,
) -> Result<bool> {
    let Some(limits) = limits::of_product(index, location.0, product)? else { return Ok(false) };
    let mut outside = storage::since(index.view(), location, since_ms)?;
    outside
        .retain(|it| it.lowest_decicelsius < limits.min_decicelsius || it.highest_decicelsius > limits.max_decicelsius);
    let outside_ms: u64 = outside.iter().map(|it| it.end.0.saturating_sub(it.start.0.max(since_ms))).sum();
    Ok(outside_ms > u64::from(limits.cumulative_minutes) * MINUTE_MS)
}

pub(crate) const MINUTE_MS: u64 = 60_000;
