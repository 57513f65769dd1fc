//! The position of a recorded event on the ledger.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An event that was recorded on the ledger.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Recorded")]
pub struct LedgerReceipt {
    /// The event's id, hexadecimal.
    pub event: String,
    /// The height of its block.
    pub height: u64,
    /// Its index in the log.
    pub index: u64,
    /// The event time, in ms since 1970.
    pub time_ms: u64,
}
