//! The stock balance report.

use crate::domain::medicines::types::quantity::PackContents;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The stock balance of the caller's member for a period.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StockBalance {
    /// The first day, `YYYY-MM-DD` in the node's time zone.
    pub from: String,
    /// The last day.
    pub to: String,
    /// The number of rows on all pages.
    pub total: usize,
    /// The sum of the rows on all pages.
    pub sum: BalanceFigures,
    /// One page of rows, sorted by product, lot and location.
    pub rows: Vec<BalanceRow>,
}

/// The balance of one batch at one location.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct BalanceRow {
    /// The product's code.
    pub product: String,
    /// The product's name in the caller's language.
    pub name: String,
    /// The lot's number.
    pub lot: String,
    /// The ward's site number. Absent for the store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ward: Option<u64>,
    /// True for packs with serials, false for counted stock.
    pub serialised: bool,
    /// The numbers of packs. An opened pack counts until it is empty.
    #[serde(flatten)]
    pub figures: BalanceFigures,
    /// The same quantities in base units.
    #[serde(default)]
    pub units: BalanceFigures,
    /// The base unit and the pack size.
    #[serde(default)]
    pub contents: PackContents,
}

/// Quantities for which `opening + received + moved_in - moved_out - dispensed - written_off - returned + adjusted =
/// on_hand` holds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct BalanceFigures {
    /// The stock at the start of the first day.
    pub opening: i64,
    /// The movements in the period.
    #[serde(flatten)]
    pub flows: StockFlows,
    /// The stock at the end of the last day, including quarantined and opened packs.
    pub on_hand: i64,
}

/// The movements of a period. A reversal is subtracted on the day that it happens, so a figure can be negative.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StockFlows {
    /// Received, or registered by the member.
    pub received: i64,
    /// Moved here from another location.
    pub moved_in: i64,
    /// Moved to another location.
    pub moved_out: i64,
    /// Dispensed. A pack counts when it is empty.
    pub dispensed: i64,
    /// Destroyed, lost, stolen or taken as a sample.
    pub written_off: i64,
    /// Returned to a supplier, shipped or exported.
    pub returned: i64,
    /// Stocktake differences of counted stock, and registrations that were taken back. Negative for a loss.
    pub adjusted: i64,
}
