//! Applies temperature logs to stock, and reads the recorded series back.
//!
//! ```text
//! file ─ curve ───────────────────────────┐                 ┌─ preview
//! named items, or a location's history ─ monitored stock ─ assessment ─ import: readings, holds, alert ─ patients
//! ```

mod assessment;
mod counted;
mod counted_history;
mod curve;
mod file;
mod handled;
mod import;
mod incident;
mod ledger;
mod located;
pub mod lookup;
mod monitored;
mod named;
mod patients;
mod periods;
mod plan;
mod retrace;
mod series;

use crate::{
    domain::{
        scanned,
        stock::temperature::{MINUTE_MS, limits, storage},
    },
    workflows::readings::types::TemperaturePeriod,
};
pub use import::import;
use medproof_basics::error::Result;
use medproof_core::leaf::{HoldFlags, Leaf, PriorState};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem},
};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::{Capacity, TemperatureRangeOverTime};
pub use patients::{patients, recipients};
pub use plan::preview;
pub use retrace::retrace;
pub(crate) use retrace::retrace_move;
pub use series::{location_series, series};

/// Returns the scanned pack or unit, which must be on the ledger.
fn find_item(index: &LedgerIndex<'_>, scan: &str) -> std::result::Result<CanonicalItem, Problem> {
    let mut resolved = items::resolve(index, Capacity::Holder, &[scanned::subject(index, scan)?])?;
    Ok(resolved.found.pop().ok_or_else(lookup::index_error)??)
}

/// Returns true if an excursion has put the item, or a unit around it, into quarantine.
fn is_quarantined(index: &LedgerIndex<'_>, item: &CanonicalItem) -> Result<bool> {
    let mut next = Some(item.path(&index.paths()));
    while let Some(path) = next {
        let prior = match index.leaf(&path)? {
            Some(Leaf::Pack(pack)) => pack.prior,
            Some(Leaf::Unit(unit)) => unit.prior,
            _ => None,
        };
        if matches!(prior, Some(PriorState::Held { holds, .. }) if holds.bits() & HoldFlags::EXCURSION != 0) {
            return Ok(true);
        }
        next = index.packed_in(&path)?;
    }
    Ok(false)
}

impl TemperaturePeriod {
    const fn of(reading: &TemperatureRangeOverTime) -> Self {
        Self {
            start_ms: reading.start.0,
            end_ms: reading.end.0,
            min_decicelsius: reading.lowest_decicelsius,
            max_decicelsius: reading.highest_decicelsius,
        }
    }

    /// Returns the smallest period that covers both.
    fn union(self, other: Self) -> Self {
        Self {
            start_ms: self.start_ms.min(other.start_ms),
            end_ms: self.end_ms.max(other.end_ms),
            min_decicelsius: self.min_decicelsius.min(other.min_decicelsius),
            max_decicelsius: self.max_decicelsius.max(other.max_decicelsius),
        }
    }
}
