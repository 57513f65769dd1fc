//! A member's own inventory data, which is not on the ledger: wards, reorder levels and monthly totals.

pub mod balance;
pub mod quarantine;
pub mod stock;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A location in the hospital to which packs are issued.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
pub struct Ward {
    /// The site number used in events: a GLN, or a number assigned by the member.
    pub site: u64,
    /// The ward's display name.
    pub name: String,
}

/// The wards of the caller's member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Wards")]
pub struct WardList {
    /// The wards, sorted by name.
    pub wards: Vec<Ward>,
}

/// A request to add, rename or remove a ward.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewWard {
    /// The ward's site number. If omitted, the ward with this name is used, or a new one is created.
    pub site: Option<u64>,
    /// The ward's name. If omitted, the ward is removed.
    pub name: Option<String>,
}

/// The stock level at which a medicine must be reordered.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
pub struct ReorderLevel {
    /// The product's code.
    pub product: String,
    /// The number of packs below which to reorder.
    pub level: u64,
    /// Number of packs in stock that can be dispensed.
    pub packs: u64,
}

/// The reorder levels of the caller's member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ReorderLevels {
    /// The levels, sorted by product.
    pub levels: Vec<ReorderLevel>,
}

/// A request to set or remove a reorder level.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewReorderLevel {
    /// The product's code.
    pub product: String,
    /// The new level. If omitted, the level is removed.
    pub level: Option<u64>,
}

/// The packs received and dispensed in one month.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Month")]
pub struct MonthTotals {
    /// The month, `YYYY-MM`.
    pub month: String,
    /// Whole packs dispensed, less those that were returned or undone in this month.
    pub packs: u64,
    /// Packs received or registered, including those from the member's other sites.
    pub received: u64,
}

/// The monthly totals of the caller's member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Given")]
pub struct MonthlyReport {
    /// The months with any activity, oldest first.
    pub months: Vec<MonthTotals>,
}
