//! Stock counts and other statistics.

use crate::domain::medicines::types::quantity::Quantity;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A count of the packs of one lot that have the same member and status.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct StockRow {
    /// The product's code.
    pub product: String,
    /// The lot's number.
    pub lot: String,
    /// The member's ID.
    pub member: u32,
    /// The packs' status: `held`, `in-transit`, `dispensed` or `out`.
    pub standing: String,
    /// The number of packs.
    pub packs: u64,
    /// The lot's expiry date, `YYYY-MM-DD`. Only set for the member's own stock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expiry: Option<String>,
    /// The name of the lot's state. Only set for the member's own stock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<String>,
    /// The site number of the ward that holds the packs, if a breakdown by ward was requested.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ward: Option<u64>,
}

/// The stock of the caller's member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct OwnStock {
    /// Pack counts by product and lot.
    pub stock: Vec<OwnStockRow>,
}

/// A row of the member's own stock.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct OwnStockRow {
    /// The lot, the status and the number of packs.
    #[serde(flatten)]
    pub row: StockRow,
    /// The number of those packs that are quarantined or locked, by themselves or with their case.
    #[serde(default)]
    pub quarantined: u64,
}

/// The part of [`OwnStock`] that the first releases had.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct MemberStockReport {
    /// Pack counts by product and lot.
    pub stock: Vec<StockRow>,
}

/// Statistics for the chain and for the caller's member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Figures")]
pub struct Statistics {
    /// The height of the newest block.
    pub height: u64,
    /// The time of the newest block, in ms since 1970.
    pub time_ms: u64,
    /// The number of events since genesis.
    pub events: u64,
    /// The number of events waiting for a block.
    pub waiting: usize,
    /// The number of registered products.
    pub products: usize,
    /// The number of member organisations.
    pub members: usize,
    /// Counts of all packs, by status.
    pub packs: BTreeMap<String, u64>,
    /// Counts of the packs of the caller's member, by status.
    pub own_packs: BTreeMap<String, u64>,
}

/// Partly dispensed packs.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct OpenedPacks {
    /// The packs, most recently used first.
    pub opened: Vec<OpenedPack>,
}

/// A partly dispensed pack.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct OpenedPack {
    /// Its product's code.
    pub product: String,
    /// Its serial.
    pub serial: String,
    /// Its lot.
    pub lot: Option<String>,
    /// The number of doses, such as tablets, left in the pack.
    pub left: u16,
    /// The same with its unit.
    #[serde(default)]
    pub quantity: Quantity,
    /// The date on which doses were last taken from the pack.
    pub since: String,
}
